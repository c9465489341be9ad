import { WordList } from "./word-list.ts";

/** Numbers states by their fingerprints, from 0 on in the order in which they are met. */
export class StateNumbers {
  /** By number: the halves of the fingerprint. */
  readonly lo: WordList = new WordList();
  readonly hi: WordList = new WordList();
  /**
   * Numbers, each plus one, in the slot given by the low bits of `lo`, or soon after it; 0 means empty. The bits that no number needs are
   * those of `hi`, so that other states are ruled out without a look at the lists.
   */
  #slots = new Int32Array(256);

  get size(): number {
    return this.lo.length;
  }

  /** The number of a state, which is the next one if the state is new. */
  of(lo: number, hi: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = lo & mask;
    for (let entry = slots[slot] as number; entry !== 0; entry = slots[slot] as number) {
      const number = (entry & mask) - 1;
      if (((entry ^ hi) & ~mask) === 0 && this.lo.words[number] === lo && this.hi.words[number] === hi) return number;
      slot = (slot + 1) & mask;
    }
    this.lo.push(lo);
    this.hi.push(hi);
    slots[slot] = (hi & ~mask) | this.size;
    if (this.size * 2 > slots.length) this.#grow();
    return this.size - 1;
  }

  #grow(): void {
    const slots = new Int32Array(this.#slots.length * 2);
    const mask = slots.length - 1;
    for (let number = 0; number < this.size; number++) {
      let slot = (this.lo.words[number] as number) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = ((this.hi.words[number] as number) & ~mask) | (number + 1);
    }
    this.#slots = slots;
  }
}
