import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Cursor } from "./frontier.ts";
import { WordsCache } from "./words-cache.ts";

/** A previous state that differs in every slot. */
const OTHER = cursorOver([-1, -1, -1, -1]);

function cursorOver(words: readonly number[]): Cursor {
  return { words: Int32Array.from([99, ...words]), at: 1, length: words.length };
}

test("contains the last state added, and no state that was not added", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(40), fc.nat(40), fc.nat(40), fc.nat(40)), { maxLength: 200 }), (states) => {
      const cache = new WordsCache([0, 2, 3]);
      const added = new Set<string>();
      return states.every((state) => {
        const name = String([state[0], state[2], state[3]]);
        if (cache.has(cursorOver(state), OTHER) && !added.has(name)) return false;
        cache.add(cursorOver(state));
        added.add(name);
        return cache.has(cursorOver(state), OTHER);
      });
    }),
  );
});

test("distinguishes states by the given slots only", () => {
  const cache = new WordsCache([1]);
  expect(cache.has(cursorOver([0, 0]), OTHER)).toBe(false);
  cache.add(cursorOver([7, 0]));
  expect(cache.has(cursorOver([8, 0]), OTHER)).toBe(true);
  expect(cache.has(cursorOver([7, 1]), OTHER)).toBe(false);
});

test("contains a state that equals the previous one in the given slots", () => {
  const cache = new WordsCache([0, 2]);
  expect(cache.has(cursorOver([7, 1, 8]), cursorOver([7, 2, 8]))).toBe(true);
  expect(cache.has(cursorOver([7, 1, 8]), cursorOver([7, 1, 9]))).toBe(false);
  expect(cache.has(cursorOver([7, 1, 8]), cursorOver([8, 1, 7]))).toBe(false);
});

test("contains nothing if no slots are given", () => {
  const cache = new WordsCache([]);
  cache.add(cursorOver([7]));
  expect(cache.has(cursorOver([7]), OTHER)).toBe(false);
  expect(cache.has(cursorOver([7]), cursorOver([7]))).toBe(false);
});
