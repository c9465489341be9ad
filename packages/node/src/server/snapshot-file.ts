/**
 * A snapshot of the store as a file. `etcdctl snapshot save` and `quorate snapshot save` receive it, and a new cluster can be
 * created from it.
 *
 *     "quorate-snapshot/1\n"
 *     frame of the header, then one frame for each chunk:   length (u32), CRC-32 of the body (u32), body
 *     zeros, up to a multiple of 512 bytes
 *     SHA-256 of all the above
 *
 * The zeros are for `etcdctl`, which checks only the file's length. `snapshot-reader.ts` reads it.
 */

import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";
import type { Plain } from "@quorate/core";
import { encode } from "../codec.ts";
import { encodedEntriesOf, Page } from "../pages/page.ts";
import { revisionOf, storeMachine } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { Backup } from "./backend.ts";

export const MAGIC: Buffer = Buffer.from("quorate-snapshot/1\n");
/** The length of a frame's body, and its CRC-32. */
export const FRAME_BYTES = 8;
export const HASH_BYTES = 32;
export const BLOCK_BYTES = 512;

/** Pages are sent in pieces of this size, since each write to a socket costs about as much as the work on one page. */
const PIECE_BYTES = 256 * 1024;

/** A snapshot's header: its cluster, and its position in the order. */
export type SnapshotHeader = {
  readonly clusterId: string;
  readonly index: number;
  readonly revision: number;
  readonly chunks: number;
};

/** The encoded bytes of a chunk. For a stored page they are read from the disk. */
function encodedOf(chunk: Plain): Uint8Array {
  return chunk instanceof Page ? encodedEntriesOf(chunk) : encode(chunk);
}

function lengthOf(chunk: Plain): number {
  const stored = chunk instanceof Page ? chunk.stored : null;
  return stored?.encodedBytes ?? encodedOf(chunk).length;
}

/**
 * `store` as a file in pieces, which are created when they are needed: the caller has to pause between them. The store's pages should be on the disk.
 */
export function snapshotFile(store: StoreState, of: { readonly clusterId: string; readonly index: number }): Backup {
  const chunks = storeMachine.toChunks(store);
  const header = { ...of, revision: revisionOf(store), chunks: chunks.length };
  const bodies: readonly Plain[] = [header, ...chunks];
  const framed = bodies.reduce<number>((sum, body) => sum + FRAME_BYTES + lengthOf(body), MAGIC.length);
  const padding = (BLOCK_BYTES - (framed % BLOCK_BYTES)) % BLOCK_BYTES;
  return { revision: header.revision, size: framed + padding + HASH_BYTES, chunks: pieces(bodies, padding) };
}

async function* pieces(bodies: readonly Plain[], padding: number): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  for (const part of [[MAGIC], framesOf(bodies), [Buffer.alloc(padding)]]) {
    for (const piece of part) {
      hash.update(piece);
      yield piece;
    }
  }
  yield hash.digest();
}

/** The frames of these values, several in each piece. */
function* framesOf(bodies: readonly Plain[]): Generator<Uint8Array> {
  let piece = Buffer.allocUnsafe(PIECE_BYTES);
  let filled = 0;
  for (const value of bodies) {
    const body = encodedOf(value);
    const bytes = FRAME_BYTES + body.length;
    const full = filled + bytes > piece.length ? piece.subarray(0, filled) : null;
    if (full !== null) [piece, filled] = [Buffer.allocUnsafe(Math.max(PIECE_BYTES, bytes)), 0];
    piece.writeUInt32BE(body.length, filled);
    piece.writeUInt32BE(crc32(body), filled + 4);
    piece.set(body, filled + FRAME_BYTES);
    filled += bytes;
    // Not earlier: the body is only valid until another page is read.
    if (full !== null) yield full;
  }
  yield piece.subarray(0, filled);
}
