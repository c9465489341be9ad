import { expect, test } from "vitest";
import { countingCluster } from "../testing/counting.ts";
import { runInParts } from "../testing/in-parts.ts";
import { MISSPELT, misspeltCounter } from "../testing/misspelt.ts";

test("several searches report a misspelt field once", async () => {
  expect((await runInParts(misspeltCounter(), 2, 1)).missingFields).toEqual([MISSPELT]);
});

test("several searches reserve memory for the expected states when they are divided", async () => {
  const visitedBytes = async (divideAt: number): Promise<number> =>
    (await runInParts(countingCluster(), 2, divideAt, { statesExpected: 100_000 })).memory.visitedBytes;
  expect(await visitedBytes(Number.POSITIVE_INFINITY)).toBeLessThan(8 * 1_000);
  expect(await visitedBytes(1)).toBeGreaterThan(8 * 100_000);
});
