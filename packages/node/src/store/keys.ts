/** Changes of single keys. All changes of a command have one revision. */

import { byAttachment, byKey, byRevision, byVersion } from "./orders.ts";
import { fitsSegment, withReplaced } from "./segments/segments.ts";
import { SLICE_KEYS } from "./slices.ts";
import type { Slices } from "./slices.ts";
import type { StoreState } from "./state.ts";
import { find } from "./tree/read.ts";
import { putAll } from "./tree/put-all.ts";
import { removeAll } from "./tree/remove-all.ts";
import { put, remove } from "./tree/write.ts";
import type { Bytes, KeyValue, LeaseId } from "./types.ts";

/**
 * A state during a command. `revision` is still the previous one; `subs` counts the changes since then, which all get the next
 * revision.
 */
export type Draft = { readonly state: StoreState; readonly subs: number };

export function draftOf(state: StoreState): Draft {
  return { state, subs: 0 };
}

/** The state after the command. Its revision is one higher if a key has changed. */
export function committed({ state, subs }: Draft): StoreState {
  return subs === 0 ? state : withKeys(state, state.revision + 1, state);
}

type KeyTrees = Pick<StoreState, "current" | "history" | "segments" | "changes" | "attachments">;

/** Names each field, since spreading the state would take about an eighth of a put's time. */
function withKeys(
  state: StoreState,
  revision: number,
  { current, history, segments, changes, attachments }: KeyTrees,
): Required<StoreState> {
  return {
    revision,
    compacted: state.compacted,
    swept: state.swept,
    current,
    history,
    segments,
    changes,
    deletions: state.deletions,
    leases: state.leases,
    attachments,
    grants: state.grants,
    lessorTerm: state.lessorTerm,
    members: state.members,
    removedMembers: state.removedMembers,
    alarms: state.alarms,
  };
}

/** The result has the same shape as that of a put. With another one, V8 would compile all code for puts again. */
export function withSegments(state: StoreState, segments: StoreState["segments"]): StoreState {
  return withKeys(state, state.revision, { ...state, segments });
}

/** Puts `key`. `before` is its current version. */
export function putKey(
  { state, subs }: Draft,
  before: KeyValue | null,
  { key, value, lease }: Pick<KeyValue, "key" | "value" | "lease">,
): Draft {
  const revision = state.revision + 1;
  const kv: KeyValue = {
    key,
    value,
    createRevision: before?.createRevision ?? revision,
    modRevision: revision,
    version: (before?.version ?? 0) + 1,
    lease,
  };
  const { history, segments } = before === null ? state : withPast(state, before);
  return {
    state: withKeys(state, state.revision, {
      current: put(byKey, state.current, kv),
      history,
      segments,
      changes: put(byRevision, state.changes, {
        revision,
        sub: subs,
        type: "put",
        key,
        replaced: before?.modRevision ?? 0,
      }),
      attachments: reattached(state, key, before?.lease ?? "0", lease),
    }),
    subs: subs + 1,
  };
}

/** Deletes keys. `before` contains their current versions, ordered by key. */
export function* deleteAll(draft: Draft, before: readonly KeyValue[]): Slices<Draft> {
  let last = draft;
  for (let at = 0; at < before.length; at += SLICE_KEYS) {
    if (at > 0) yield;
    last = deleteKeys(last, before.slice(at, at + SLICE_KEYS));
  }
  return last;
}

/** Deletes a few keys at once, which costs less than one after the other. */
function deleteKeys({ state, subs }: Draft, before: readonly KeyValue[]): Draft {
  const keys = before.map(({ key }) => key);
  const without = { ...state, current: removeAll(byKey, state.current, keys) };
  return { state: archived(without, before, state.revision + 1, subs), subs: subs + before.length };
}

/**
 * Records that these keys, which have left `current`, were deleted at `revision`, as its changes from `sub` on. A key may be
 * there again, and attached to its lease again.
 */
export function archived(state: StoreState, before: readonly KeyValue[], revision: number, sub: number): StoreState {
  const changes = before.map(({ key, modRevision }, at) => {
    return { revision, sub: sub + at, type: "delete", key, replaced: modRevision } as const;
  });
  const detached = before
    .filter(({ lease, key }) => lease !== "0" && keyOf(state, key)?.lease !== lease)
    .map(({ lease, key }) => ({ lease, key }));
  const past = before.map((kv) => ({ kv, until: revision }));
  return {
    ...state,
    history: putAll(byVersion, state.history, past),
    changes: putAll(byRevision, state.changes, changes),
    attachments: removeAll(byAttachment, state.attachments, detached.sort(byAttachment.compare)),
  };
}

export function keyOf(state: StoreState, key: Bytes): KeyValue | null {
  return find(byKey, state.current, key);
}

function withPast({ history, segments, revision }: StoreState, kv: KeyValue): Pick<StoreState, "history" | "segments"> {
  const past = { kv, until: revision + 1 };
  if (segments !== null && fitsSegment(past)) return { history, segments: withReplaced(segments, past) };
  return { history: put(byVersion, history, past), segments };
}

function reattached(
  { attachments }: StoreState,
  key: Bytes,
  before: LeaseId,
  after: LeaseId,
): StoreState["attachments"] {
  if (before === after) return attachments;
  const detached = before === "0" ? attachments : remove(byAttachment, attachments, { lease: before, key });
  return after === "0" ? detached : put(byAttachment, detached, { lease: after, key });
}
