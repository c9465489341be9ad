import { expect, test } from "vitest";
import { naiveExplore, naiveModel } from "../naive/index.ts";
import { run } from "../run.ts";
import { model, setOf } from "./model.ts";
import type { Model, PlainSet } from "./model.ts";

const EXPLORERS = [run, (subject: Model) => naiveExplore(naiveModel(subject))];

/** All that `read` returns for the set of "b" and "c", in both explorers. */
async function resultsOf(read: (set: PlainSet<string>) => unknown): Promise<readonly unknown[]> {
  const results: unknown[] = [];
  for (const explore of EXPLORERS) {
    const count = results.length;
    const reads = ({ set }: { readonly set: PlainSet<string> }): boolean => results.push(read(set)) > 0;
    await explore(model({ set: setOf(["b", "c"]) }, { actions: () => ({}), deadlock: "allowed", always: { reads } }));
    expect(results.length).toBeGreaterThan(count);
  }
  return results;
}

const METHODS = [
  "union",
  "intersection",
  "difference",
  "symmetricDifference",
  "isSubsetOf",
  "isSupersetOf",
  "isDisjointFrom",
] as const;

// Several of them ask for the keys only if the other set is the smaller one.
test.each(METHODS)("Set's %s takes a set variable for its items", async (method) => {
  const withAll = (other: ReadonlySetLike<unknown>) =>
    [["b"], ["a", "b", "c"], ["a", "d", "e"]].map((items) => new Set(items)[method](other));
  for (const result of await resultsOf(withAll)) expect(result).toEqual(withAll(new Set(["b", "c"])));
});

test("otherwise its keys are its indexes, as in any list", async () => {
  const read = (set: PlainSet<string>) => [
    [...set.keys()],
    set.size > 0 && set.has("b") && [...set.keys()],
    new Set(["b"]).isSubsetOf(set) && [...set.keys()],
  ];
  for (const result of await resultsOf(read))
    expect(result).toEqual([
      [0, 1],
      [0, 1],
      [0, 1],
    ]);
});
