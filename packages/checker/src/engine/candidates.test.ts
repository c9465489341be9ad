import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Candidates } from "./candidates.ts";
import { Frontier } from "./frontier.ts";
import { NO_NOTES } from "./notes.ts";
import { emptyCursor } from "./system.ts";
import { VisitedSet } from "./visited-set.ts";

test("of candidates that are looked up together, those that are new stay in the frontier, each once", async () => {
  const fingerprint = fc.nat(20);
  await fc.assert(
    fc.property(fc.array(fingerprint), fc.array(fingerprint, { maxLength: 60 }), (known, last) => {
      const visited = new VisitedSet();
      for (const lo of known) visited.add(lo, ~lo);
      const [frontier, candidates] = [new Frontier(), new Candidates()];
      frontier.reserve(1_000);
      for (const [ordinal, lo] of last.entries()) {
        candidates.add(lo, ~lo, frontier.at, 7, ordinal, lo % 3);
        frontier.words[frontier.at] = lo;
        frontier.push(1, lo, ~lo, NO_NOTES);
      }
      const kept: (readonly number[])[] = [];
      candidates.settle(visited, frontier, (...found) => kept.push(found));
      const fresh = [...new Set(last)].filter((lo) => !known.includes(lo));
      expect(kept).toEqual(fresh.map((lo) => [7, last.indexOf(lo), lo % 3]));
      expect([candidates.size, frontier.size]).toEqual([0, fresh.length]);
      const state = emptyCursor();
      for (const lo of fresh) {
        frontier.shift(state);
        expect([state.lo, state.hi, state.words[state.at]]).toEqual([lo, ~lo, lo]);
      }
    }),
  );
});
