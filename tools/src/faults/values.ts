/**
 * Values of any size. In histories a value is a short text that identifies its write. If the text ends with a size, the stored
 * value has that many bytes, and every byte of it is checked when it is read.
 */

import { createCipheriv } from "node:crypto";

const SIZED = /^[^\n]* (\d+) bytes$/;
const FILLER_BYTES = 4 * 1024 * 1024;
const LINE_END = 10;
/** The text of a sized value is shorter than this. */
const TEXT_MAX = 200;

/** Does not repeat, so that missing, moved and foreign parts are noticed. */
const FILLER = createCipheriv("aes-128-ctr", Buffer.alloc(16), Buffer.alloc(16)).update(Buffer.alloc(FILLER_BYTES));

/** The text for a value of `bytes` bytes, at least 200 and at most 3 MiB. */
export function sized(text: string, bytes: number): string {
  return `${text} ${bytes} bytes`;
}

/** The stored form of a value. */
export function encodeValue(text: string): Buffer {
  const size = SIZED.exec(text)?.[1];
  if (size === undefined) return Buffer.from(text);
  const head = Buffer.from(`${text}\n`);
  const from = startOf(text);
  return Buffer.concat([head, FILLER.subarray(from, from + Number(size) - head.length)]);
}

/** The text of a stored value, or a description that equals no text if the value is damaged. */
export function decodeValue(stored: Buffer): string {
  const end = stored.subarray(0, TEXT_MAX).indexOf(LINE_END);
  const text = stored.toString("utf8", 0, end === -1 ? stored.length : end);
  return encodeValue(text).equals(stored)
    ? text
    : `a damaged value of ${stored.length} bytes, which begins with ${text}`;
}

/** Different values begin at different places of the filler. */
function startOf(text: string): number {
  let hash = 0;
  for (const character of text) hash = (hash * 31 + (character.codePointAt(0) ?? 0)) % (FILLER_BYTES / 4);
  return hash;
}
