/** The empty file that marks a data directory while it is restored. Without it, a part of the data would look like a new member. */

import { closeSync, existsSync, fsyncSync, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { flushFolder } from "../folders.ts";
import { systemError } from "../storage/error.ts";
import { IdentityError } from "./identity.ts";

const FILE = "quorate-restore.unfinished";

export function isRestoring(directory: string): boolean {
  return existsSync(join(directory, FILE));
}

/** For a marked directory in which a member has taken part, which can be neither served nor restored. */
export function adviceOnMark(directory: string): string {
  return (
    `To start a member that has run there since the unfinished restore, remove ${join(directory, FILE)} only if you know ` +
    "that its data are complete."
  );
}

/** @throws IdentityError if a restore has begun in `directory` and has not finished */
export function demandRestored(directory: string): void {
  if (!isRestoring(directory)) return;
  throw new IdentityError(
    `A restore in ${directory} has not finished, so its data are incomplete. Run quorate snapshot restore again, with the ` +
      `same directory. ${adviceOnMark(directory)}`,
  );
}

/** Returns once the mark is on the disk. @throws StorageError */
export function markRestoring(directory: string): void {
  try {
    const file = openSync(join(directory, FILE), "w", 0o600);
    try {
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    flushFolder(directory);
  } catch (error) {
    throw systemError(directory, `writing the file ${FILE}`, error);
  }
}

/** Returns once the mark is gone from the disk. @throws StorageError */
export function unmarkRestoring(directory: string): void {
  try {
    rmSync(join(directory, FILE));
    flushFolder(directory);
  } catch (error) {
    throw systemError(directory, `removing the file ${FILE}`, error);
  }
}
