/** A checksum by which members notice that their stores differ. */

import { crc32 } from "node:zlib";
import { pastsFrom } from "./deletions.ts";
import { byKey, byVersion } from "./orders.ts";
import type { Past } from "./orders.ts";
import { treesOf } from "./segments/segments.ts";
import { whole } from "./slices.ts";
import type { Slices } from "./slices.ts";
import type { StoreState } from "./state.ts";
import { inOrder } from "./tree/merge.ts";
import { entriesFrom, entriesInPassing } from "./tree/read.ts";

export type KvHash = { readonly hash: number; readonly compactRevision: number };

/** The size of a slice, after which the caller may do other work: this takes some milliseconds. */
const SLICE_VERSIONS = 1_000;
const SLICE_BYTES = 1024 * 1024;

/**
 * CRC-32 over all kept versions up to `revision`, or up to the newest one if that is 0. It includes the revisions at which they
 * ended, up to `revision`. Members that have compacted the same revision have the same hash at the same revision, even if some
 * have applied more. The caller has to refuse revisions that can't be read.
 */
export function hashKv(state: StoreState, revision: number): KvHash {
  return whole(hashKvInSlices(state, revision));
}

/** The same in slices, between which the caller can do other work: a large store takes seconds. */
export function* hashKvInSlices(state: StoreState, revision: number): Slices<KvHash> {
  const last = revision <= 0 ? state.revision : revision;
  let hash = 0;
  let versions = 0;
  let bytes = 0;
  for (const { kv, until } of allVersions(state)) {
    versions += 1;
    bytes += kv.key.length + kv.value.length;
    if (kv.modRevision <= last && (until === 0 || until > state.compacted)) {
      const { key, value, createRevision, modRevision, version, lease } = kv;
      const end = until <= last ? until : 0;
      const head = [key.length, value.length, createRevision, modRevision, version, lease, end].join(" ");
      hash = crc32(Buffer.from(`${head} ${key}${value}`, "latin1"), hash);
    }
    if (versions < SLICE_VERSIONS && bytes < SLICE_BYTES) continue;
    yield;
    versions = 0;
    bytes = 0;
  }
  return { hash, compactRevision: state.compacted };
}

/**
 * Ordered by key, then by revision: a key's past versions come before the current one, for which `until` is 0. Includes
 * versions that a compaction has hidden.
 */
function* allVersions(state: StoreState): Generator<Past, void> {
  const lists = [pastsFrom(state, { key: "", modRevision: 0 }), ...treesOf(state.segments).map(entriesInPassing)];
  const pasts = inOrder(byVersion, lists)[Symbol.iterator]();
  let past = pasts.next();
  for (const kv of entriesFrom(byKey, state.current, "")) {
    for (; past.done !== true && past.value.kv.key <= kv.key; past = pasts.next()) yield past.value;
    yield { kv, until: 0 };
  }
  for (; past.done !== true; past = pasts.next()) yield past.value;
}
