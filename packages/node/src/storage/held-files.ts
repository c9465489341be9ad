/**
 * Notices when the files with a member's data are deleted or replaced. The system lets a process go on writing to such a file, so
 * the member would acknowledge writes that its next start does not find.
 *
 * A file that is held open is compared with the one that has its name now. Both are asked at each look, since the numbers of a file
 * may change on an overlay. Looks run in Node's pool of threads, one call at a time, so a disk that hangs takes one thread.
 */

import { closeSync, existsSync, fstat, fstatSync, openSync, readlinkSync, statSync } from "node:fs";
import type { BigIntStats } from "node:fs";
import { stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { REPLACING_ANY } from "../replacing.ts";
import { StorageError, systemError } from "./error.ts";
import { DATA_FILE, JOURNAL_FILES } from "./file-names.ts";

const EVERY_MS = 500;
const EXACT = { bigint: true } as const;
const statOpen = promisify(fstat);

/** The path is as it was given: the member may not be allowed into the folders above its own. */
type Held = { readonly path: string; readonly descriptor: number };

export class HeldFiles {
  readonly #directory: Held;
  readonly #files: readonly Held[];
  /** False on a file system whose numbers don't identify files. Only a missing file is noticed there. */
  readonly #hasIdentities: boolean;
  #timer: NodeJS.Timeout | null = null;
  #looking: Promise<void> = Promise.resolve();
  #isClosed = false;

  /** @throws StorageError if the database or a journal can't be opened */
  constructor(directory: string) {
    const opened: Held[] = [];
    const hold = (path: string): Held => {
      const held = { path, descriptor: openSync(path, "r") };
      opened.push(held);
      return held;
    };
    try {
      this.#directory = hold(directory);
      this.#files = [DATA_FILE, ...JOURNAL_FILES].map((name) => hold(join(directory, name)));
      this.#hasIdentities = opened.every((one) => isSame(fstatSync(one.descriptor, EXACT), statSync(one.path, EXACT)));
    } catch (error) {
      for (const { descriptor } of opened) closeSync(descriptor);
      throw systemError(directory, "opening its files", error);
    }
  }

  /** The path of the directory. If it was renamed, only Linux tells the new one. */
  place(): string {
    const { path, descriptor } = this.#directory;
    if (this.#isClosed || existsSync(join(path, DATA_FILE))) return path;
    const link = `/proc/self/fd/${descriptor}`;
    const renamed = existsSync(link) ? readlinkSync(link) : path;
    // The link to a deleted directory leads nowhere.
    return existsSync(join(renamed, DATA_FILE)) ? renamed : path;
  }

  /** Looks again and again until `close`, or until it has called `onLost`. */
  watch(onLost: (error: StorageError) => void): void {
    const look = async (): Promise<void> => {
      const error = await this.loss();
      if (this.#isClosed) return;
      if (error === null) this.watch(onLost);
      else onLost(error);
    };
    this.#timer = setTimeout(() => void (this.#looking = look()), EVERY_MS).unref();
  }

  /** Null if no file is known to be lost. A directory that was renamed with its files has lost none. Never rejects. */
  async loss(): Promise<StorageError | null> {
    for (const file of this.#files) {
      // A look takes several calls, and a directory may be renamed between them.
      const fate = (await this.#fateOf(file)) === null ? null : await this.#fateOf(file);
      if (fate === null) continue;
      return new StorageError(
        "unusable",
        `${resolve(file.path)} was ${fate} while the member ran, so its next start would lack acknowledged writes. If the files that it ` +
          `had open still exist, put them back and start it again. Never start it with a copy made while it ran: ${REPLACING_ANY}.`,
      );
    }
    return null;
  }

  /** Waits for a look that has begun. */
  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    await this.#looking;
    for (const { descriptor } of [this.#directory, ...this.#files]) closeSync(descriptor);
  }

  async #fateOf(file: Held): Promise<string | null> {
    try {
      const named = await statIfThere(file.path);
      const held = await statOpen(file.descriptor, EXACT);
      if (named !== null) return this.#hasIdentities && !isSame(held, named) ? "replaced" : null;
      if (held.nlink === 0n) return "deleted";
      // It has another name: with its directory, alone, in a backup of hard links, or as NFS keeps a deleted file that is open.
      const directory = await statOpen(this.#directory.descriptor, EXACT);
      if (directory.nlink === 0n) return "deleted";
      const there = await statIfThere(this.#directory.path);
      return there !== null && isSame(directory, there) ? "deleted or moved away" : null;
    } catch {
      // Such an error says nothing about the file, and may pass on a network. If the disk has failed, the next write ends the member.
      return null;
    }
  }
}

function isSame(one: BigIntStats, other: BigIntStats): boolean {
  return one.dev === other.dev && one.ino === other.ino;
}

async function statIfThere(path: string): Promise<BigIntStats | null> {
  try {
    return await stat(path, EXACT);
  } catch (error) {
    if (error instanceof Error && "code" in error && (error.code === "ENOENT" || error.code === "ENOTDIR")) return null;
    throw error;
  }
}
