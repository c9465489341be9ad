import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { countingCluster } from "../testing/counting.ts";
import { runInParts } from "../testing/in-parts.ts";
import { MISSPELT, misspeltCounter } from "../testing/misspelt.ts";

test("several searches report a misspelt field once", async () => {
  expect((await runInParts(misspeltCounter(), 2, 1)).missingFields).toEqual([MISSPELT]);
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
