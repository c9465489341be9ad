/**
 * V8's settings for searches. They hold for all threads of the process, and change while V8's compiler and collector work. So only
 * those belong here that may change at any moment: a lower `--max-inlined-bytecode-size` makes the compiler end the process.
 */

import { availableParallelism } from "node:os";
import { setFlagsFromString } from "node:v8";
import { freeMemory } from "../free-memory.ts";

export const FLAGS_FOR_SEARCHES: readonly string[] = [
  // An engine allocates nearly everything in its first half second. If the space for young objects only doubled, V8 would collect
  // garbage some twenty times in it.
  "--semi-space-growth-factor=8",
  // The same line makes values that a search keeps, and later ones that it drops at once. V8 would put those among the old objects too.
  "--no-allocation-site-pretenuring",
];

export function setUpForSearches(): void {
  for (const flag of FLAGS_FOR_SEARCHES) setFlagsFromString(flag);
}

/**
 * Otherwise V8 looks through all old objects whenever the tables and the frontier have grown by 64 MB. The gate does without it: its
 * threads would keep the tables of many finished searches.
 */
export const FLAG_FOR_LONG_SEARCHES = "--external-memory-accounted-in-global-limit";

export function setUpForLongSearches(): void {
  setFlagsFromString(FLAG_FOR_LONG_SEARCHES);
}

/**
 * The space for young objects that a thread begins with, in MB. By default V8 begins with less, and goes back to that after each model.
 * A search soon needs this much, and V8 would collect garbage many times before.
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
  for (const flag of flagsForThread(freeBytes)) setFlagsFromString(flag);
}

export function flagsForThread(freeBytes: number): readonly string[] {
  const share = Math.floor((OLD_SHARE * freeBytes) / 2 ** 20 / availableParallelism());
  // With 0, V8 decides.
  return [`--min-semi-space-size=${YOUNG_MB}`, `--initial-old-space-size=${Math.max(0, Math.min(OLD_MB, share))}`];
}
