/**
 * Shares the event loop among the reads of all clients. Together they get `TURN_MS` of each turn, however many there are, so that
 * heartbeats, votes and writes can run in between.
 *
 * A read waits in a queue for each of its slices. New reads and those that have begun have a queue each, and get half of the time
 * each: a short read does not wait until long ones end, and new ones don't keep a long one from ending.
 */

import { setImmediate as turn } from "node:timers/promises";
import { Queue } from "../queue.ts";

/** The time in milliseconds after which other work can run. */
export const TURN_MS = 8;

/** The time after which a read lets the next one run. */
const SLICE_MS = TURN_MS / 2;

/** Reads that wait, each as the function that lets it run. */
type Reads = Queue<() => void>;

// A process has one event loop, so all its members share these.
const fresh: Reads = new Queue();
const begun: Reads = new Queue();
let isServing = false;
/** When the present slice ends. Between slices that is long past. */
let sliceEnd = -Infinity;

/** Resolves when a new read can begin. Its slice lasts until it waits for anything but a promise that is resolved. */
export function firstSlice(): Promise<void> {
  return waitIn(fresh);
}

/** Whether the caller runs in a slice that has time left. If not, it has to wait for `nextSlice`. */
export function hasTime(): boolean {
  return performance.now() < sliceEnd;
}

/** Resolves when a read that has begun can go on. */
export function nextSlice(): Promise<void> {
  return waitIn(begun);
}

function waitIn(queue: Reads): Promise<void> {
  if (!isServing) void serve();
  return new Promise((resolve) => queue.add(resolve));
}

async function serve(): Promise<void> {
  isServing = true;
  // How much more time new reads have had than the others, while both waited.
  let leadMs = 0;
  do {
    await turn();
    for (let spentMs = 0; spentMs < TURN_MS && !(fresh.isEmpty && begun.isEmpty);) {
      if (fresh.isEmpty || begun.isEmpty) leadMs = 0;
      const queue = begun.isEmpty || (!fresh.isEmpty && leadMs <= 0) ? fresh : begun;
      const ms = await runSlice(queue);
      spentMs += ms;
      leadMs += queue === fresh ? ms : -ms;
    }
  } while (!(fresh.isEmpty && begun.isEmpty));
  isServing = false;
}

/** Resolves with the time that the next read has taken, also to encode and send its answer. */
async function runSlice(queue: Reads): Promise<number> {
  const start = performance.now();
  sliceEnd = start + SLICE_MS;
  queue.take()?.();
  // From within a promise's callback, the next tick comes when no such callback is left.
  await new Promise((resolve) => process.nextTick(resolve));
  sliceEnd = -Infinity;
  return performance.now() - start;
}
