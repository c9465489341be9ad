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
  /** The tables of the state space. Each adds itself. */
  readonly tables: Interned[] = [];

  get hasDependent(): boolean {
    return this.#dependent !== null;
  }

  /** Equal values with different orders were found. @throws ImpureError if a function depends on the order */
  noteVariety(): void {
    this.#vary = true;
    if (this.#dependent !== null) throw this.#dependent;
  }

  /** A function depends on the order. @throws ImpureError, the given one, if the order varies */
  noteDependence(error: ImpureError): void {
    this.#dependent ??= error;
    if (this.#vary) throw error;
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
