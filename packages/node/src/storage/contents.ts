/** Reads the content of a directory in one pass, and checks that each record's checksum is right and that none is missing. */

import { log } from "@quorate/core";
import type { Log, Plain } from "@quorate/core";
import * as z from "zod";
import { REPLACING_ANY } from "../replacing.ts";
import type { Span } from "./difference.ts";
import { corrupt, StorageError } from "./error.ts";
import { readRecords } from "./file-check.ts";
import { Overlay } from "./journal/overlay.ts";
import { demandNoJournals, readJournals } from "./journal/read.ts";
import type { Journals } from "./journal/read.ts";
import { describe, nameOf, readPageHead, unseal } from "./record.ts";
import type { PageHead, RecordName } from "./record.ts";
import type { Cell } from "./tree-walk.ts";

/** The version of a directory's layout, stored in `Marker`. */
export const STORE_VERSION = 5;
/** This version had no journals, and is otherwise the same. */
const WITHOUT_JOURNALS = 1;
/** This version had no pages. The programs that wrote it check this number first, and refuse a later one with advice. */
const WITHOUT_PAGES = 2;
/** In this version each list had its own chunks, except for pages. */
const WITHOUT_SHARED_CHUNKS = 3;
/** This version had the same records, but the store's history in them had no segments. */
const WITHOUT_SEGMENTS = 4;

/**
 * The formats of protocols that deliver commands before they write them to the log, since their consensus remembers them anyway. A
 * checkpoint may be ahead of such a log.
 */
const WRITING_LATER: readonly string[] = ["paxos-rounds/1"];

/** Binds a directory to its member. */
export type Marker = {
  readonly storeVersion: number;
  readonly format: string;
  readonly clusterId: string;
  readonly memberId: string;
};

type HeadRecord = {
  readonly head: Plain;
  /** The index before the log's first entry. The log's bounds are stored here so that records lost at its end are noticed. */
  readonly before: number;
  readonly lastIndex: number;
  /** The snapshot's number, which is also in the snapshot's head record, or null if there is none. */
  readonly snapshot: number | null;
  /** The highest index known to be committed. */
  readonly committed: number;
  /** The index of the first existing entry. Those up to `before` no longer count, and are removed a few at a time. */
  readonly oldest: number | null;
};

/** The snapshot's head. `chunks` contains the ids of its chunks and pages. */
type SnapshotRecord = { readonly number: number; readonly head: Plain; readonly chunks: readonly number[] };

/** The state after the log's entry `applied`, also in chunks and pages. */
type CheckpointRecord = { readonly applied: number; readonly chunks: readonly number[] };

const plain: z.ZodType<Plain> = z.custom<Plain>((value) => value !== undefined);
const natural: z.ZodType<number> = z.int().nonnegative();
const anyVersion: z.ZodType<{ readonly storeVersion: number }> = z.object({ storeVersion: natural });
const markerSchema: z.ZodType<Marker> = z.strictObject({
  storeVersion: natural,
  format: z.string(),
  clusterId: z.string(),
  memberId: z.string(),
});
const headSchema: z.ZodType<HeadRecord> = z.strictObject({
  head: plain,
  before: natural,
  lastIndex: natural,
  snapshot: natural.nullable(),
  // Missing in earlier formats.
  committed: natural.default(0),
  oldest: natural.nullable().default(null),
});
const journalSchema: z.ZodType<{ readonly number: number }> = z.strictObject({ number: z.int().positive() });
const snapshotSchema: z.ZodType<SnapshotRecord> = z.strictObject({
  number: natural,
  head: plain,
  chunks: z.array(natural),
});
const checkpointSchema: z.ZodType<CheckpointRecord> = z.strictObject({ applied: natural, chunks: z.array(natural) });

/** The content of a directory. `written` is null if nothing has been written since the directory was created. */
export type Contents = {
  readonly marker: Marker;
  /** Null if there are none yet. */
  readonly journals: Journals | null;
  /** By id: those in the two lists, and those that a crash has left, perhaps before the first head was written. */
  readonly pages: ReadonlyMap<number, PageHead>;
  /** Chunks that are in neither list. They are not decoded, since there may be many. */
  readonly unlistedChunks: readonly number[];
  readonly written: {
    readonly head: HeadRecord;
    readonly log: Log<Plain>;
    /** Entries before the log's first that are still to be removed. */
    readonly left: Span | null;
    readonly snapshot: SnapshotRecord | null;
    readonly checkpoint: CheckpointRecord | null;
    /** By id: those in the two lists. */
    readonly chunks: ReadonlyMap<number, Plain>;
  } | null;
};

type Records = {
  marker: Marker | null;
  journals: Journals | null;
  head: HeadRecord | null;
  snapshot: SnapshotRecord | null;
  checkpoint: CheckpointRecord | null;
  /** The ids in the lists of the snapshot and the checkpoint. */
  readonly listed: Set<number>;
  readonly chunks: Map<number, Plain>;
  readonly unlistedChunks: number[];
  readonly pages: Map<number, PageHead>;
  readonly entries: Plain[];
  left: Span | null;
};

/**
 * The content of `directory`, or null if it has no records. It must not be open.
 *
 * @throws StorageError `corrupt`, which names the first record or page that is wrong or missing, or `otherVersion`
 */
export function readContents(directory: string): Contents | null {
  const records: Records = {
    marker: null,
    journals: null,
    head: null,
    snapshot: null,
    checkpoint: null,
    listed: new Set(),
    chunks: new Map(),
    unlistedChunks: [],
    pages: new Map(),
    entries: [],
    left: null,
  };
  let count = 0;
  let lastEntry: number | null = null;
  const overlay = new Overlay((cell) => {
    count++;
    const name = nameOf(cell);
    if (name.type === "page") {
      records.pages.set(name.number, opened(directory, name, cell, readPageHead));
      return;
    }
    // Both lists have lower keys.
    if (name.type === "chunk" && !records.listed.has(name.number)) {
      records.unlistedChunks.push(name.number);
      return;
    }
    if (name.type === "entry" && isLeftOver(records.head, name.number)) {
      records.left = { from: records.left?.from ?? name.number, through: name.number };
      return;
    }
    const value = checkedValue(directory, name, cell);
    if (name.type === "entry") {
      lastEntry = checkFollows(directory, records.head, lastEntry, name.number);
    }
    take(directory, records, name, value);
    // This record comes before all those that journals can change.
    if (name.type === "journal") overlay.lay(records.journals?.operations ?? []);
  });
  readRecords(directory, (cell) => overlay.take(cell));
  overlay.end();
  if (records.journals !== null) records.journals = { ...records.journals, operations: overlay.changes };
  const contents = count === 0 ? null : assemble(directory, records, lastEntry);
  if (records.journals === null) demandNoJournals(directory);
  return contents;
}

function checkedValue(directory: string, name: RecordName, cell: Cell): Plain {
  if (name.type === "unknown") throw corrupt(directory, `there is ${describe(name)}`);
  return opened(directory, name, cell, unseal).value;
}

function opened<T>(directory: string, name: RecordName, cell: Cell, read: (cell: Cell) => T | null): T {
  let found: T | null;
  try {
    found = read(cell);
  } catch (error) {
    throw corrupt(directory, `${describe(name)} has the right checksum, but can't be decoded`, { cause: error });
  }
  if (found === null) throw corrupt(directory, `${describe(name)} does not match its checksum`);
  return found;
}

/** Whether an entry was still to be removed, since the log begins after it. */
function isLeftOver(head: HeadRecord | null, number: number): boolean {
  return head !== null && head.oldest !== null && number >= head.oldest && number <= head.before;
}

/** Records are ordered by key, so the entries come after the head. */
function checkFollows(directory: string, head: HeadRecord | null, last: number | null, number: number): number {
  if (head === null) throw corrupt(directory, `${describe({ type: "head" })} is missing`);
  const expected = (last ?? head.before) + 1;
  if (number > expected) throw corrupt(directory, `${describe({ type: "entry", number: expected })} is missing`);
  if (number < expected || number > head.lastIndex) {
    const bounds = `from ${head.before + 1} to ${head.lastIndex}`;
    throw corrupt(directory, `there is ${describe({ type: "entry", number })}, but the log goes ${bounds}`);
  }
  return number;
}

function take(directory: string, records: Records, name: RecordName, value: Plain): void {
  switch (name.type) {
    case "marker":
      demandVersion(directory, parsed(directory, name, anyVersion, value).storeVersion);
      records.marker = parsed(directory, name, markerSchema, value);
      return;
    case "journal":
      records.journals = readJournals(directory, parsed(directory, name, journalSchema, value).number);
      return;
    case "head":
      records.head = parsed(directory, name, headSchema, value);
      return;
    case "snapshot":
      records.snapshot = parsed(directory, name, snapshotSchema, value);
      for (const id of records.snapshot.chunks) records.listed.add(id);
      return;
    case "checkpoint":
      records.checkpoint = parsed(directory, name, checkpointSchema, value);
      for (const id of records.checkpoint.chunks) records.listed.add(id);
      return;
    case "chunk":
      records.chunks.set(name.number, value);
      return;
    case "page":
    case "entry":
      records.entries.push(value);
      return;
    case "unknown":
      return;
  }
}

/** The marker has the lowest key, so other records of an unknown version are never read. */
function demandVersion(directory: string, found: number): void {
  if ([WITHOUT_JOURNALS, WITHOUT_PAGES, WITHOUT_SHARED_CHUNKS, WITHOUT_SEGMENTS, STORE_VERSION].includes(found)) return;
  const mend = `Run the version of quorate that wrote it; or ${REPLACING_ANY}.`;
  const message = `${directory} has the layout version ${found}, but this version reads ${WITHOUT_JOURNALS} to ${STORE_VERSION}. ${mend}`;
  throw new StorageError("otherVersion", message);
}

function parsed<T>(directory: string, name: RecordName, schema: z.ZodType<T>, value: Plain): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  throw corrupt(directory, `${describe(name)} is invalid: ${z.prettifyError(result.error)}`);
}

function assemble(directory: string, records: Records, lastEntry: number | null): Contents {
  const { marker, journals, head, pages, unlistedChunks } = records;
  if (marker === null) throw corrupt(directory, `${describe({ type: "marker" })} is missing`);
  if ((journals === null) !== (marker.storeVersion === WITHOUT_JOURNALS)) {
    const what = describe({ type: "journal" });
    throw corrupt(
      directory,
      journals === null ? `${what} is missing` : `there is ${what}, which does not belong to this layout`,
    );
  }
  if (head === null) {
    if (records.snapshot === null && records.checkpoint === null)
      return { marker, journals, pages, unlistedChunks, written: null };
    throw corrupt(directory, `${describe({ type: "head" })} is missing`);
  }
  const through = lastEntry ?? head.before;
  if (through < head.lastIndex) {
    throw corrupt(directory, `${describe({ type: "entry", number: through + 1 })} is missing`);
  }
  const entries = log.append(log.emptyLog<Plain>(head.before), records.entries);
  checkLists(directory, head, records);
  if (!WRITING_LATER.includes(marker.format)) checkApplied(directory, head, records);
  const { left, snapshot, checkpoint, chunks } = records;
  const written = { head, log: entries, left, snapshot, checkpoint, chunks };
  return { marker, journals, pages, unlistedChunks, written };
}

/** Checks that the log has what was applied. */
function checkApplied(directory: string, head: HeadRecord, { checkpoint }: Records): void {
  if (checkpoint === null || checkpoint.applied <= head.lastIndex) return;
  const found = `${describe({ type: "checkpoint" })} is of entry ${checkpoint.applied}`;
  throw corrupt(directory, `${found}, but the log ends with ${head.lastIndex}`);
}

/** Checks that all chunks and pages in the lists exist. */
function checkLists(directory: string, head: HeadRecord, { snapshot, listed, chunks, pages }: Records): void {
  if (snapshot === null && head.snapshot !== null)
    throw corrupt(directory, `${describe({ type: "snapshot" })} is missing`);
  if (snapshot !== null && snapshot.number !== head.snapshot) {
    const found = `${describe({ type: "snapshot" })} is number ${snapshot.number}`;
    throw corrupt(directory, `${found}, but the head record refers to ${head.snapshot ?? "none"}`);
  }
  for (const id of listed) {
    if (!chunks.has(id) && !pages.has(id))
      throw corrupt(directory, `${describe({ type: "chunk", number: id })} is missing`);
  }
}
