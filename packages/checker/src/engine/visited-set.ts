import { hasMemoryFor } from "../free-memory.ts";
import { smallestGapIn } from "./smallest-gap.ts";

/** A fuller set grows, and is then a little more than half full: 16 bytes a state at worst, 11 at best. */
const LOAD_MAX = 0.8;
const GROWTH = 1.4;
const CAPACITY_MIN = 64;
/** At most so many fingerprints are reserved at once: a larger expected number may be a typing error. */
const RESERVED_MAX = 2 ** 27;
/** Additional slots at the end, for fingerprints that find the last slots full. */
const MARGIN = 64;
/** For smaller tables it is not worth asking whether the system has the memory. */
const LARGE_BYTES = 2 ** 26;
/** A set grows to a large reserved capacity only from this one. Many searches end before, at a violation. */
const CAPACITY_BEFORE_LARGE = 2 ** 20;
const SLOT_BYTES = 9;
const PAGE_BYTES = 4096;
/** The number of slots processed at a time. */
const STRETCH = 1 << 12;

/**
 * The fingerprints of the states found, 9 bytes a slot, with open addressing.
 *
 * A fingerprint's slot is its high half scaled to the capacity, or the first empty one after that. So the capacity need not be
 * a power of two, and growing is one pass through both tables. Neighbours in value are neighbours in the table: if an empty
 * slot is between two fingerprints, the first is the smaller one.
 *
 * A look-up waits for memory, since the fingerprint may be anywhere. So each slot also has a tag of one byte, in an array small
 * enough for the processor's cache, which rules out nearly all other fingerprints. The large table is then needed only to write
 * a new one.
 */
export class VisitedSet {
  /** By slot, see `tagOf`; 0 if it is empty. The last slot is always empty, so that every search ends. */
  #tags: Uint8Array;
  /** By slot: the low half and the high half. */
  #lanes: Int32Array;
  #capacity: number;
  #scale: number;
  #limit: number;
  #size = 0;
  /** The capacity that it will get when it grows next, unless that needs more. */
  #planned = 0;
  /** Whether other threads read the tables, see `DividedSet`. */
  readonly #isShared: boolean;
  /** Means nothing, but is there: otherwise V8 would leave out the reads that lead to it. */
  read = 0;

  constructor(capacity: number = CAPACITY_MIN, isShared = false) {
    const { tags, lanes } = emptyTables(capacity + MARGIN, isShared);
    this.#tags = tags;
    this.#lanes = lanes;
    this.#capacity = capacity;
    this.#scale = capacity / 2 ** 32;
    this.#limit = Math.floor(capacity * LOAD_MAX);
    this.#isShared = isShared;
  }

  get size(): number {
    return this.#size;
  }

  get tables(): FingerprintTables {
    return { tags: this.#tags, lanes: this.#lanes, capacity: this.#capacity };
  }

  get bytes(): number {
    return this.#tags.byteLength + this.#lanes.byteLength;
  }

  /** Reserves space for so many fingerprints in all. Before there are more, the set grows at most once, and only if they are millions. */
  reserve(size: number): void {
    this.#planned = Math.ceil(Math.min(size, RESERVED_MAX) / LOAD_MAX) + 1;
    const capacity = isLarge(this.#planned) ? CAPACITY_BEFORE_LARGE : this.#planned;
    if (capacity > this.#capacity) this.#move(capacity);
  }

  /** Takes over the tables of another set with so many fingerprints. */
  load({ tags, lanes, capacity }: FingerprintTables, size: number): void {
    this.#tags = tags;
    this.#lanes = lanes;
    this.#capacity = capacity;
    this.#scale = capacity / 2 ** 32;
    this.#limit = Math.floor(capacity * LOAD_MAX);
    this.#size = size;
  }

  /** All fingerprints, two words for each, low half first. */
  words(): Uint32Array<ArrayBuffer> {
    const words = new Uint32Array(this.#size * 2);
    let at = 0;
    for (let slot = 0; slot < this.#tags.length; slot++) {
      if (this.#tags[slot] === 0) continue;
      words[at++] = this.#lanes[slot * 2] as number;
      words[at++] = this.#lanes[slot * 2 + 1] as number;
    }
    return words;
  }

  /** Calls `use` with the halves of each fingerprint. */
  forEach(use: (lo: number, hi: number) => void): void {
    // Not with `entries()`, which takes ten times as long.
    for (let slot = 0; slot < this.#tags.length; slot++) {
      if (this.#tags[slot] !== 0) use(this.#lanes[slot * 2] as number, this.#lanes[slot * 2 + 1] as number);
    }
  }

  /** Adds a fingerprint, and returns whether it is new. */
  add(lo: number, hi: number): boolean {
    const tags = this.#tags;
    const lanes = this.#lanes;
    const tag = tagOf(lo);
    let slot = ((hi >>> 0) * this.#scale) >>> 0;
    for (;;) {
      const found = tags[slot];
      if (found === 0) break;
      if (found === tag && lanes[slot * 2] === lo && lanes[slot * 2 + 1] === hi) return false;
      slot++;
    }
    tags[slot] = tag;
    lanes[slot * 2] = lo;
    lanes[slot * 2 + 1] = hi;
    this.#size++;
    if (this.#size > this.#limit) this.#grow();
    else if (slot + 1 === tags.length) this.#move(this.#capacity);
    return true;
  }

  /**
   * Adds so many fingerprints, two words for each, low half first. Their slots are read before the first is added: many look-ups wait for
   * memory hardly longer than one.
   */
  addAll(fingerprints: Int32Array, count: number): void {
    let read = 0;
    for (let at = 0; at < count * 2; at += 2) {
      const slot = (((fingerprints[at + 1] as number) >>> 0) * this.#scale) >>> 0;
      read ^= (this.#tags[slot] as number) ^ (this.#lanes[slot * 2] as number);
    }
    this.read = read;
    for (let at = 0; at < count * 2; at += 2) this.add(fingerprints[at] as number, fingerprints[at + 1] as number);
  }

  has(lo: number, hi: number): boolean {
    const tags = this.#tags;
    const lanes = this.#lanes;
    const tag = tagOf(lo);
    let slot = ((hi >>> 0) * this.#scale) >>> 0;
    for (;;) {
      const found = tags[slot];
      if (found === 0) return false;
      if (found === tag && lanes[slot * 2] === lo && lanes[slot * 2 + 1] === hi) return true;
      slot++;
    }
  }

  /** The smallest distance between two fingerprints, read as unsigned 64-bit integers; 2^64 if there are fewer than two. */
  smallestGap(): number {
    return smallestGapIn(this.tables);
  }

  #grow(): void {
    const needed = Math.ceil(this.#capacity * GROWTH);
    const planned = this.#planned;
    this.#planned = 0;
    this.#move(planned > needed && isPossible(planned) ? planned : needed);
  }

  /**
   * Moves to tables of another capacity, with enough additional slots at the end.
   *
   * @throws RangeError if memory is short; the set then stays as it was
   */
  #move(capacity: number): void {
    if (!isPossible(capacity)) throw new RangeError("The allocation of larger tables would take all memory.");
    const scale = capacity / 2 ** 32;
    let margin = MARGIN;
    let tables: Tables | null = null;
    while (tables === null) {
      tables = movedTo(emptyTables(capacity + margin, this.#isShared), this.#tags, this.#lanes, scale);
      margin *= 2;
    }
    // Replace the old tables only now: if memory for new ones runs out, the set stays intact.
    this.#tags = tables.tags;
    this.#lanes = tables.lanes;
    this.#capacity = capacity;
    this.#scale = scale;
    this.#limit = Math.floor(capacity * LOAD_MAX);
  }
}

function isLarge(slots: number): boolean {
  return slots * SLOT_BYTES >= LARGE_BYTES;
}

/** Whether the system has the memory for tables with so many slots. */
function isPossible(slots: number): boolean {
  return !isLarge(slots) || hasMemoryFor(slots * SLOT_BYTES);
}

interface Tables {
  readonly tags: Uint8Array;
  readonly lanes: Int32Array;
}

/** Tables with the number of slots that fingerprints are scaled to. */
export interface FingerprintTables extends Tables {
  readonly capacity: number;
}

/** Each page is written once. If it were read first, the system would interrupt all other threads at the first write, to replace it. */
function emptyTables(slots: number, isShared: boolean): Tables {
  const zeros = (length: number): ArrayBufferLike => {
    const bytes = new Uint8Array(isShared ? new SharedArrayBuffer(length) : new ArrayBuffer(length));
    for (let at = 0; at < length; at += PAGE_BYTES) bytes[at] = 0;
    return bytes.buffer;
  };
  return { tags: new Uint8Array(zeros(slots)), lanes: new Int32Array(zeros(slots * 2 * Int32Array.BYTES_PER_ELEMENT)) };
}

/** A tag that differs for most fingerprints: the lowest byte, or 255 if that is 0, since 0 means an empty slot. */
export function tagOf(lo: number): number {
  const tag = lo & 255;
  return tag === 0 ? 255 : tag;
}

/** New tables with the content of the old ones; null if that leaves no empty slot at their end. */
function movedTo(tables: Tables, tags: Uint8Array, lanes: Int32Array, scale: number): Tables | null {
  for (let from = 0; from < tags.length; from += STRETCH) {
    if (!moveStretch(tags, lanes, from, Math.min(from + STRETCH, tags.length), tables, scale)) return null;
  }
  return tables;
}

function moveStretch(
  tags: Uint8Array,
  lanes: Int32Array,
  begin: number,
  end: number,
  { tags: toTags, lanes: toLanes }: Tables,
  scale: number,
): boolean {
  for (let from = begin; from < end; from++) {
    const tag = tags[from] as number;
    if (tag === 0) continue;
    const hi = lanes[from * 2 + 1] as number;
    let to = ((hi >>> 0) * scale) >>> 0;
    while (toTags[to] !== 0) to++;
    if (to + 1 >= toTags.length) return false;
    toTags[to] = tag;
    toLanes[to * 2] = lanes[from * 2] as number;
    toLanes[to * 2 + 1] = hi;
  }
  return true;
}
