import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import type { RunResult } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import { runInParts } from "../testing/in-parts.ts";
import { MISSPELT, misspeltCounter } from "../testing/misspelt.ts";
import type { Order, Report } from "./share.ts";

test("several searches report a misspelt field once", async () => {
  expect((await runInParts(misspeltCounter(), 2, 1)).missingFields).toEqual([MISSPELT]);
  expect((await runInParts(misspeltCounter(), 2, 1, { depthMax: 3 })).missingToDepth).toEqual([MISSPELT]);
});

test("a missing field that one search reads is reported unless another one has met it", async () => {
  const branches = (last: { readonly [field: string]: boolean }) =>
    model(
      { branch: value<number>(0), role: value<{ readonly [field: string]: boolean }>({}) },
      {
        actions: (action) => ({
          choose: action({ to: [1, 2] }, ({ branch }, { to }) => (branch === 0 ? { branch: to } : undefined)),
          end: action(({ branch }) => {
            if (branch === 1) return { branch: 3 };
            return branch === 2 ? { branch: 4, role: last } : undefined;
          }),
        }),
        deadlock: "allowed",
        always: { follows: (state) => state.branch !== 3 || state.role["leader"] !== true },
      },
    );
  expect((await runInParts(branches({ voter: true }), 2, 2)).missingFields).toHaveLength(1);
  expect((await runInParts(branches({ leader: true }), 2, 2)).missingFields).toEqual([]);
});

test("several searches reserve memory for the expected states when they are divided", async () => {
  const visitedBytes = async (divideAt: number): Promise<number> =>
    (await runInParts(countingCluster(), 2, divideAt, { statesExpected: 100_000 })).memory.visitedBytes;
  expect(await visitedBytes(Number.POSITIVE_INFINITY)).toBeLessThan(8 * 1_000);
  expect(await visitedBytes(1)).toBeGreaterThan(8 * 100_000);
});

test("searches that find the same states in another order don't divide them, since some would be lost", async () => {
  const words = (part: number) =>
    model(
      { word: value<string>("") },
      {
        actions: (action) => ({
          add: action({ letter: part === 0 ? ["a", "b"] : ["b", "a"] }, ({ word }, { letter }) => {
            return word.length < 3 ? { word: word + letter } : undefined;
          }),
        }),
        deadlock: "allowed",
      },
    );
  await expect(runInParts(words, 2, 2)).rejects.toThrow("its threads find other states, or find them in another order");
});

/** Two levels: state 0 leads to these states, and each of them to itself plus 100, except that 13 is a dead end. */
const fan = (states: readonly number[]) =>
  model(
    { x: value<number>(0) },
    {
      actions: (action) => ({
        choose: action({ to: states }, ({ x }, { to }) => (x === 0 ? { x: to } : undefined)),
        add: action(({ x }) => (x === 0 || x === 13 ? undefined : { x: 100 + (x % 100) })),
      }),
      always: { isNot107: ({ x }) => x !== 107 },
    },
  );

const violatedIn = ({ properties }: RunResult) => properties.filter(({ verdict }) => verdict === "violated");

test.each([
  { states: [1, 7, 2, 13], name: "isNot107" },
  { states: [1, 13, 2, 7], name: "deadlock" },
  { states: [7, 13, 1, 2], name: "isNot107" },
  { states: [1, 2, 3, 4, 5, 13, 7, 6], name: "deadlock" },
])("several searches report the violation that one finds first: $name after $states", async ({ states, name }) => {
  const ofOne = violatedIn(await run(fan(states)));
  expect(ofOne).toMatchObject([{ name }]);
  for (const parts of [2, 3, 4]) {
    const result = await runInParts(fan(states), parts, 2);
    expect(result.workers).toBe(parts);
    expect(violatedIn(result)).toEqual(ofOne);
  }
});

test("a search that is called to wait after a run does that run, and not the whole level", async () => {
  const states = Array.from({ length: 80 }, (_, at) => 20 + at);
  const orders: Order[] = [{ type: "go", room: 1_000, tables: [], isNextLevel: true }];
  const meet = async ({ type }: Report): Promise<Order> =>
    type === "undivided" ? { type: "divide" } : (orders.shift() ?? { type: "stop", limit: "interrupted" });
  const share = { part: 0, parts: 1, divideAt: 2, isCalled: (run = 0) => run > 10, meet };
  const { generated } = await run(fan(states), {}, undefined, undefined, share);
  const expanded = generated - 1 - states.length;
  expect(expanded).toBeGreaterThan(10);
  expect(expanded).toBeLessThan(40);
});
