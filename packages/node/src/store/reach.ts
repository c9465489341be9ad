/** How much data a command reads. All members have all of it in memory at the same time. */

import { pastAt, UNFINISHED_MAX } from "./deletions.ts";
import { byKey, byVersion, OVERHEAD_BYTES } from "./orders.ts";
import type { VersionKey } from "./orders.ts";
import { opsIn, OwnPuts } from "./own-puts.ts";
import { isFiltered, isLimitedFirst, needsValue, orderOf, wantsAll } from "./range-order.ts";
import { treesOf, VERSION_BYTES_MAX } from "./segments/segments.ts";
import { SLICE_KEYS } from "./slices.ts";
import type { StoreState } from "./state.ts";
import { LEAF_BYTES_MAX, onlyKeyOf } from "./tree/node.ts";
import type { Order, Tree } from "./tree/node.ts";
import { bytesAt, bytesBefore, bytesOfFirst, bytesOfLeaf, leafFor, rank } from "./tree/read.ts";
import { sampledSum } from "./tree/sample.ts";
import type { Bytes, KeyRange, RangeOp, StoreCommand, StoreOp } from "./types.ts";
import { countNow, pastCount } from "./versions.ts";

/** About the memory of an entry besides its key and value, and the most with them: the default of `--max-request-bytes`. */
const [KEY_BYTES, ENTRY_BYTES_MAX] = [2 * OVERHEAD_BYTES, 1.5 * 1024 * 1024];

/** Fewer keys are deleted one by one, which needs their values in memory. */
const SOME_BYTES = 16 * 1024 * 1024;

/** Whether the keys of a range would be deleted as whole branches of the tree, without being read: see `deleteMany`. */
export function isMany(state: StoreState, range: KeyRange): boolean {
  const count = countNow(state, range);
  return count > SLICE_KEYS || (count > 1 && bytesIn(state, range) > SOME_BYTES);
}

/** The number of such deletions in a command. */
function largeDeletionsIn(state: StoreState, command: StoreCommand | StoreOp): number {
  if (command.type === "deleteRange") return isMany(state, command) ? 1 : 0;
  if (command.type !== "txn") return 0;
  const sum = (ops: readonly StoreOp[]): number => ops.reduce((all, op) => all + largeDeletionsIn(state, op), 0);
  return Math.max(sum(command.success), sum(command.failure));
}

/** Whether a command would have to finish deletions of earlier ones, which needs the values of all these keys in memory. */
export function isCrowdedFor(state: StoreState, command: StoreCommand): boolean {
  const unfinished = state.deletions.length;
  return unfinished > 0 && unfinished + largeDeletionsIn(state, command) > UNFINISHED_MAX;
}

/** The approximate size in bytes, or more, O(log n) for each operation. */
export function reachOf(state: StoreState, op: StoreOp): number {
  const deleted = opsIn(op).reduce((sum, one) => sum + (one.type === "deleteRange" ? countNow(state, one) : 0), 0);
  // With more large deletions, the command itself has to finish some of them.
  return reachWithin(state, op, largeDeletionsIn(state, op) <= UNFINISHED_MAX, deleted) + ownBytesRead(op);
}

/** How much of its own puts a transaction reads, each as often as it does. */
function ownBytesRead(op: StoreOp): number {
  const reads = opsIn(op)
    .filter((inner) => inner.type === "range")
    .filter(({ countOnly, revision }) => !countOnly && revision <= 0);
  if (reads.length === 0) return 0;
  const own = new OwnPuts(op);
  return reads.reduce((sum, read) => {
    return sum + Math.min(own.within(read).bytes, read.limit > 0 ? read.limit * ENTRY_BYTES_MAX : Infinity);
  }, 0);
}

/** The most that it can be in any store, with the default of `--max-request-bytes`. */
export function reachAtWorst(op: StoreOp): number {
  if (op.type === "txn") {
    const sum = (ops: readonly StoreOp[]): number => ops.reduce((all, one) => all + reachAtWorst(one), 0);
    return rangeDeletionsIn(op) > UNFINISHED_MAX ? Infinity : Math.max(sum(op.success), sum(op.failure));
  }
  if (op.type === "put" || op.rangeEnd === "") return ENTRY_BYTES_MAX;
  if (op.type === "deleteRange") return op.prevKv ? Infinity : SOME_BYTES;
  if (op.countOnly) return 0;
  return op.limit > 0 ? op.limit * ENTRY_BYTES_MAX : Infinity;
}

function rangeDeletionsIn(op: StoreOp): number {
  if (op.type !== "txn") return op.type === "deleteRange" && op.rangeEnd !== "" ? 1 : 0;
  return [...op.success, ...op.failure].reduce((all, one) => all + rangeDeletionsIn(one), 0);
}

/**
 * @param isLeft whether large deletions are left for later
 * @param deleted the most keys that the whole command deletes
 */
function reachWithin(state: StoreState, op: StoreOp, isLeft: boolean, deleted: number): number {
  switch (op.type) {
    case "put":
      // The former value moves to the history.
      return bytesNow(state, op.key) * (op.ignoreValue ? 2 : 1);
    case "range":
      return op.countOnly ? 0 : bytesRead(state, op, deleted);
    case "deleteRange":
      return !op.prevKv && isLeft && isMany(state, op) ? 0 : bytesIn(state, op);
    case "txn": {
      const sum = (ops: readonly StoreOp[]): number =>
        ops.reduce((all, one) => all + reachWithin(state, one, isLeft, deleted), 0);
      return Math.max(sum(op.success), sum(op.failure));
    }
  }
}

/** The approximate size of the keys that are certainly in the answer to a range of several keys, O(log n). */
export function leastBytesOf(state: StoreState, op: RangeOp): number {
  return wantsAll(op) ? bytesIn(state, op) : 0;
}

function bytesRead(state: StoreState, op: RangeOp, deleted: number): number {
  const isNow = op.revision <= 0;
  if (op.rangeEnd === "") return isNow ? bytesNow(state, op.key) : bytesThen(state, op.key, op.revision);
  const hasFirst = isLimitedFirst(op) || (orderOf(op) === null && !isFiltered(op));
  if (op.limit > 0 && hasFirst && isNow) return Math.min(bytesIn(state, op), bytesOfFirstIn(state, op, deleted));
  const bytes = bytesIn(state, op) + (isNow ? 0 : pastBytesIn(state, op) + segmentBytesIn(state, op));
  const most = op.limit > 0 ? Math.min(bytes, op.limit * ENTRY_BYTES_MAX) : bytes;
  return isNow && !needsValue(op) ? Math.min(most, countNow(state, op) * KEY_BYTES + keyBytesIn(state, op)) : most;
}

/** The approximate length of all keys in a range. The first keys of a leaf's runs stand for its others. */
function keyBytesIn(state: StoreState, range: KeyRange): number {
  const from = bytesBefore(byKey, state.current, range.key);
  return sampledSum(state.current, from, from + bytesIn(state, range), ({ firsts, count }) => {
    return (count * firsts.reduce((sum, key) => sum + key.length, 0)) / firsts.length;
  });
}

/** Later keys can take the place of the first ones: one for each deleted key, and one more that is sorted with them. */
function bytesOfFirstIn({ current }: StoreState, op: RangeOp, deleted: number): number {
  const end = rank(byKey, current, op.key) + op.limit;
  const before = bytesBefore(byKey, current, op.key);
  const withLater = bytesOfFirst(current, end + deleted + (orderOf(op) === null ? 0 : 1)) - before;
  return Math.max(bytesOfFirst(current, end) - before, Math.min(withLater, op.limit * ENTRY_BYTES_MAX));
}

/** The size of the large values that a search for the two ends of a range may have to read, whether or not they are in it. */
export function bytesSearched({ current }: StoreState, { key, rangeEnd }: KeyRange): number {
  const largeAt = (bound: Bytes): number => {
    const bytes = bytesOfLeaf(byKey, current, bound);
    return bytes > LEAF_BYTES_MAX ? bytes : 0;
  };
  return largeAt(key) + (rangeEnd === "" ? 0 : largeAt(rangeEnd));
}

/** A command is judged without a pause, so its large values must not be read for that. */
function bytesNow({ current }: StoreState, key: Bytes): number {
  return bytesAt(byKey, current, key) ?? 0;
}

/** The same at an old revision. A large version that may be the right one counts, since only reading it would tell. */
function bytesThen(state: StoreState, key: Bytes, modRevision: number): number {
  const leaf = leafFor(byVersion, state.history, { key, modRevision });
  let most = onlyKeyOf(leaf)?.key === key ? leaf.bytes : 0;
  for (const { keys } of state.deletions) most = Math.max(most, bytesAt(byKey, keys, key) ?? 0);
  if (most > LEAF_BYTES_MAX) return Math.max(most, bytesNow(state, key));
  const past = pastAt(state, { key, modRevision });
  return past !== null && modRevision < past.until ? byKey.bytesOf(past.kv) : bytesNow(state, key);
}

/** The approximate size of a range's keys and values, O(log n). It is too small by at most `LEAF_BYTES_MAX`. */
export function bytesIn(state: StoreState, range: KeyRange): number {
  if (range.rangeEnd === "") return bytesNow(state, range.key);
  return bytesWithin(byKey, state.current, range, (key) => key);
}

/** The same for its replaced and deleted versions, without those in segments. */
export function pastBytesIn({ history, deletions }: StoreState, range: KeyRange): number {
  const deleted = deletions.reduce((sum, { keys }) => sum + bytesWithin(byKey, keys, range, (key) => key), 0);
  return deleted + bytesWithin(byVersion, history, range, beforeVersionsOf);
}

/** The size of the versions that a range at an old revision takes from segments, or more. */
export function segmentBytesIn(state: StoreState, op: RangeOp): number {
  let bytes = 0;
  for (const versions of treesOf(state.segments, op.revision)) {
    bytes += bytesWithin(byVersion, versions, op, beforeVersionsOf);
    // One leaf is little, but a narrow range may have one in each segment.
    if (op.rangeEnd !== "\0") bytes += bytesOfLeaf(byVersion, versions, beforeVersionsOf(op.rangeEnd));
  }
  if (bytes === 0) return 0;
  const deleted = state.deletions.reduce((sum, { keys }) => sum + keys.count, 0);
  return Math.min(bytes, (countNow(state, op) + pastCount(state, op) + deleted) * VERSION_BYTES_MAX);
}

function beforeVersionsOf(key: Bytes): VersionKey {
  return { key, modRevision: 0 };
}

/** The size of the leaves of a range that is not a single key. The leaf with its end only counts for a large value in the range. */
function bytesWithin<T, K>(
  order: Order<T, K>,
  tree: Tree<T, K>,
  { key, rangeEnd }: KeyRange,
  boundOf: (key: Bytes) => K,
): number {
  const [from, end] = [boundOf(key), boundOf(rangeEnd)];
  const before = bytesBefore(order, tree, from);
  if (rangeEnd === "\0") return tree.bytes - before;
  const { firsts, bytes } = leafFor(order, tree, end);
  const isWithin = (first: K): boolean => order.compare(from, first) <= 0 && order.compare(first, end) < 0;
  const large = bytes > LEAF_BYTES_MAX && firsts.every(isWithin) ? bytes : 0;
  return Math.max(0, bytesBefore(order, tree, end) - before) + large;
}
