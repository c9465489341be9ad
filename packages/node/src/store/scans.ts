/** How much data a transaction goes through without keeping it. That needs no memory, but later commands wait for it. */

import { OwnPuts } from "./own-puts.ts";
import { isFiltered, isLimitedFirst, orderOf } from "./range-order.ts";
import { bytesIn, pastBytesIn, segmentBytesIn } from "./reach.ts";
import { pastSizeOf, sizeOf } from "./state.ts";
import type { StoreState } from "./state.ts";
import type { KeyRange, RangeOp, StoreOp } from "./types.ts";
import { changesSince, countNow, pastCount } from "./versions.ts";

/** Work is counted in bytes that are read. Each key counts as so many more, since small keys take long too. */
const KEY_WORK = 256;

function workOf(count: number, bytes: number): number {
  return count * KEY_WORK + bytes;
}

/** The approximate work of an operation, or more, O(log n) for each of its parts. */
export function scanWorkOf(state: StoreState, op: StoreOp): number {
  const own = new OwnPuts(op);
  return sumOverScans(
    op,
    (condition) => workOf(countNow(state, condition), bytesIn(state, condition)),
    (range) => workOfRead(state, own, range),
  );
}

/** The work of going through the whole store once. */
export function passWorkOf(state: StoreState): number {
  return workOf(state.current.count + pastSizeOf(state).count, sizeOf(state));
}

/** The number of conditions and reads that may go through all keys of a range. */
export function scansIn(op: StoreOp): number {
  return sumOverScans(
    op,
    () => 1,
    () => 1,
  );
}

/** Of the two branches of a transaction, the one with the larger sum counts. */
function sumOverScans(
  op: StoreOp,
  ofCondition: (range: KeyRange) => number,
  ofRead: (range: RangeOp) => number,
): number {
  if (op.type === "range") return isScan(op) ? ofRead(op) : 0;
  if (op.type !== "txn") return 0;
  const sum = (ops: readonly StoreOp[]): number =>
    ops.reduce((all, one) => all + sumOverScans(one, ofCondition, ofRead), 0);
  const conditions = op.compare.reduce((all, one) => all + (one.rangeEnd === "" ? 0 : ofCondition(one)), 0);
  return conditions + Math.max(sum(op.success), sum(op.failure));
}

function isScan(op: RangeOp): boolean {
  return op.rangeEnd !== "" && (op.revision > 0 || !endsEarly(op));
}

/** Whether a read looks at no more keys than it returns, besides those that it has to count. */
export function endsEarly(op: RangeOp): boolean {
  if (op.countOnly || isLimitedFirst(op)) return true;
  const isInOrder = orderOf(op) === null || (op.sortTarget === "key" && op.revision <= 0);
  return op.limit > 0 && isInOrder && !isFiltered(op);
}

function workOfRead(state: StoreState, own: OwnPuts, op: RangeOp): number {
  const { count, bytes } = own.within(op);
  const now = workOf(countNow(state, op) + count, bytesIn(state, op) + bytes);
  if (op.revision <= 0) return now;
  const versions = now + workOf(pastCount(state, op), pastBytesIn(state, op)) + workInSegments(state, op);
  // See `countAt`.
  return endsEarly(op) ? Math.min(versions, workOf(changesSince(state, op.revision) + own.count, 0)) : versions;
}

/** Assumes versions of the average size, since counting them would read pages of each segment. */
function workInSegments(state: StoreState, op: RangeOp): number {
  const { segments } = state;
  if (segments === null || segments.bytes === 0) return 0;
  return workOf(segments.count, segments.bytes) * (segmentBytesIn(state, op) / segments.bytes);
}
