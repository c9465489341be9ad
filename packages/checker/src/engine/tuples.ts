import { ABSENT, PairMap } from "./pair-map.ts";

export const EMPTY_TUPLE = 0;

/** A large search asks for millions of sequences, most of them once. */
const SORTED_MAX = 10_000;

/** Interned sequences of ids: each is a shorter sequence and one more id. */
export class Tuples {
  readonly #longer = new PairMap();
  readonly #shorter: number[] = [EMPTY_TUPLE];
  readonly #last: number[] = [ABSENT];
  /** By sequence: its ids as `sorted` returned them. */
  readonly #sorted = new Map<number, readonly number[]>();

  /** Their number, including the empty one. All ids are smaller. */
  get size(): number {
    return this.#shorter.length;
  }

  extend(tuple: number, id: number): number {
    const known = this.#longer.get(tuple, id);
    if (known !== ABSENT) return known;
    const longer = this.#shorter.length;
    this.#longer.add(tuple, id, longer);
    this.#shorter.push(tuple);
    this.#last.push(id);
    return longer;
  }

  items(tuple: number): readonly number[] {
    const items: number[] = [];
    for (let at = tuple; at !== EMPTY_TUPLE; at = this.#shorter[at] as number) items.push(this.#last[at] as number);
    return items.reverse();
  }

  /** The ids in another order. @param compare has to be the same order in all calls, since many sequences are asked for again */
  sorted(tuple: number, compare: (a: number, b: number) => number): readonly number[] {
    const known = this.#sorted.get(tuple);
    if (known !== undefined) return known;
    const sorted = [...this.items(tuple)].sort(compare);
    if (this.#sorted.size >= SORTED_MAX) this.#sorted.clear();
    this.#sorted.set(tuple, sorted);
    return sorted;
  }
}
