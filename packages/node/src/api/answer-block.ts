/**
 * The memory in which an answer waits for its client. The C library keeps what many small pieces took, long after they are released.
 * So if answers take much together, they get blocks that go back to the system.
 */

import type { Slices } from "../store/index.ts";

/** The approximate size of an answer, its number of keys, and the size of all answers that are in memory. */
export type AnswerSize = { readonly bytes: number; readonly keys: number; readonly allBytes: number };

/** What the C library keeps of less is not worth the time for blocks. */
const MUCH_BYTES = 32 * 1024 * 1024;
/** Each block is a mapping of memory, and the system limits their number. */
const BLOCK_BYTES_MIN = 128 * 1024;
/** Keys that are larger on average are encoded so fast that a block would make the answer take up to half as long again. */
const KEY_BYTES_MAX = 2048;

/** The pieces of an answer in memory, to be sent. */
export function* collected(pieces: Iterable<Uint8Array>, size: AnswerSize): Slices<readonly Uint8Array[]> {
  const block = needsBlock(size) ? blockOf(size.bytes) : Buffer.alloc(0);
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

function needsBlock({ bytes, keys, allBytes }: AnswerSize): boolean {
  if (bytes >= MUCH_BYTES) return true;
  return allBytes >= MUCH_BYTES && bytes >= BLOCK_BYTES_MIN && bytes <= keys * KEY_BYTES_MAX;
}

/** V8 takes a buffer that could be resized from the system, and not from the C library. The part that stays unused takes no memory. */
function blockOf(bytes: number): Buffer {
  return Buffer.from(new ArrayBuffer(bytes, { maxByteLength: bytes }), 0, bytes);
}
