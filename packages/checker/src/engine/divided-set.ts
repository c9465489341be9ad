import { VisitedSet } from "./visited-set.ts";
import type { FingerprintTables } from "./visited-set.ts";

/**
 * If more than this share of the states found between two exchanges was known, the search compares those that it finds until the
 * next one with each other at once. That takes time for each state, but a known one need not wait until the level ends.
 */
const KNOWN_MAX = 0.5;
const FIRST_OFFERS = 64;
/** So many fingerprints are looked up together: a look-up waits for memory, and many wait hardly longer than one. */
const BATCH = 64;

const NO_TABLES: FingerprintTables = { tags: new Uint8Array(1), lanes: new Int32Array(2), capacity: 0 };

/** The states that one search has found since the last exchange, in memory that threads share. */
export interface Offer {
  /** Two words for each: the halves of its fingerprint. */
  readonly fingerprints: Int32Array;
  /** The answer for each: 1 if it was found before. */
  readonly known: Uint8Array;
  /** By run: how many were found up to its end. */
  readonly ends: Int32Array;
}

/**
 * The states found by several searches, as one of them sees them.
 *
 * Within a level, each search only notes what it finds. Then it offers these fingerprints to all. Each search looks up those in its
 * own part of their range, in the order in which one search would have found them all: that is the order of runs. A run is a
 * state that waited when the work was divided, and all that was found from it. So the same search keeps a state in every run of
 * the program, and sleep sets stay valid. See docs/decisions/0028.
 */
export class DividedSet {
  /** The tables in which a state is looked up when it is added: none. */
  readonly tables: FingerprintTables = NO_TABLES;
  /** The number of states that this search has found first. Until they were compared, it includes those found since the last exchange. */
  size: number;
  /** The number of states found since the last exchange. */
  offered = 0;
  readonly #part: number;
  /** All fingerprints that were compared, by their part of the range. This search adds to its own part only. */
  readonly #compared: readonly VisitedSet[];
  readonly #own: VisitedSet;
  /** What this search has found since the last exchange, if that is compared at once. */
  #sinceExchange: VisitedSet | null = null;
  /** How often a state was found that was among them. */
  #repeats = 0;
  #fingerprints: Int32Array = sharedWords(2 * FIRST_OFFERS);
  #known: Uint8Array = new Uint8Array(new SharedArrayBuffer(FIRST_OFFERS));
  /** By run: the number after its last state, for the level that is expanded, and how many were found from it so far. */
  #ends: Int32Array;
  readonly #found: Int32Array;
  readonly #batch = new Int32Array(BATCH);
  /** Means nothing, but is there: otherwise V8 would leave out the reads that lead to it. */
  read = 0;

  /**
   * @param known the states found before the division; they count as found by the first search
   * @param found by run: how many of the next level's states this search has, up to the run's end
   * @param expected the approximate number of all states, if known
   */
  constructor(known: VisitedSet, part: number, parts: number, found: Int32Array, expected: number) {
    this.#part = part;
    this.#compared = Array.from({ length: parts }, () => new VisitedSet(undefined, true));
    this.#own = this.#compared[part] as VisitedSet;
    // Its part may be a little larger than the others.
    this.#own.reserve(Math.ceil(expected / parts + 5 * Math.sqrt(expected)));
    this.#ends = new Int32Array(found.length);
    this.#found = found;
    this.size = part === 0 ? known.size : 0;
    known.forEach((lo, hi) => {
      if (partAt(hi, parts) === part) this.#own.add(lo, Math.imul(hi, parts));
    });
  }

  /** Its own part of the fingerprints. */
  get ownTables(): FingerprintTables {
    return this.#own.tables;
  }

  /** The number of fingerprints in its own part. */
  get ownSize(): number {
    return this.#own.size;
  }

  get bytes(): number {
    return this.#own.bytes;
  }

  /** The smallest distance between two fingerprints in its own part. There they are spread over the whole range. */
  smallestGap(): number {
    const gap = this.#own.smallestGap();
    return gap < 2 ** 32 ? gap : gap / this.#compared.length;
  }

  /** Takes over the other parts, as they are after an exchange. */
  use(tables: readonly FingerprintTables[]): void {
    for (const [part, set] of this.#compared.entries()) {
      if (part !== this.#part) set.load(tables[part] as FingerprintTables, 0);
    }
  }

  /** Adds a state, unless it is known to have been found. */
  add(lo: number, hi: number): boolean {
    if (this.#sinceExchange !== null && !this.#sinceExchange.add(lo, hi)) {
      this.#repeats++;
      return false;
    }
    const at = this.offered++;
    if (at === this.#known.length) this.#extend();
    this.#fingerprints[at * 2] = lo;
    this.#fingerprints[at * 2 + 1] = hi;
    this.size++;
    return true;
  }

  /** Whether a state is known to have been found. */
  has(lo: number, hi: number): boolean {
    if (this.#sinceExchange?.has(lo, hi) === true) return true;
    const parts = this.#compared.length;
    return (this.#compared[partAt(hi, parts)] as VisitedSet).has(lo, Math.imul(hi, parts));
  }

  /** What was found since the last exchange. @param parentOf from which state each was found, by its place among them */
  offer(parentOf: (at: number) => number): Offer {
    const ends = this.#ends.map((end) => firstFrom(end, this.offered, parentOf));
    for (const [run, end] of ends.entries()) this.#found[run] = (this.#found[run] as number) + end;
    this.#known.fill(0, 0, this.offered);
    return { fingerprints: this.#fingerprints, known: this.#known, ends };
  }

  /** Compares the offered states in its own part of the range with all found before, and answers. */
  compare(offers: readonly Offer[]): void {
    for (let run = 0; run < this.#ends.length; run++) {
      for (const offer of offers) {
        this.#compareRun(offer, run === 0 ? 0 : (offer.ends[run - 1] as number), offer.ends[run] as number);
      }
    }
  }

  /** Whether another search, or this one, had found an offered state before. */
  isKnown(at: number): boolean {
    return this.#known[at] === 1;
  }

  /** Begins with the next states, after an exchange. @param taken how many of the offered states were known */
  goOn(taken: number): void {
    const isOftenKnown = taken + this.#repeats > (this.offered + this.#repeats) * KNOWN_MAX;
    this.#sinceExchange = isOftenKnown ? new VisitedSet() : null;
    this.#repeats = 0;
    this.size -= taken;
    this.offered = 0;
  }

  /** Begins with the next level. @param first the number of its first state */
  descend(first: number): void {
    this.#ends = this.#found.map((found) => first + found);
    this.#found.fill(0);
  }

  /** The run of a state of this level, by its number. */
  runOf(state: number): number {
    return firstFrom(state + 1, this.#ends.length, (run) => this.#ends[run] as number);
  }

  #compareRun({ fingerprints, known }: Offer, from: number, to: number): void {
    const batch = this.#batch;
    const parts = this.#compared.length;
    let size = 0;
    for (let at = from; at < to; at++) {
      batch[size] = at;
      // One more if it is in this part. A processor can't predict that, so the code has no branch for it.
      size += ((partAt(fingerprints[at * 2 + 1] as number, parts) ^ this.#part) - 1) >>> 31;
      if (size < BATCH) continue;
      this.#compareBatch(fingerprints, known, size);
      size = 0;
    }
    this.#compareBatch(fingerprints, known, size);
  }

  #compareBatch(fingerprints: Int32Array, known: Uint8Array, size: number): void {
    const batch = this.#batch;
    const own = this.#own;
    const parts = this.#compared.length;
    const { tags, lanes, capacity } = own.tables;
    const scale = capacity / 2 ** 32;
    let read = 0;
    for (let index = 0; index < size; index++) {
      const hi = Math.imul(fingerprints[(batch[index] as number) * 2 + 1] as number, parts);
      const slot = ((hi >>> 0) * scale) >>> 0;
      read ^= (tags[slot] as number) ^ (lanes[slot * 2] as number);
    }
    this.read = read;
    for (let index = 0; index < size; index++) {
      const at = batch[index] as number;
      const hi = Math.imul(fingerprints[at * 2 + 1] as number, parts);
      // Only for known ones, which are few: threads that write to neighbouring places wait for each other.
      if (!own.add(fingerprints[at * 2] as number, hi)) known[at] = 1;
    }
  }

  #extend(): void {
    const fingerprints = sharedWords(this.#fingerprints.length * 2);
    fingerprints.set(this.#fingerprints);
    this.#fingerprints = fingerprints;
    this.#known = new Uint8Array(new SharedArrayBuffer(this.#known.length * 2));
  }
}

/** The part of the range to which a fingerprint belongs, by its high half. */
function partAt(hi: number, parts: number): number {
  return ((hi >>> 0) * (parts / 2 ** 32)) >>> 0;
}

function sharedWords(length: number): Int32Array {
  return new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT));
}

/** The first place in an ascending list with a value of at least `least`; the list's length if there is none. */
function firstFrom(least: number, length: number, valueAt: (at: number) => number): number {
  let [from, to] = [0, length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (valueAt(middle) < least) from = middle + 1;
    else to = middle;
  }
  return from;
}
