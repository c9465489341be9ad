/** Failures of the disk. */

import { errorText } from "@quorate/core/words";

/** The disk can't be used: files are missing or damaged, or can't be read. */
export class DiskError extends Error {}

/** The disk takes no more, for instance since it is full. What is there can still be read. */
export class WriteError extends Error {}

/** Does work that needs the disk. @throws DiskError with the system's reason */
export function withDisk<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw codeOf(error) === null ? error : new DiskError(`the disk failed: ${errorText(error)}`, { cause: error });
  }
}

/** Writes something. @throws WriteError with the system's reason, unless the folder is gone: then nothing can be read either */
export function toDisk<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    const code = codeOf(error);
    throw code === null || code === "ENOENT" ? error : new WriteError(errorText(error), { cause: error });
  }
}

/** The code of a system's error; null if it is another one. */
function codeOf(error: unknown): string | null {
  return error instanceof Error && "syscall" in error && "code" in error ? String(error.code) : null;
}
