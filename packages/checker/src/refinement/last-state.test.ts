import { expect, test } from "vitest";
import { ABSENT } from "../engine/pair-map.ts";
import { LastState } from "./last-state.ts";

test("only the same words are the same state, wherever they are and whatever is beside them", () => {
  const last = new LastState();
  const words = Int32Array.of(9, 1, 2, 3, 9);
  last.keep({ words, at: 1, length: 3 }, 7);
  expect(last.recall({ words: Int32Array.of(1, 2, 3), at: 0, length: 3 })).toBe(7);
  expect(last.recall({ words, at: 1, length: 2 })).toBe(ABSENT);
  expect(last.recall({ words, at: 1, length: 4 })).toBe(ABSENT);
  // The search writes later states to the same place.
  words[3] = 4;
  expect(last.recall({ words, at: 1, length: 3 })).toBe(ABSENT);
});

test("no state is known at first, and only the last one later", () => {
  const last = new LastState();
  const at = (...words: readonly number[]): Parameters<LastState["recall"]>[0] => {
    return { words: Int32Array.from(words), at: 0, length: words.length };
  };
  expect(last.recall(at())).toBe(ABSENT);
  last.keep(at(1, 2), 0);
  last.keep(at(1), 3);
  expect([last.recall(at(1, 2)), last.recall(at(1))]).toEqual([ABSENT, 3]);
});

test("only the slots on which the number depends have to agree", () => {
  const last = new LastState();
  const at = (...words: readonly number[]) => ({ words: Int32Array.of(9, ...words), at: 1, length: words.length });
  last.keep(at(1, 2, 3), 7, 0b101);
  expect([at(1, 0, 3, 4), at(0, 2, 3), at(1, 2, 0)].map((state) => last.recall(state))).toEqual([7, ABSENT, ABSENT]);
});
