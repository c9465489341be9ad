/** Finds the first entries in an order among many that come in any order, with memory for no more than these. */

import { SLICE_KEYS } from "./slices.ts";
import type { Slices } from "./slices.ts";
import { itemAt } from "./tree/node.ts";

/** A binary heap: no entry comes after the one at half its place, so the last of all is at the top. */
export class FirstOf<T> {
  readonly #compare: (a: T, b: T) => number;
  #heap: T[] = [];

  constructor(compare: (a: T, b: T) => number) {
    this.#compare = compare;
  }

  get count(): number {
    return this.#heap.length;
  }

  /** The last entry in the order. */
  get last(): T | undefined {
    return this.#heap[0];
  }

  add(entry: T): void {
    const heap = this.#heap;
    let at = heap.length;
    for (; at > 0; at = (at - 1) >> 1) {
      const parent = itemAt(heap, (at - 1) >> 1);
      if (this.#compare(parent, entry) >= 0) break;
      heap[at] = parent;
    }
    heap[at] = entry;
  }

  removeLast(): T | undefined {
    const heap = this.#heap;
    const last = heap[0];
    const entry = heap.pop();
    if (entry !== undefined && heap.length > 0) this.#sink(entry);
    return last;
  }

  /** Removes the last entries, at most so many, and returns them in order. */
  takeLast(most: number): readonly T[] {
    const entries: T[] = [];
    while (entries.length < most) {
      const last = this.removeLast();
      if (last === undefined) break;
      entries.push(last);
    }
    return entries.reverse();
  }

  /** Puts an entry in the place of the top. */
  #sink(entry: T): void {
    const heap = this.#heap;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      const other = heap[child + 1];
      if (other !== undefined && this.#compare(other, itemAt(heap, child)) > 0) child += 1;
      const next = itemAt(heap, child);
      if (this.#compare(entry, next) >= 0) break;
      heap[at] = next;
      at = child;
    }
    heap[at] = entry;
  }

  /** Removes all entries, and returns them in order. */
  *takeAll(): Slices<readonly T[]> {
    const entries: T[] = [];
    for (let last = this.removeLast(); last !== undefined; last = this.removeLast()) {
      entries.push(last);
      if (entries.length % SLICE_KEYS === 0) yield;
    }
    return entries.reverse();
  }
}
