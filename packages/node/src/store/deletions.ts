/**
 * Deletions of many keys. The keys leave `current` at once, as whole branches of the tree, so that no later command waits for
 * them. Each of them also has to get into the other trees. That takes long, and happens afterwards in small steps, between
 * which commands are applied. No answer depends on how far this is: whoever reads past versions or changes also reads what is
 * left of these deletions, here.
 */

import { archived } from "./keys.ts";
import type { Draft } from "./keys.ts";
import { byKey, byRevision, byVersion, isVersionAt } from "./orders.ts";
import type { Change, Past, VersionKey } from "./orders.ts";
import { replacedAt, versionIn } from "./segments/segments.ts";
import { Pace } from "./slices.ts";
import type { Slices } from "./slices.ts";
import type { Deletion, StoreState } from "./state.ts";
import type { Steps } from "./steps.ts";
import { within, without } from "./tree/cut.ts";
import { inOrder } from "./tree/merge.ts";
import { EMPTY } from "./tree/node.ts";
import { entriesFrom, find } from "./tree/read.ts";
import type { Bytes, KeyRange, KeyValue } from "./types.ts";

/** Each unfinished deletion makes reading slower, so the next one has to wait from this number on. */
export const UNFINISHED_MAX = 8;

/** Deletes all keys of a range that is not a single key. O(log n), unless too many deletions are unfinished. */
export function* deleteMany(draft: Draft, { key, rangeEnd }: KeyRange, steps: Steps): Slices<Draft> {
  let { state } = draft;
  while (state.deletions.length >= UNFINISHED_MAX) {
    state = withStep(state);
    yield* steps.onChanged(state);
    yield;
  }
  const bounds = { from: key, before: rangeEnd === "\0" ? null : rangeEnd };
  const keys = within(byKey, state.current, bounds);
  const deletion: Deletion = { revision: state.revision + 1, sub: draft.subs, keys };
  return {
    state: { ...state, current: without(byKey, state.current, bounds), deletions: [...state.deletions, deletion] },
    subs: draft.subs + keys.count,
  };
}

/** The state after the next step of the oldest unfinished deletion. */
export function withStep(state: StoreState): StoreState {
  const [oldest, ...others] = state.deletions;
  if (oldest === undefined) return state;
  const { revision, sub, keys } = oldest;
  const moved: KeyValue[] = [];
  const pace = new Pace();
  let next: Bytes | null = null;
  let isFull = false;
  for (const kv of entriesFrom(byKey, keys, "")) {
    if (isFull) {
      next = kv.key;
      break;
    }
    moved.push(kv);
    isFull = pace.onRead(byKey.bytesOf(kv)) !== null;
  }
  const left = next === null ? EMPTY : within(byKey, keys, { from: next, before: null });
  const rest = left.count === 0 ? [] : [{ revision, sub: sub + moved.length, keys: left }];
  return { ...archived(state, moved, revision, sub), deletions: [...rest, ...others] };
}

/** The past versions from `from` on, ordered by key and revision, without those in segments. */
export function pastsFrom({ history, deletions }: StoreState, from: VersionKey): Iterable<Past> {
  return inOrder(byVersion, [entriesFrom(byVersion, history, from), ...deletions.map((one) => pastsOf(one, from))]);
}

function* pastsOf({ revision, keys }: Deletion, { key, modRevision }: VersionKey): Generator<Past, void> {
  for (const kv of entriesFrom(byKey, keys, key)) {
    if (kv.key !== key || kv.modRevision >= modRevision) yield { kv, until: revision };
  }
}

/** The past version of a key at a revision, or null: see `isVersionAt`. */
export function pastAt(state: StoreState, wanted: VersionKey): Past | null {
  return (state.segments === null ? null : replacedAt(state.segments, wanted)) ?? pastOutsideSegments(state, wanted);
}

export function pastOutsideSegments({ history, deletions }: StoreState, wanted: VersionKey): Past | null {
  for (const { revision: until, keys } of deletions) {
    const kv = find(byKey, keys, wanted.key);
    if (kv !== null && isVersionAt({ kv, until }, wanted)) return { kv, until };
  }
  return versionIn(history, wanted);
}

/** The changes from `revision` on, in order. */
export function changesFrom({ changes, deletions }: StoreState, revision: number): Iterable<Change> {
  const unrecorded = deletions.filter((deletion) => deletion.revision >= revision).map(changesOf);
  return inOrder(byRevision, [entriesFrom(byRevision, changes, { revision, sub: 0 }), ...unrecorded]);
}

function* changesOf({ revision, sub, keys }: Deletion): Generator<Change, void> {
  let at = sub;
  for (const { key, modRevision } of entriesFrom(byKey, keys, "")) {
    yield { revision, sub: at, type: "delete", key, replaced: modRevision };
    at += 1;
  }
}
