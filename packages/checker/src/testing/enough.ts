/**
 * For random tests that also expect something of their sample, such as five violations, without which the property would hold
 * trivially. Any sample can lack them by chance, so it grows until it has them. A counterexample always ends the test at once.
 */

import * as fc from "fast-check";

/** Enough to outweigh one poor sample, if a count is usually well above its limit. */
const MORE_SAMPLES_MAX = 4;

/**
 * Throws unless the counts of all cases so far are enough. A limit has to be multiplied by the number of `samples`, or more cases
 * would hide that a kind of them has become rare.
 */
type ExpectEnough = (samples: number) => void;

/** Tests `property` with `numRuns` random cases, and then does what {@link assertMoreUntilEnough} does. */
export async function assertUntilEnough<T>(
  property: fc.Property<T>,
  numRuns: number,
  expectEnough: ExpectEnough,
): Promise<void> {
  await fc.assert(property, { numRuns });
  await assertMoreUntilEnough(property, numRuns, expectEnough);
}

/**
 * Tests `property` with `numRuns` more cases each time that `expectEnough` throws.
 *
 * @throws Error for a counterexample, or if the cases are still not enough
 */
export async function assertMoreUntilEnough<T>(
  property: fc.Property<T>,
  numRuns: number,
  expectEnough: ExpectEnough,
): Promise<void> {
  for (let samples = 1; ; samples++) {
    try {
      return expectEnough(samples);
    } catch (cause) {
      if (samples > MORE_SAMPLES_MAX) throw new Error(`More cases are still not enough: ${String(cause)}`, { cause });
    }
    await fc.assert(property, { numRuns });
  }
}
