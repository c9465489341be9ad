/**
 * Reads a snapshot file: see `snapshot-file.ts`. The file may be larger than memory, so its pages are read again when they are
 * needed.
 */

import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";
import type { Plain } from "@quorate/core";
import * as z from "zod";
import { decode } from "../codec.ts";
import { isRuns, Page } from "../pages/page.ts";
import type { PlainPage, Runs, StoredRuns } from "../pages/page.ts";
import { pageOf, storeMachine } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import { BLOCK_BYTES, FRAME_BYTES, HASH_BYTES, MAGIC } from "./snapshot-file.ts";
import type { SnapshotHeader } from "./snapshot-file.ts";

/** The bytes of a file. `read` returns fewer than `length` only at its end. */
export type FileBytes = { readonly size: number; readonly read: (from: number, length: number) => Buffer };

/** The store can be used as long as the file can be read. `hash` is the SHA-256 of the whole file. */
export type SnapshotContent = { readonly hash: string; readonly header: SnapshotHeader; readonly store: StoreState };

const headerSchema: z.ZodType<SnapshotHeader> = z.strictObject({
  clusterId: z.string(),
  index: z.number().int().nonnegative(),
  revision: z.number().int().positive(),
  chunks: z.number().int().positive(),
});

/** The file is not a snapshot, or not a complete one. */
export class SnapshotFileError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "SnapshotFileError";
  }
}

/** How much to read at once for the checksum. */
const PIECE_BYTES = 1024 * 1024;

/**
 * The content of a snapshot file.
 *
 * @throws SnapshotFileError if `file` is not one, or was changed or cut off
 */
export function readSnapshotFile(file: FileBytes): SnapshotContent {
  if (!file.read(0, MAGIC.length).equals(MAGIC)) {
    throw new SnapshotFileError(
      "It does not begin as a snapshot of quorate's does. Those of etcd can't be read: etcdctl make-mirror copies the keys of a " +
        "running etcd.",
    );
  }
  const end = file.size - HASH_BYTES;
  const hash = checkedHash(file, end);
  const bodies = readFrames(file, end);
  const header = headerSchema.safeParse(bodies[0]);
  if (!header.success || header.data.chunks !== bodies.length - 1) {
    throw new SnapshotFileError("Its header does not fit what follows. It is of another version, or was made by hand.");
  }
  return { hash, header: header.data, store: storeMachine.fromChunks(bodies.slice(1)) };
}

/** Compares the checksum at `end` with the bytes before it. Returns that of the whole file. */
function checkedHash(file: FileBytes, end: number): string {
  const hash = createHash("sha256");
  for (let at = 0; at < end; at += PIECE_BYTES) hash.update(file.read(at, Math.min(PIECE_BYTES, end - at)));
  const written = file.read(Math.max(0, end), HASH_BYTES);
  if (end < MAGIC.length || !hash.copy().digest().equals(written)) {
    throw new SnapshotFileError(
      "Its SHA-256 does not match: it was changed, or is not whole. Save the snapshot again.",
    );
  }
  return hash.update(written).digest("hex");
}

function readFrames(file: FileBytes, end: number): readonly Plain[] {
  const bodies: Plain[] = [];
  let at = MAGIC.length;
  while (at < end && !isPadding(file, at, end)) {
    const head = file.read(at, FRAME_BYTES);
    const length = at + FRAME_BYTES <= end ? head.readUInt32BE(0) : Infinity;
    if (at + FRAME_BYTES + length > end) throw new SnapshotFileError(`The frame at byte ${at} reaches beyond the end.`);
    const body = file.read(at + FRAME_BYTES, length);
    const crc = head.readUInt32BE(4);
    if (crc32(body) !== crc) throw new SnapshotFileError(`The frame at byte ${at} is damaged.`);
    bodies.push(bodyOf(decode(body), new PageInFile(file, at + FRAME_BYTES, length, crc)));
    at += FRAME_BYTES + length;
  }
  return bodies;
}

/** No frame is empty, so none begins with as many zeros as a length has. */
function isPadding(file: FileBytes, at: number, end: number): boolean {
  return end - at < BLOCK_BYTES && file.read(at, end - at).every((byte) => byte === 0);
}

/** The entries of a page are checked here, and then only those that are needed again are read again. */
function bodyOf(value: Plain, place: PageInFile): Plain {
  const page = pageOf(value);
  if (!(page instanceof Page)) return page;
  const read: PlainPage = Page.stored<Plain, Plain>(page.firsts, page.count, page.bytes, place);
  return read;
}

class PageInFile implements StoredRuns {
  readonly #file: FileBytes;
  readonly #from: number;
  readonly #crc: number;
  readonly encodedBytes: number;

  constructor(file: FileBytes, from: number, encodedBytes: number, crc: number) {
    this.#file = file;
    this.#from = from;
    this.#crc = crc;
    this.encodedBytes = encodedBytes;
  }

  read(): Runs<unknown> {
    const runs = decode(this.encoded());
    if (!isRuns(runs)) throw this.#changed();
    return runs;
  }

  encoded(): Uint8Array {
    const bytes = this.#file.read(this.#from, this.encodedBytes);
    // A restore stores these bytes with a new checksum, without decoding them.
    if (crc32(bytes) !== this.#crc) throw this.#changed();
    return bytes;
  }

  #changed(): SnapshotFileError {
    return new SnapshotFileError(
      `The snapshot's page at byte ${this.#from} was changed while the file was in use. Try again.`,
    );
  }

  onReplaced(): void {
    // The file stays as it is.
  }
}
