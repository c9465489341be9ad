/** Finds the first change of a few keys by their versions, without reading the changes of all other keys. */

import { pastAt, pastsFrom } from "./deletions.ts";
import { byKey } from "./orders.ts";
import type { Past } from "./orders.ts";
import type { StoreState } from "./state.ts";
import type { KeyRange } from "./types.ts";
import { changesSince, countNow, isBeforeEnd, versionsIn } from "./versions.ts";

/** The search ends after so many ranges and versions, or bytes. It has no pauses, and should cost far less than reading the changes. */
const LOOKS_MAX = 128;
const BYTES_MAX = 256 * 1024;

/** So few changes are read sooner than any version. */
const CHANGES_MIN = 16;

/**
 * A revision from `from` on before which no key in `ranges` has changed since `from`. It is usually that of the first change, or the
 * next revision if there is none. It is `from` if the ranges have many versions.
 */
export function quietUntil(state: StoreState, ranges: Iterable<KeyRange>, from: number): number {
  // A deletion at the compacted revision leaves no version.
  if (from <= state.compacted || changesSince(state, from - 1) < CHANGES_MIN) return from;
  let [first, looks, bytes] = [state.revision + 1, 0, 0];
  for (const range of ranges) {
    if (++looks + countNow(state, range) > LOOKS_MAX) return from;
    for (const version of outsideSegments(state, range)) {
      first = Math.min(first, changeOf(state, version, from));
      bytes += byKey.bytesOf(version.kv);
      if (first === from || ++looks > LOOKS_MAX || bytes > BYTES_MAX) return from;
    }
  }
  return first;
}

/** These include the last version of each life of a key, since segments have only replaced ones. */
function* outsideSegments(state: StoreState, range: KeyRange): Generator<Past, void> {
  yield* versionsIn(state, range, 0);
  for (const past of pastsFrom(state, { key: range.key, modRevision: 0 })) {
    if (!isBeforeEnd(past.kv.key, range)) return;
    yield past;
  }
}

/** The first change from `from` on, from the creation of a version's key to that version's end. Infinite if there is none. */
function changeOf(state: StoreState, { kv, until }: Past, from: number): number {
  if (kv.modRevision < from) return until < from ? Infinity : until;
  if (kv.createRevision >= from) return kv.createRevision;
  return Math.max(from, pastAt(state, { key: kv.key, modRevision: from - 1 })?.until ?? from);
}
