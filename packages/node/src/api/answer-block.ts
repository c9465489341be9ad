/**
 * The memory in which an answer waits for its client. The C library keeps what many small pieces took, long after they are released.
 * So if answers take much together, each gets a block that goes back to the system.
 */

/// <reference lib="es2024.arraybuffer" />

import type { Slices } from "../store/index.ts";

/** While all answers have less, their pieces are left as they are: the system takes longer to provide a block than to fill it. */
const ALL_BYTES_MIN = 32 * 1024 * 1024;
/** The system limits the number of blocks of a process. */
const BLOCK_BYTES_MIN = 128 * 1024;

/** The pieces of an answer in memory, to be sent. They have about `bytes` together, and all answers in memory have `allBytes`. */
export function* collected(pieces: Iterable<Uint8Array>, bytes: number, allBytes = 0): Slices<readonly Uint8Array[]> {
  const hasBlock = bytes >= BLOCK_BYTES_MIN && Math.max(bytes, allBytes) >= ALL_BYTES_MIN;
  const block = hasBlock ? blockOf(bytes) : Buffer.alloc(0);
  const rest: Uint8Array[] = [];
  let end = 0;
  for (const piece of pieces) {
    if (rest.length === 0 && end + piece.length <= block.length) {
      block.set(piece, end);
      end += piece.length;
    } else rest.push(piece);
    yield;
  }
  return end === 0 ? rest : [block.subarray(0, end), ...rest];
}

/** V8 takes a buffer that could be resized from the system, and not from the C library. The part that stays unused takes no memory. */
function blockOf(bytes: number): Buffer {
  return Buffer.from(new ArrayBuffer(bytes, { maxByteLength: bytes }), 0, bytes);
}
