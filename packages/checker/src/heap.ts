/** Detects a nearly full heap before V8 ends the process. */

import { totalmem } from "node:os";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * The share of the heap that may be in use. The rest is for the report, and for allocations until the next check. From 0.8 on, V8
 * ends the process after a few slow collections.
 */
const USED_MAX = 0.75;
/**
 * V8's limit includes at most this much for young objects, depending on its version; long-lived values can't use it. If the
 * user has set the size for old ones, that is the limit.
 */
const YOUNG_BYTES_MAX = 192 * 2 ** 20;
const SIZE = /--max[-_]old[-_]space[-_]size="?(\d+)/g;
const PERCENTAGE = /--max[-_]old[-_]space[-_]size[-_]percentage[= ]"?([\d.]+(?:[eE][-+]?\d+)?)/g;
const FLAGS = process.execArgv.join(" ");
/** As for V8, the last one counts, and 0 means that none is set. */
const valueOf = (flag: RegExp): number =>
  Number([...`${process.env["NODE_OPTIONS"] ?? ""} ${FLAGS}`.matchAll(flag)].at(-1)?.[1] ?? 0);
/** Of the machine's memory, or the container's. It overrides the size. */
const PERCENT_SET = valueOf(PERCENTAGE);
const MEGABYTES_SET =
  PERCENT_SET === 0
    ? valueOf(SIZE)
    : Math.floor((Math.min(totalmem(), process.constrainedMemory() || Infinity) * PERCENT_SET) / 100 / 2 ** 20);

/** The share of the heap that has to be filled again before garbage is collected again, since that takes long. */
const GROWTH = 0.02;
/** The share that live values had when garbage was collected here last, or less if less has been in use since. */
let liveShare = 0;

/** Whether live values fill nearly all of the heap. Takes microseconds unless the heap looks full. */
export function isHeapFull(): boolean {
  if (!looksFull()) return false;
  // Young garbage can be half of a small heap, and is far quicker to collect.
  collector()({ type: "minor" });
  if (!looksFull()) return false;
  collectGarbage();
  liveShare = usedShare();
  return liveShare >= USED_MAX;
}

function looksFull(): boolean {
  const share = usedShare();
  // The values of an earlier search may be gone.
  liveShare = Math.min(liveShare, share);
  return share >= Math.max(USED_MAX, liveShare + GROWTH);
}

/** The warning for a run that a full heap has ended. The machine may have far more memory than Node takes by itself. */
export function fullHeapSentence(): string {
  const { mebibytes } = heapUse();
  return (
    `Node's heap of ${mebibytes} MiB is full, so no more states were explored. ` +
    `If the machine has more memory, ${adviceFor(2 * mebibytes)}.`
  );
}

/** The size of a heap, and how much of it is in use, garbage included. */
export interface HeapUse {
  readonly mebibytes: number;
  readonly usedBytes: number;
}

export function heapUse(): HeapUse {
  return { mebibytes: Math.round(heapBytes() / 2 ** 20), usedBytes: getHeapStatistics().used_heap_size };
}

/** Why the values of another process may not fit into this heap, and what to do; null if they fit. */
export function lackOfHeap(other: HeapUse): string | null {
  const { mebibytes } = heapUse();
  if (mebibytes >= other.mebibytes || other.usedBytes < USED_MAX * heapBytes()) return null;
  return `Node's heap had ${other.mebibytes} MiB then, and has only ${mebibytes} MiB now; ${adviceFor(other.mebibytes)}`;
}

/** A flag on Node's command line overrides `NODE_OPTIONS`. */
function adviceFor(mebibytes: number): string {
  if (PERCENT_SET !== 0) return `raise --max-old-space-size-percentage until it gives ${mebibytes} MiB or more`;
  const how = FLAGS.match(SIZE) === null ? "set NODE_OPTIONS=" : "start Node with ";
  return `${how}--max-old-space-size=${mebibytes} or higher`;
}

function usedShare(): number {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return used / heapBytes(limit);
}

/** The room for long-lived values. @param limit V8's own */
function heapBytes(limit: number = getHeapStatistics().heap_size_limit): number {
  if (MEGABYTES_SET !== 0) return MEGABYTES_SET * 2 ** 20;
  return Math.max(limit - YOUNG_BYTES_MAX, limit / 2);
}

export function collectGarbage(): void {
  collector()();
}

let gc: NodeJS.GCFunction | undefined;

function collector(): NodeJS.GCFunction {
  if (gc === undefined) setFlagsFromString("--expose-gc");
  return (gc ??= runInNewContext("gc") as NodeJS.GCFunction);
}
