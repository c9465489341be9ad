/** Finds the last operation on each key in a journal's entries. Many are replaced by later ones, and are not decoded. */

import type { Operation } from "../database.ts";
import { findOperations, operationAt } from "./operations.ts";

/** The position of an operation in an entry. */
type Place = { readonly entry: Buffer; readonly at: number };

export class LastOperations {
  readonly #places = new Map<string, Place>();

  /** Adds the next entry, and returns whether it is valid. */
  add(entry: Buffer): boolean {
    return findOperations(entry, (key, at) => this.#places.set(key, { entry, at }));
  }

  /** In the order in which their keys first appeared. */
  all(): readonly Operation[] {
    return [...this.#places.values()].map(({ entry, at }) => operationAt(entry, at));
  }

  byKey(): readonly Operation[] {
    // A key has one character for each byte, so it sorts as the bytes do.
    return [...this.#places.keys()].sort().map((key) => {
      const { entry, at } = this.#places.get(key) as Place;
      return operationAt(entry, at);
    });
  }
}
