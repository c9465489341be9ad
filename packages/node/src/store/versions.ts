/** The keys of a range at the newest revision or at an older one, in the order of keys. */

import { changesFrom, pastAt, pastOutsideSegments, pastsFrom } from "./deletions.ts";
import { keyOf } from "./keys.ts";
import { byKey, byRevision, byVersion } from "./orders.ts";
import type { Past } from "./orders.ts";
import { replacedAt } from "./segments/segments.ts";
import type { Segments } from "./segments/segments.ts";
import { Pace, SLICE_KEYS } from "./slices.ts";
import type { Slices } from "./slices.ts";
import type { StoreState } from "./state.ts";
import { bytesAt, entriesBefore, entriesFrom, rank } from "./tree/read.ts";
import type { Bytes, KeyRange, KeyValue } from "./types.ts";

/** Of a key with more past versions, the one that counts is searched instead. */
const VERSIONS_READ_MAX = 8;

/** Whether `key` is in the range. It must not be before the range's first key. */
function isBeforeEnd(key: Bytes, { key: first, rangeEnd }: KeyRange): boolean {
  if (rangeEnd === "") return key === first;
  return rangeEnd === "\0" || key < rangeEnd;
}

/** A key at a revision, or null. */
export function keyAt(state: StoreState, key: Bytes, revision: number): KeyValue | null {
  const kv = keyOf(state, key);
  if (kv !== null && kv.modRevision <= revision) return kv;
  const past = pastAt(state, { key, modRevision: revision });
  return past !== null && revision < past.until ? past.kv : null;
}

/** The oldest version after `kv` that is not compacted. Null if there is none, or if the key was deleted before it. */
export function versionAfter(state: StoreState, kv: KeyValue): KeyValue | null {
  const past = pastAt(state, kv);
  const until = past?.kv.modRevision === kv.modRevision ? past.until : 0;
  const next = keyAt(state, kv.key, Math.max(until, state.compacted));
  return next?.createRevision === kv.createRevision && next.modRevision > kv.modRevision ? next : null;
}

/**
 * Leads to all keys of a range at a revision, 0 for the newest. Also returns some versions that do not exist at that revision,
 * so that the caller can pause between them: see `isVisible`. Current versions have no end.
 */
export function versionsIn(state: StoreState, range: KeyRange, revision: number): Iterable<Past> {
  if (revision <= 0) return currentIn(state, range);
  const versions = outsideSegments(state, range, revision);
  return state.segments === null ? versions : withSegments(state.segments, versions, revision);
}

/** Looks up the visible version of each key that existed at the revision, unless `versions` has it. */
function* withSegments(segments: Segments, versions: Iterable<Past>, revision: number): Generator<Past, void> {
  let last: Bytes | null = null;
  for (const version of versions) {
    const { key } = version.kv;
    if (key !== last && showsKeyAt(version, revision)) {
      last = key;
      const replaced = isVisible(version, revision) ? null : replacedAt(segments, { key, modRevision: revision });
      if (replaced !== null) yield replaced;
    }
    yield version;
  }
}

/** Whether a version shows that its key existed at the revision: it is the visible one, or follows that without a deletion. */
function showsKeyAt({ kv, until }: Past, revision: number): boolean {
  return kv.createRevision <= revision && revision < until;
}

/** These versions show each key that existed at the revision, since segments have neither current nor deleted versions. */
function* outsideSegments(state: StoreState, range: KeyRange, revision: number): Generator<Past, void> {
  const pasts = pastsIn(state, range, revision);
  let past = pasts.next();
  for (const kv of eachKeyNow(state, range)) {
    for (; past.done !== true && past.value.kv.key <= kv.key; past = pasts.next()) yield past.value;
    yield endless(kv);
  }
  for (; past.done !== true; past = pasts.next()) yield past.value;
}

/**
 * A current version. Its fields have another order than those of past ones. V8 would otherwise give both the same form, and keep
 * the end of each past version as a number that takes memory of its own.
 */
function endless(kv: KeyValue): Past {
  return { until: Infinity, kv };
}

function* currentIn(state: StoreState, range: KeyRange): Generator<Past, void> {
  if (range.rangeEnd === "") {
    // Most conditions of transactions read a single key.
    const kv = keyOf(state, range.key);
    if (kv !== null) yield endless(kv);
    return;
  }
  for (const kv of eachKeyNow(state, range)) yield endless(kv);
}

/** The current keys of a range, in order. */
export function* eachKeyNow(state: StoreState, range: KeyRange): Generator<KeyValue, void> {
  for (const kv of entriesFrom(byKey, state.current, range.key)) {
    if (!isBeforeEnd(kv.key, range)) return;
    yield kv;
  }
}

/** The current keys of a range that is not a single key, the last one first. */
export function* versionsBackwards(state: StoreState, { key, rangeEnd }: KeyRange): Generator<Past, void> {
  for (const kv of entriesBefore(byKey, state.current, rangeEnd === "\0" ? null : rangeEnd)) {
    if (kv.key < key) return;
    yield endless(kv);
  }
}

export function isVisible({ kv, until }: Past, revision: number): boolean {
  return revision <= 0 || (kv.modRevision <= revision && revision < until);
}

/** The past versions of a range outside the segments. Of a key with many, only a few and the first that ends after the revision. */
function* pastsIn(state: StoreState, range: KeyRange, revision: number): Generator<Past, void> {
  for (let from: Bytes | null = range.key; from !== null;) {
    let [key, seen, isFound]: [Bytes | null, number, boolean] = [null, 0, false];
    const pasts = pastsFrom(state, { key: from, modRevision: 0 });
    from = null;
    for (const past of pasts) {
      if (!isBeforeEnd(past.kv.key, range)) return;
      if (past.kv.key !== key) [key, seen, isFound] = [past.kv.key, 0, false];
      seen += 1;
      if (seen > VERSIONS_READ_MAX) {
        const found = isFound ? null : firstEndingAfter(state, key, revision);
        if (found !== null) yield found;
        from = afterKey(key);
        break;
      }
      isFound ||= past.until > revision;
      yield past;
    }
  }
}

function firstEndingAfter(state: StoreState, key: Bytes, revision: number): Past | null {
  const past = pastOutsideSegments(state, { key, modRevision: revision });
  if (past !== null && past.until > revision) return past;
  const [next] = pastsFrom(state, { key, modRevision: revision + 1 });
  return next?.kv.key === key ? next : null;
}

/** The next possible key. */
function afterKey(key: Bytes): Bytes {
  return `${key}\0`;
}

/** The number of current keys of a range, O(log n). */
export function countNow(state: StoreState, { key, rangeEnd }: KeyRange): number {
  if (rangeEnd === "") return bytesAt(byKey, state.current, key) === null ? 0 : 1;
  const end = rangeEnd === "\0" ? state.current.count : rank(byKey, state.current, rangeEnd);
  return Math.max(0, end - rank(byKey, state.current, key));
}

/**
 * The number of keys of a range at a revision, 0 for the newest. Costs as much as there are changes since then, or versions in
 * the range, whichever are fewer.
 */
export function* countAt(state: StoreState, range: KeyRange, revision: number): Slices<number> {
  if (revision <= 0) return countNow(state, range);
  if (range.rangeEnd === "") return keyAt(state, range.key, revision) === null ? 0 : 1;
  const isShorterBack = changesSince(state, revision) <= countNow(state, range) + pastCount(state, range);
  return isShorterBack ? yield* countBack(state, range, revision) : yield* countVisible(state, range, revision);
}

/** The number of changes after a revision, O(log n). */
export function changesSince({ changes, deletions }: StoreState, revision: number): number {
  const recorded = changes.count - rank(byRevision, changes, { revision: revision + 1, sub: 0 });
  return deletions.reduce((sum, { revision: at, keys }) => sum + (at > revision ? keys.count : 0), recorded);
}

/** The number of replaced and deleted versions in a range, without those in segments, O(log n). */
export function pastCount({ history }: StoreState, { key, rangeEnd }: KeyRange): number {
  const end = rangeEnd === "\0" ? history.count : rank(byVersion, history, { key: rangeEnd, modRevision: 0 });
  return Math.max(0, end - rank(byVersion, history, { key, modRevision: 0 }));
}

/** Takes back the creations and deletions since the revision. */
function* countBack(state: StoreState, range: KeyRange, revision: number): Slices<number> {
  let count = countNow(state, range);
  let seen = 0;
  for (const { type, key, replaced } of changesFrom(state, revision + 1)) {
    seen += 1;
    if (seen % SLICE_KEYS === 0) yield;
    if (key < range.key || !isBeforeEnd(key, range)) continue;
    if (type === "delete") count += 1;
    else if (replaced === 0) count -= 1;
  }
  return count;
}

function* countVisible(state: StoreState, range: KeyRange, revision: number): Slices<number> {
  let count = 0;
  let last: Bytes | null = null;
  const pace = new Pace();
  for (const version of outsideSegments(state, range, revision)) {
    if (version.kv.key !== last && showsKeyAt(version, revision)) {
      last = version.kv.key;
      count += 1;
    }
    if (pace.onRead(byKey.bytesOf(version.kv), 0) !== null) yield;
  }
  return count;
}
