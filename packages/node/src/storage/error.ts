import { errorText } from "@quorate/core/words";
import { REPLACING_ANY } from "../replacing.ts";
import { hasRoom } from "./room.ts";

/**
 * Why a directory can't be used, or no longer:
 *
 * - locked: another process has it open, or this one already has.
 * - corrupt: its content is not what was written; the message names the record, or the part of the file.
 * - otherCluster, otherMember, otherFormat, otherVersion: it is valid, but not the expected one.
 * - full: the disk is full, or the file may not grow. Durable data remains durable.
 * - unusable: an error of the disk or its permissions.
 */
export type StorageFault =
  | "locked"
  | "corrupt"
  | "otherCluster"
  | "otherMember"
  | "otherFormat"
  | "otherVersion"
  | "full"
  | "unusable";

/** A directory can't be used. The message contains the reason, the place and a remedy. */
export class StorageError extends Error {
  override readonly name = "StorageError";
  readonly fault: StorageFault;

  constructor(fault: StorageFault, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.fault = fault;
  }
}

/** The remedy for a corrupt directory: its correct content can't be guessed. */
const REPLACE_MEMBER =
  "Nothing was changed. Keep a copy of the directory, and check the disk. Then put a backup of the directory in its place, if the " +
  `member has not run since that backup; or ${REPLACING_ANY}.`;

export function corrupt(directory: string, what: string, options?: { readonly cause?: unknown }): StorageError {
  return new StorageError("corrupt", `The data in ${directory} is corrupt: ${what}. ${REPLACE_MEMBER}`, options);
}

/** The error of a write by LMDB. */
export function databaseError(directory: string, doing: string, cause: unknown): StorageError {
  return errorOf(directory, doing, cause, isNoRoom(cause) || (isCutShort(cause) && !hasRoom(directory)));
}

/** Converts the error of a system call. */
export function systemError(directory: string, doing: string, cause: unknown): StorageError {
  return errorOf(directory, doing, cause, isNoRoom(cause));
}

/** The disk is full or refuses. `advice` is the message up to its last step, which depends on the command. */
class DiskError extends StorageError {
  readonly #advice: string;

  constructor(fault: StorageFault, advice: string, lastStep: string, cause: unknown) {
    super(fault, `${advice} ${lastStep}.`, { cause });
    this.#advice = advice;
  }

  before(lastStep: string): DiskError {
    return new DiskError(this.fault, this.#advice, lastStep, this.cause);
  }
}

/** An error of the disk with `lastStep` in place of the advice to start the node again. Other errors stay as they are. */
export function withLastStep(error: unknown, lastStep: string): unknown {
  return error instanceof DiskError ? error.before(lastStep) : error;
}

function errorOf(directory: string, doing: string, cause: unknown, isFull: boolean): StorageError {
  const said = errorText(cause);
  if (isFull) {
    const mend = "Make room on its disk, or raise the limit on the size of files, and";
    const advice = `No room in ${directory}: ${doing} failed (${said}). ${mend}`;
    return new DiskError("full", advice, "start the node again", cause);
  }
  const mend = "Check that the directory belongs to the user that runs the node, and that the disk works, then";
  const advice = `${directory} can't be used: ${doing} failed (${said}). ${mend}`;
  return new DiskError("unusable", advice, "start again", cause);
}

/** LMDB reports the number of the system's error or one of its own; -30792 is MDB_MAP_FULL. */
const NO_ROOM: readonly unknown[] = ["ENOSPC", "EDQUOT", "EFBIG", 27, 28, 122, -30792];

function isNoRoom(cause: unknown): boolean {
  return cause instanceof Error && "code" in cause && NO_ROOM.includes(cause.code);
}

/** If the system has written less than requested, LMDB reports an input/output error, as for a broken disk. */
const CUT_SHORT: readonly unknown[] = ["EIO", 5];
function isCutShort(cause: unknown): boolean {
  return cause instanceof Error && "code" in cause && CUT_SHORT.includes(cause.code);
}
