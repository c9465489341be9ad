/** Finds the last operation on each key in a journal's entries. Many are replaced by later ones, and are not decoded. */

import { setImmediate as turn } from "node:timers/promises";
import type { Operation } from "../database.ts";
import { findOperations, operationAt } from "./operations.ts";

/** The position of an operation in an entry. */
type Place = { readonly entry: Buffer; readonly at: number };

/** The number of operations to find or decode in one turn. After a cut of the log, a journal may have a hundred thousand. */
const TURN_OPERATIONS = 4_096;

/** For entries that this process has encoded. Other work runs in between. */
export async function lastOperationsIn(entries: readonly Buffer[]): Promise<readonly Operation[]> {
  const last = new LastOperations();
  let turnEnd = TURN_OPERATIONS;
  for (const entry of entries) {
    if (!last.add(entry)) throw new Error("An entry that was written to the journal can't be decoded.");
    if (last.count < turnEnd) continue;
    turnEnd = last.count + TURN_OPERATIONS;
    await turn();
  }
  const operations: Operation[] = [];
  for (const operation of last.all()) {
    operations.push(operation);
    if (operations.length % TURN_OPERATIONS === 0) await turn();
  }
  return operations;
}

export class LastOperations {
  readonly #places = new Map<string, Place>();

  /** The number of different keys so far. */
  get count(): number {
    return this.#places.size;
  }

  /** Adds the next entry, and returns whether it is valid. */
  add(entry: Buffer): boolean {
    return findOperations(entry, (key, at) => this.#places.set(key, { entry, at }));
  }

  /** In the order in which their keys first appeared. */
  *all(): Generator<Operation, void> {
    for (const { entry, at } of this.#places.values()) yield operationAt(entry, at);
  }

  byKey(): readonly Operation[] {
    // A key has one character for each byte, so it sorts as the bytes do.
    return [...this.#places.keys()].sort().map((key) => {
      const { entry, at } = this.#places.get(key) as Place;
      return operationAt(entry, at);
    });
  }
}
