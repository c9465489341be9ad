/**
 * Finds out whether a function's result depends on equal records being one object: see `EqualPlaces`. It is called again with an object for
 * each place. A loop that ends when two records are `===` never ends then, so that call needs a time limit.
 */

import { returnsWithin } from "../call-timeout.ts";
import type { CallPath } from "./call-sample.ts";

/** A time limit takes a thread, so only the first so many calls of each path have one. After a later one that hangs, `run` begins again. */
const LIMITED_FIRST = 4;

/** The limit is this time, and so many times what the usual call took. */
const LIMIT = { ms: 1_000, times: 10 };

export class SharingCheck {
  /** The number of checks by path. */
  readonly #paths = new Map<CallPath, number>();

  /**
   * @param usualMs the time of the call with shared records
   * @param isSame makes the other call, and compares the results
   */
  differs(path: CallPath, usualMs: number, isSame: () => boolean): boolean {
    const before = this.#paths.get(path) ?? 0;
    this.#paths.set(path, before + 1);
    // It stays so unless the call returns.
    let differs = true;
    const compare = (): void => void (differs = !isSame());
    const limitMs = LIMIT.ms + LIMIT.times * usualMs;
    try {
      if (before >= LIMITED_FIRST) compare();
      // The process may have been paused, or the machine busy.
      else if (!returnsWithin(limitMs, compare)) returnsWithin(limitMs, compare);
    } catch {
      // The usual call did not throw.
    }
    return differs;
  }
}
