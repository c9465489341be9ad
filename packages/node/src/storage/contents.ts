/** Reads the content of a directory in one pass, and checks that each record's checksum is right and that none is missing. */

import type { Plain } from "@quorate/core";
import * as z from "zod";
import { REPLACING_ANY } from "../replacing.ts";
import { corrupt, StorageError } from "./error.ts";
import { readRecords } from "./file-check.ts";
import { Overlay } from "./journal/overlay.ts";
import { demandNoJournals, readJournals } from "./journal/read.ts";
import type { Journals } from "./journal/read.ts";
import { LogReader } from "./log-reader.ts";
import type { LogBounds } from "./log-reader.ts";
import type { HeldLog } from "./log-records.ts";
import { describe, nameOf, readPageHead, unseal, unsealEntries } from "./record.ts";
import type { PageHead, RecordName } from "./record.ts";
import type { Cell } from "./tree-walk.ts";

/** The version of a directory's layout, stored in `Marker`. */
export const STORE_VERSION = 6;
/** This version had no journals, and is otherwise the same. */
const WITHOUT_JOURNALS = 1;
/** This version had no pages. The programs that wrote it check this number first, and refuse a later one with advice. */
const WITHOUT_PAGES = 2;
/** In this version each list had its own chunks, except for pages. */
const WITHOUT_SHARED_CHUNKS = 3;
/** This version had the same records, but the store's history in them had no segments. */
const WITHOUT_SEGMENTS = 4;
/** In this version each entry of the log had a record of its own. */
const WITHOUT_SHARED_RECORDS = 5;
const EARLIER_VERSIONS: readonly number[] = [
  WITHOUT_JOURNALS,
  WITHOUT_PAGES,
  WITHOUT_SHARED_CHUNKS,
  WITHOUT_SEGMENTS,
  WITHOUT_SHARED_RECORDS,
];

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

type HeadRecord = LogBounds & {
  readonly head: Plain;
  /** The snapshot's number, which is also in the snapshot's head record, or null if there is none. */
  readonly snapshot: number | null;
  /** The highest index known to be committed. */
  readonly committed: number;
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
    readonly log: HeldLog;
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
  /** Null until the head is read. */
  log: LogReader | null;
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
    log: null,
  };
  let count = 0;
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
    if (name.type === "entries") {
      // The head has a lower key.
      if (records.log === null) throw corrupt(directory, `${describe({ type: "head" })} is missing`);
      records.log.take(name.span, () => opened(directory, name, cell, (of) => unsealEntries(of, name.span)));
      return;
    }
    const value = checkedValue(directory, name, cell);
    take(directory, records, name, value);
    // This record comes before all those that journals can change.
    if (name.type === "journal") overlay.lay(records.journals?.operations ?? []);
  });
  readRecords(directory, (cell) => overlay.take(cell));
  overlay.end();
  if (records.journals !== null) records.journals = { ...records.journals, operations: overlay.changes };
  const contents = count === 0 ? null : assemble(directory, records);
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
      records.log = new LogReader(directory, records.head);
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
    case "entries":
    case "unknown":
      return;
  }
}

/** The marker has the lowest key, so other records of an unknown version are never read. */
function demandVersion(directory: string, found: number): void {
  if (found === STORE_VERSION || EARLIER_VERSIONS.includes(found)) return;
  const mend = `Run the version of quorate that wrote it; or ${REPLACING_ANY}.`;
  const message = `${directory} has the layout version ${found}, but this version reads ${WITHOUT_JOURNALS} to ${STORE_VERSION}. ${mend}`;
  throw new StorageError("otherVersion", message);
}

function parsed<T>(directory: string, name: RecordName, schema: z.ZodType<T>, value: Plain): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  throw corrupt(directory, `${describe(name)} is invalid: ${z.prettifyError(result.error)}`);
}

function assemble(directory: string, records: Records): Contents {
  const { marker, journals, head, log: reader, pages, unlistedChunks } = records;
  if (marker === null) throw corrupt(directory, `${describe({ type: "marker" })} is missing`);
  if ((journals === null) !== (marker.storeVersion === WITHOUT_JOURNALS)) {
    const what = describe({ type: "journal" });
    throw corrupt(
      directory,
      journals === null ? `${what} is missing` : `there is ${what}, which does not belong to this layout`,
    );
  }
  if (head === null || reader === null) {
    if (records.snapshot === null && records.checkpoint === null)
      return { marker, journals, pages, unlistedChunks, written: null };
    throw corrupt(directory, `${describe({ type: "head" })} is missing`);
  }
  const log = reader.end();
  checkLists(directory, head, records);
  if (!WRITING_LATER.includes(marker.format)) checkApplied(directory, head, records);
  const { snapshot, checkpoint, chunks } = records;
  const written = { head, log, snapshot, checkpoint, chunks };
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
