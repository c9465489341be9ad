/** Determines the operations that update a database to new parts. Shared parts are not written again. */

import { log } from "@quorate/core";
import type { Log, Plain } from "@quorate/core";
import { isSame } from "@quorate/core/plain";
import type { Operation } from "./database.ts";
import type { Parts, SnapshotParts } from "./layout.ts";
import { entryKey, HEAD_KEY, seal, SNAPSHOT_KEY } from "./record.ts";

/** The parts in a database, with their numbers. */
export type Held = {
  /** The head record's bytes. Null before the first write. */
  readonly headBytes: Buffer | null;
  readonly log: Log<Plain>;
  /** Entries before the log's first that are still to be removed. */
  readonly left: Span | null;
  readonly snapshot: HeldSnapshot | null;
};

/** A range of log entries by index, including both ends. */
export type Span = { readonly from: number; readonly through: number };

type HeldSnapshot = SnapshotParts & { readonly number: number };

export const NOTHING_HELD: Held = { headBytes: null, log: log.emptyLog(), left: null, snapshot: null };

/** Assigns numbers to records. */
export type Numbers = {
  /** A number that no record has had. */
  next(): number;
  /** The numbers of stored chunks. */
  of(chunks: readonly Plain[]): readonly number[];
};

/** The number of obsolete entries that each write removes. Removing all at once would delay everything else. */
const REMOVED_MAX = 500;
/** The number that closing removes. That delays no write, but a stop should be short. */
const REMOVED_LAST_MAX = 20_000;

/** The operations that update `held` to `parts`, and the database's parts afterwards. Empty if nothing changes. */
export function difference(
  held: Held,
  parts: Parts,
  numbers: Numbers,
  committed: number,
): { readonly operations: readonly Operation[]; readonly after: Held } {
  const operations: Operation[] = [];
  const snapshot = changeSnapshot(held.snapshot, parts.snapshot, numbers, operations);
  const left = changeLog(held, parts.log, operations);
  const lastIndex = log.lastIndex(parts.log);
  const head = {
    head: parts.head,
    before: parts.log.before,
    lastIndex,
    snapshot: snapshot?.number ?? null,
    committed: Math.min(committed, lastIndex),
    oldest: left?.from ?? null,
  };
  const headBytes = seal(HEAD_KEY, head);
  if (held.headBytes === null || !held.headBytes.equals(headBytes)) {
    operations.push({ type: "put", key: HEAD_KEY, bytes: headBytes });
  }
  return { operations, after: { headBytes, log: parts.log, left, snapshot } };
}

/** Whether the write from `before` to `after` removes the last entries that a cut of the log has made obsolete. */
export function completesCut(before: Held, after: Held): boolean {
  const isCut = Math.min(after.log.before, log.lastIndex(before.log)) > before.log.before;
  return after.left === null && (before.left !== null || isCut);
}

/** The removals that no later write can do. The next start would have to read these entries. The head need not change for this. */
export function lastRemovals({ left }: Held): readonly Operation[] {
  const operations: Operation[] = [];
  removePortion(left, REMOVED_LAST_MAX, operations);
  return operations;
}

/** Returns the entries before the log's first that are still to be removed. */
function changeLog(held: Held, after: Log<Plain>, operations: Operation[]): Span | null {
  const left = removePortion(obsoleteIn(held, after, operations), REMOVED_MAX, operations);
  const { log: before } = held;
  if (before === after) return left;
  const last = log.lastIndex(before);
  removeEntries({ from: Math.max(log.lastIndex(after) + 1, log.firstIndex(before)), through: last }, operations);
  const { truncatedAfter, appended } = log.changes(before, after);
  for (const [at, entry] of appended.entries()) {
    const key = entryKey(truncatedAfter + 1 + at);
    operations.push({ type: "put", key, bytes: seal(key, entry) });
  }
  return left;
}

/**
 * The entries in the database before the first entry of `after`. If the range would have a gap, its earlier part is removed at
 * once.
 */
function obsoleteIn({ log: before, left }: Held, after: Log<Plain>, operations: Operation[]): Span | null {
  const obsolete = { from: log.firstIndex(before), through: Math.min(after.before, log.lastIndex(before)) };
  const isMore = obsolete.from <= obsolete.through;
  if (left === null) return isMore ? obsolete : null;
  // If the log now begins earlier, the remaining obsolete entries would seem to belong to it.
  const isApart = after.before < before.before || (isMore && left.through + 1 !== obsolete.from);
  if (!isApart) return isMore ? { from: left.from, through: obsolete.through } : left;
  removeEntries(left, operations);
  return isMore ? obsolete : null;
}

function removePortion(obsolete: Span | null, most: number, operations: Operation[]): Span | null {
  if (obsolete === null) return null;
  const portion = { from: obsolete.from, through: Math.min(obsolete.through, obsolete.from + most - 1) };
  removeEntries(portion, operations);
  return portion.through === obsolete.through ? null : { from: portion.through + 1, through: obsolete.through };
}

function removeEntries({ from, through }: Span, operations: Operation[]): void {
  for (let index = from; index <= through; index++) operations.push({ type: "remove", key: entryKey(index) });
}

function changeSnapshot(
  before: HeldSnapshot | null,
  snapshot: SnapshotParts | null,
  numbers: Numbers,
  operations: Operation[],
): HeldSnapshot | null {
  if (snapshot === null) {
    if (before !== null) operations.push({ type: "remove", key: SNAPSHOT_KEY });
    return null;
  }
  if (before !== null && isSameSnapshot(before, snapshot)) return before;
  const number = numbers.next();
  const chunks = numbers.of(snapshot.chunks);
  operations.push({
    type: "put",
    key: SNAPSHOT_KEY,
    bytes: seal(SNAPSHOT_KEY, { number, head: snapshot.head, chunks }),
  });
  return { ...snapshot, number };
}

/** Whether both are the same objects in memory. The head may be a new object after each split. */
function isSameSnapshot(before: HeldSnapshot, after: SnapshotParts): boolean {
  if (before.chunks !== after.chunks) {
    if (before.chunks.length !== after.chunks.length) return false;
    if (!before.chunks.every((chunk, at) => chunk === after.chunks[at])) return false;
  }
  return isSame(before.head, after.head);
}
