import { withOrders } from "./copy.ts";
import type { ImpureError } from "./purity.ts";

/** What a search has learnt about orders, as plain data. */
export interface OrdersSeen {
  readonly isVarying: boolean;
  /** The first function whose result depends on the order. */
  readonly dependent: Pick<ImpureError, "functionName" | "what" | "input"> | null;
}

/** Interned values with the halves of their fingerprints, see `Table`. */
export interface Interned {
  readonly values: readonly unknown[];
  readonly lo: Int32Array;
  readonly hi: Int32Array;
}

/**
 * Tracks whether the order of fields matters in one state space. Values that differ only in this order count as equal. So a
 * function that depends on the order is harmless if all equal values have the same one, for instance `JSON.stringify` on
 * records from one line of code. If the order varies, the function's result would depend on which value was found first.
 */
export class FieldOrders {
  #vary = false;
  #dependent: ImpureError | null = null;
  /** The kinds of records that this process has found in several orders, see `kindOf`. */
  readonly #varying = new Set<string>();
  /** The names of their fields, which are faster to look up. */
  readonly #names = new Set<string>();
  /** By input of a call: `suspectsIn` for these names. A state is the input of many calls, and an event of each observer's. */
  #suspects = new WeakMap<object, number>();
  /** The tables of the state space. Each adds itself. */
  readonly tables: Interned[] = [];

  get hasDependent(): boolean {
    return this.#dependent !== null;
  }

  /**
   * Equal values with different orders were found.
   *
   * @param records those in one of the values that had another order
   * @throws ImpureError if a function depends on the order
   */
  noteVariety(records: readonly object[] = []): void {
    this.#vary = true;
    const names = this.#names.size;
    for (const fields of records.map(Object.keys)) {
      this.#varying.add(kindOf(fields));
      for (const field of fields) this.#names.add(field);
    }
    if (this.#names.size > names) this.#suspects = new WeakMap();
    if (this.#dependent !== null) throw this.#dependent;
  }

  /** A function depends on the order. @throws ImpureError, the given one, if the order varies */
  noteDependence(error: ImpureError): void {
    this.#dependent ??= error;
    if (this.#vary) throw error;
  }

  /**
   * Copies with other orders in the records of each kind whose order varies; none if no such kind occurs twice. If all are reversed,
   * a function that compares two of them by `JSON.stringify` gives the same result as before. In the first copy all have sorted
   * fields. Each further one reverses some of them, by one bit of the records' numbers. So any two of a kind have the same order in
   * one copy, and different orders in another.
   *
   * @param value the inputs of a call, which are frozen
   */
  unevenCopiesOf<T>(value: T): readonly T[] {
    if (this.#varying.size === 0 || this.#suspectsAmong(value) < 2) return [];
    const copies: T[] = [];
    const counts = new Map<string, number>();
    let most = 0;
    let bit = 0;
    do {
      counts.clear();
      const copy = withOrders(value, (fields) => {
        const kind = fields.every((field) => this.#names.has(field)) ? kindOf(fields) : "";
        if (!this.#varying.has(kind)) return fields;
        const number = counts.get(kind) ?? 0;
        counts.set(kind, number + 1);
        most = Math.max(most, number);
        return (number & bit) === 0 ? fields.toSorted() : fields.toSorted().toReversed();
      });
      if (most > 0) copies.push(copy);
      bit = Math.max(1, bit * 2);
    } while (bit <= most);
    return copies;
  }

  #suspectsAmong(inputs: unknown): number {
    if (!Array.isArray(inputs)) return suspectsIn(inputs, this.#names);
    let suspects = 0;
    for (const input of inputs as readonly unknown[]) {
      if (typeof input !== "object" || input === null) continue;
      let own = this.#suspects.get(input);
      if (own === undefined) this.#suspects.set(input, (own = suspectsIn(input, this.#names)));
      suspects += own;
    }
    return suspects;
  }

  save(): OrdersSeen {
    if (this.#dependent === null) return { isVarying: this.#vary, dependent: null };
    const { functionName, what, input } = this.#dependent;
    return { isVarying: this.#vary, dependent: { functionName, what, input } };
  }

  /** Takes over what an earlier process has saved. */
  load(isVarying: boolean, dependent: ImpureError | null): void {
    this.#vary ||= isVarying;
    this.#dependent ??= dependent;
  }
}

/** The number of records in the value that have several fields, all with one of the names. */
function suspectsIn(value: unknown, names: ReadonlySet<string>): number {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return 0;
  let suspects = 0;
  if (Array.isArray(value)) {
    for (const item of value) suspects += suspectsIn(item, names);
    return suspects;
  }
  let fields = 0;
  let isSuspect = true;
  for (const field in value) {
    fields++;
    isSuspect &&= names.has(field);
    suspects += suspectsIn((value as { readonly [field: string]: unknown })[field], names);
  }
  return isSuspect && fields > 1 ? suspects + 1 : suspects;
}

/** Records are of one kind if they have the same names of fields. */
function kindOf(fields: readonly string[]): string {
  return JSON.stringify(fields.toSorted());
}
