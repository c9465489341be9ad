import { expect, test } from "vitest";
import type { Operation } from "../database.ts";
import { entryKey } from "../harness.ts";
import { lastOperationsIn } from "./last-operations.ts";
import { encodeOperations } from "./operations.ts";

const removals = (from: number): Operation[] =>
  Array.from({ length: 512 }, (_, at) => ({ type: "remove", key: entryKey(from + at) }));

test.each([
  { entries: 7, turns: 0 },
  { entries: 40, turns: 10 },
])("$entries entries of removals are decoded with $turns turns for others", async ({ entries, turns }) => {
  const written = Array.from({ length: entries }, (_, entry) => removals(entry * 512));
  let passed = 0;
  const count = (): void => {
    passed += 1;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  const operations = await lastOperationsIn(written.map(encodeOperations));
  clearImmediate(next);
  expect(passed).toBe(turns);
  expect(encodeOperations(operations).equals(encodeOperations(written.flat()))).toBe(true);
});

test("an entry that is cut off is an error, since its operations would be lost", async () => {
  await expect(lastOperationsIn([encodeOperations(removals(1)).subarray(0, -1)])).rejects.toThrow("can't be decoded");
});
