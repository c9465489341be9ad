import type { Cursor } from "../engine/frontier.ts";
import { partOf } from "../engine/reads.ts";
import type { Images } from "./images.ts";

/** A state that another one becomes when names are exchanged, as words that a system can read. */
interface Twin extends Cursor {
  words: Int32Array;
  at: number;
  length: number;
}

/** The twins of the last state that was asked for. */
export class Twins {
  readonly #images: Images;
  /** By slot and permutation: the slot that has its content afterwards. */
  readonly #slotAfter: readonly Int32Array[];
  readonly #state: Twin = { words: new Int32Array(0), at: 0, length: 0 };
  readonly #twins: readonly Twin[];
  /** By word of the last state: its form. */
  #forms = new Int32Array(0);
  /** Counts the states that were asked for, one after the other. */
  version = 0;

  constructor(images: Images) {
    this.#images = images;
    const { places } = images;
    const { all } = places.permutations;
    this.#slotAfter = Array.from({ length: places.slots }, (_, slot) =>
      Int32Array.from(all, (names) => places.placeAfter(slot, names)),
    );
    this.#twins = all.map(() => ({ words: new Int32Array(0), at: 0, length: 0 }));
  }

  /** By permutation, the state's twins; the first is the state itself. They change with the next call. */
  of(state: Cursor): readonly Cursor[] {
    if (!this.#isLast(state)) {
      this.#keep(state);
      this.#write();
    }
    return this.#twins;
  }

  /** The parts of a state that have the content of these parts after any permutation, see `partOf`. */
  partsAfter(parts: number): number {
    return this.#slotAfter.reduce(
      (all, after, slot) => ((parts & partOf(slot)) === 0 ? all : after.reduce((so, one) => so | partOf(one), all)),
      parts,
    );
  }

  #isLast({ words, at, length }: Cursor): boolean {
    const last = this.#state;
    if (length === 0 || length !== last.length) return false;
    for (let word = 0; word < length; word++) if (words[at + word] !== last.words[word]) return false;
    return true;
  }

  #keep({ words, at, length }: Cursor): void {
    const last = this.#state;
    if (length > last.words.length) {
      last.words = new Int32Array(2 * length);
      this.#forms = new Int32Array(2 * length);
      for (const twin of this.#twins) twin.words = new Int32Array(2 * length);
    }
    for (let word = 0; word < length; word++) last.words[word] = words[at + word] as number;
    last.length = length;
  }

  #write(): void {
    this.version++;
    const { words, length } = this.#state;
    const images = this.#images;
    const { slots } = images.places;
    const forms = this.#forms;
    // A form may get another value when a later word of the state is met.
    for (let word = 0; word < length; word++) forms[word] = images.form(Math.min(word, slots), words[word] as number);
    for (const twin of this.#twins) twin.length = length;
    for (let word = 0; word < length; word++) {
      if (word < slots) this.#writeSlot(word, forms[word] as number);
      else this.#writeElement(word, forms[word] as number);
    }
  }

  #writeSlot(slot: number, form: number): void {
    const images = this.#images;
    const { count } = images;
    const { images: forms } = images.at(slot);
    const slotsAfter = this.#slotAfter[slot] as Int32Array;
    for (let permutation = 0; permutation < count; permutation++) {
      const after = slotsAfter[permutation] as number;
      (this.#twins[permutation] as Twin).words[after] = images.valueOf(
        after,
        forms[form * count + permutation] as number,
      );
    }
  }

  /** Inserts an element into the bags, which are in ascending order. */
  #writeElement(word: number, form: number): void {
    const images = this.#images;
    const { count } = images;
    const { slots } = images.places;
    const { images: forms, valueOf } = images.at(slots);
    for (let permutation = 0; permutation < count; permutation++) {
      const { words } = this.#twins[permutation] as Twin;
      const element = (valueOf[forms[form * count + permutation] as number] as number) - 1;
      let at = word;
      for (; at > slots && (words[at - 1] as number) > element; at--) words[at] = words[at - 1] as number;
      words[at] = element;
    }
  }
}
