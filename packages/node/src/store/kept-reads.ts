/**
 * Limits the memory for the answer of a command that changes keys. The command was judged by the store of an earlier moment, and
 * commands before it in the order may have added much. Without a limit it would end each member, and again at each start.
 *
 * The changes don't depend on the answer, and a session keeps no long one. So members with different limits still have the same state.
 */

import { memoryShares } from "../memory.ts";
import { byKey } from "./orders.ts";
import { needsValue, orderOf } from "./range-order.ts";
import type { Slices } from "./slices.ts";
import type { KeyValue, RangeOp } from "./types.ts";

/**
 * More than commands are judged by, since that is an estimate. And much more than the largest value, since a read keeps one key
 * beyond its limit, and an answer that is dropped must be certain to be too long for a session.
 */
export const KEPT_BYTES_MAX: number = Math.max(32 * 1024 * 1024, 1.25 * memoryShares().answerBytes);

export class KeptReads {
  #bytesLeft: number;

  constructor(bytesMax: number = KEPT_BYTES_MAX) {
    this.#bytesLeft = bytesMax;
  }

  /** Whether the answer is too long. All further reads are then left out. */
  get isOver(): boolean {
    return this.#bytesLeft < 0;
  }

  /**
   * The result of `read`, or null if it was left out or given up.
   *
   * @param keepsAll whether the keys that it has found so far are certain to be in its result, except for one
   */
  *within<T>(read: Slices<T>, kvsOf: (result: T) => readonly KeyValue[], keepsAll = true): Slices<T | null> {
    let kept = 0;
    while (!this.isOver) {
      const slice = read.next();
      if (slice.done === true) {
        for (const kv of kvsOf(slice.value)) this.#bytesLeft -= byKey.bytesOf(kv);
        return slice.value;
      }
      kept += slice.value ?? 0;
      if (keepsAll && kept > this.#bytesLeft) this.#bytesLeft -= kept;
      yield slice.value;
    }
    return null;
  }
}

/** A sorted read may replace the keys that it has found by smaller ones, or need their values only for the order. */
export function keepsAllFound(op: RangeOp): boolean {
  return orderOf(op) === null || (op.limit <= 0 && !(op.keysOnly && needsValue(op)));
}
