/** Finds where the items of an encoded list begin, without decoding them. What is in the items is not checked. */

import { CodecError, DEPTH_MAX, SHORT_STRING, SMALL_INTEGER, TAG } from "./codec-format.ts";
import { decode } from "./codec-reader.ts";

const NOTHING = Buffer.alloc(0);
let bytes: Buffer = NOTHING;
let at = 0;
let names: string[] = [];

/** The number of items of the list at `from`, and the position of the first. Null if there is another value. */
export function listAt(given: Buffer, from: number): { readonly count: number; readonly start: number } | null {
  [bytes, at] = [given, from];
  try {
    return byte() === TAG.array ? { count: length(), start: at } : null;
  } finally {
    bytes = NOTHING;
  }
}

/**
 * The position after the value at `from`. The names of fields that are new in it are added to `found`.
 *
 * @throws CodecError if the bytes end before a tag or a length of the value, or if it is nested too deep
 */
export function endOf(given: Buffer, from: number, found: string[]): number {
  bytes = given;
  at = from;
  names = found;
  try {
    skip(0);
    return at;
  } finally {
    bytes = NOTHING;
  }
}

function skip(depth: number): void {
  const tag = byte();
  if (tag >= SHORT_STRING) {
    pass(tag - SHORT_STRING);
    return;
  }
  if (tag >= SMALL_INTEGER) return;
  switch (tag) {
    case TAG.integer:
    case TAG.negative:
      length();
      return;
    case TAG.narrow:
    case TAG.bytes:
      pass(length());
      return;
    case TAG.wide:
      pass(2 * length());
      return;
    case TAG.array:
      for (let left = count(depth); left > 0; left--) skip(depth + 1);
      return;
    case TAG.record:
      for (let left = count(depth); left > 0; left--) {
        if (length() === 0) names.push(text(depth + 1));
        skip(depth + 1);
      }
      return;
    default:
      // The others are only a tag.
      return;
  }
}

/** The number of parts of a list or a record. */
function count(depth: number): number {
  if (depth === DEPTH_MAX) throw new CodecError(`Values are nested more than ${DEPTH_MAX} deep.`);
  return length();
}

function pass(skipped: number): void {
  at += skipped;
}

/** The name of a field, which may be any string. */
function text(depth: number): string {
  const start = at;
  skip(depth);
  const name = decode(bytes, start, at);
  if (typeof name !== "string") throw new CodecError("A name is not a string.");
  return name;
}

function byte(): number {
  const next = bytes[at];
  if (next === undefined) throw new CodecError("The bytes end within a value.");
  at += 1;
  return next;
}

function length(): number {
  let sum = 0;
  for (let unit = 1; ; unit *= 0x80) {
    const next = byte();
    sum += (next & 0x7f) * unit;
    if (next < 0x80) return sum;
  }
}
