/** Writes small files such that after a crash either the old or the new content is there. */

import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Plain } from "@quorate/core";
import { flushFolder, makeFolder } from "../folders.ts";
import { systemError } from "../storage/error.ts";

/**
 * Writes `value` as JSON to `path`, which only this user can read. Returns once it is on the disk.
 *
 * @throws StorageError if writing fails
 */
export function writeWhole(path: string, value: Plain): void {
  writeWholeText(path, `${JSON.stringify(value, null, 2)}\n`, 0o600);
}

/** The same for any text, in a file with these permissions. */
export function writeWholeText(path: string, text: string, mode: number): void {
  try {
    makeFolder(dirname(path), 0o700);
    const file = openSync(`${path}.new`, "w", mode);
    try {
      // Unlike `writeSync`, this fails if only a part has room.
      writeFileSync(file, text);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(`${path}.new`, path);
    flushFolder(dirname(path));
  } catch (error) {
    throw systemError(dirname(path), `writing ${basename(path)}`, error);
  }
}
