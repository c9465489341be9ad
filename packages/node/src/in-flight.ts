import { randomInt } from "node:crypto";

/** A power of two, like each later capacity. */
const CAPACITY_MIN = 8;
/** Calls come in bursts, so a table up to this size does not shrink. */
const CAPACITY_KEPT = 1024;

/** Clients choose the numbers of their streams, and must not be able to choose those that share a place. */
const SEED = randomInt(2 ** 30);

/**
 * Calls under way, by number: a map whose entries come and go quickly. It is a hash table with linear probing.
 *
 * A `Map` does not suit that. When V8 replaces its table, the old one refers to the new one. Once an old table has got into the
 * part of memory that is rarely collected, it keeps alive its successors there, and with them every call that they ever had. At
 * full load that costs a member a tenth of its processor time, and a quarter of its memory. An object with numbers as keys has no
 * such references, but V8 leaves its compiled code for each change of one.
 *
 * Entries are not objects. After a burst in which most such objects have lived long, V8 would make all later ones in the part that
 * is rarely collected, where they keep their calls alive too.
 */
export class InFlight<V> {
  /** At most half full. No empty place lies between an entry and its home. */
  #numbers: (number | undefined)[] = emptyPlaces(CAPACITY_MIN);
  /** Each is at the place of its number. */
  #calls: (V | undefined)[] = emptyPlaces(CAPACITY_MIN);
  #size = 0;
  readonly #seed: number;

  /** Only a test gives a seed, so that it can be repeated. */
  constructor(seed: number = SEED) {
    this.#seed = seed;
  }

  /** The number of places, which the memory and the time of `all` depend on. */
  get capacity(): number {
    return this.#numbers.length;
  }

  get size(): number {
    return this.#size;
  }

  has(number: number): boolean {
    return this.#numbers[this.#placeOf(number)] !== undefined;
  }

  get(number: number): V | undefined {
    return this.#calls[this.#placeOf(number)];
  }

  set(number: number, call: V): void {
    const place = this.#placeOf(number);
    if (this.#numbers[place] === undefined) this.#size += 1;
    this.#numbers[place] = number;
    this.#calls[place] = call;
    if (2 * this.#size > this.#numbers.length) this.#resize(2 * this.#numbers.length);
  }

  /** Returns the call that was removed, if there was one. */
  take(number: number): V | undefined {
    const place = this.#placeOf(number);
    if (this.#numbers[place] === undefined) return undefined;
    const call = this.#calls[place];
    this.#size -= 1;
    this.#closeGap(place);
    const { capacity } = this;
    if (capacity > CAPACITY_KEPT && 16 * this.#size < capacity) this.#resize(capacity / 2);
    return call;
  }

  /** The calls by ascending number. The list does not change if some are removed. */
  all(): readonly V[] {
    const numbers = this.#numbers.filter((number) => number !== undefined);
    return numbers.sort((a, b) => a - b).map((number) => this.get(number) as V);
  }

  clear(): void {
    this.#empty(CAPACITY_MIN);
  }

  /** The place of this number's entry, or the empty one for it. */
  #placeOf(number: number): number {
    const numbers = this.#numbers;
    const mask = numbers.length - 1;
    for (let place = hashOf(number ^ this.#seed) & mask; ; place = (place + 1) & mask) {
      const found = numbers[place];
      if (found === undefined || found === number) return place;
    }
  }

  /** Empties a place, and moves back the later entries that a search would no longer reach. */
  #closeGap(first: number): void {
    const numbers = this.#numbers;
    const mask = numbers.length - 1;
    let gap = first;
    for (let place = (gap + 1) & mask; ; place = (place + 1) & mask) {
      const number = numbers[place];
      if (number === undefined) break;
      const fromHome = (place - hashOf(number ^ this.#seed)) & mask;
      if (fromHome < ((place - gap) & mask)) continue;
      numbers[gap] = number;
      this.#calls[gap] = this.#calls[place];
      gap = place;
    }
    numbers[gap] = undefined;
    this.#calls[gap] = undefined;
  }

  #resize(capacity: number): void {
    const [numbers, calls] = [this.#numbers, this.#calls];
    this.#empty(capacity);
    for (const [place, number] of numbers.entries()) if (number !== undefined) this.set(number, calls[place] as V);
  }

  #empty(capacity: number): void {
    this.#numbers = emptyPlaces(capacity);
    this.#calls = emptyPlaces(capacity);
    this.#size = 0;
  }
}

function emptyPlaces(capacity: number): undefined[] {
  return Array.from({ length: capacity }, () => undefined);
}

/** With the multipliers of MurmurHash3's finaliser (Appleby, public domain). */
function hashOf(number: number): number {
  const once = Math.imul(number, 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 16), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
}
