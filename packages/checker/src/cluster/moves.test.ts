import { expect, test } from "vitest";
import type { Histories } from "./histories.ts";
import { AFTER, CAPACITY_BITS, OUTCOME } from "./move-words.ts";
import { Moves } from "./moves.ts";
import { RECORD } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";

/** So many keys that some have the same place. */
const KEYS = 2 << CAPACITY_BITS;
const filled = (length: number, word: number) => new Int32Array(length).fill(word);

test.each([
  ["message", (id: number) => [id, 1, 1]],
  ["local state", (id: number) => [1, id, 1]],
  ["histories", (id: number) => [1, 1, id]],
] as const)("moves that differ only in their %s are told apart", (_, keyOf) => {
  const ids = filled(KEYS + 3, 0);
  const outcomes = {
    records: filled((KEYS + 3) * RECORD, 2),
    receivers: ids,
    envelopes: { lo: ids, hi: ids },
    recall: (_node: number, local: number, envelope: number) => local + envelope,
  };
  const histories = { lo: ids, hi: ids, recall: (before: number) => before };
  const moves = new Moves(outcomes as unknown as Outcomes, histories as unknown as Histories, null);
  const wrong = Array.from({ length: KEYS }, (__, id) => keyOf(id + 1)).filter(
    ([envelope = 0, local = 0, before = 0]) => {
      const move = moves.find(envelope, local, before);
      return moves.words[move + OUTCOME] !== local + envelope || moves.words[move + AFTER] !== before;
    },
  );
  expect(wrong).toEqual([]);
});
