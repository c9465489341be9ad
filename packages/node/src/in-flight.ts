import { randomInt } from "node:crypto";

/** A power of two, like each later capacity. */
const CAPACITY_MIN = 8;
/** Calls come in bursts, so a table up to this size does not shrink. */
const CAPACITY_KEPT = 1024;

/** Clients choose the numbers of their streams, and must not be able to choose those that share a place. */
const SEED = randomInt(2 ** 30);

type Entry<V> = { readonly number: number; readonly call: V };

/**
 * Calls under way, by number: a map whose entries come and go quickly. It is a hash table with linear probing.
 *
 * A `Map` does not suit that. When V8 replaces its table, the old one refers to the new one. Once an old table has got into the
 * part of memory that is rarely collected, it keeps alive its successors there, and with them every call that they ever had. At
 * full load that costs a member a tenth of its processor time, and a quarter of its memory. An object with numbers as keys has no
 * such references, but V8 leaves its compiled code for each change of one.
 */
export class InFlight<V> {
  /** At most half full. No empty place lies between an entry and its home. */
  #places: (Entry<V> | undefined)[] = emptyPlaces(CAPACITY_MIN);
  #size = 0;
  readonly #seed: number;

  /** Only a test gives a seed, so that it can be repeated. */
  constructor(seed: number = SEED) {
    this.#seed = seed;
  }

  /** The number of places, which the memory and the time of `all` depend on. */
  get capacity(): number {
    return this.#places.length;
  }

  get size(): number {
    return this.#size;
  }

  has(number: number): boolean {
    return this.#places[this.#placeOf(number)] !== undefined;
  }

  get(number: number): V | undefined {
    return this.#places[this.#placeOf(number)]?.call;
  }

  set(number: number, call: V): void {
    const place = this.#placeOf(number);
    if (this.#places[place] === undefined) this.#size += 1;
    this.#places[place] = { number, call };
    if (2 * this.#size > this.#places.length) this.#resize(2 * this.#places.length);
  }

  /** Returns the call that was removed, if there was one. */
  take(number: number): V | undefined {
    const place = this.#placeOf(number);
    const entry = this.#places[place];
    if (entry === undefined) return undefined;
    this.#size -= 1;
    this.#closeGap(place);
    const { capacity } = this;
    if (capacity > CAPACITY_KEPT && 16 * this.#size < capacity) this.#resize(capacity / 2);
    return entry.call;
  }

  /** The calls by ascending number. The list does not change if some are removed. */
  all(): readonly V[] {
    const entries = this.#places.filter((entry) => entry !== undefined);
    return entries.sort((a, b) => a.number - b.number).map(({ call }) => call);
  }

  clear(): void {
    this.#places = emptyPlaces(CAPACITY_MIN);
    this.#size = 0;
  }

  /** The place of this number's entry, or the empty one for it. */
  #placeOf(number: number): number {
    const places = this.#places;
    const mask = places.length - 1;
    for (let place = hashOf(number ^ this.#seed) & mask; ; place = (place + 1) & mask) {
      const entry = places[place];
      if (entry === undefined || entry.number === number) return place;
    }
  }

  /** Empties a place, and moves back the later entries that a search would no longer reach. */
  #closeGap(first: number): void {
    const places = this.#places;
    const mask = places.length - 1;
    let gap = first;
    for (let place = (gap + 1) & mask; ; place = (place + 1) & mask) {
      const entry = places[place];
      if (entry === undefined) break;
      const fromHome = (place - hashOf(entry.number ^ this.#seed)) & mask;
      if (fromHome < ((place - gap) & mask)) continue;
      places[gap] = entry;
      gap = place;
    }
    places[gap] = undefined;
  }

  #resize(capacity: number): void {
    const before = this.#places;
    this.#places = emptyPlaces(capacity);
    for (const entry of before) if (entry !== undefined) this.#places[this.#placeOf(entry.number)] = entry;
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
