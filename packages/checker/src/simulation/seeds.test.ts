import * as fc from "fast-check";
import { expect, test } from "vitest";
import { divideSeeds } from "./seeds.ts";

test("the parts have the seeds of one simulation, each once, and about as many", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 9 }), fc.nat(), fc.nat(50), (parts, seed, more) => {
      const ranges = divideSeeds(parts, seed, parts + more);
      const seeds = ranges.flatMap(({ first, size }) => Array.from({ length: size }, (_, at) => first + at));
      expect(seeds).toEqual(Array.from({ length: parts + more }, (_, at) => seed + at));
      const sizes = ranges.map(({ size }) => size);
      expect(sizes).toHaveLength(parts);
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    }),
  );
});

test("without a number of runs, the last part ends before seeds repeat earlier runs", () => {
  expect(divideSeeds(2, 7)).toEqual([
    { first: 7, size: 2 ** 31 },
    { first: 7 + 2 ** 31, size: 2 ** 31 },
  ]);
});

test.each([
  [5, 0, 4, "5 parts need at least 5"],
  [2, 0, 2 ** 32 + 1, "--runs can be at most 4294967296"],
  [2, Number.MAX_SAFE_INTEGER, 2, "--seed can be at most"],
  [10_001, 0, 20_000, "at most 10000 parts"],
])("%d parts from seed %d with %d runs are refused", (parts, seed, runs, message) => {
  expect(() => divideSeeds(parts, seed, runs)).toThrow(message);
});
