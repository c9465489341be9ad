/** Makes a data directory readable only by the user that runs the node, whatever the umask and the directory's creator. */

import { chmodSync, closeSync, existsSync, lstatSync, openSync, readdirSync, statSync } from "node:fs";
import type { Dirent } from "node:fs";
import { join } from "node:path";
import { MEMBER_FILES } from "./file-names.ts";

const OTHERS = 0o077;
/** Marks a folder that all users share, such as the one for temporary files. */
const STICKY = 0o1000;

/**
 * Removes the rights of other users from `directory` and the member's files. Creates missing `files`, since LMDB would create them
 * readable by others.
 *
 * Files of other users stay as they are: the volumes of some container clusters are like that. So does a shared folder, and
 * a file behind a link, which may lead to any file of the machine. See `readableByOthers`.
 */
export function keepPrivate(directory: string, files: readonly string[]): void {
  for (const file of files) closeSync(openSync(join(directory, file), "a", 0o600));
  for (const path of pathsOf(directory)) {
    const { mode } = statSync(path);
    if ((mode & OTHERS) === 0 || (path !== directory && lstatSync(path).isSymbolicLink())) continue;
    try {
      chmodSync(path, mode & 0o700);
    } catch (error) {
      if (!(error instanceof Error) || !("code" in error) || error.code !== "EPERM") throw error;
    }
  }
}

/** The paths in `directory` that others can still read. */
export function readableByOthers(directory: string): readonly string[] {
  // Windows has another system of rights, and these bits mean nothing there.
  if (process.platform === "win32") return [];
  return pathsOf(directory).filter((path) => (statSync(path).mode & OTHERS) !== 0);
}

function pathsOf(directory: string): readonly string[] {
  const files = readdirSync(directory, { withFileTypes: true }).filter((entry) => isOwn(directory, entry));
  const isShared = (statSync(directory).mode & STICKY) !== 0;
  return [...(isShared ? [] : [directory]), ...files.map(({ name }) => join(directory, name))];
}

function isOwn(directory: string, entry: Dirent): boolean {
  // A longer name is that of a new version that is being written, or of a copy.
  if (!entry.isSymbolicLink()) return entry.isFile() && MEMBER_FILES.some((own) => entry.name.startsWith(own));
  // An operator may have moved a file to another disk. A link with any other name does not lead to the member's data.
  if (!MEMBER_FILES.includes(entry.name)) return false;
  const path = join(directory, entry.name);
  // If a link can't be followed, the code that reads the file reports that, with better advice.
  return existsSync(path) && statSync(path).isFile();
}
