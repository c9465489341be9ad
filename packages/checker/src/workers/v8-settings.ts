/** V8's settings for searches. They hold for all threads of the process. */

import { availableParallelism } from "node:os";
import { setFlagsFromString } from "node:v8";

/**
 * The factor by which the space for young objects grows; V8's default is 2. An engine allocates nearly everything in its first
 * half second, and V8 would collect garbage some twenty times in it.
 */
const YOUNG_GROWTH = 8;

/**
 * How much a function has to run before V8 optimizes it, in bytes of its bytecode. V8 does that in other threads. If these have a
 * processor, the search only gains by it, and the default stays. Otherwise it has to wait for them, and most of that code is hardly
 * used before a model ends.
 */
const OPTIMIZED_AFTER = { spareProcessor: 67_584, allBusy: 500_000 };

/** From version 12 on V8 has no such setting, and a faster compiler for the beginning. */
const HAS_BUDGET = Number.parseInt(process.versions.v8, 10) < 12;

/** Sets V8 up for so many searches at the same time. */
export function setUpForSearches(searches: number): void {
  setFlagsFromString(`--semi-space-growth-factor=${YOUNG_GROWTH}`);
  const budget = searches < availableParallelism() ? OPTIMIZED_AFTER.spareProcessor : OPTIMIZED_AFTER.allBusy;
  if (HAS_BUDGET) setFlagsFromString(`--interrupt-budget=${budget}`);
}
