/**
 * Replaced versions, in one tree for each span of revisions. Only the last tree grows, so writes all over the store change few of their
 * pages. See docs/decisions/0031-replaced-versions-in-segments.md.
 */

import { byVersion, isVersionAt } from "../orders.ts";
import type { Past, VersionKey, Versions } from "../orders.ts";
import { EMPTY, LEAF_BYTES_MAX, onlyKeyOf } from "../tree/node.ts";
import { floor, leafFor } from "../tree/read.ts";
import { put } from "../tree/write.ts";
import { hashOfKey, mayHave } from "./key-filter.ts";
import type { KeyFilter } from "./key-filter.ts";

/** The versions that were replaced after the segment before, up to the revision `end`. The filter is null until it is built. */
export type Segment = { readonly versions: Versions; readonly end: number; readonly filter: KeyFilter | null };

/** The oldest of the closed segments is the first, and `open` follows the last. `count` and `bytes` cover all. */
export type Segments = {
  readonly closed: readonly Segment[];
  readonly open: Versions;
  readonly count: number;
  readonly bytes: number;
};

export function segmentsOf(closed: readonly Segment[], open: Versions = EMPTY): Segments {
  const count = closed.reduce((sum, { versions }) => sum + versions.count, open.count);
  const bytes = closed.reduce((sum, { versions }) => sum + versions.bytes, open.bytes);
  return { closed, open, count, bytes };
}

/** A larger version has a page of its own, which is written only once in any tree. */
export const VERSION_BYTES_MAX: number = LEAF_BYTES_MAX / 2;

export function fitsSegment(past: Past): boolean {
  return byVersion.bytesOf(past) <= VERSION_BYTES_MAX;
}

/** Adds a version that has just been replaced. */
export function withReplaced({ closed, open, count, bytes }: Segments, past: Past): Segments {
  const after = put(byVersion, open, past);
  return { closed, open: after, count: count - open.count + after.count, bytes: bytes - open.bytes + after.bytes };
}

/** The trees that may have versions which were replaced after `revision`, the oldest first. */
export function treesOf(segments: Segments | null, revision = 0): readonly Versions[] {
  if (segments === null) return [];
  return [...segments.closed.filter(({ end }) => end > revision).map(({ versions }) => versions), segments.open];
}

/** The version of a key at a revision, if a segment has it. Usually reads one page. */
export function replacedAt({ closed, open }: Segments, wanted: VersionKey): Past | null {
  let hash: number | null = null;
  for (const { versions, end, filter } of closed) {
    if (end < wanted.modRevision) continue;
    hash ??= hashOfKey(wanted.key);
    if (filter !== null && !mayHave(filter, hash)) continue;
    const past = versionIn(versions, wanted);
    if (past !== null || hasLater(versions, wanted)) return past;
  }
  return versionIn(open, wanted);
}

/** The version of a key at a revision, if this tree has it. */
export function versionIn(versions: Versions, wanted: VersionKey): Past | null {
  const leaf = leafFor(byVersion, versions, wanted);
  const only = onlyKeyOf(leaf);
  if (only !== null && only.key !== wanted.key) return null;
  const past = floor(byVersion, leaf, wanted);
  return past !== null && isVersionAt(past, wanted) ? past : null;
}

/** If a segment has a later version of the key, the following segments have only later ones too. */
function hasLater(versions: Versions, { key, modRevision }: VersionKey): boolean {
  const last = floor(byVersion, versions, { key, modRevision: Number.MAX_SAFE_INTEGER });
  return last?.kv.key === key && last.kv.modRevision > modRevision;
}

/** Without the segments in which a compaction of this revision hides everything. */
export function withoutEnded({ closed, open }: Segments, revision: number): Segments {
  const kept = closed.filter(({ end }) => end > revision);
  return segmentsOf(kept, open);
}

export function oldestOf({ closed, open }: Segments): Versions {
  return closed[0]?.versions ?? open;
}

/** With only these of the oldest segment's versions. */
export function withOldest({ closed, open }: Segments, versions: Versions): Segments {
  const [oldest] = closed;
  return oldest === undefined ? segmentsOf([], versions) : segmentsOf(closed.with(0, { ...oldest, versions }), open);
}
