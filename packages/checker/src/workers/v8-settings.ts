/** V8's settings for searches. They hold for all threads of the process. */

import { availableParallelism } from "node:os";
import { setFlagsFromString } from "node:v8";
import { freeMemory } from "../free-memory.ts";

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
const OPTIMIZED_AFTER = { spareProcessor: 67_584, allBusy: 200_000 };

/**
 * Less work for V8's compiler, which takes a seventh of the gate's time by default. Small functions are not optimized sooner than others,
 * and large ones are not copied into their callers. Long searches are as fast with these.
 */
const LESS_COMPILING = ["--max-bytecode-size-for-early-opt=0", "--max-inlined-bytecode-size=200"];

/** From version 12 on V8 lacks some of these settings, and has a faster compiler for the beginning. */
const HAS_BUDGET = Number.parseInt(process.versions.v8, 10) < 12;

/** Sets V8 up for so many searches at the same time. */
export function setUpForSearches(searches: number): void {
  setFlagsFromString(`--semi-space-growth-factor=${YOUNG_GROWTH}`);
  const budget = searches < availableParallelism() ? OPTIMIZED_AFTER.spareProcessor : OPTIMIZED_AFTER.allBusy;
  if (HAS_BUDGET) for (const flag of [`--interrupt-budget=${budget}`, ...LESS_COMPILING]) setFlagsFromString(flag);
}

/**
 * The space for young objects that a thread begins with, in MB. By default V8 begins with 1, and goes back to that after each model.
 * A search soon needs the 16 that are the most, and V8 would collect garbage many times before.
 */
const YOUNG_MB = 16;

/**
 * The old objects of a thread before V8 looks for garbage among them, in MB. Threads keep all processors busy, so that delays them more
 * than a single search, which leaves it to other processors.
 */
const OLD_MB = 256;
/** With a thread for each processor, these objects get at most this share of the free memory. */
const OLD_SHARE = 1 / 4;

/** Sets V8 up for the threads that start from now on. */
export function setUpForThread(freeBytes: number = freeMemory()): void {
  const share = Math.floor((OLD_SHARE * freeBytes) / 2 ** 20 / availableParallelism());
  setFlagsFromString(`--min-semi-space-size=${YOUNG_MB}`);
  // With 0, V8 decides.
  setFlagsFromString(`--initial-old-space-size=${Math.max(0, Math.min(OLD_MB, share))}`);
}
