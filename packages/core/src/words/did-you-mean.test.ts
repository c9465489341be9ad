import * as fc from "fast-check";
import { expect, test } from "vitest";
import { didYouMean, distance } from "./did-you-mean.ts";

test.each([
  ["raft", "raft", 0],
  ["rfat", "raft", 1],
  ["raf", "raft", 1],
  ["craft", "raft", 1],
  ["rift", "raft", 1],
  ["", "raft", 4],
  ["kitten", "sitting", 3],
])("%j is at distance from %j: %i", (from, to, expected) => {
  expect(distance(from, to)).toBe(expected);
});

test("the distance is the same in both directions, and at most the length of the longer word", async () => {
  const word = fc.string({ unit: fc.constantFrom("a", "b", "c"), maxLength: 8 });
  await fc.assert(
    fc.property(word, word, (a, b) => {
      const there = distance(a, b);
      return there === distance(b, a) && there <= Math.max(a.length, b.length) && (there === 0) === (a === b);
    }),
  );
});

test("the nearest candidate is suggested, if it is near", () => {
  expect(didYouMean("elction", ["selection", "election", "raft"])).toBe(" Did you mean election?");
  expect(didYouMean("snapshot-cuont", ["snapshot-count"], "--")).toBe(" Did you mean --snapshot-count?");
  expect(didYouMean("paxos", ["raft", "zab"])).toBe("");
  expect(didYouMean("ab", ["cd"])).toBe("");
  expect(didYouMean("raft", [])).toBe("");
});
