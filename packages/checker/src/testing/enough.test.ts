import * as fc from "fast-check";
import { expect, test } from "vitest";
import { assertMoreUntilEnough, assertUntilEnough } from "./enough.ts";

/** Counts its cases, and fails for the case with the number `failing` only. */
function counting(failing = Infinity) {
  const seen = { cases: 0 };
  return { seen, property: fc.property(fc.noShrink(fc.nat()), () => Promise.resolve(++seen.cases !== failing)) };
}

test.each([
  { needed: 0, tested: 10 },
  { needed: 10, tested: 10 },
  { needed: 11, tested: 20 },
  { needed: 50, tested: 50 },
])("a sample of 10 that needs $needed cases gets $tested", async ({ needed, tested }) => {
  const { seen, property } = counting();
  await assertUntilEnough(property, 10, () => expect(seen.cases).toBeGreaterThanOrEqual(needed));
  expect(seen.cases).toBe(tested);
});

test("the counts are judged with the number of samples that they come from", async () => {
  const { seen, property } = counting();
  const averages: number[] = [];
  await assertUntilEnough(property, 10, (samples) => expect(averages.push(seen.cases / samples)).toBe(3));
  expect(averages).toEqual([10, 10, 10]);
});

test("a sample that is enough already does not grow", async () => {
  const { seen, property } = counting();
  await assertMoreUntilEnough(property, 10, () => undefined);
  expect(seen.cases).toBe(0);
});

test("a sample that is never enough fails, with what it lacks", async () => {
  const { seen, property } = counting();
  await expect(assertUntilEnough(property, 10, () => expect(seen.cases).toBeGreaterThan(50))).rejects.toThrow(
    /still not enough: .* expected 50 to be greater than 50/,
  );
});

test.each([3, 13])("a counterexample in case %i is never followed by another sample", async (failing) => {
  const { seen, property } = counting(failing);
  await expect(assertUntilEnough(property, 10, () => expect(seen.cases).toBeGreaterThan(20))).rejects.toThrow(
    "Counterexample",
  );
  expect(seen.cases).toBe(failing);
});
