/**
 * LMDB as storage uses it: one transaction at a time, on a separate thread, flushed before it counts as done.
 *
 * `overlappingSync` is off, so that LMDB commits as usual: it writes and flushes the pages, then writes and flushes the meta
 * page, which makes them valid. Overlapping flushes help with several simultaneous transactions, but storage has one.
 * `noMetaSync` could lose the last transaction.
 */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { open } from "lmdb";
import { databaseError } from "./error.ts";
import { DATA_FILE, READERS_FILE } from "./file-names.ts";
import { hasRoom } from "./room.ts";

export type Operation =
  | { readonly type: "put"; readonly key: Buffer; readonly bytes: Buffer }
  | { readonly type: "remove"; readonly key: Buffer };

export type Database = {
  /** Applies all operations or none. Resolves once they are flushed. */
  commit(operations: readonly Operation[]): Promise<void>;
  close(): Promise<void>;
};

/** LMDB itself, which can also read records. */
export type Records = Database & {
  /** The value of a record, or null if there is no such record. The next call may overwrite it, and so may a later turn. */
  read(key: Buffer): Buffer | null;
};

/** The file in which LMDB keeps a directory's data. */
export function dataFile(directory: string): string {
  return join(directory, DATA_FILE);
}

/** The size of that file in bytes. */
export function sizeOf(directory: string): number {
  const path = dataFile(directory);
  return existsSync(path) ? statSync(path).size : 0;
}

/** @throws StorageError if LMDB or the system refuse */
export function openDatabase(directory: string, sync: boolean): Records {
  const database = openLmdb(directory, sync);
  return {
    async commit(operations) {
      try {
        await database.batch(() => {
          for (const operation of operations) {
            if (operation.type === "put") void database.put(operation.key, operation.bytes);
            else void database.remove(operation.key);
          }
        });
      } catch (error) {
        throw databaseError(directory, "writing", await causeOf(error));
      }
    },
    read(key) {
      const read = (): Buffer | null => {
        // A copy of each page would make much garbage. The buffer is longer than the value.
        const value = database.getBinaryFast(key);
        return value === undefined ? null : Buffer.from(value.buffer, value.byteOffset, value.length);
      };
      const found = read();
      if (found !== null) return found;
      // Reads in one turn of the event loop share a view of the database, which may be older than the last commit.
      database.resetReadTxn();
      return read();
    },
    close: () => database.close(),
  };
}

/**
 * LMDB maps its file into memory. When the file outgrows the map, the binding adds a larger one and keeps the former, so that the
 * same data would be in the process's memory several times. Addresses beyond the end of the file cost nothing.
 */
const MAP_BYTES = 16 * 1024 ** 3;

/**
 * At each commit, the binding (3.5) checks the part of its list of free space that is in memory, in a time that grows with the square of its
 * length. A longer part than this is dropped after the commit, and the next one reads only what it needs. The binding's types lack the option.
 */
const FREE_SPACE = { maxFreeSpaceToRetain: 4_000 };

/** Whether this process can map so much, as only Linux tells. Otherwise LMDB would end it by a signal, or make the file as long. */
function hasAddresses(): boolean {
  if (process.arch === "arm" || process.arch === "ia32") return false;
  try {
    // The limit of `ulimit -v`.
    return /^Max address space +unlimited /m.test(readFileSync("/proc/self/limits", "utf8"));
  } catch {
    return false;
  }
}

/** The table of readers has at least this size. */
const LOCK_BYTES = 8192;

/** Whether LMDB needs no space for its table of readers. A file that was only extended has a length, but no blocks yet. */
function hasLockFile(directory: string): boolean {
  const found = statSync(join(directory, READERS_FILE), { throwIfNoEntry: false });
  return found !== undefined && found.size >= LOCK_BYTES && found.blocks > 0;
}

function openLmdb(directory: string, sync: boolean) {
  try {
    // LMDB's binding ends the process by a signal if it can't create its files.
    if ((sizeOf(directory) === 0 || !hasLockFile(directory)) && !hasRoom(directory))
      throw Object.assign(new Error("no space for its files"), { code: "ENOSPC" });
    return open<Buffer, Buffer>({
      path: directory,
      noSubdir: false,
      encoding: "binary",
      keyEncoding: "binary",
      overlappingSync: false,
      noSync: !sync,
      // Complete operations go to the writing thread at once, not in the next turn of the event loop.
      eventTurnBatching: false,
      maxDbs: 1,
      ...FREE_SPACE,
      ...(hasAddresses() ? { mapSize: MAP_BYTES } : {}),
    });
  } catch (error) {
    throw databaseError(directory, "opening the database", error);
  }
}

/** LMDB's binding rejects with an error whose `commitError` is a promise of the actual cause. */
async function causeOf(error: unknown): Promise<unknown> {
  if (!(error instanceof Error) || !("commitError" in error)) return error;
  try {
    await error.commitError;
  } catch (cause) {
    return cause;
  }
  return error;
}
