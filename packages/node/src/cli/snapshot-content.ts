/** Opens a snapshot file for the commands that read one. */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { errorText } from "@quorate/core/words";
import { readSnapshotFile, SnapshotFileError } from "../server/snapshot-reader.ts";
import type { SnapshotContent } from "../server/snapshot-reader.ts";
import { Progress } from "./progress.ts";

/** A check reads the file twice, for its hash and for its pages. A restore then reads it twice more. */
const PASSES = 2;

/**
 * Calls `use` with the content of the file, which can be used until it returns.
 *
 * @throws SnapshotFileError (by rejection) if it can't be read, or is not a snapshot
 */
export async function withSnapshot<T>(
  path: string,
  use: (content: SnapshotContent & { readonly size: number }) => T | Promise<T>,
  progress: Pick<Progress, "show" | "clear"> = new Progress(),
): Promise<T> {
  const file = opened(path);
  try {
    const status = fstatSync(file);
    if (status.isFIFO())
      throw new SnapshotFileError(
        `${path} is a pipe, and a snapshot is read in several passes. Save it in a file first.`,
      );
    const { size } = status;
    let phase = { work: "Checking the snapshot", bytes: 0 };
    const read = (from: number, length: number): Buffer => {
      phase.bytes += length;
      progress.show(phase.work, phase.bytes, PASSES * size);
      return readAt(file, from, length);
    };
    const content = contentOf(path, () => readSnapshotFile({ size, read }));
    phase = { work: "Copying the data", bytes: 0 };
    return await use({ ...content, size });
  } finally {
    progress.clear();
    closeSync(file);
  }
}

function opened(path: string): number {
  try {
    return openSync(path, "r");
  } catch (error) {
    throw new SnapshotFileError(`${path} can't be read: ${errorText(error)}.`);
  }
}

function contentOf(path: string, read: () => SnapshotContent): SnapshotContent {
  try {
    return read();
  } catch (error) {
    throw new SnapshotFileError(`${path} is not a snapshot: ${errorText(error)}`);
  }
}

function readAt(file: number, from: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  let done = 0;
  while (done < length) {
    const count = readSync(file, bytes, done, length - done, from + done);
    if (count === 0) break;
    done += count;
  }
  return bytes.subarray(0, done);
}
