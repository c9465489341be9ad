/**
 * The records of the log, and the operations that update them. Entries that are written together share a record, since a record costs
 * more time than a short entry: in the journal, in LMDB, and again when it is removed.
 */

import { log } from "@quorate/core";
import type { Log, Plain } from "@quorate/core";
import type { Operation } from "./database.ts";
import { entriesKey, sealEntries } from "./record.ts";
import type { Span } from "./record.ts";

/** A log in a database. */
export type HeldLog = {
  readonly entries: Log<Plain>;
  /**
   * The indexes in each record, in order. Records that end before the log begins are _obsolete_, and are removed a few at a time. The
   * first of the others may begin with entries that no longer count.
   */
  readonly records: Log<Span>;
};

export const NO_LOG: HeldLog = { entries: log.emptyLog(), records: log.emptyLog() };

/** Each write removes so many more obsolete entries than it adds new ones. Removing all at once would delay everything else. */
const REMOVED_ENTRIES = 500;
/** The number that closing removes. That delays no write, but a stop should be short. */
const REMOVED_LAST_ENTRIES = 20_000;

/** Adds the operations that update `held` to `entries`, and returns the log in the database afterwards. */
export function changeLog(held: HeldLog, entries: Log<Plain>, operations: Operation[]): HeldLog {
  if (held.entries === entries) return withoutObsolete(held, REMOVED_ENTRIES, operations);
  const { truncatedAfter, appended } = log.changes(held.entries, entries);
  const { records, from } = truncated(held.records, truncatedAfter, operations);
  // The truncation may have removed a record whose first entries stay.
  const first = Math.max(from, log.firstIndex(entries));
  const unwritten = first > truncatedAfter ? appended : log.slice(entries, first, log.lastIndex(entries));
  const after = { entries, records: log.append(records, added(first, unwritten, operations)) };
  return withoutObsolete(after, REMOVED_ENTRIES + appended.length, operations);
}

/** The index of the first entry in the database, if the log begins later. */
export function oldestIn({ entries, records }: HeldLog): number | null {
  const first = firstOf(records);
  return first !== null && first.from <= entries.before ? first.from : null;
}

/** Whether the write from `before` to `after` removes the last records that a cut of the log has made obsolete. */
export function completesCut(before: HeldLog, after: HeldLog): boolean {
  return hasObsolete({ entries: after.entries, records: before.records }) && !hasObsolete(after);
}

/** The removals that no later write can do. The next start would have to read these records. The head need not change for this. */
export function lastRemovals(held: HeldLog): readonly Operation[] {
  const operations: Operation[] = [];
  withoutObsolete(held, REMOVED_LAST_ENTRIES, operations);
  return operations;
}

/** Removes the records with entries after `index`. `from` is the first index that has to be written then. */
function truncated(
  records: Log<Span>,
  index: number,
  operations: Operation[],
): { readonly records: Log<Span>; readonly from: number } {
  let from = index + 1;
  let last = log.lastIndex(records);
  for (; last > records.before; last--) {
    const span = log.entryAt(records, last);
    if (span.through <= index) break;
    operations.push(removalOf(span));
    from = Math.min(from, span.from);
  }
  return { records: log.truncateAfter(records, last), from };
}

/** Writes entries from the index `first` on, and returns their records. */
function added(first: number, entries: readonly Plain[], operations: Operation[]): readonly Span[] {
  const spans: Span[] = [];
  for (let at = 0; at < entries.length;) {
    const { span, key, bytes } = sealEntries(entries, at, first + at);
    operations.push({ type: "put", key, bytes });
    spans.push(span);
    at = span.through + 1 - first;
  }
  return spans;
}

/** Removes the oldest obsolete records, until they have at least `count` entries. */
function withoutObsolete(held: HeldLog, count: number, operations: Operation[]): HeldLog {
  if (!hasObsolete(held)) return held;
  const { entries, records } = held;
  let last = records.before;
  for (let left = count; left > 0 && last < log.lastIndex(records); last++) {
    const span = log.entryAt(records, last + 1);
    if (span.through > entries.before) break;
    operations.push(removalOf(span));
    left -= span.through + 1 - span.from;
  }
  return { entries, records: log.dropThrough(records, last) };
}

function hasObsolete({ entries, records }: HeldLog): boolean {
  const first = firstOf(records);
  return first !== null && first.through <= entries.before;
}

function firstOf(records: Log<Span>): Span | null {
  return log.lastIndex(records) === records.before ? null : log.entryAt(records, log.firstIndex(records));
}

function removalOf(span: Span): Operation {
  return { type: "remove", key: entriesKey(span) };
}
