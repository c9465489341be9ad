import { expect, test } from "vitest";
import { REMAINDER } from "../engine/reads.ts";
import { ExpandedState } from "./expanded-state.ts";

function changed(slots: number, before: readonly number[], after: readonly number[]) {
  const expanded = new ExpandedState(slots);
  const cursor = (words: readonly number[]) => ({ words: Int32Array.of(9, ...words, 9), at: 1, length: words.length });
  expanded.replace(cursor(before));
  return expanded.replace(cursor(after));
}

test("each slot that differs is a changed part", () => {
  expect(changed(3, [1, 2, 3, 5], [1, 2, 3, 5])).toBe(0);
  expect(changed(3, [1, 2, 3, 5], [0, 2, 2 ** 31 - 2, 5])).toBe(0b101);
});

test("the remainder has changed if the bag has another element, one more or one less", () => {
  expect(changed(1, [1, 5], [1, 6])).toBe(REMAINDER);
  expect(changed(1, [1], [1, 0])).toBe(REMAINDER);
  expect(changed(1, [1, 5], [1, 5, 6, 7, 8])).toBe(REMAINDER);
  expect(changed(1, [1, 5, 6], [1, 5])).toBe(REMAINDER);
});

test("slots without a bit of their own belong to the remainder", () => {
  const slots = Array.from({ length: 40 }, () => 1);
  expect(changed(40, slots, slots.with(30, 2))).toBe(1 << 30);
  expect(changed(40, slots, slots.with(31, 2))).toBe(REMAINDER);
  expect(changed(40, slots, slots.with(33, 2))).toBe(REMAINDER);
});
