import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scrambled } from "../values/hash.ts";
import { smallestGapIn } from "./smallest-gap.ts";
import { VisitedSet } from "./visited-set.ts";

const OTHERS = 12_000;

/** Near the first slots, anywhere, or near the slot at which the quicker way begins. */
const highHalves = fc.oneof(
  fc.integer({ min: 10, max: 2 ** 20 }),
  fc.integer({ min: 10, max: 2 ** 31 - 1 }).map((half) => 2 * half),
  fc.integer({ min: 4060, max: 4100 }).map((slot) => Math.ceil((slot * 2 ** 32) / 16_000) - 1),
);

test("the closest two fingerprints are found after two close ones, however many were added between them", async () => {
  await fc.assert(
    fc.property(highHalves, fc.boolean(), fc.boolean(), fc.nat(OTHERS), (hi, isCarried, isFalling, between) => {
      const set = new VisitedSet(16_000);
      set.add(0, 1);
      set.add(1000, 1);
      const pair = [[-3, hi], isCarried ? [4, hi + 1] : [-10, hi]] as const;
      const [first, second] = isFalling ? pair.toReversed() : pair;
      set.add(first[0], first[1] | 0);
      for (let other = 0; other <= OTHERS; other++) {
        if (other === between) set.add(second[0], second[1] | 0);
        set.add(scrambled(2 * other + 1), scrambled(2 * other + 2));
      }

      expect([set.tables.capacity, smallestGapIn(set.tables)]).toEqual([16_000, 7]);
    }),
    { numRuns: 300 },
  );
});
