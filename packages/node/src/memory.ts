/** How a member uses its memory. */

import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics } from "node:v8";
import { onFullCollection } from "./full-collections.ts";
import { usableHeapBytes } from "./heap-limit.ts";
import { isSetByUser, setFlag } from "./v8-flags.ts";

const MEBIBYTE = 1024 * 1024;

/** The space for new objects does not grow beyond these sizes. V8 uses it twice. */
const NEW_SPACE_BYTES = { usual: 8 * MEBIBYTE, crowded: 16 * MEBIBYTE };
/** With so many writes under way, the larger space saves enough time to be worth its memory. */
const CROWD_WRITES = 150;
/** A smaller heap shows that memory is scarce. */
const CROWD_HEAP_BYTES = 512 * MEBIBYTE;

/**
 * How much the heap grows between two full garbage collections: by so many bytes, within these limits in per cent of what is in use.
 * Buffers count too, so with less a member that sends much would collect all the time.
 */
const GROWTH = { bytes: 48 * MEBIBYTE, least: 30, most: 150, atStart: 50 };

/** The factor by which the space for new objects grows. Its size itself can only be set on Node's command line. */
const SPACE_GROWTH = "--semi-space-growth-factor";
const USUAL_SPACE_GROWTH = 2;

/**
 * Sets V8 up for a member, which needs less memory than by default then, and no more processor time.
 *
 * - Garbage is collected earlier than when the heap has about four times the size of what is in use.
 * - The main thread collects new objects alone. With V8's helper threads it takes as long, since there is little to do each time,
 *   and on a busy machine it has to wait until each of them has had its turn.
 * - The space for new objects grows no further while the member starts. More would take memory
 *   and the time to get it, but save no work, since most objects of a start stay. `letNewSpaceGrow` ends this.
 */
export function tuneCollector(): void {
  setGrowth(GROWTH.atStart);
  setFlag("--no-parallel-scavenge", "--parallel-scavenge");
  if (!isNewSpaceSetByUser()) setSpaceGrowth(1);
}

/**
 * Short buffers are parts of Node's pool, and each one that waits for a client keeps all of it in memory. The limits for waiting data
 * were measured with 8 KiB, and Node takes 64.
 */
export function useSmallPool(): void {
  Buffer.poolSize = 8 * 1024;
}

/**
 * From now on, the growth of the heap depends on its size. Call it once the member serves: a start may read much in one turn, and
 * only later turns hear of collections.
 */
export function letHeapGrow(): void {
  onFullCollection(() => setGrowth(growthOf(getHeapStatistics().used_heap_size)));
}

function setGrowth(percent: number): void {
  setFlag(`--heap-growing-percent=${percent}`, "--heap-growing-percent=0");
}

/** By how many per cent a heap of this size may grow. */
export function growthOf(usedBytes: number): number {
  return Math.max(GROWTH.least, Math.min(GROWTH.most, Math.round((100 * GROWTH.bytes) / usedBytes)));
}

/**
 * Lets the space for new objects grow as far as the requests of the clients need it. With less, each request is copied to
 * the old objects before it ends, and full collections have to remove it from there. A size that the user has set counts instead.
 */
export function letNewSpaceGrow(pendingWrites: () => number): void {
  if (isNewSpaceSetByUser()) return;
  const hasRoom = usableHeapBytes() >= CROWD_HEAP_BYTES;
  let factor: number | null = null;
  const update = (): void => {
    const space = getHeapSpaceStatistics().find(({ space_name: name }) => name === "new_space");
    if (space === undefined) return;
    const bytesMax = hasRoom && pendingWrites() >= CROWD_WRITES ? NEW_SPACE_BYTES.crowded : NEW_SPACE_BYTES.usual;
    // The size doubles each time, less some bytes for V8 itself. V8 makes the space smaller when little happens.
    const isGrowing = space.space_used_size + space.space_available_size < bytesMax * 0.75;
    const next = isGrowing ? USUAL_SPACE_GROWTH : 1;
    if (next === factor) return;
    factor = next;
    setSpaceGrowth(factor);
  };
  update();
  // It can only change when garbage is collected.
  new PerformanceObserver(update).observe({ entryTypes: ["gc"] });
}

function isNewSpaceSetByUser(): boolean {
  return isSetByUser(/semi[-_]space/);
}

function setSpaceGrowth(factor: number): void {
  setFlag(`${SPACE_GROWTH}=${factor}`, `${SPACE_GROWTH}=${USUAL_SPACE_GROWTH}`);
}

/** If unused data are this share of the heap, a full collection is worth its time. */
const RELEASED_SHARE = 1 / 8;

/** The size of data that have become unused since the last full collection. */
let released = 0;
let isCollecting = false;
let isObserving = false;

/**
 * Called when about `bytes` of old data have become unused. V8 does not know that, and would keep them until the heap has grown by
 * `GROWTH`. If it is worth its time, the next full collection begins now, in small steps like any other.
 */
export function onReleased(bytes: number): void {
  if (!isObserving) {
    isObserving = true;
    onFullCollection(() => {
      released = 0;
      if (isCollecting) setFlag(USUAL_TRIGGER, USUAL_TRIGGER);
      isCollecting = false;
    });
  }
  released += bytes;
  if (isCollecting || released < getHeapStatistics().used_heap_size * RELEASED_SHARE) return;
  isCollecting = true;
  // As soon as the heap has taken this share in per cent of what it may grow.
  setFlag("--incremental-marking-soft-trigger=5", USUAL_TRIGGER);
}

/** V8 decides itself how much the heap has to grow before a full collection begins. */
const USUAL_TRIGGER = "--incremental-marking-soft-trigger=0";

/** The parts of the memory that Node allows, so that a member with more data than memory stays well below the limit. */
export type MemoryShares = {
  /** The maximal size of commands in the log. It can be twice as long for members that lag behind. */
  readonly logBytes: number;
  /** The memory for data that are also on the disk. */
  readonly cacheBytes: number;
  /** The maximal size of the index of the keys. While all keys are deleted, it takes several times as much. */
  readonly indexBytes: number;
  /** The maximal size of changed data that are not on the disk yet. They take about twice as much memory. */
  readonly changedBytes: number;
  /** The maximal size of all answers to clients that are put together at the same time. */
  readonly answerBytes: number;
  /** The maximal memory of all watchers. */
  readonly watcherBytes: number;
  /** The maximal size of the answers that are kept for sessions, unless a flag says otherwise. */
  readonly sessionBytes: number;
  /** The maximal memory in which a leader notes when leases end. */
  readonly leaseBytes: number;
  /** The maximal size of the commands that wait until the member has caught up. */
  readonly catchUpBytes: number;
  /** The maximal size of the commands that clients wait for. Their long requests have the same limit, and so have incomplete ones. */
  readonly pendingBytes: number;
  /** The size of the unapplied commands in a leader's log from which on it lets further ones wait. */
  readonly unappliedBytes: number;
  /** The size of the commands that all other members together send to a leader before it has answered. */
  readonly forwardedBytes: number;
  /** The maximal memory of all open calls and watchers, without their long requests and answers. */
  readonly callBytes: number;
  /** The size of the data that wait for clients from which on little more is queued. They are outside the heap. */
  readonly unreadBytes: number;
  /** The maximal memory of the requests that wait in all streams. They are outside the heap. */
  readonly waitingBytes: number;
};

/** A shorter request counts with its call, and not towards the limits for long ones. */
export const LONG_REQUEST_BYTES: number = 4 * 1024;

/** A limit does not fall below this part of its share, so that its work goes on. */
export const LEAST_PART: number = 1 / 8;

/** What is left of a share while others take `takenBytes`. Long writes and answers can't all have their full shares at once. */
export function leftOf(shareBytes: number, takenBytes: number): number {
  return Math.max(shareBytes * LEAST_PART, shareBytes - takenBytes);
}

/** About what a member without data needs, with the space for new objects. */
const BASIC_BYTES = 96 * MEBIBYTE;

/** The default is this process's limit. */
export function memoryShares(heapBytes: number = usableHeapBytes()): MemoryShares {
  // Many writes fill several shares at once, so these are shares of what a member without data leaves free.
  const free = Math.max(heapBytes / 2, heapBytes - BASIC_BYTES);
  return {
    logBytes: Math.min(256 * MEBIBYTE, free / 8),
    cacheBytes: Math.min(128 * MEBIBYTE, free / 8),
    indexBytes: free / 8,
    changedBytes: Math.min(128 * MEBIBYTE, free / 16),
    answerBytes: heapBytes / 4,
    watcherBytes: heapBytes / 4,
    sessionBytes: heapBytes / 8,
    leaseBytes: free / 3,
    catchUpBytes: heapBytes / 8,
    pendingBytes: free / 3,
    unappliedBytes: free / 16,
    forwardedBytes: free / 8,
    callBytes: free / 2,
    unreadBytes: heapBytes / 4,
    waitingBytes: heapBytes / 4,
  };
}
