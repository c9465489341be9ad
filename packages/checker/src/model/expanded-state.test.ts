import fc from "fast-check";
import { expect, test } from "vitest";
import { REMAINDER } from "../engine/reads.ts";
import { ExpandedState } from "./expanded-state.ts";

const cursor = (words: readonly number[]) => ({ words: Int32Array.of(9, ...words, 9), at: 1, length: words.length });

function changed(slots: number, before: readonly number[], after: readonly number[]) {
  const expanded = new ExpandedState(slots);
  expanded.replace(cursor(before));
  return expanded.replace(cursor(after));
}

test("each slot that differs is a changed part", () => {
  expect(changed(3, [1, 2, 3, 5], [1, 2, 3, 5])).toBe(0);
  expect(changed(3, [1, 2, 3, 5], [0, 2, 2 ** 31 - 2, 5])).toBe(0b101);
});

test("an element that comes or goes changes its own part and the remainder", () => {
  expect(changed(1, [1, 0, 5], [1, 1, 5])).toBe(REMAINDER | 0b110);
  expect(changed(1, [1], [1, 0])).toBe(REMAINDER | 0b10);
  expect(changed(1, [1, 0], [1, 0, 1, 2, 33])).toBe(REMAINDER | 0b11100);
  expect(changed(1, [1, 0, 1], [1, 0])).toBe(REMAINDER | 0b100);
});

test("a read of an element answers for the last state, and its part changes whenever the answer does", () => {
  const element = fc.nat(70);
  const bags = fc.array(fc.uniqueArray(element), { minLength: 2 });
  fc.assert(
    fc.property(fc.constantFrom(0, 3, 30, 31, 40), element, bags, (slots, asked, all) => {
      const expanded = new ExpandedState(slots);
      const read = expanded.membership(asked);
      for (const bag of all) {
        const before = read.key();
        const parts = expanded.replace(cursor([...Array(slots).fill(0), ...bag.toSorted((a, b) => a - b)]));
        expect([read.key() === 1, expanded.has(asked)]).toEqual([bag.includes(asked), bag.includes(asked)]);
        expect(read.key() === before || (parts & read.part) !== 0).toBe(true);
      }
    }),
  );
});

test("slots without a bit of their own belong to the remainder", () => {
  const slots = Array.from({ length: 40 }, () => 1);
  expect(changed(40, slots, slots.with(30, 2))).toBe(1 << 30);
  expect(changed(40, slots, slots.with(31, 2))).toBe(REMAINDER);
  expect(changed(40, slots, slots.with(33, 2))).toBe(REMAINDER);
});
