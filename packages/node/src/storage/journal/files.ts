/** The two files for a directory's journals, used in turn: one for journals with odd numbers, one for even ones. */

import {
  closeSync,
  constants,
  fdatasync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  readSync,
  write,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { flushName } from "../../folders.ts";
import { dataFile } from "../database.ts";
import { journalName } from "../file-names.ts";
import { blankSectors, JournalFault, SECTOR_BYTES } from "./sectors.ts";

/** The number of sectors in a file: 2 MiB. All writes until it is full reach the database as one transaction. */
export const SECTORS = 4096;

/** A new file is written in pieces of this size. Linux may cache each as one unit, and goes through all of a unit for a write to it. */
const CREATED_BYTES = 16 * 1024;

/** A file is read in blocks of this size, since getting new memory for all of it takes longer than reading it. */
const BLOCK_BYTES = 128 * SECTOR_BYTES;

const writeAt = promisify(write);
const flush = promisify(fdatasync);

export function journalFile(directory: string, number: number): string {
  return join(directory, journalName(number));
}

/** Creates both files, or replaces them, without content. */
export function createFiles(directory: string): void {
  const blank = blankSectors(SECTORS);
  for (const number of [0, 1]) {
    const file = openSync(journalFile(directory, number), "w", 0o600);
    try {
      for (let written = 0; written < blank.length;) {
        written += writeSync(file, blank, written, Math.min(CREATED_BYTES, blank.length - written));
      }
    } finally {
      closeSync(file);
    }
  }
}

/**
 * Flushes everything that writes to a journal depend on: the database, the journals, and the directories that contain them. The
 * directory may have been copied recently, or written by a node that does not flush.
 */
export function flushAll(directory: string): void {
  for (const path of [dataFile(directory), journalFile(directory, 0), journalFile(directory, 1)]) flushPath(path);
  // Windows can't flush directories, and needn't.
  if (process.platform === "win32") return;
  flushPath(directory);
  flushName(directory);
}

function flushPath(path: string): void {
  const descriptor = openSync(path, process.platform === "win32" ? "r+" : "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * The content of a journal's file, in blocks that all use the same memory.
 *
 * @throws JournalFault if it is missing or has another length; and errors of the system
 */
export function* readBlocks(directory: string, number: number): Generator<Buffer> {
  const file = openIfThere(directory, number);
  if (file === null) throw new JournalFault("is missing");
  try {
    const { size } = fstatSync(file);
    const bytes = SECTORS * SECTOR_BYTES;
    if (size !== bytes) throw new JournalFault(`has ${size} bytes instead of ${bytes}`);
    const block = Buffer.allocUnsafeSlow(BLOCK_BYTES);
    for (let read = 0; read < size;) {
      const at = read % BLOCK_BYTES;
      const count = readSync(file, block, at, BLOCK_BYTES - at, read);
      if (count === 0) throw new JournalFault(`has ${read} bytes instead of ${size}`);
      read += count;
      if (at + count === BLOCK_BYTES || read === size) yield block.subarray(0, at + count);
    }
  } finally {
    closeSync(file);
  }
}

function openIfThere(directory: string, number: number): number | null {
  try {
    return openSync(journalFile(directory, number), "r");
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return null;
    throw error;
  }
}

/** The file's content, or null if there is no file. */
export function readIfThere(directory: string, number: number): Buffer | null {
  try {
    return readFileSync(journalFile(directory, number));
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return null;
    throw error;
  }
}

/** An open file for writing. */
export class JournalFile {
  readonly #file: number;
  /** Whether a write needs a separate flush. On Linux it returns once the data are on the disk, which saves a call. */
  readonly #flushes: boolean;

  constructor(directory: string, number: number, sync: boolean) {
    const atOnce = process.platform === "linux" && sync ? constants.O_DSYNC : 0;
    this.#file = openSync(journalFile(directory, number), constants.O_WRONLY | atOnce);
    this.#flushes = sync && atOnce === 0;
  }

  /** Writes sectors from `place` on. Resolves once they are on the disk. */
  async write(sectors: Buffer, place: number): Promise<void> {
    for (let written = 0; written < sectors.length;) {
      const left = sectors.length - written;
      const { bytesWritten } = await writeAt(this.#file, sectors, written, left, place * SECTOR_BYTES + written);
      written += bytesWritten;
    }
    if (this.#flushes) await flush(this.#file);
  }

  close(): void {
    closeSync(this.#file);
  }
}
