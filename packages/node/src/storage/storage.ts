/** A directory with a node's durable state. */

import type { Plain } from "@quorate/core";
import { REPLACING_ANY } from "../replacing.ts";
import { readContents, STORE_VERSION } from "./contents.ts";
import type { Contents, Marker } from "./contents.ts";
import { openDatabase, sizeOf } from "./database.ts";
import type { Operation, Records } from "./database.ts";
import { difference } from "./difference.ts";
import type { Numbers } from "./difference.ts";
import { StorageError, systemError } from "./error.ts";
import { DATABASE_FILES } from "./file-names.ts";
import { HeldFiles } from "./held-files.ts";
import { JournaledDatabase } from "./journal/journaled.ts";
import type { Layout } from "./layout.ts";
import { lock } from "./lock.ts";
import type { Lock, OnWeakLock } from "./lock.ts";
import { completesCut, lastRemovals } from "./log-records.ts";
import { foundIn, highestNumber, joinedIn } from "./found.ts";
import { keepPrivate } from "./modes.ts";
import { PageStore } from "./page-store.ts";
import { CHECKPOINT_KEY, MARKER_KEY, seal } from "./record.ts";
import { Writer } from "./writer.ts";
import { makeFolder } from "../folders.ts";

export type StorageOptions<D> = {
  /** Created if it does not exist. Only storage may use it. */
  readonly directory: string;
  /** The owner of the data: a directory belongs to one member of one cluster. */
  readonly identity: { readonly clusterId: string; readonly memberId: string };
  readonly layout: Layout<D>;
  /** The maximal memory for stored pages, in bytes. */
  readonly cacheBytes?: () => number;
  /** False omits every flush, so that a crash of the machine loses and damages data: for tests that must notice that. */
  readonly sync: boolean;
  /** Called when a damaged page is read, whatever its reader does with the error. The node has to stop then. */
  readonly onCorrupt?: (error: StorageError) => void;
  /** Called soon after the database or a journal was deleted or replaced. The node has to stop then too. */
  readonly onLost?: (error: StorageError) => void;
  readonly onWeakLock?: OnWeakLock;
};

export type Storage<D> = {
  /** The last state written, also before the start: null if nothing was ever written. */
  readonly durable: D | null;
  /** The highest index known to be committed at opening. */
  readonly committed: number;
  /** The latest checkpoint on the disk. */
  readonly checkpoint: Checkpoint | null;
  /**
   * Makes `durable` durable. Resolves once this state, or a later one, is flushed. Parts shared with the previous state are not
   * written again. If several states come during a write, only the latest is written next. Its log is known to be committed up
   * to `committed`.
   *
   * @throws StorageError `full` or `unusable`. From then on every call does: it is no longer certain that memory and disk
   * agree, so the node has to stop. Earlier durable data remain durable.
   */
  write(durable: D, committed?: number): Promise<void>;
  /**
   * Writes the commit index if no other write has included it, so that a start knows which entries are committed. Call it when
   * writes have paused: then a long journal also goes to the database. During a write it does nothing.
   *
   * @throws like `write`
   */
  settle(committed: number): Promise<void>;
  /**
   * Writes these chunks, a few at a time. Then memory can release pages, and writing a list of the chunks is fast. Resolves once
   * they are on the disk.
   *
   * @throws CodecError or StorageError (by rejection)
   */
  storeChunks(chunks: readonly Plain[]): Promise<void>;
  /** Replaces the previous checkpoint. Allows one call at a time. @throws like `storeChunks` */
  save(checkpoint: Checkpoint): Promise<void>;
  /** The approximate size of pages changed since pages were last written. */
  readonly changedBytes: number;
  /**
   * Null if pages may change. Otherwise, at least `bytesMax` of changed pages are in memory and being written: resolves once a portion
   * of them is on the disk. `added` is the size of new data since the write began, which `changedBytes` does not contain.
   */
  room(bytesMax: number, added: number): Promise<void> | null;
  /** The size of the database's file in bytes. Free space in the file is used before it grows. */
  size(): number;
  /** A path for writing other files to the directory, which may have been renamed. */
  place(): string;
  /** Waits for the current write, and releases the directory. Further calls have no effect. */
  close(): Promise<void>;
};

/** A machine's state after the log's entry `applied`, in chunks. */
export type Checkpoint = { readonly applied: number; readonly chunks: readonly Plain[] };

const CACHE_BYTES = 64 * 1024 * 1024;

/** @throws StorageError */
export async function openStorage<D>(options: StorageOptions<D>): Promise<Storage<D>> {
  const held = await holdDirectory(options.directory, options.onWeakLock);
  try {
    return await openHeld(options, () => held.release());
  } catch (error) {
    await held.release();
    throw error;
  }
}

/** Creates the directory if it does not exist, and takes its lock. @throws StorageError (by rejection) */
export async function holdDirectory(directory: string, onWeakLock?: OnWeakLock): Promise<Lock> {
  makeDirectory(directory);
  return await lock(directory, onWeakLock);
}

/** Opens a directory whose lock the caller has. Closing calls `release`. @throws StorageError (by rejection) */
export async function openHeld<D>(options: StorageOptions<D>, release: () => Promise<void>): Promise<Storage<D>> {
  const { directory } = options;
  closeToOthers(directory);
  const contents = readContents(directory);
  if (contents !== null) checkMarker(directory, contents.marker, options);
  const database = openDatabase(directory, options.sync);
  try {
    return await start(options, contents, database, release);
  } catch (error) {
    await database.close();
    throw error;
  }
}

async function start<D>(
  { directory, identity, layout, sync, cacheBytes = () => CACHE_BYTES, onCorrupt, onLost }: StorageOptions<D>,
  contents: Contents | null,
  database: Records,
  release: () => Promise<void>,
): Promise<Storage<D>> {
  let number = highestNumber(contents);
  let journaled: JournaledDatabase | null = null;
  const commitBeside = async (operations: readonly Operation[]): Promise<void> => {
    await journaled?.commitBeside(operations);
  };
  const nextId = (): number => (number += 1);
  const read = (key: Buffer): Buffer | null => database.read(key);
  const pages = new PageStore({ directory, cacheBytes, nextId, read, commit: commitBeside, onCorrupt });
  const numbers: Numbers = { next: nextId, of: (chunks) => pages.numbersOf(chunks) };
  // Finds errors in the data before anything is written.
  const found = foundIn(contents, pages);
  const { durable, held } = joinedIn(directory, layout, found);
  const marker = isMarked(contents, layout.format) ? [] : [markerOf(layout.format, identity)];
  const opened = await JournaledDatabase.open(directory, database, sync, contents?.journals ?? null, marker);
  journaled = opened;
  const files = await holdFiles(directory, opened);
  if (onLost !== undefined) files.watch(onLost);
  // Chunks left by a crash.
  pages.remove(found.unlisted);
  const committed = contents?.written?.head.committed ?? 0;
  /** The highest index known to be committed, and the one on the disk. */
  let [known, settled] = [committed, committed];
  const writer = new Writer<D>(durable, held, async (before, state, isRepeated) => {
    // A later state may be handed over while chunks are stored. What is committed in its log can differ from this one's.
    const of = known;
    const parts = layout.split(state);
    // They are already stored, except for those of a snapshot from another member.
    if (parts.snapshot !== null && parts.snapshot.chunks !== before.snapshot?.chunks)
      await pages.store(parts.snapshot.chunks);
    const { operations, after } = difference(before, parts, numbers, of);
    if (operations.length > 0) await opened.commit(operations);
    settled = Math.max(settled, of);
    // Only `settle` repeats a state, when writes have paused. Entries that a cut has removed need not reach the database.
    if (isRepeated || completesCut(before.log, after.log)) await opened.endEarly();
    return after;
  });
  let { checkpoint } = found;
  const save = async (applied: number, chunks: readonly Plain[]): Promise<void> => {
    await pages.store(chunks);
    const record = { applied, chunks: pages.numbersOf(chunks) };
    await commitBeside([{ type: "put", key: CHECKPOINT_KEY, bytes: seal(CHECKPOINT_KEY, record) }]);
    // From now on, the chunks of the previous checkpoint can be removed.
    checkpoint = { applied, chunks };
  };
  let saving = Promise.resolve();
  let ending: Promise<void> | null = null;
  const end = async (): Promise<void> => {
    await writer.end();
    try {
      await files.close();
      await pages.close();
      // The caller of `save` gets its error.
      await saving.catch(() => undefined);
      await opened.close(writer.held === null ? [] : lastRemovals(writer.held.log));
    } finally {
      await release();
    }
  };
  return {
    // The initial state is not stored here: see `PageStore`.
    get durable() {
      return writer.written;
    },
    committed,
    get checkpoint() {
      return checkpoint;
    },
    write: (state, upTo = 0) => {
      known = Math.max(known, upTo);
      return writer.write(state);
    },
    settle: async (upTo) => {
      // A state that waits for the writer may have entries up to `upTo` that were replaced since.
      if (upTo <= settled || writer.isBusy) return;
      known = Math.max(known, upTo);
      await writer.again();
    },
    storeChunks: (chunks) => pages.store(chunks),
    save: ({ applied, chunks }) => (saving = save(applied, chunks)),
    get changedBytes() {
      return pages.backlog.changedBytes;
    },
    room: (bytesMax, added) => pages.backlog.room(bytesMax, added),
    size: () => sizeOf(files.place()),
    place: () => files.place(),
    close: () => (ending ??= end()),
  };
}

/** Closes `journaled` if this fails. */
async function holdFiles(directory: string, journaled: JournaledDatabase): Promise<HeldFiles> {
  try {
    return new HeldFiles(directory);
  } catch (error) {
    await journaled.close();
    throw error;
  }
}

function isMarked(contents: Contents | null, format: string): boolean {
  return contents?.marker.storeVersion === STORE_VERSION && contents.marker.format === format;
}

function markerOf(format: string, identity: StorageOptions<never>["identity"]): Operation {
  const marker = { storeVersion: STORE_VERSION, format, ...identity } satisfies Marker;
  return { type: "put", key: MARKER_KEY, bytes: seal(MARKER_KEY, marker) };
}

function makeDirectory(directory: string): void {
  try {
    makeFolder(directory, 0o700);
  } catch (error) {
    throw systemError(directory, "making it", error);
  }
}

/** LMDB would create its files so that others can read them. */
function closeToOthers(directory: string): void {
  try {
    keepPrivate(directory, DATABASE_FILES);
  } catch (error) {
    throw systemError(directory, "removing other users' access", error);
  }
}

function checkMarker<D>(directory: string, found: Marker, { layout, identity }: StorageOptions<D>): void {
  if (found.format !== layout.format && !layout.earlierFormats.includes(found.format)) {
    const formats = [layout.format, ...layout.earlierFormats].join(" and ");
    const mend = `Start the version of quorate, and the protocol, that wrote it; or ${REPLACING_ANY}.`;
    const message = `${directory} was written in the format ${found.format}, but this version reads ${formats}. ${mend}`;
    throw new StorageError("otherFormat", message);
  }
  demandSame("otherCluster", directory, "cluster", found.clusterId, identity.clusterId);
  demandSame("otherMember", directory, "member", found.memberId, identity.memberId);
}

function demandSame(
  fault: "otherCluster" | "otherMember",
  directory: string,
  what: string,
  found: string,
  wanted: string,
): void {
  if (found === wanted) return;
  const mend = `Name the directory that belongs to ${wanted}, or start the node for what this one holds.`;
  throw new StorageError(fault, `${directory} contains the data of the ${what} ${found}, not of ${wanted}. ${mend}`);
}
