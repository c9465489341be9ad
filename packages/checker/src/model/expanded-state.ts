import type { Cursor } from "../engine/frontier.ts";
import { REMAINDER, SLOT_BITS } from "../engine/reads.ts";

/** A copy of the state that was expanded last. The next one is similar, so most of the actions' results can be reused. */
export class ExpandedState {
  /** The number of slots that are parts of their own. */
  readonly #own: number;
  #words = new Int32Array(0);
  #length = 0;

  constructor(slots: number) {
    this.#own = Math.min(slots, SLOT_BITS);
  }

  /** Replaces it by the next one, and returns the parts in which they differ. */
  replace({ words, at, length }: Cursor): number {
    if (length > this.#words.length) this.#grow(length);
    const kept = this.#words;
    const own = this.#own | 0;
    const state = at | 0;
    let parts = 0;
    let remainder = length ^ this.#length;
    // A processor can't predict which words differ, so the loops have no branch for it.
    for (let place = 0; place < own; place++) {
      const word = words[(state + place) | 0] as number;
      const difference = word ^ (kept[place] as number);
      parts |= ((difference | (0 - difference)) >>> 31) << place;
      kept[place] = word;
    }
    for (let place = own; place < length; place++) {
      const word = words[(state + place) | 0] as number;
      remainder |= word ^ (kept[place] as number);
      kept[place] = word;
    }
    this.#length = length;
    return remainder === 0 ? parts : parts | REMAINDER;
  }

  #grow(length: number): void {
    const longer = new Int32Array(2 * length);
    longer.set(this.#words);
    this.#words = longer;
  }
}
