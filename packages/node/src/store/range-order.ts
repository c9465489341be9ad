/** The keys that a range wants, and their order. */

import { compareBytes } from "./orders.ts";
import type { KeyValue, RangeOp, SortTarget } from "./types.ts";

export type KeyOrder = (a: KeyValue, b: KeyValue) => number;

export function isFiltered(op: RangeOp): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = op;
  return minModRevision > 0 || maxModRevision > 0 || minCreateRevision > 0 || maxCreateRevision > 0;
}

/** Whether the answer has all current keys of a range that is not a single key, with their values. */
export function wantsAll(op: RangeOp): boolean {
  return !(op.rangeEnd === "" || op.limit > 0 || op.revision > 0 || op.countOnly || op.keysOnly || isFiltered(op));
}

export function passes(op: RangeOp, { modRevision, createRevision }: KeyValue): boolean {
  if (op.minModRevision > 0 && modRevision < op.minModRevision) return false;
  if (op.maxModRevision > 0 && modRevision > op.maxModRevision) return false;
  if (op.minCreateRevision > 0 && createRevision < op.minCreateRevision) return false;
  return op.maxCreateRevision <= 0 || createRevision <= op.maxCreateRevision;
}

/**
 * The order of the keys, or null if it is that of their names. Keys that are equal in the target stay ordered by name. A target
 * other than the key implies an order.
 */
export function orderOf({ sortOrder, sortTarget }: RangeOp): KeyOrder | null {
  const isDescending = sortOrder === "descend";
  if (sortTarget === "key") return isDescending ? (a, b) => compareBytes(b.key, a.key) : null;
  const sign = isDescending ? -1 : 1;
  return (a, b) => sign * compareTarget(sortTarget, a, b) || compareBytes(a.key, b.key);
}

function compareTarget(target: Exclude<SortTarget, "key">, a: KeyValue, b: KeyValue): number {
  switch (target) {
    case "version":
      return a.version - b.version;
    case "create":
      return a.createRevision - b.createRevision;
    case "mod":
      return a.modRevision - b.modRevision;
    case "value":
      return compareBytes(a.value, b.value);
  }
}

/** As in etcd, a limit counts before the order if the request has a target, but no order and no filter. */
export function isLimitedFirst(op: RangeOp): boolean {
  return op.limit > 0 && op.sortOrder === "none" && !isFiltered(op);
}

/** Values that are not needed may be more than memory can hold. */
export function needsValue({ keysOnly, sortTarget }: RangeOp): boolean {
  return !keysOnly || sortTarget === "value";
}

/** Leaves out the values that only the order needed. */
export function answered(op: RangeOp, kvs: readonly KeyValue[]): readonly KeyValue[] {
  return op.keysOnly && needsValue(op) ? kvs.map(withoutValue) : kvs;
}

export function withoutValue(kv: KeyValue): KeyValue {
  return { ...kv, value: "" };
}
