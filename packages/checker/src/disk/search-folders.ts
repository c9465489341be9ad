/**
 * The folders in which searches keep their files. A process that is killed leaves its folder, so the name says whose it is: a later
 * run removes it if that process has certainly ended.
 */

import { createHash } from "node:crypto";
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  statfsSync,
  unlinkSync,
} from "node:fs";
import { join } from "node:path";
import { errorText } from "@quorate/core/words";

/** With the scope and the id of its process, unless they were not known. */
const FOLDER = /^quorate-check-(?:([\da-f]{16})-([1-9]\d*)-)?[\da-zA-Z]{6}$/;
/** The files of `KnownStates` and `ChunkFiles`. */
const FILE = /^(?:states|states\.new|frontier-\d+)$/;

/** Linux's numbers for ext4, XFS, Btrfs, ZFS, tmpfs and overlayfs. */
const LOCAL_FILE_SYSTEMS = new Set([0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0x01021994, 0x794c7630]);

/** Makes a folder for a search of this process. */
export function makeSearchFolder(above: string): string {
  const scope = scopeOfIds();
  return mkdtempSync(join(above, `quorate-check-${scope === null ? "" : `${scope}-${process.pid}-`}`));
}

/** Removes the folders of searches that have certainly ended. @returns a sentence for each of these, and for each that stays */
export function removeLeftovers(above: string): readonly string[] {
  return namesIn(above).flatMap((name) => {
    const [isOfSearch, scope, id] = FOLDER.exec(name) ?? [];
    if (isOfSearch === undefined) return [];
    const folder = join(above, name);
    const files = namesIn(folder);
    const hasEnded = scope === scopeOfIds() && isLocal(folder) && !isRunning(Number(id));
    try {
      if (hasEnded && isUntouched(folder, files)) {
        for (const file of files) unlinkSync(join(folder, file));
        rmdirSync(folder);
        return [`removed ${folder}, which an earlier run has left.`];
      }
    } catch (error) {
      // Another run may remove it at the same time.
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
      return [`warning: an earlier run has left ${folder}, which can't be removed: ${errorText(error)}.`];
    }
    if (!files.some((file) => FILE.test(file))) return [];
    return [`warning: ${folder} contains files of another search. If that no longer runs, delete the folder.`];
  });
}

/** Whether no other machine can use a folder. Copies of a running virtual machine have the same scope, and may share others. */
export function isLocal(folder: string): boolean {
  try {
    return process.platform === "linux" && LOCAL_FILE_SYSTEMS.has(statfsSync(folder).type);
  } catch {
    return false;
  }
}

/** Equal for processes that have the same ids for all processes: in one container, since one start of a machine. Null if not known. */
function scopeOfIds(): string | null {
  try {
    const names = [readFileSync("/proc/sys/kernel/random/boot_id", "latin1"), readlinkSync("/proc/self/ns/pid")];
    return createHash("sha256").update(names.join()).digest("hex").slice(0, 16);
  } catch {
    return null;
  }
}

function isRunning(id: number): boolean {
  try {
    // This sends no signal.
    return process.kill(id, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

/** Whether it is a folder of this user, not a link, and contains only what a search writes. */
function isUntouched(folder: string, files: readonly string[]): boolean {
  const stats = lstatSync(folder);
  const isOfSearch = (file: string): boolean => FILE.test(file) && lstatSync(join(folder, file)).isFile();
  return stats.isDirectory() && stats.uid === process.geteuid?.() && files.every(isOfSearch);
}

/** None if the folder can't be read. */
function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
