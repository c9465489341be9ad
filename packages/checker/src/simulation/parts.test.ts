import { expect, test } from "vitest";
import { mixedTimeLimits, rejectOtherSimulations } from "./parts.ts";

const simulation = { model: "a:small", seed: 0, runs: 10, maxDepth: 501, timeLimit: null };
const one = { file: "one", simulation };

test.each([
  [{ model: "a:large" }, "the model: a:large and a:small"],
  [{ seed: 1 }, "--seed: 1 and 0"],
  [{ runs: null }, "--runs: none and 10"],
  [{ maxDepth: 9 }, "--max-depth: 9 and 501"],
])("a part with %o is refused", (other, difference) => {
  const two = { file: "two", simulation: { ...simulation, ...other } };
  expect(() => rejectOtherSimulations([one, two])).toThrow(difference);
});

test("the results of a search are not a part of a simulation", () => {
  expect(() => rejectOtherSimulations([{ file: "two" }, one])).toThrow(
    "one comes from a simulation, and two does not.",
  );
});

test("another time limit only gives a warning", () => {
  const parts = [one, { file: "two", simulation: { ...simulation, timeLimit: 5 } }];
  expect(() => rejectOtherSimulations(parts)).not.toThrow();
  expect(mixedTimeLimits(parts)).toEqual(["two and one had different time limits."]);
  expect(mixedTimeLimits([one, one])).toEqual([]);
});
