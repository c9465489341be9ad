import { mkdirSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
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

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
