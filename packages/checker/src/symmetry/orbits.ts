import type { Cursor } from "../engine/frontier.ts";
import { scrambled } from "../values/hash.ts";
import type { StateKeys } from "../reductions/keys.ts";
import type { Images, PlaceImages } from "./images.ts";

/**
 * Finds the orbit of a state: all states that it becomes under the permutations. A state has one fingerprint for each
 * permutation, the sum of its parts' fingerprints; those of all states of an orbit are the same ones in another order. So the
 * key of an orbit is a sum over the different fingerprints, and their number is that of its states.
 */
export class Orbits implements StateKeys {
  readonly name = "symmetry";
  /** The key of the last orbit found, and the number of its states. */
  lo = 0;
  hi = 0;
  size = 1;
  needsAll = false;
  /** By permutation: the last state's fingerprint. */
  readonly sumsLo: Int32Array;
  readonly sumsHi: Int32Array;
  readonly #images: Images;
  readonly #places: readonly PlaceImages[];
  readonly #slots: number;
  readonly #count: number;
  /** A copy of the state that following ones are compared with, its fingerprints, and the size of its orbit. */
  readonly #from: Cursor = { words: new Int32Array(0), at: 0, length: 0 };
  readonly #fromLo: Int32Array;
  readonly #fromHi: Int32Array;
  #fromSize = 1;

  /** @param count how many of the permutations count; 1 for nothing but a state's own fingerprint */
  constructor(images: Images, count: number = images.count) {
    this.#images = images;
    this.#slots = images.places.slots;
    this.#places = Array.from({ length: this.#slots + 1 }, (_, place) => images.at(place));
    this.#count = count;
    this.sumsLo = new Int32Array(count);
    this.sumsHi = new Int32Array(count);
    this.#fromLo = new Int32Array(count);
    this.#fromHi = new Int32Array(count);
  }

  /** The next states are not successors of a known one. */
  beginWithout(): void {
    this.#from.length = 0;
  }

  /** Finds the orbit of a state whose successors follow. */
  begin(state: Cursor): void {
    this.beginWithout();
    this.enter(state);
  }

  /** The same for a state that has much in common with the last such one, as in the order of a search. Only `size` is its result. */
  enter(state: Cursor): void {
    if (this.#isFrom(state)) {
      this.size = this.#fromSize;
      return;
    }
    this.look(state);
    const { words, at, length } = state;
    const from = this.#from;
    if (length > from.words.length) from.words = new Int32Array(2 * length);
    for (let word = 0; word < length; word++) from.words[word] = words[at + word] as number;
    from.length = length;
    copy(this.sumsLo, this.#fromLo);
    copy(this.sumsHi, this.#fromHi);
    this.#fromSize = this.size;
  }

  #isFrom({ words, at, length }: Cursor): boolean {
    const from = this.#from;
    if (length === 0 || length !== from.length) return false;
    for (let word = 0; word < length; word++) if (words[at + word] !== from.words[word]) return false;
    return true;
  }

  /** Finds the orbit of a successor, which has most parts in common with the state of `begin`. */
  look({ words, at, length }: Cursor): void {
    const { words: before, length: beforeLength } = this.#from;
    const slots = this.#slots;
    if (beforeLength === 0) {
      for (let index = 0; index < this.#count; index++) this.sumsLo[index] = this.sumsHi[index] = 0;
      for (let word = 0; word < length; word++) this.#add(Math.min(word, slots), words[at + word] as number);
      return this.#finish();
    }
    copy(this.#fromLo, this.sumsLo);
    copy(this.#fromHi, this.sumsHi);
    for (let slot = 0; slot < slots; slot++) {
      const old = before[slot] as number;
      const next = words[at + slot] as number;
      if (old !== next) this.#replace(slot, old, next);
    }
    // Both bags are in ascending order.
    let left = slots;
    let right = slots;
    while (left < beforeLength || right < length) {
      const old = left < beforeLength ? (before[left] as number) : END;
      const next = right < length ? (words[at + right] as number) : END;
      if (old <= next) left++;
      if (next <= old) right++;
      if (old < next) this.#subtract(slots, old);
      if (next < old) this.#add(slots, next);
    }
    this.#finish();
  }

  #replace(place: number, old: number, next: number): void {
    const oldRow = this.#images.form(place, old) * this.#images.count;
    const row = this.#images.form(place, next) * this.#images.count;
    const { lo, hi } = this.#places[place] as PlaceImages;
    const { sumsLo, sumsHi } = this;
    for (let index = 0; index < this.#count; index++) {
      sumsLo[index] = (sumsLo[index] as number) + (lo[row + index] as number) - (lo[oldRow + index] as number);
      sumsHi[index] = (sumsHi[index] as number) + (hi[row + index] as number) - (hi[oldRow + index] as number);
    }
  }

  #add(place: number, value: number): void {
    const row = this.#images.form(place, value) * this.#images.count;
    const { lo, hi } = this.#places[place] as PlaceImages;
    const { sumsLo, sumsHi } = this;
    for (let index = 0; index < this.#count; index++) {
      sumsLo[index] = (sumsLo[index] as number) + (lo[row + index] as number);
      sumsHi[index] = (sumsHi[index] as number) + (hi[row + index] as number);
    }
  }

  #subtract(place: number, value: number): void {
    const row = this.#images.form(place, value) * this.#images.count;
    const { lo, hi } = this.#places[place] as PlaceImages;
    const { sumsLo, sumsHi } = this;
    for (let index = 0; index < this.#count; index++) {
      sumsLo[index] = (sumsLo[index] as number) - (lo[row + index] as number);
      sumsHi[index] = (sumsHi[index] as number) - (hi[row + index] as number);
    }
  }

  /**
   * Computes the key. Each fingerprint occurs as often as every other one, so the sum over the different ones is the sum over all
   * of them, divided by that number. The sums have less than 53 bits, so they are exact.
   */
  #finish(): void {
    const { sumsLo, sumsHi } = this;
    const firstLo = sumsLo[0] as number;
    const firstHi = sumsHi[0] as number;
    let equal = 0;
    let totalLo = 0;
    let totalHi = 0;
    for (let index = 0; index < this.#count; index++) {
      const lo = sumsLo[index] as number;
      const hi = sumsHi[index] as number;
      if (lo === firstLo && hi === firstHi) equal++;
      const first = scrambled(lo ^ scrambled(hi));
      totalLo += first >>> 0;
      totalHi += scrambled(hi ^ first) >>> 0;
    }
    this.size = this.#count / equal;
    this.lo = (totalLo / equal) | 0;
    this.hi = (totalHi / equal) | 0;
  }
}

/** The arrays are so short that `set` would take longer. */
function copy(from: Int32Array, to: Int32Array): void {
  for (let index = 0; index < to.length; index++) to[index] = from[index] as number;
}

/** Above all ids. */
const END = 0x7fffffff;
