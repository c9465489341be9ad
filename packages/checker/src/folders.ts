import { mkdirSync, readlinkSync, realpathSync, rmSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { errorText } from "@quorate/core/words";

/**
 * Makes a folder, and those above it that are missing. Node's own option for this never returns where nothing can be made, as
 * below /proc. The node has a similar function, since neither package imports the other.
 */
export function makeFolder(folder: string, mode = 0o777): void {
  if (isFolder(folder)) return;
  const above = dirname(folder);
  if (above !== folder) makeFolder(above, mode);
  try {
    mkdirSync(folder, { mode });
  } catch (error) {
    // Another process may have made it in the meantime.
    if (!isFolder(folder)) throw error;
  }
}

/** Removes what a search no longer needs. A failure must not cost its result. @returns a sentence if that fails, else null */
export function removeFiles(path: string, recursive: boolean): string | null {
  try {
    rmSync(path, { recursive, force: true });
    return null;
  } catch (error) {
    return `${path} is not needed any more, and can't be removed: ${errorText(error)}.`;
  }
}

/** As many as Linux follows. */
const LINKS_MAX = 40;

/** The file that a path leads to, also if that does not exist yet. @throws Error if its links have no end */
export function linkTarget(path: string): string {
  let file = path;
  for (let links = 0; links <= LINKS_MAX; links++) {
    const next = orNull(() => readlinkSync(file));
    if (next === null) return file;
    // `join` would drop a linked folder before `..`.
    file = isAbsolute(next) ? next : `${dirname(file)}${sep}${next}`;
  }
  return realpathSync.native(path);
}

/** The same for all paths that lead to one file, as far as its folders exist. */
export function realPlace(path: string): string {
  const file = orNull(() => linkTarget(path)) ?? path;
  return join(orNull(() => realpathSync.native(dirname(file))) ?? resolve(dirname(file)), basename(file));
}

function orNull(read: () => string): string | null {
  try {
    return read();
  } catch {
    return null;
  }
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
