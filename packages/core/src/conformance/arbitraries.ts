/** What the subjects of the conformance suite have in common in their commands, requests and messages. */

import * as fc from "fast-check";
import type { Plain } from "../plain/plain.ts";

/** Values for commands, often with a byte string, since those are easily mishandled. */
export const value: fc.Arbitrary<Plain> = fc.oneof(
  fc.constantFrom("x", "y", null),
  fc.nat(3),
  fc.array(fc.nat(255), { maxLength: 2 }).map((numbers) => Uint8Array.from(numbers)),
);

/** Those of one broadcast, or the chunks of a snapshot. */
export const values: fc.Arbitrary<readonly Plain[]> = fc.array(value, { maxLength: 3 });

/** Small numbers, and some that no node sends. */
export const number: fc.Arbitrary<number> = fc.oneof(
  { arbitrary: fc.nat(6), weight: 12 },
  { arbitrary: fc.constantFrom(-1, 2 ** 52, Number.MAX_SAFE_INTEGER), weight: 1 },
);
