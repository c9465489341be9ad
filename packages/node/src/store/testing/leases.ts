import { keysFrom, leaseTtlOf } from "../state.ts";
import type { StoreState } from "../state.ts";
import type { Bytes, LeaseId } from "../types.ts";

/** A lease with all its keys in order, or null if it does not exist. `ttl` is in seconds, as granted. */
export function leaseOf(
  state: StoreState,
  id: LeaseId,
): { readonly id: LeaseId; readonly ttl: number; readonly keys: readonly Bytes[] } | null {
  const ttl = leaseTtlOf(state, id);
  return ttl === null ? null : { id, ttl, keys: [...keysFrom(state, id)].filter((key) => key !== null) };
}
