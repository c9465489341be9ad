import type { Cursor } from "../engine/frontier.ts";
import { partOf, REMAINDER, SLOT_BITS, SlotRead } from "../engine/reads.ts";
import type { Read } from "../engine/reads.ts";
import { grown } from "../engine/table.ts";

/**
 * A copy of the state that was expanded last. The next one is similar, so most of the actions' results can be reused.
 *
 * Its parts are finer than those of other states: the elements of the bag share the bits that no slot needs.
 */
export class ExpandedState {
  readonly #slots: Int32Array;
  #bag: Int32Array = new Int32Array(1);
  #size = 0;
  /** The bag as a state of its own, with a slot for each element: 1 if it is in the bag, otherwise 0. */
  readonly #members: Cursor = { words: new Int32Array(1), at: 0, length: 0 };

  constructor(slots: number) {
    this.#slots = new Int32Array(slots);
  }

  /** Replaces it by the next one, and returns the parts in which they differ. */
  replace({ words, at, length }: Cursor): number {
    const kept = this.#slots;
    let parts = 0;
    for (let slot = 0; slot < kept.length; slot++) {
      const word = words[at + slot] as number;
      const difference = word ^ (kept[slot] as number);
      // All bits if they differ. A processor can't predict which ones do, so the code has no branch for it.
      parts |= ((difference | -difference) >> 31) & partOf(slot);
      kept[slot] = word;
    }
    return parts | this.#replaceBag(words, at + kept.length, length - kept.length);
  }

  /** Whether an element is in the bag. */
  has(element: number): boolean {
    const { words } = this.#members;
    return element < words.length && words[element] === 1;
  }

  /** The same question as a read, whose part changes only with few elements. */
  membership(element: number): Read {
    this.#makeRoomFor(element);
    return new SlotRead(this.#members, element, this.#partOf(element));
  }

  /** Both bags are in ascending order. */
  #replaceBag(words: Int32Array, from: number, size: number): number {
    const old = this.#bag;
    const oldSize = this.#size;
    let parts = 0;
    let passed = 0;
    for (let index = 0; index < size; index++) {
      const element = words[from + index] as number;
      while (passed < oldSize && (old[passed] as number) < element) parts |= this.#change(old[passed++] as number, 0);
      if (passed < oldSize && old[passed] === element) passed++;
      else parts |= this.#change(element, 1);
    }
    while (passed < oldSize) parts |= this.#change(old[passed++] as number, 0);
    if (parts === 0) return 0;
    while (size > this.#bag.length) this.#bag = grown(this.#bag);
    const bag = this.#bag;
    for (let index = 0; index < size; index++) bag[index] = words[from + index] as number;
    this.#size = size;
    return parts | REMAINDER;
  }

  /** Adds or removes an element, and returns its part. */
  #change(element: number, member: 0 | 1): number {
    this.#makeRoomFor(element);
    this.#members.words[element] = member;
    return this.#partOf(element);
  }

  #makeRoomFor(element: number): void {
    const members = this.#members;
    while (element >= members.words.length) members.words = grown(members.words);
  }

  #partOf(element: number): number {
    const slots = this.#slots.length;
    return slots < SLOT_BITS ? partOf(slots + (element % (SLOT_BITS - slots))) : REMAINDER;
  }
}
