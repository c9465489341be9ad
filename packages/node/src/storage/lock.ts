/**
 * Only one process can have a directory open at a time. LMDB itself would allow several.
 *
 * The lock is flock(2) on the directory. It belongs to the inode, so containers that share a volume see it even if they share
 * nothing else. The kernel releases it when the process ends for any reason. Node has no call for it, and native packages for
 * it need a compiler, or crash on some versions of Node. But the lock belongs to the open file, not to the process that
 * requested it. So the command `flock` (in util-linux and busybox) can lock a file that it inherits; after it has ended, the
 * lock stays as long as the file is open here. On macOS `open` itself can take the lock.
 *
 * There is also a lock by name, for systems without that command and for processes of earlier versions, which only have this
 * lock.
 */

import { spawnSync } from "node:child_process";
import { closeSync, constants, openSync } from "node:fs";
import { StorageError, systemError } from "./error.ts";
import { lockName } from "./name-lock.ts";

export type Lock = { release(): Promise<void> };

/** Called if `flock` is missing or fails, so that there is only the lock by name. */
export type OnWeakLock = (reason: string) => void;

/** @throws StorageError `locked` if it is held */
export async function lock(directory: string, onWeak?: OnWeakLock): Promise<Lock> {
  const name = await lockName(directory);
  if (name === null) throw inUse(directory);
  try {
    const file = lockFile(directory, onWeak);
    const release = async (): Promise<void> => {
      if (file !== null) closeSync(file);
      await name.release();
    };
    return { release };
  } catch (error) {
    await name.release();
    throw error;
  }
}

function inUse(directory: string): StorageError {
  const mend = "Stop that, or give this member a data directory of its own.";
  return new StorageError("locked", `${directory} is in use by another process, or twice by this one. ${mend}`);
}

/** The open and locked directory, or null if it can't be locked. */
function lockFile(directory: string, onWeak?: OnWeakLock): number | null {
  if (process.platform === "win32") return null;
  return process.platform === "darwin" ? openLocked(directory) : lockByCommand(directory, onWeak);
}

/** `O_EXLOCK`, for which Node has no name. */
const EXCLUSIVE_LOCK = 0x20;

function openLocked(directory: string): number {
  try {
    return openSync(directory, constants.O_RDONLY | constants.O_NONBLOCK | EXCLUSIVE_LOCK);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EAGAIN") throw inUse(directory);
    throw systemError(directory, "taking its lock", error);
  }
}

function lockByCommand(directory: string, onWeak?: OnWeakLock): number | null {
  let file: number;
  try {
    file = openSync(directory, "r");
  } catch (error) {
    throw systemError(directory, "taking its lock", error);
  }
  // A service may have a path with nothing but Node in it.
  const env = { ...process.env, PATH: [process.env["PATH"], "/usr/bin", "/bin"].filter(Boolean).join(":") };
  // The file has the number 3 there. If the lock is taken, the command prints nothing; all other errors have a message.
  const { status, stderr, error } = spawnSync("flock", ["-x", "-n", "3"], {
    env,
    stdio: ["ignore", "ignore", "pipe", file],
  });
  if (status === 0) return file;
  closeSync(file);
  if (status === 1 && stderr.length === 0) throw inUse(directory);
  onWeak?.(error?.message ?? (stderr.toString().trim() || "flock has failed"));
  return null;
}
