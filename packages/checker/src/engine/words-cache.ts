import type { Cursor } from "./frontier.ts";

/** The initial and the maximum number of states; powers of two. */
const CAPACITY_MIN = 1 << 8;
const CAPACITY_MAX = 1 << 16;
/** Each state takes two words. */
const WORDS = 2;

/**
 * A cache of states, distinguished by some of their slots: by a 64-bit hash of these, like the visited set. Each state has two
 * places side by side, which contain the last two states added there.
 */
export class WordsCache {
  readonly #slots: readonly number[];
  #kept: Int32Array;
  #capacity = CAPACITY_MIN;
  /** The number of states added since the cache was last enlarged. */
  #added = 0;
  /** The hash of the last state looked up. */
  #lo = 0;
  #hi = 0;

  constructor(slots: readonly number[]) {
    this.#slots = slots;
    this.#kept = new Int32Array(CAPACITY_MIN * WORDS);
  }

  /**
   * Whether the state at `cursor` is in the cache, or equals the one at `before` in these slots, which was. Always false
   * without slots.
   */
  has({ words, at }: Cursor, before: Cursor): boolean {
    return this.hasAt(words, at, before.words, before.at);
  }

  /** The same without cursors. */
  hasAt(words: Int32Array, at: number, wordsBefore: Int32Array, atBefore: number): boolean {
    const slots = this.#slots;
    for (let index = 0; index < slots.length; index++) {
      const slot = slots[index] as number;
      if (words[at + slot] === wordsBefore[atBefore + slot]) continue;
      const place = this.#placeOf(words, at);
      return this.#isAt(place) || this.#isAt(place + WORDS);
    }
    return slots.length > 0;
  }

  add(cursor: Cursor): void {
    if (this.#slots.length === 0) return;
    if (this.#added++ > this.#capacity && this.#capacity < CAPACITY_MAX) this.#grow();
    this.#remember(this.#placeOf(cursor.words, cursor.at), this.#lo, this.#hi);
  }

  /** Puts a state at its first place, and moves that place's previous content to the second. */
  #remember(place: number, lo: number, hi: number): void {
    const kept = this.#kept;
    kept[place + WORDS] = kept[place] as number;
    kept[place + WORDS + 1] = kept[place + 1] as number;
    kept[place] = lo;
    kept[place + 1] = hi;
  }

  #isAt(place: number): boolean {
    return this.#kept[place] === this.#lo && this.#kept[place + 1] === this.#hi;
  }

  /** Computes a state's hash, and the first of its two places. */
  #placeOf(words: Int32Array, at: number): number {
    const slots = this.#slots;
    let lo = 0;
    let hi = 0;
    for (let index = 0; index < slots.length; index++) {
      const word = words[at + (slots[index] as number)] as number;
      lo = Math.imul(lo ^ word, 0x9e3779b1);
      lo ^= lo >>> 15;
      hi = Math.imul((hi + lo) ^ word, 0x85ebca77);
      hi ^= hi >>> 13;
    }
    this.#lo = lo;
    // Odd, since zeros mean an empty place.
    this.#hi = hi | 1;
    return this.#firstPlace(lo);
  }

  #firstPlace(lo: number): number {
    return (lo & (this.#capacity - 2)) * WORDS;
  }

  #grow(): void {
    const kept = this.#kept;
    this.#capacity *= 4;
    this.#kept = new Int32Array(this.#capacity * WORDS);
    this.#added = 0;
    for (let place = 0; place < kept.length; place += WORDS) {
      const [lo, hi] = [kept[place] as number, kept[place + 1] as number];
      if (hi !== 0) this.#remember(this.#firstPlace(lo), lo, hi);
    }
  }
}
