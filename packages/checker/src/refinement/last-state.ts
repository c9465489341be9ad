import type { Cursor } from "../engine/frontier.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { REMAINDER } from "../engine/reads.ts";

/** The last state that was looked up, with the number that was found for it. All steps from a state ask for the same one. */
export class LastState {
  #words = new Int32Array(0);
  #length = 0;
  #number = ABSENT;
  /** The parts on which the number depends. */
  #parts = 0;

  /** The number if a state agrees with it in these parts, or ABSENT. */
  recall({ words, at, length }: Cursor): number {
    const last = this.#words;
    if ((this.#parts & REMAINDER) === 0) {
      for (let left = this.#parts; left !== 0; left &= left - 1) {
        const slot = 31 - Math.clz32(left & -left);
        if (words[at + slot] !== last[slot]) return ABSENT;
      }
    } else {
      if (length !== this.#length) return ABSENT;
      for (let word = 0; word < length; word++) if (words[at + word] !== last[word]) return ABSENT;
    }
    return this.#number;
  }

  keep({ words, at, length }: Cursor, number: number, parts: number = REMAINDER): void {
    if (length > this.#words.length) this.#words = new Int32Array(2 * length);
    const last = this.#words;
    for (let word = 0; word < length; word++) last[word] = words[at + word] as number;
    this.#length = length;
    this.#number = number;
    this.#parts = parts;
  }
}
