/** How much data a transaction goes through without keeping it. That needs no memory, but later commands wait for it. */

import { OVERHEAD_BYTES } from "./orders.ts";
import { isFiltered, isLimitedFirst, orderOf } from "./range-order.ts";
import { bytesIn, pastBytesIn } from "./reach.ts";
import type { StoreState } from "./state.ts";
import type { KeyRange, RangeOp, StoreOp } from "./types.ts";
import { changesSince } from "./versions.ts";

/** The approximate size in bytes, or more, O(log n) for each condition and operation. */
export function scannedBytesOf(state: StoreState, op: StoreOp): number {
  return sumOverScans(
    op,
    (condition) => bytesIn(state, condition),
    (range) => bytesScannedBy(state, range),
  );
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
function endsEarly(op: RangeOp): boolean {
  if (op.countOnly || isLimitedFirst(op)) return true;
  const isInOrder = orderOf(op) === null || (op.sortTarget === "key" && op.revision <= 0);
  return op.limit > 0 && isInOrder && !isFiltered(op);
}

function bytesScannedBy(state: StoreState, op: RangeOp): number {
  if (op.revision <= 0) return bytesIn(state, op);
  const versions = bytesIn(state, op) + pastBytesIn(state, op);
  // See `countAt`.
  return endsEarly(op) ? Math.min(versions, changesSince(state, op.revision) * OVERHEAD_BYTES) : versions;
}
