import { withOwnBytes } from "../values/copy.ts";
import { encode, faultOf } from "../values/encode.ts";
import { compare, lastReordered } from "../values/equal.ts";
import { deepFreeze } from "../values/freeze.ts";
import { hasMetBytes } from "../values/hash.ts";
import type { Hasher } from "../values/hash.ts";
import { ABSENT } from "./pair-map.ts";

const CAPACITY_MIN = 64;

/**
 * Interns the values of one place in a state. Each different value is frozen and gets a small integer as its id, counted from 0
 * in the order of appearance.
 *
 * `lo` and `hi` are the halves of the values' fingerprints, by id: the hash of a value together with its place. The arrays are
 * replaced when they grow, so don't keep references to them.
 */
export class Table<T> {
  readonly place: string;
  readonly #hasher: Hasher;
  readonly #keepsOrders: boolean;
  /** The hash of the place. */
  readonly #placeLo: number;
  readonly #placeHi: number;
  lo: Int32Array = new Int32Array(CAPACITY_MIN);
  hi: Int32Array = new Int32Array(CAPACITY_MIN);
  /**
   * Ids, each plus one, in the slot given by the low bits of `lo`, or soon after it; 0 means empty. Twice as long as `lo` and
   * `hi`.
   */
  #slots = new Int32Array(CAPACITY_MIN * 2);
  /** The slot for the last value looked up, and whether it was found with its fields in another order. */
  #slot = 0;
  #isReordered = false;
  readonly #values: T[] = [];
  readonly #encodings: string[] = [];

  /**
   * @param place names the values, and keeps the fingerprints of different places apart
   * @param hasher computes the hashes; may be shared
   * @param keepsOrders whether values differ if only the order of their fields does. Not for parts of states: their fingerprints are equal
   */
  constructor(place: string, hasher: Hasher, { keepsOrders = false }: { readonly keepsOrders?: boolean } = {}) {
    this.#keepsOrders = keepsOrders;
    this.place = place;
    this.#hasher = hasher;
    hasher.hash(place);
    this.#placeLo = hasher.lo;
    this.#placeHi = hasher.hi;
    if (!keepsOrders) hasher.fieldOrders.tables.push(this);
  }

  get size(): number {
    return this.#values.length;
  }

  /**
   * The id of `value`, which is frozen if it is new.
   *
   * @param earlier an interned value from which it was made, see `deepFreeze`
   * @throws NotPlainError if it is not plain data
   * @throws ImpureError if an equal value has its fields in another order, and a function depends on that
   */
  intern(value: T, earlier: unknown = null): number {
    const id = this.#locate(value);
    if (id === ABSENT) return this.#add(value, earlier);
    if (this.#isReordered) this.#hasher.fieldOrders.noteVariety(lastReordered);
    return id;
  }

  /** The same for a record or list that the engine has made of interned values, or of their parts. It freezes only that one. */
  internOfFrozen(value: T & object): number {
    return this.intern(value, Object.freeze(value));
  }

  /** The id of `value` if there is one, or ABSENT. @throws NotPlainError if it is not plain data */
  find(value: T): number {
    return this.#locate(value);
  }

  /** Finds a value's id, or the slot for it. */
  #locate(value: T): number {
    const hasher = this.#hasher;
    if (!hasher.hash(value)) throw faultOf(value);
    hasher.join(this.#placeLo, this.#placeHi);
    const { lo, hi } = hasher;
    const slots = this.#slots;
    let slot = lo & (slots.length - 1);
    for (;;) {
      const id = (slots[slot] as number) - 1;
      if (id < 0) {
        this.#slot = slot;
        return ABSENT;
      }
      if (this.lo[id] === lo && this.hi[id] === hi) {
        const comparison = compare(value, this.#values[id]);
        this.#isReordered = comparison === "reordered";
        if (comparison === "equal" || (this.#isReordered && !this.#keepsOrders)) return id;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
  }

  value(id: number): T {
    const value = this.#values[id];
    if (value === undefined) throw new RangeError(`${this.place} has no value ${id}.`);
    return value;
  }

  /** All values, by id. */
  get values(): readonly T[] {
    return this.#values;
  }

  /** Interns values that another table had, so that they have the same ids here. */
  load(values: readonly T[], intern: (value: T) => number = (value) => this.intern(value)): void {
    for (const [id, value] of values.entries()) {
      if (intern(value) !== id) throw new Error(`${this.place} has other values than it had.`);
    }
  }

  /** The value's canonical encoding, for an order that depends on the content only. */
  encoding(id: number): string {
    return (this.#encodings[id] ??= encode(this.value(id)));
  }

  /** Adds the last value looked up. */
  #add(value: T, earlier: unknown): number {
    const { lo, hi } = this.#hasher;
    const id = this.#values.length;
    this.#values.push(deepFreeze(hasMetBytes() ? withOwnBytes(value) : value, earlier));
    this.lo[id] = lo;
    this.hi[id] = hi;
    this.#slots[this.#slot] = id + 1;
    if (this.#values.length === this.lo.length) this.#grow();
    return id;
  }

  #grow(): void {
    this.lo = grown(this.lo);
    this.hi = grown(this.hi);
    const slots = new Int32Array(this.#slots.length * 2);
    for (let id = 0; id < this.#values.length; id++) {
      let slot = (this.lo[id] as number) & (slots.length - 1);
      while (slots[slot] !== 0) slot = (slot + 1) & (slots.length - 1);
      slots[slot] = id + 1;
    }
    this.#slots = slots;
  }
}

/** A copy of twice the length. */
export function grown(array: Int32Array): Int32Array {
  const larger = new Int32Array(array.length * 2);
  larger.set(array);
  return larger;
}
