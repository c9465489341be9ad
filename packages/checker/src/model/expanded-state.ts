import type { Cursor } from "../engine/frontier.ts";
import { partOf, REMAINDER } from "../engine/reads.ts";

/** A copy of the state that was expanded last. The next one is similar, so most of the actions' results can be reused. */
export class ExpandedState {
  readonly #slots: number;
  #words = new Int32Array(0);
  #length = 0;

  constructor(slots: number) {
    this.#slots = slots;
  }

  /** Replaces it by the next one, and returns the parts in which they differ. */
  replace({ words, at, length }: Cursor): number {
    if (length > this.#words.length) this.#grow(length);
    const kept = this.#words;
    const slots = this.#slots;
    let parts = length === this.#length ? 0 : REMAINDER;
    for (let place = 0; place < length; place++) {
      const word = words[at + place] as number;
      const difference = word ^ (kept[place] as number);
      // All bits if they differ. A processor can't predict which ones do, so the code has no branch for it.
      parts |= ((difference | -difference) >> 31) & (place < slots ? partOf(place) : REMAINDER);
      kept[place] = word;
    }
    this.#length = length;
    return parts;
  }

  #grow(length: number): void {
    const longer = new Int32Array(2 * length);
    longer.set(this.#words);
    this.#words = longer;
  }
}
