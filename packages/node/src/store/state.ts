/** The store's state, an immutable value, and functions that read it. */

import { diskBytesOf } from "../pages/page.ts";
import { byAttachment, byKey, byLease, byRevision } from "./orders.ts";
import type { Attachment, Change, ChangeKey, Lease, Versions } from "./orders.ts";
import type { Segments } from "./segments/segments.ts";
import { EMPTY } from "./tree/node.ts";
import type { Tree } from "./tree/node.ts";
import { bytesBefore, entriesFrom, find } from "./tree/read.ts";
import type { AlarmType, Bytes, KeyValue, LeaseId, Member, MemberId, StoreError, StoreResult } from "./types.ts";

export type StoreAlarm = { readonly member: MemberId; readonly alarm: AlarmType };

/**
 * A deletion of many keys that is not recorded completely. `keys` are those that are neither in `history` nor in `changes` yet.
 * Their changes are those of `revision` from `sub` on.
 */
export type Deletion = { readonly revision: number; readonly sub: number; readonly keys: Tree<KeyValue, Bytes> };

/**
 * - revision: of the last change; 1 before the first one
 * - compacted: the last compacted revision. Older ones can't be read. -1 if there was no compaction
 * - swept: the compacted revision up to which hidden versions are removed: `compacted`, or less while some are left
 * - current: the current version of each key
 * - history: the versions of keys that were replaced or deleted after `swept`, except for those in `segments`
 * - segments: null until the history is large. From then on they get the replaced versions that fit, but never a deleted one
 * - changes: the changes of each revision from `swept` on
 * - deletions: see `deletions.ts`, the oldest first
 * - leases, attachments: the leases, and the keys that are deleted with each one
 * - grants: how many leases were ever granted
 * - lessorTerm: the term of the leader that manages the leases, 0 before the first
 * - members: ordered by id
 * - removedMembers: ids that can't be used again, in order
 * - alarms: ordered by member and type
 */
export type StoreState = {
  readonly revision: number;
  readonly compacted: number;
  readonly swept: number;
  readonly current: Tree<KeyValue, Bytes>;
  readonly history: Versions;
  readonly segments: Segments | null;
  readonly changes: Tree<Change, ChangeKey>;
  readonly deletions: readonly Deletion[];
  readonly leases: Tree<Lease, LeaseId>;
  readonly attachments: Tree<Attachment, Attachment>;
  readonly grants: number;
  readonly lessorTerm: number;
  readonly members: readonly Member[];
  readonly removedMembers: readonly MemberId[];
  readonly alarms: readonly StoreAlarm[];
};

export const INITIAL: StoreState = {
  revision: 1,
  compacted: -1,
  swept: -1,
  current: EMPTY,
  history: EMPTY,
  segments: null,
  changes: EMPTY,
  deletions: [],
  leases: EMPTY,
  attachments: EMPTY,
  grants: 0,
  lessorTerm: 0,
  members: [],
  removedMembers: [],
  alarms: [],
};

/** A state and the answer to the command's client. */
export type Applied = { readonly state: StoreState; readonly result: StoreResult };

/** The state after a command that succeeded without further results. */
export function done(state: StoreState): Applied {
  return { state, result: { ok: true, value: { type: "done" }, revision: state.revision } };
}

/** The unchanged state, and why the command was not carried out. */
export function failed(state: StoreState, error: StoreError): Applied {
  return { state, result: { ok: false, error, revision: state.revision } };
}

export function revisionOf(state: StoreState): number {
  return state.revision;
}

/** The last compacted revision, or -1. It can still be read. */
export function compactedOf(state: StoreState): number {
  return state.compacted;
}

export function keyCountOf(state: StoreState): number {
  return state.current.count;
}

/** The number and size of the versions in `history` and `segments`. */
export function pastSizeOf({ history, segments }: StoreState): { readonly count: number; readonly bytes: number } {
  return { count: history.count + (segments?.count ?? 0), bytes: history.bytes + (segments?.bytes ?? 0) };
}

/** The approximate size of the store in bytes, including all kept revisions. */
export function sizeOf(state: StoreState): number {
  const { current, changes, deletions, leases, attachments } = state;
  const deleted = deletions.reduce((sum, { keys }) => sum + keys.bytes, 0);
  return current.bytes + pastSizeOf(state).bytes + changes.bytes + deleted + leases.bytes + attachments.bytes;
}

/**
 * The size that counts for the quota: without the changes of the compacted revision, which stay for watchers. They may be the deletions of
 * all keys, and only a later revision could remove them.
 */
export function sizeInUseOf(state: StoreState): number {
  return sizeOf(state) - bytesBefore(byRevision, state.changes, { revision: state.swept + 1, sub: 0 });
}

/** The approximate size on a disk of the pages of a state without unfinished deletions. */
export function diskSizeOf(state: StoreState): number {
  const { current, changes, leases, attachments } = state;
  return [current, pastSizeOf(state), changes, leases, attachments].reduce((sum, tree) => sum + diskBytesOf(tree), 0);
}

/** The size of what a step of work that had been left has added to the history, in bytes. */
export function archivedBetween(before: StoreState, after: StoreState): number {
  const versions = pastSizeOf(after).bytes - pastSizeOf(before).bytes;
  return Math.max(0, versions + after.changes.bytes - before.changes.bytes);
}

/** About how many keys and versions differ between the states before and after a command, at least 1. */
export function changesBetween(before: StoreState, after: StoreState): number {
  const changes = Math.abs(after.changes.count - before.changes.count);
  const versions = Math.abs(pastSizeOf(after).count - pastSizeOf(before).count);
  return Math.max(1, changes, versions);
}

/** The ids of all leases, in order. */
export function* leasesOf(state: StoreState): Generator<LeaseId, void> {
  for (const { id } of entriesFrom(byLease, state.leases, "0")) yield id;
}

/** The time to live of a lease in seconds, as granted, or null if there is none. */
export function leaseTtlOf(state: StoreState, id: LeaseId): number | null {
  return find(byLease, state.leases, id)?.ttl ?? null;
}

/** The number of a lease's grant, or null if there is no such lease. It differs if the same id is granted again. */
export function leaseGrantOf(state: StoreState, id: LeaseId): number | null {
  return find(byLease, state.leases, id)?.grant ?? null;
}

/**
 * The keys of a lease, in order. Attachments of deleted keys may be left while `deletions` has them: each gives null, so that the caller can
 * pause among any number of them.
 */
export function* keysFrom(state: StoreState, id: LeaseId): Generator<Bytes | null, void> {
  const isCertain = state.deletions.length === 0;
  for (const { lease, key } of entriesFrom(byAttachment, state.attachments, { lease: id, key: "" })) {
    if (lease !== id) break;
    yield isCertain || find(byKey, state.current, key)?.lease === id ? key : null;
  }
}

/** The term of the leader that manages the leases. */
export function lessorTermOf(state: StoreState): number {
  return state.lessorTerm;
}

/** The members, ordered by id. */
export function membersOf(state: StoreState): readonly Member[] {
  return state.members;
}

/** Whether a member was removed, and not restored with its old id. */
export function isRemoved({ members, removedMembers }: StoreState, id: MemberId): boolean {
  return removedMembers.includes(id) && !members.some((member) => member.id === id);
}

export function alarmsOf(state: StoreState): readonly StoreAlarm[] {
  return state.alarms;
}

/** Whether the alarm NOSPACE is raised. */
export function isFull({ alarms }: StoreState): boolean {
  return alarms.some(({ alarm }) => alarm === "noSpace");
}
