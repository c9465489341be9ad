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
    set.size > 0 && typeof set.has === "function" && [...set.keys()],
    set.size > 0 && typeof set.has === "function" && set.keys().toArray(),
  ];
  for (const result of await resultsOf(read)) expect(result).toEqual(Array.from({ length: 5 }, () => [0, 1]));
});

test("a method of Set never misses an equal record, whichever set is larger", async () => {
  const withBanned = (...ids: readonly number[]) => {
    const banned = new Set(ids.map((id) => ({ id })));
    const variables = { admitted: setOf([{ id: 0 }]) };
    return run(
      model(variables, {
        actions: () => ({}),
        deadlock: "allowed",
        always: { noneBanned: (s) => banned.isDisjointFrom(s.admitted) },
      }),
    );
  };
  expect((await withBanned(0)).verdict).toBe("violated");
  expect((await withBanned(0, 1)).failure?.error.message).toContain("would compare records or lists by identity");
});
