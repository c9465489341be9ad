import { inspect } from "node:util";
import { expect, test } from "vitest";
import { functionOf, model, setOf, value } from "../model/model.ts";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import { lateList } from "./named.ts";

/** Without the `Proxy(...)` that Node writes around some proxies. */
const shown = (part: unknown): string =>
  inspect(part, { depth: null, breakLength: Infinity, compact: true }).replaceAll(/Proxy\(|(?<=[\]}])\)/g, "");

test("console.log shows the values of a model's state", async () => {
  const texts = new Set<string>();
  const variables = { n: value<number>(1), ages: functionOf(["ada"], 7), votes: setOf<string>() };
  const subject = model(variables, {
    actions: (action) => ({ vote: action(() => ({ votes: { add: ["bob"] } })) }),
    always: {
      prints: (state) => texts.add(shown(state)).size > 0 && Object.getOwnPropertySymbols(state.ages).length === 0,
    },
  });
  expect((await run(subject)).verdict).toBe("holds");
  expect(texts).toContain("{ n: 1, ages: { ada: 7 }, votes: [ 'bob' ] }");
});

test("a function may freeze what it gets", async () => {
  const always = { freezes: (state: object) => Object.isFrozen(Object.freeze(state)) };
  expect((await run(countingCluster({ always }))).verdict).toBe("holds");
});

test("console.log shows a cluster's lists alike before and after they were read", async () => {
  const texts: string[] = [];
  const prints = (state: { readonly nodes: readonly unknown[] }): boolean => {
    texts.push(shown(state.nodes), shown(state.nodes), shown(state));
    return Object.getOwnPropertySymbols(state.nodes).length === 0;
  };
  expect((await run(countingCluster({ always: { prints } }))).verdict).toBe("holds");
  const [before, after, whole] = texts;
  expect([before, whole]).toEqual([expect.stringContaining("id: 'left'"), expect.stringContaining(`nodes: ${after}`)]);
  expect(before).toBe(after);
});

test("a list that was read shows its items also in a failed assertion", () => {
  const list = lateList({ name: "ids", read: () => [7, 9] });
  expect(list.length).toBe(2);
  expect(inspect(list, { customInspect: false })).toMatch(/\[ 7, 9 \]/);
});

const USES: { [name: string]: (list: string[]) => unknown } = {
  freeze: (list) => [...Object.freeze(list)],
  isFrozen: (list) => Object.isFrozen(list),
  entries: (list) => Object.entries(list),
  in: (list) => [0 in list, 2 in list, "map" in list],
  descriptor: (list) => Object.getOwnPropertyDescriptor(list, "length"),
  concat: (list) => ["a"].concat(list),
  json: (list) => JSON.stringify(list),
  sort: (list) => list.sort(),
  borrowedSort: (list) => Array.prototype.sort.call(list),
  push: (list) => list.push("d"),
  assign: (list) => Reflect.set(list, 0, "d"),
  delete: (list) => Reflect.deleteProperty(list, 0),
  prototype: (list) => Reflect.setPrototypeOf(list, null),
  isPlainArray: (list) => Object.getPrototypeOf(list) === Array.prototype,
  mapGivesPlainArray: (list) => Object.getPrototypeOf(list.map(String)) === Array.prototype,
  thirdArgument: (list) => list.forEach((_, __, all) => all.pop()),
  index: (list) => [list[1], list.length],
};

test.each(Object.entries(USES))("a list is like a frozen array for %s, whatever was done with it before", (_, use) => {
  const outcomeOf = (action: typeof use, list: unknown): unknown => {
    try {
      return action(list as string[]);
    } catch (error) {
      return (error as Error).name;
    }
  };
  for (const before of [() => {}, ...Object.values(USES)]) {
    let reads = 0;
    const list = lateList({ name: "names", read: () => (reads++ === 0 ? ["c", "b"] : ["read again"]) });
    outcomeOf(before, list);
    expect(outcomeOf(use, list)).toEqual(outcomeOf(use, Object.freeze(["c", "b"])));
  }
});

type Counts = Record<string, number>;

test.each<[string, (counts: Counts, next: number) => Counts]>([
  [
    "around a part of the state",
    (counts, next) => new Proxy(counts, { get: (all, key) => (key === "ada" ? next : Reflect.get(all, key)) }),
  ],
  [
    "with a default for each field",
    (counts, next) => new Proxy({ ...counts, ada: next }, { get: (all, key) => Reflect.get(all, key) ?? 0 }),
  ],
])("an action may return a proxy of its own %s", async (_, withAda) => {
  const subject = model(
    { counts: functionOf<string, number>(["ada", "bob"], 0) },
    {
      actions: (action) => ({
        up: action(({ counts }) => ({ counts: withAda(counts, Math.min(3, (counts["ada"] ?? 0) + 1)) })),
      }),
    },
  );
  expect((await run(subject)).distinct).toBe(4);
});
