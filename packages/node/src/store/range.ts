/** Reads ranges of keys, at the newest revision or at an older one. */

import { FirstOf } from "./first-of.ts";
import { keyOf } from "./keys.ts";
import { byKey } from "./orders.ts";
import type { Past } from "./orders.ts";
import { answered, isFiltered, isLimitedFirst, needsValue, orderOf, passes, withoutValue } from "./range-order.ts";
import type { KeyOrder } from "./range-order.ts";
import { Pace, whole } from "./slices.ts";
import type { Slices } from "./slices.ts";
import type { StoreState } from "./state.ts";
import type { KeyRange, KeyValue, RangeOp, RangeResult, StoreError } from "./types.ts";
import { countAt, countNow, eachKeyNow, isVisible, keyAt, versionsBackwards, versionsIn } from "./versions.ts";

export type RangeAnswer = { readonly revision: number } & (
  | { readonly ok: true; readonly value: RangeResult }
  | { readonly ok: false; readonly error: StoreError }
);

/** The keys of a range. The answer's `revision` is always the store's newest one. */
export function range(state: StoreState, op: RangeOp): RangeAnswer {
  return whole(rangeInSlices(state, op));
}

/** The same, with pauses in which the caller can do other work. */
export function* rangeInSlices(state: StoreState, op: RangeOp): Slices<RangeAnswer> {
  const { revision } = state;
  const error = revisionFault(state, op.revision);
  if (error !== null) return { ok: false, error, revision };
  // The newest revision is read faster if it is not looked for among older ones.
  const value = yield* rangeIn(state, op.revision === revision ? { ...op, revision: 0 } : op, new Pace());
  return { ok: true, value, revision };
}

/** Why a revision can't be read, or null. */
export function revisionFault({ revision, compacted }: StoreState, at: number): StoreError | null {
  if (at > revision) return "futureRevision";
  return at > 0 && at < compacted ? "compacted" : null;
}

/** The keys of a range at a readable revision. Only those of the answer are in memory at the same time. */
export function* rangeIn(state: StoreState, op: RangeOp, pace: Pace): Slices<RangeResult> {
  if (op.countOnly) return { type: "range", kvs: [], more: false, count: yield* countAt(state, op, op.revision) };
  const { found, count } = yield* op.rangeEnd === "" ? foundKey(state, op, pace) : foundKeys(state, op, pace);
  const kvs = op.limit > 0 && found.length > op.limit ? found.slice(0, op.limit) : found;
  return { type: "range", kvs: answered(op, kvs), more: kvs.length < found.length, count };
}

/** The keys of the answer, and one more if there are more than the limit. `count` is the number of keys in the range. */
type Found = { readonly found: readonly KeyValue[]; readonly count: number };

function* foundKey(state: StoreState, op: RangeOp, pace: Pace): Slices<Found> {
  const kv = op.revision <= 0 ? keyOf(state, op.key) : keyAt(state, op.key, op.revision);
  if (kv === null) return { found: [], count: 0 };
  const kept = passes(op, kv) ? (needsValue(op) ? kv : withoutValue(kv)) : null;
  const sum = pace.onRead(byKey.bytesOf(kv), kept === null ? 0 : byKey.bytesOf(kept));
  if (sum !== null) yield sum;
  return { found: kept === null ? [] : [kept], count: 1 };
}

function* foundKeys(state: StoreState, op: RangeOp, pace: Pace): Slices<Found> {
  const order = orderOf(op);
  if (order === null) return yield* firstKeys(state, op, pace);
  if (isLimitedFirst(op)) {
    const { found, count } = yield* firstKeys(state, op, pace);
    return { found: found.toSorted(order), count };
  }
  const isBackwards = op.sortTarget === "key" && op.revision <= 0;
  return isBackwards
    ? yield* firstFound(state, op, versionsBackwards(state, op), pace)
    : yield* sortedFound(state, op, order, pace);
}

/** The keys of the answer in the order of keys. */
function* firstKeys(state: StoreState, op: RangeOp, pace: Pace): Slices<Found> {
  if (op.revision > 0 || op.keysOnly || isFiltered(op))
    return yield* firstFound(state, op, versionsIn(state, op, op.revision), pace);
  // Most reads are like this. It is much faster without looking at each key.
  const most = op.limit > 0 ? op.limit + 1 : Infinity;
  const found = yield* keysNow(state, op, pace, most);
  return { found, count: found.length < most ? found.length : countNow(state, op) };
}

/** The keys of versions that come in the answer's order. */
function* firstFound(state: StoreState, op: RangeOp, versions: Iterable<Past>, pace: Pace): Slices<Found> {
  const most = op.limit > 0 ? op.limit + 1 : Infinity;
  const isWithValue = needsValue(op);
  const found: KeyValue[] = [];
  let count = 0;
  for (const version of versions) {
    let kept = 0;
    if (isVisible(version, op.revision)) {
      count += 1;
      if (passes(op, version.kv)) {
        const kv = isWithValue ? version.kv : withoutValue(version.kv);
        kept = byKey.bytesOf(kv);
        found.push(kv);
      }
    }
    const sum = pace.onRead(byKey.bytesOf(version.kv), kept);
    if (sum !== null) yield sum;
    if (found.length === most) return { found, count: yield* countAt(state, op, op.revision) };
  }
  return { found, count };
}

function* sortedFound(state: StoreState, op: RangeOp, order: KeyOrder, pace: Pace): Slices<Found> {
  const most = op.limit > 0 ? op.limit + 1 : Infinity;
  const isWithValue = needsValue(op);
  const first = new FirstOf(order);
  let count = 0;
  for (const version of versionsIn(state, op, op.revision)) {
    let kept = 0;
    if (isVisible(version, op.revision)) {
      count += 1;
      const { last } = first;
      const isFirst = first.count < most || last === undefined || order(version.kv, last) < 0;
      if (isFirst && passes(op, version.kv)) {
        const kv = isWithValue ? version.kv : withoutValue(version.kv);
        first.add(kv);
        kept = byKey.bytesOf(kv);
        const dropped = first.count > most ? first.removeLast() : undefined;
        if (dropped !== undefined) kept -= byKey.bytesOf(dropped);
      }
    }
    const sum = pace.onRead(byKey.bytesOf(version.kv), kept);
    if (sum !== null) yield sum;
  }
  return { found: yield* first.takeAll(), count };
}

/** The current keys of a range, at most so many. */
export function* keysNow(
  state: StoreState,
  range: KeyRange,
  pace: Pace,
  most: number = Infinity,
): Slices<readonly KeyValue[]> {
  if (range.rangeEnd === "") {
    const kv = keyOf(state, range.key);
    return kv === null ? [] : [kv];
  }
  const kvs: KeyValue[] = [];
  for (const kv of eachKeyNow(state, range)) {
    kvs.push(kv);
    const read = pace.onRead(byKey.bytesOf(kv));
    if (read !== null) yield read;
    if (kvs.length === most) break;
  }
  return kvs;
}
