/**
 * The values that a property, a constraint or an action reads from a state. Each read has a key, a small integer that
 * identifies the value. A function's result depends only on the keys of its reads, so it is cached by them.
 */

import type { Cursor } from "./frontier.ts";
import { IdMap } from "./id-map.ts";
import { Restart } from "../values/purity.ts";
import { ABSENT } from "./pair-map.ts";
import { Selection } from "./selection.ts";
import type { Tuples } from "./tuples.ts";

/** A slot of the state that a cursor points at. */
export interface SlotAt {
  readonly cursor: Cursor;
  readonly slot: number;
  /** The last evaluation that has read it, see `Recorder`. */
  readIn: number;
}

/** The parts of a state, as bits: one for each of the first slots, and this one for all other slots and the bag. */
export const REMAINDER: number = 1 << 31;
export const SLOT_BITS = 31;
/** In place of a set of parts: all of them. */
export const ALL_PARTS = -1;

/** The part that has a slot. */
export function partOf(slot: number): number {
  return slot < SLOT_BITS ? 1 << slot : REMAINDER;
}

/** The parts from a slot on. */
export function partsFrom(slot: number): number {
  return -partOf(slot);
}

/** The slots among these parts, without the remainder. */
export function slotsOf(parts: number): readonly number[] {
  return Array.from({ length: SLOT_BITS }, (_, slot) => slot).filter((slot) => (parts & (1 << slot)) !== 0);
}

/** The parts among these slots in which two states differ. */
export function changedSlots(before: Cursor, after: Cursor, slots: readonly number[]): number {
  const { words, at } = before;
  const { words: wordsAfter, at: atAfter } = after;
  let parts = 0;
  for (let index = 0; index < slots.length; index++) {
    const slot = slots[index] as number;
    if (words[at + slot] !== wordsAfter[atAfter + slot]) parts |= 1 << slot;
  }
  return parts;
}

/** One read of the state that a cursor points at. */
export interface Read {
  /** The part of the state that it depends on, see `partOf`. */
  readonly part: number;
  /** The slot, if its id is the key. */
  readonly slot: SlotAt | null;
  /** Its number in the last tree that has asked for one, see `ReadTree`. */
  number: number;
  /** The key if it is cached; ABSENT if a predicate would have to be called. */
  key(): number;
  /** The key. Calls predicates on the items that are not cached. */
  ask(): number;
  /** Shares the cache of an equal read. */
  share(other: Read): void;
  /** Whether the other read is equal, apart from its predicate. */
  asksAs(other: Read): boolean;
}

export class SlotRead implements Read {
  readonly part: number;
  readonly slot: SlotAt;
  number = 0;

  constructor(cursor: Cursor, slot: number) {
    this.part = partOf(slot);
    this.slot = { cursor, slot, readIn: -1 };
  }

  key(): number {
    const { cursor, slot } = this.slot;
    return cursor.words[cursor.at + slot] as number;
  }

  ask(): number {
    return this.key();
  }

  share(): void {}

  asksAs(other: Read): boolean {
    const { cursor, slot } = this.slot;
    return other instanceof SlotRead && other.slot.cursor === cursor && other.slot.slot === slot;
  }
}

/** A number computed from the id in one slot, by a function that does nothing but answer. */
export class ProjectionRead implements Read {
  readonly part: number;
  readonly slot = null;
  number = 0;
  readonly #cursor: Cursor;
  readonly #slot: number;
  readonly #project: (id: number) => number;
  readonly #isLasting: () => boolean;
  #known: IdMap;

  /**
   * @param known the numbers that are known already; may be shared
   * @param isLasting whether `project` may be called outside an evaluation. The variables that it has captured in one may have changed since
   */
  constructor(
    cursor: Cursor,
    slot: number,
    project: (id: number) => number,
    known: IdMap = new IdMap(),
    isLasting: () => boolean = () => true,
  ) {
    this.part = partOf(slot);
    this.#cursor = cursor;
    this.#slot = slot;
    this.#project = project;
    this.#isLasting = isLasting;
    this.#known = known;
  }

  key(): number {
    const known = this.#known.get(this.#cursor.words[this.#cursor.at + this.#slot] as number);
    if (known !== ABSENT || !this.#isLasting()) return known;
    try {
      return this.ask();
    } catch (error) {
      // The function reads the state, so the evaluation has to begin again.
      if (error instanceof Restart) return ABSENT;
      throw error;
    }
  }

  ask(): number {
    const id = this.#cursor.words[this.#cursor.at + this.#slot] as number;
    const known = this.#known.get(id);
    if (known !== ABSENT) return known;
    const key = this.#project(id);
    this.#known.set(id, key);
    return key;
  }

  share(other: Read): void {
    // A property that makes its projection in each call has a new one here, without results. Another one has its own.
    if (other instanceof ProjectionRead && this.#known.isEmpty) this.#known = other.#known;
  }

  asksAs(other: Read): boolean {
    return other instanceof ProjectionRead && other.#cursor === this.#cursor && other.#slot === this.#slot;
  }
}

/** Whether the bag, which begins at the word `bagAt`, has an element. A binary search, without branches that a processor can't predict. */
export function isInBag({ words, at, length }: Cursor, bagAt: number, element: number): boolean {
  if (length === bagAt) return false;
  let first = (at + bagAt) | 0;
  for (let size = (length - bagAt) | 0; size > 1; size -= size >> 1) {
    const half = size >> 1;
    first = (first + (half & ~((element - (words[(first + half) | 0] as number)) >> 31))) | 0;
  }
  return words[first] === element;
}

/** Whether an element is in the bag. */
export class MembershipRead implements Read {
  readonly part: number = REMAINDER;
  readonly slot = null;
  number = 0;
  readonly cursor: Cursor;
  readonly bagAt: number;
  readonly element: number;

  constructor(cursor: Cursor, bagAt: number, element: number) {
    this.cursor = cursor;
    this.bagAt = bagAt;
    this.element = element;
  }

  key(): number {
    return isInBag(this.cursor, this.bagAt, this.element) ? 1 : 0;
  }

  ask(): number {
    return this.key();
  }

  share(): void {}

  asksAs(other: Read): boolean {
    return other instanceof MembershipRead && other.cursor === this.cursor && other.element === this.element;
  }
}

/**
 * The elements of the bag that satisfy a predicate. The predicate's results are cached by element; the key is the id of the
 * sequence in `tuples`.
 */
export class SelectionRead implements Read {
  readonly part: number = REMAINDER;
  readonly slot = null;
  number = 0;
  /** The list's name. */
  readonly #list: string;
  readonly #cursor: Cursor;
  readonly #bagAt: number;
  readonly #satisfies: (element: number) => boolean;
  #known: Selection;

  constructor(list: string, cursor: Cursor, bagAt: number, tuples: Tuples, satisfies: (element: number) => boolean) {
    this.#list = list;
    this.#cursor = cursor;
    this.#bagAt = bagAt;
    this.#satisfies = satisfies;
    this.#known = new Selection(tuples);
  }

  key(): number {
    return this.#known.sequenceIn(this.#cursor, this.#bagAt);
  }

  ask(): number {
    this.#known.learn(this.#cursor, this.#bagAt, this.#satisfies);
    return this.key();
  }

  share(other: Read): void {
    if (other instanceof SelectionRead) this.#known = other.#known;
  }

  asksAs(other: Read): boolean {
    return other instanceof SelectionRead && other.#cursor === this.#cursor && other.#list === this.#list;
  }
}
