/** The keys that a transaction puts. Its later reads find them, though the store does not have them yet. */

import { byKey, compareBytes, OVERHEAD_BYTES } from "./orders.ts";
import { endBefore } from "./tree/read.ts";
import type { Bytes, KeyRange, StoreOp } from "./types.ts";

/** The puts of all branches, so more than are carried out. */
export class OwnPuts {
  readonly #keys: readonly Bytes[];
  /** By position in `#keys`: the size of the puts before it. */
  readonly #bytesBefore: number[] = [0];

  constructor(op: StoreOp) {
    const puts = opsIn(op)
      .filter((inner) => inner.type === "put")
      .sort((a, b) => compareBytes(a.key, b.key));
    this.#keys = puts.map(({ key }) => key);
    let bytes = 0;
    for (const { key, value } of puts) {
      bytes += key.length + value.length + OVERHEAD_BYTES;
      this.#bytesBefore.push(bytes);
    }
  }

  get count(): number {
    return this.#keys.length;
  }

  /** Their number and size within a range, O(log n). */
  within({ key, rangeEnd }: KeyRange): { readonly count: number; readonly bytes: number } {
    const from = this.#rank(key);
    const end = rangeEnd === "\0" ? this.#keys.length : this.#rank(rangeEnd === "" ? `${key}\0` : rangeEnd);
    const to = Math.max(from, end);
    return { count: to - from, bytes: (this.#bytesBefore[to] ?? 0) - (this.#bytesBefore[from] ?? 0) };
  }

  #rank(key: Bytes): number {
    return endBefore(byKey, this.#keys, 0, key, (own) => own);
  }
}

/** The operations of all branches, also of nested transactions, added to `found`. `flatMap` would take several times as long. */
export function opsIn(op: StoreOp, found: StoreOp[] = []): readonly StoreOp[] {
  if (op.type !== "txn") found.push(op);
  else for (const ops of [op.success, op.failure]) for (const inner of ops) opsIn(inner, found);
  return found;
}
