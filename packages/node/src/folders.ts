import { closeSync, fsyncSync, mkdirSync, openSync, statSync } from "node:fs";
import { dirname } from "node:path";

const CANT_FLUSH: ReadonlySet<unknown> = new Set(["EACCES", "EPERM", "EBADF", "EINVAL", "ENOSYS", "ENOTSUP"]);

/**
 * Makes a folder, and those above it that are missing. Node's own option for this never returns where nothing can be made, as
 * below /proc. The checker has a similar function, since neither package imports the other.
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
  flushName(folder);
}

/** Returns once the names in `path` are on the disk. */
export function flushFolder(path: string): void {
  // Windows can't flush directories, and needn't.
  if (process.platform === "win32") return;
  const folder = openSync(path, "r");
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

/** Keeps a new file or folder from vanishing at a loss of power, if the folder above allows that. */
export function flushName(path: string): void {
  try {
    flushFolder(dirname(path));
  } catch (error) {
    // A user may lack the right to read it, and some file systems flush no folders.
    if (!(error instanceof Error && "code" in error && CANT_FLUSH.has(error.code))) throw error;
  }
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
