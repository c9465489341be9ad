import { expect, test } from "vitest";
import { partOf, REMAINDER } from "../engine/reads.ts";
import { Guards } from "./guards.ts";

/** A state after another state's word. */
const state = (...slots: readonly number[]) => ({ words: Int32Array.of(9, ...slots), at: 1, length: slots.length });

test("a value rules out the instances that have read only its slot, whatever the other slots have", () => {
  const guards = new Guards();
  guards.note(0b001, partOf(0), state(3, 4));
  guards.note(0b010, partOf(0), state(3, 5));
  guards.note(0b100, partOf(1), state(0, 3));

  const states = [state(3, 0), state(0, 3), state(3, 3), state(4, 4), state(100, 100)];

  expect(states.map((one) => guards.ruledOutIn(one))).toEqual([0b011, 0b100, 0b111, 0, 0]);
});

test.each([
  ["two slots", partOf(0) | partOf(1)],
  ["a set", REMAINDER],
  ["a slot and a set", partOf(0) | REMAINDER],
])("an instance that has read %s is not ruled out", (_, parts) => {
  const guards = new Guards();
  const zeros = state(...Array.from({ length: 40 }, () => 0));

  guards.note(1, parts, zeros);

  expect(guards.ruledOutIn(zeros)).toBe(0);
});
