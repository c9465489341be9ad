/**
 * Checks whether this process is running out of memory. The quota does not show this, since it may exceed the memory of a small
 * machine. The member then refuses writes, as when the quota is used up. Otherwise the process would be killed, and might not
 * be able to start again.
 */

import { getHeapSpaceStatistics } from "node:v8";
import { onFullCollection } from "../full-collections.ts";
import { oldSpaceBytes } from "../heap-limit.ts";

/** The rest of the heap is needed for snapshots and answers. */
const FULL_SHARE = 0.75;

/** When the heap became full, by `performance.now`. Null while it is not. */
let fullSince: number | null = null;
let isObserving = false;

/**
 * For how many milliseconds the heap has been full, 0 if it is not. Only the state after a full garbage collection counts: at
 * other times, most of the heap may be garbage.
 */
export function heapFullMs(): number {
  if (!isObserving) {
    isObserving = true;
    const fullBytes = oldSpaceBytes() * FULL_SHARE;
    onFullCollection(() => {
      fullSince = oldBytes() > fullBytes ? (fullSince ?? performance.now()) : null;
    });
  }
  return fullSince === null ? 0 : Math.max(1, performance.now() - fullSince);
}

/** How much can be added before the heap is full. It is often more, since garbage counts as used. */
export function heapLeftBytes(): number {
  return oldSpaceBytes() * FULL_SHARE - oldBytes();
}

/** New objects don't count: most of them were made after the collection, and are garbage soon. */
function oldBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith("new_"));
  return spaces.reduce((sum, { space_used_size: used }) => sum + used, 0);
}
