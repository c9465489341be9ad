/** Leases: keys that are deleted together. There is no clock here; a leader decides which leases have expired. */

import { committed, deleteAll, draftOf, keyOf } from "./keys.ts";
import { byKey, byLease } from "./orders.ts";
import { Pace } from "./slices.ts";
import type { Slices } from "./slices.ts";
import { done, failed, isFull, keysFrom } from "./state.ts";
import type { Applied, StoreState } from "./state.ts";
import type { OnStep } from "./steps.ts";
import { find } from "./tree/read.ts";
import { put, remove } from "./tree/write.ts";
import type { KeyValue, LeaseId } from "./types.ts";

export function onLeaseGrant(state: StoreState, { id, ttl }: { readonly id: LeaseId; readonly ttl: number }): Applied {
  if (isFull(state)) return failed(state, "noSpace");
  if (find(byLease, state.leases, id) !== null) return failed(state, "leaseExists");
  const grant = state.grants + 1;
  return done({ ...state, grants: grant, leases: put(byLease, state.leases, { id, ttl, grant }) });
}

/** Deletes the lease and its keys, in order and at one revision. Only a few of them are in memory at a time. */
export function* onLeaseRevoke(state: StoreState, { id }: { readonly id: LeaseId }, onStep?: OnStep): Slices<Applied> {
  if (find(byLease, state.leases, id) === null) return failed(state, "leaseNotFound");
  let draft = draftOf({ ...state, leases: remove(byLease, state.leases, id) });
  const kvs: KeyValue[] = [];
  const pace = new Pace();
  for (const key of keysFrom(state, id)) {
    const kv = key === null ? null : keyOf(draft.state, key);
    if (kv !== null) kvs.push(kv);
    if (pace.onRead(kv === null ? 0 : byKey.bytesOf(kv)) === null) continue;
    const before = draft.state;
    draft = yield* deleteAll(draft, kvs.splice(0));
    onStep?.(before, draft.state);
    yield;
  }
  return done(committed(yield* deleteAll(draft, kvs)));
}

/** The leader of a later term takes over the leases. */
export function onLessor(state: StoreState, { term }: { readonly term: number }): Applied {
  return done(term > state.lessorTerm ? { ...state, lessorTerm: term } : state);
}

/**
 * Only the leader that manages the leases knows which were renewed. It may report an expiry twice. If the id was granted again
 * in between, that is another lease.
 */
export function* onLeaseExpire(
  state: StoreState,
  { id, term, grant }: { readonly id: LeaseId; readonly term: number; readonly grant: number },
  onStep?: OnStep,
): Slices<Applied> {
  if (term !== state.lessorTerm) return done(state);
  const lease = find(byLease, state.leases, id);
  return lease !== null && lease.grant !== grant ? done(state) : yield* onLeaseRevoke(state, { id }, onStep);
}
