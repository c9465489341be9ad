import type { Cursor } from "./frontier.ts";
import { IdMap } from "./id-map.ts";
import { ABSENT, PairMap } from "./pair-map.ts";
import { EMPTY_TUPLE } from "./tuples.ts";
import type { Tuples } from "./tuples.ts";

/** The first so many elements that satisfy the predicate have a bit each. */
const BITS = 29;
/** All further ones share this bit. */
const FURTHER = 1 << BITS;
/** A large search may find millions of different selections, most of them once. */
const REMEMBERED_MAX = 1 << 12;

/** What a predicate has answered for elements of the bag. From that it finds the sequence of those that satisfy it in any state. */
export class Selection {
  readonly #tuples: Tuples;
  /** By element: its bit if it satisfies the predicate, otherwise 0. */
  readonly #bits = new IdMap();
  #satisfying = 0;
  /** (The bits of a sequence's elements, 0) to the sequence. Most selections are used once, and never need it. */
  #sequences: PairMap | null = null;
  /** The last of these pairs. Neighbouring states mostly have the same, and a look-up would wait for memory. */
  #lastBits = 0;
  #lastSequence = EMPTY_TUPLE;

  constructor(tuples: Tuples) {
    this.#tuples = tuples;
  }

  /** Asks `satisfies` about the elements of the bag that have no answer yet. */
  learn({ words, at, length }: Cursor, bagAt: number, satisfies: (element: number) => boolean): void {
    for (let index = at + bagAt; index < at + length; index++) {
      const element = words[index] as number;
      if (this.#bits.get(element) !== ABSENT) continue;
      this.#bits.set(element, satisfies(element) ? 1 << Math.min(this.#satisfying++, BITS) : 0);
    }
  }

  /** The sequence of the elements that satisfy the predicate; ABSENT if it was not asked about all in the bag. */
  sequenceIn(cursor: Cursor, bagAt: number): number {
    const { words, at, length } = cursor;
    const known = this.#bits.words;
    const end = (at + length) | 0;
    if (length === bagAt) return EMPTY_TUPLE;
    // The last element is the greatest.
    if ((words[end - 1] as number) >= known.length) return ABSENT;
    let bits = 0;
    let repeated = 0;
    // A processor can't predict which elements are selected, so the loop has no branch for it. ABSENT has all bits.
    for (let index = (at + bagAt) | 0; index < end; index++) {
      const bit = (known[words[index] as number] as number) - 1;
      repeated |= bits & bit;
      bits |= bit;
    }
    if (bits === ABSENT) return ABSENT;
    if (bits === 0) return EMPTY_TUPLE;
    // Bits don't tell how often a message is in flight.
    if (repeated !== 0 || bits >= FURTHER) return this.#built(cursor, bagAt);
    if (bits !== this.#lastBits) {
      this.#lastSequence = this.#sequenceOf(bits, cursor, bagAt);
      this.#lastBits = bits;
    }
    return this.#lastSequence;
  }

  #sequenceOf(bits: number, cursor: Cursor, bagAt: number): number {
    const sequences = (this.#sequences ??= new PairMap(4));
    const remembered = sequences.get(bits, 0);
    if (remembered !== ABSENT) return remembered;
    const sequence = this.#built(cursor, bagAt);
    if (sequences.size < REMEMBERED_MAX) sequences.add(bits, 0, sequence);
    return sequence;
  }

  #built({ words, at, length }: Cursor, bagAt: number): number {
    let tuple = EMPTY_TUPLE;
    for (let index = at + bagAt; index < at + length; index++) {
      const element = words[index] as number;
      if (this.#bits.get(element) !== 0) tuple = this.#tuples.extend(tuple, element);
    }
    return tuple;
  }
}
