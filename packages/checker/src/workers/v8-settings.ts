/**
 * V8's settings for searches. They hold for all threads of the process, and change while V8's compiler and collector work. So only
 * those belong here that may change at any moment: a lower `--max-inlined-bytecode-size` makes the compiler end the process.
 */

import { availableParallelism } from "node:os";
import { setFlagsFromString } from "node:v8";
import { freeMemory } from "../free-memory.ts";

/**
 * The factor by which the space for young objects grows; V8's default is 2. An engine allocates nearly everything in its first
 * half second, and V8 would collect garbage some twenty times in it.
 */
const YOUNG_GROWTH = 8;

/**
 * V8 optimizes code and collects garbage in other threads. If these have a processor, the search only gains by it, and the defaults
 * stay. Otherwise it has to wait for them, and most of that code is hardly used before a model ends.
 */
const SPARE_PROCESSOR = [
  "--interrupt-budget=67584",
  "--max-inlined-bytecode-size-cumulative=920",
  "--concurrent-recompilation",
  "--parallel-scavenge",
];
const ALL_BUSY = [
  // How much a function has to run before V8 optimizes it, in bytes of its bytecode.
  "--interrupt-budget=200000",
  // How much of the functions that it calls is compiled with it.
  "--max-inlined-bytecode-size-cumulative=500",
  // A thread that starts from now on compiles its code itself, and does not run the slow code meanwhile.
  "--no-concurrent-recompilation",
  // Each thread collects its young garbage alone.
  "--no-parallel-scavenge",
];

/** With these, V8 spends less time on optimizing. Short searches gain by that, and long ones lose nothing. */
const LESS_OPTIMIZING = [
  // Small functions are not optimized sooner than others.
  "--max-bytecode-size-for-early-opt=0",
  // V8 does not guess which lines make lasting objects: a step makes both those that are interned and those that are dropped.
  "--no-allocation-site-pretenuring",
  // The first round of a loop gets no code of its own.
  "--no-turbo-loop-peeling",
];

/** From version 12 on V8 lacks some of these settings, and has a faster compiler for the beginning. */
const HAS_BUDGET = Number.parseInt(process.versions.v8, 10) < 12;

/** Sets V8 up for so many searches at the same time. Call it also before their threads start, which read one of the settings only then. */
export function setUpForSearches(searches: number): void {
  for (const flag of flagsForSearches(searches)) setFlagsFromString(flag);
}

export function flagsForSearches(searches: number): readonly string[] {
  const ofLoad = searches < availableParallelism() ? SPARE_PROCESSOR : ALL_BUSY;
  const ofCompiler = HAS_BUDGET ? [...ofLoad, ...LESS_OPTIMIZING] : [];
  return [`--semi-space-growth-factor=${YOUNG_GROWTH}`, ...ofCompiler];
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
  for (const flag of flagsForThread(freeBytes)) setFlagsFromString(flag);
}

export function flagsForThread(freeBytes: number): readonly string[] {
  const share = Math.floor((OLD_SHARE * freeBytes) / 2 ** 20 / availableParallelism());
  // With 0, V8 decides.
  return [`--min-semi-space-size=${YOUNG_MB}`, `--initial-old-space-size=${Math.max(0, Math.min(OLD_MB, share))}`];
}
