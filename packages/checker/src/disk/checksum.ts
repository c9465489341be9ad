/** Notices that a file of the search is not as it was written. States would be lost, and their violations with them. */

import { DiskError } from "./disk-errors.ts";

/** The checksum of no words. It is not 0, so that zeros change it. */
export const EMPTY_CHECKSUM = 1;

/** An odd number, so that a change of any one word changes the sum. */
const FACTOR = 0x9e3779b1;

/** Continues a checksum. All files are read and written again in each level, so a cryptographic hash would be too slow. */
export function checksumOf(words: Int32Array | Uint32Array, before: number = EMPTY_CHECKSUM): number {
  let sum = before;
  for (let at = 0; at < words.length; at++) {
    const mixed = Math.imul(sum ^ (words[at] as number), FACTOR);
    sum = mixed ^ (mixed >>> 15);
  }
  return sum;
}

export function damaged(path: string): DiskError {
  return new DiskError(`the disk failed: ${path} is not as it was written`);
}
