/** Finds the first change of a few keys by their versions, without reading the changes of all other keys. */

import { pastAt } from "./deletions.ts";
import { byKey, byVersion } from "./orders.ts";
import type { Past } from "./orders.ts";
import type { Slices } from "./slices.ts";
import type { StoreState } from "./state.ts";
import type { Order, Tree } from "./tree/node.ts";
import { bytesAround, entriesFrom, rank } from "./tree/read.ts";
import type { Bytes, KeyRange } from "./types.ts";
import { changesSince } from "./versions.ts";

/** The search gives up after so many ranges and versions, since it should cost less than reading the changes. */
const LOOKS_MAX = 128;

/** It also gives up if it would have to read more of a tree for one range, as with a large value in it or before it. */
const BYTES_MAX = 128 * 1024;

/** So few changes are read sooner than any version. */
const CHANGES_MIN = 16;

/**
 * A revision from `from` on before which no key in `ranges` has changed since `from`. It is that of the first change, or the
 * next revision if there is none. But it is `from` if finding that is not worth it.
 */
export function* quietUntil(state: StoreState, ranges: readonly KeyRange[], from: number): Slices<number> {
  // A deletion at the compacted revision leaves no version, and an unfinished one has not moved its versions yet.
  if (from <= state.compacted || state.deletions.length > 0) return from;
  let looks = Math.min(LOOKS_MAX, changesSince(state, from - 1));
  if (looks < CHANGES_MIN || looks < ranges.length) return from;
  let first = state.revision + 1;
  for (const range of ranges) {
    const versions = versionsIfFew(state, range, --looks);
    if (versions === null) return from;
    looks -= versions.length;
    for (const version of versions) first = Math.min(first, changeOf(state, version, from));
    if (first === from) return from;
    yield;
  }
  return first;
}

/** The versions outside the segments, or null. They include the last one of each life of a key, since segments have only replaced ones. */
function versionsIfFew({ current, history }: StoreState, range: KeyRange, most: number): readonly Past[] | null {
  const kvs = entriesIfFew(byKey, current, range, (key) => key, most);
  if (kvs === null) return null;
  const pasts = entriesIfFew(byVersion, history, range, (key) => ({ key, modRevision: 0 }), most - kvs.length);
  return pasts === null ? null : [...pasts, ...kvs.map((kv) => ({ kv, until: Infinity }))];
}

function entriesIfFew<T, K>(
  order: Order<T, K>,
  tree: Tree<T, K>,
  { key, rangeEnd }: KeyRange,
  boundOf: (key: Bytes) => K,
  most: number,
): readonly T[] | null {
  const first = rank(order, tree, boundOf(key));
  const end = rangeEnd === "\0" ? tree.count : rank(order, tree, boundOf(rangeEnd === "" ? `${key}\0` : rangeEnd));
  const count = Math.max(0, end - first);
  if (count > most) return null;
  if (count === 0) return [];
  // Reading may begin in the leaf before the first entry.
  if (bytesAround(tree, first - 1, count + 1) > BYTES_MAX) return null;
  return Iterator.from(entriesFrom(order, tree, boundOf(key)))
    .take(count)
    .toArray();
}

/** The first change from `from` on, from the creation of a version's key to that version's end. Infinite if there is none. */
function changeOf(state: StoreState, { kv, until }: Past, from: number): number {
  if (kv.modRevision < from) return until < from ? Infinity : until;
  if (kv.createRevision >= from) return kv.createRevision;
  return Math.max(from, pastAt(state, { key: kv.key, modRevision: from - 1 })?.until ?? from);
}
