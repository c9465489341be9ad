/** What is known beforehand of how long a read takes. */

import { byKey } from "./orders.ts";
import { bytesSearched } from "./reach.ts";
import { endsEarly } from "./scans.ts";
import type { StoreState } from "./state.ts";
import { bytesAround, rank } from "./tree/read.ts";
import type { KeyRange, StoreOp } from "./types.ts";
import { countNow } from "./versions.ts";

/** A short read goes through at most so many of the newest keys. The leaves of each of its ranges have at most this size. */
const [KEYS_MAX, BYTES_MAX] = [32, 96 * 1024];

/** From this number of keys on, a read takes several milliseconds. */
const MANY_KEYS = 5_000;

/** A short read takes about as long as a put. */
export type ReadLength = "short" | "unknown" | "long";

/** Costs O(log n) for each of the operation's first parts, and reads no large value. */
export function lengthOfRead(state: StoreState, op: StoreOp): ReadLength {
  if (keysLeft(state, op, KEYS_MAX) >= 0) return "short";
  const readsAll = op.type === "range" && !endsEarly(op) && op.revision <= 0;
  return readsAll && bytesSearched(state, op) === 0 && countNow(state, op) >= MANY_KEYS ? "long" : "unknown";
}

/** What is left of so many keys after `op`. Negative if it is not short. Both branches of a transaction count. */
function keysLeft(state: StoreState, op: StoreOp, keys: number): number {
  if (op.type === "txn") {
    let left = keys - 1;
    for (const condition of op.compare) if (left >= 0) left -= keysRead(state, condition, Infinity);
    for (const one of [...op.success, ...op.failure]) if (left >= 0) left = keysLeft(state, one, left);
    return left;
  }
  if (op.type !== "range" || op.revision > 0) return -1;
  if (op.countOnly) return bytesSearched(state, op) > 0 ? -1 : keys - 1;
  if (!endsEarly(op)) return keys - keysRead(state, op, Infinity);
  return keys - keysRead(state, op, op.limit + 1, op.sortOrder === "descend");
}

/** The number of keys that are read of a range, from 1 to `most`. Infinity if they are large. */
function keysRead(state: StoreState, range: KeyRange, most: number, isFromEnd = false): number {
  const { current } = state;
  if (bytesSearched(state, range) > 0) return Infinity;
  if (range.rangeEnd === "") return 1;
  const all = countNow(state, range);
  const count = Math.max(1, Math.min(most, all));
  const first = rank(byKey, current, range.key) + (isFromEnd ? Math.max(0, all - count) : 0);
  return bytesAround(current, first, count) > BYTES_MAX ? Infinity : count;
}
