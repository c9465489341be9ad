/**
 * Limits the memory for the answer of a command that changes keys. The command was judged by the store of an earlier moment, and
 * commands before it in the order may have added much. Without a limit it would end each member, and again at each start.
 *
 * The changes don't depend on the answer, and a session keeps no long one. So members with different limits still have the same state.
 */

import { memoryShares } from "../memory.ts";
import { committed } from "./keys.ts";
import type { Draft } from "./keys.ts";
import { keysInParts, surveyOf } from "./long-range.ts";
import { byKey } from "./orders.ts";
import { needsValue, orderOf } from "./range-order.ts";
import { rangeIn } from "./range.ts";
import type { Pace, Slices } from "./slices.ts";
import type { StoreState } from "./state.ts";
import type { KeyValue, RangeOp, RangeResult } from "./types.ts";

/** The limit if no client waits for the answer here. An answer that is dropped must be certain to be too long for a session. */
export const KEPT_BYTES_MIN: number = 1024 * 1024;

/** More than commands are judged by, since that is an estimate. */
export const KEPT_BYTES_MAX: number = Math.max(32 * 1024 * 1024, 1.25 * memoryShares().answerBytes);

export class KeptReads {
  readonly #sortedBytesMax: number;
  #bytesLeft: number;

  /** @param sortedBytesMax the memory for sorting. With less, a range is read more often, so it does not fall with `bytesMax`. */
  constructor(bytesMax: number = KEPT_BYTES_MAX, sortedBytesMax: number = KEPT_BYTES_MAX / 4) {
    this.#sortedBytesMax = sortedBytesMax;
    this.#bytesLeft = bytesMax;
  }

  /** Whether the answer is too long. All further reads are then left out. */
  get isOver(): boolean {
    return this.#bytesLeft < 0;
  }

  /** Counts keys that were read for the answer. Returns whether it can keep them. */
  takes(kvs: readonly KeyValue[]): boolean {
    for (const kv of kvs) this.#bytesLeft -= byKey.bytesOf(kv);
    return !this.isOver;
  }

  /**
   * The result of `read`, or null if it was left out or given up.
   *
   * @param keepsAll whether the keys that it has found so far are certain to be in its result, except for one. Only then is the answer
   *   too long if it is given up.
   */
  *within<T>(read: Slices<T>, kvsOf: (result: T) => readonly KeyValue[], keepsAll = true): Slices<T | null> {
    let [kept, largest] = [0, 0];
    while (!this.isOver) {
      const slice = read.next();
      if (slice.done === true) return this.takes(kvsOf(slice.value)) ? slice.value : null;
      kept += slice.value ?? 0;
      // The one key that is not in the result may have any size, but is part of a single slice.
      largest = Math.max(largest, slice.value ?? 0);
      if (keepsAll && kept - largest > this.#bytesLeft) this.#bytesLeft -= kept;
      if (!keepsAll && kept > Math.max(this.#bytesLeft, this.#sortedBytesMax)) return null;
      yield slice.value;
    }
    return null;
  }

  /** The result of a range, or null if the answer is too long. */
  *range(draft: Draft, op: RangeOp, pace: Pace): Slices<RangeResult | null> {
    const result = yield* this.within(rangeIn(draft.state, op, pace), ({ kvs }) => kvs, keepsAllFound(op));
    return result !== null || this.isOver ? result : yield* this.#sortedInParts(committed(draft), op);
  }

  /** Sorting at once takes too much memory, but the result may still be short. */
  *#sortedInParts(state: StoreState, given: RangeOp): Slices<RangeResult | null> {
    const op = given.revision > 0 ? given : { ...given, revision: state.revision };
    const { size, more, count } = yield* surveyOf(() => state, op, this.#sortedBytesMax, byKey.bytesOf);
    this.#bytesLeft -= size;
    if (this.isOver) return null;
    const kvs: KeyValue[] = [];
    for (const part of keysInParts(() => state, op, this.#sortedBytesMax)) {
      for (const kv of part) kvs.push(kv);
      yield;
    }
    return { type: "range", kvs, more, count };
  }
}

/** A sorted read may replace the keys that it has found by smaller ones, or need their values only for the order. */
function keepsAllFound(op: RangeOp): boolean {
  return orderOf(op) === null || (op.limit <= 0 && !(op.keysOnly && needsValue(op)));
}
