import * as fc from "fast-check";
import { expect, test } from "vitest";
import { StateNumbers } from "./state-numbers.ts";

/** Many of these agree in their low bits, or in their high bits. */
const half = fc.tuple(fc.nat(7), fc.nat(7)).map(([high, low]) => (high << 29) | low);

test("states have the same number just if both halves of their fingerprints are equal", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(half, half), { minLength: 600, maxLength: 900 }), (fingerprints) => {
      const numbers = new StateNumbers();
      const different = [...new Set(fingerprints.map(String))];

      const found = fingerprints.map(([lo, hi]) => numbers.of(lo, hi));

      expect(found.map((number) => different[number])).toEqual(fingerprints.map(String));
    }),
    { numRuns: 20 },
  );
});
