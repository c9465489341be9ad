import { decimalOf, leaseIdToInt64, numberOf } from "../int64.ts";
import type { Int64 } from "../int64.ts";

/** Clients may choose any 64 bits. Nearly all ids fit a number, which is faster. */
export type WatchId = number | bigint;

export function watchIdOf(id: Int64): WatchId {
  const number = numberOf(id);
  return Math.abs(number) < Number.MAX_SAFE_INTEGER ? number : BigInt(decimalOf(id));
}

/** The id as a field of a response. */
export function watchIdField(id: WatchId): number | Int64 {
  return typeof id === "number" ? id : leaseIdToInt64(String(id));
}
