/**
 * Plain data as bytes, for disks and peers. Reading gives exactly the written value: byte strings, integers to 2^53, and
 * strings of any code units, including lone surrogates, which UTF-8 can't represent.
 *
 * The bytes may come from any machine. So reading takes memory in proportion to the received bytes, nesting is bounded, and
 * everything that the writer can't produce is an error. General formats don't guarantee this: a few bytes of MessagePack can
 * announce an array of millions of items, or a class for the decoder to create.
 *
 * A value is a tag and its content. Lengths are variable: seven bits a byte, the lowest first.
 *
 *     0x00 null, 0x01 false, 0x02 true
 *     0x03 integer: its value                     0x40..0x7f integer from 0 to 63
 *     0x04 negative integer n: -1 - n
 *     0x05 string: length, a byte a code unit     0x80..0xbf the same, of 0 to 63 code units
 *     0x06 string: length, two bytes a code unit, the lower first
 *     0x07 byte string: length, bytes
 *     0x08 array: length, items
 *     0x09 record: length, fields. A field is its name's number, from 1 on in the order of appearance, and its value.
 *          A name that appears first is written as 0 and a string.
 */

import type { Plain } from "@quorate/core";
import { CodecError, DEPTH_MAX, SHORT_STRING, SMALL_INTEGER, SMALL_MAX, TAG, VALUES_MAX } from "./codec-format.ts";
import type { EncodedItem } from "./codec-items.ts";
import { valuesOf } from "./codec-stretches.ts";
import type { Form, Stretch } from "./codec-stretches.ts";
import { isList } from "@quorate/core/plain";

export { CodecError, DEPTH_MAX, VALUES_MAX } from "./codec-format.ts";
export { decode, decodeSeries, decodeShared } from "./codec-reader.ts";
export type { Fields } from "./codec-fields.ts";
export { EncodedItem, itemsOf } from "./codec-items.ts";
export type { Form } from "./codec-stretches.ts";

/** The buffer is reused by the next call, unless a large value made it grow. */
const SCRATCH_BYTES = 64 * 1024;
const SCRATCH_KEPT_BYTES = 4 * 1024 * 1024;
/** From this number of code units on, the built-in copy is faster than a loop. */
const LOOP_MAX = 24;
const INT32_MAX = 2 ** 31 - 1;
const WIDE = /[^\0-\xff]/;

let scratch: Buffer = Buffer.alloc(SCRATCH_BYTES);
/** The same memory, for writing four bytes at once. */
let view: DataView = viewOf(scratch);
let end = 0;
let values = 0;

/**
 * A field's name, with its number in the latest value that has it, and the name that followed it last time. Once it has been written,
 * `words` has its `length` bytes: each entry of a log has the same names again.
 */
type Name = {
  readonly field: string;
  call: number;
  number: number;
  next: Name | null;
  readonly words: number[];
  length: number;
};
/** Names of all values: most have the same few, and a new map for each value would take longer than writing it. */
const names = new Map<string, Name>();
const NAMES_KEPT_MAX = 10_000;
let lastName: Name | null = null;
/** The number of calls of `encode`, and of names in the present one so far. */
let call = 0;
let nameCount = 0;

/**
 * The bytes of `value` in a new buffer, after `reserved` zero bytes for the caller.
 *
 * @throws CodecError if it is not plain, or nested more than `DEPTH_MAX` deep, or has more than `VALUES_MAX` parts
 */
export function encode(value: Plain, reserved = 0): Buffer {
  begin(reserved);
  writeValue(value, 0);
  return written();
}

/**
 * Like `encode`, for one value after the other until there are `bytesEnough`. The result says how many were written. They share the
 * names of their fields, but the limits count for each alone.
 */
export function encodeSeries(
  all: readonly Plain[],
  bytesEnough: number,
  reserved = 0,
): { readonly bytes: Buffer; readonly count: number } {
  begin(reserved);
  let count = 0;
  for (const value of all) {
    values = 0;
    writeValue(value, 0);
    count += 1;
    if (end >= bytesEnough) break;
  }
  return { bytes: written(), count };
}

/**
 * The bytes of a list of lists. Values that are still encoded are copied if those before them have the same names of fields as before.
 *
 * @throws CodecError like `encode`
 */
export function encodeItems(items: readonly (readonly Plain[] | EncodedItem<Plain>)[]): Buffer {
  begin();
  scratch[end++] = TAG.array;
  writeLength(items.length);
  for (const item of items) {
    if (isDecoded(item)) writeValue(item, 1);
    else writeItem(item);
  }
  return written();
}

/**
 * The form of values with these names of fields, in the order in which they first appear. Only those that `isEncoded` accepts are
 * encoded in it.
 */
export function formOf<T extends Plain>(fields: readonly string[], isEncoded: (value: T) => boolean): Form<T> {
  return {
    names: fields,
    textOf: (value) => {
      if (!isEncoded(value)) return null;
      begin();
      for (const field of fields) numberName(nameOf(field));
      writeValue(value, 2);
      return nameCount === fields.length ? scratch.toString("latin1", 0, end) : null;
    },
  };
}

export function isDecoded<T>(item: readonly T[] | EncodedItem<T>): item is readonly T[] {
  return Array.isArray(item);
}

function writeItem(item: EncodedItem<Plain>): void {
  makeRoom(16);
  scratch[end++] = TAG.array;
  writeLength(item.length);
  for (const piece of item.pieces()) {
    if ("value" in piece) writeValue(piece.value, 2);
    else if (hasNamesFor(piece)) copyStretch(piece);
    else for (const value of valuesOf(piece)) writeValue(value, 2);
  }
}

function hasNamesFor({ names: of, namesBefore }: Stretch): boolean {
  if (nameCount !== namesBefore) return false;
  for (let at = 0; at < namesBefore; at++) {
    const name = names.get(of[at] ?? "");
    if (name?.call !== call || name.number !== at + 1) return false;
  }
  return true;
}

function copyStretch({ text, names: of, namesBefore, namesAfter }: Stretch): void {
  makeRoom(text.length + 16);
  end += scratch.write(text, end, "latin1");
  for (const name of of.slice(namesBefore, namesAfter)) numberName(nameOf(name));
}

function begin(reserved = 0): void {
  end = 0;
  makeRoom(reserved);
  while (end < reserved) scratch[end++] = 0;
  values = 0;
  call += 1;
  nameCount = 0;
  if (names.size <= NAMES_KEPT_MAX) return;
  names.clear();
  lastName = null;
}

function written(): Buffer {
  const bytes = Buffer.allocUnsafe(end);
  scratch.copy(bytes, 0, 0, end);
  if (scratch.length > SCRATCH_KEPT_BYTES) useScratch(Buffer.alloc(SCRATCH_BYTES));
  return bytes;
}

function makeRoom(bytes: number): void {
  if (end + bytes > scratch.length) grow(bytes);
}

function grow(bytes: number): void {
  const larger = Buffer.alloc(Math.max(2 * scratch.length, end + bytes));
  scratch.copy(larger, 0, 0, end);
  useScratch(larger);
}

function useScratch(bytes: Buffer): void {
  scratch = bytes;
  view = viewOf(bytes);
}

function viewOf({ buffer, byteOffset, length }: Buffer): DataView {
  return new DataView(buffer, byteOffset, length);
}

function writeValue(value: Plain, depth: number): void {
  makeRoom(16);
  values += 1;
  if (values > VALUES_MAX) throw new CodecError(`The value has more than ${VALUES_MAX} parts.`);
  // A `switch` would make V8 look up the type's name.
  if (typeof value === "string") writeString(value);
  else if (typeof value === "number") writeNumber(value);
  else if (typeof value === "boolean") scratch[end++] = value ? TAG.true : TAG.false;
  else if (typeof value !== "object") throw new CodecError(`${typeof value} is not plain data.`);
  else if (value === null) scratch[end++] = TAG.null;
  else if (value instanceof Uint8Array) writeBytes(value);
  else if (depth === DEPTH_MAX) throw new CodecError(`The value is nested more than ${DEPTH_MAX} deep.`);
  else if (isList(value)) writeArray(value, depth);
  else writeRecord(value, depth);
}

function writeArray(items: readonly Plain[], depth: number): void {
  scratch[end++] = TAG.array;
  writeLength(items.length);
  for (const item of items) writeValue(item, depth + 1);
}

function writeRecord(record: { readonly [field: string]: Plain }, depth: number): void {
  const prototype: unknown = Object.getPrototypeOf(record);
  if (prototype !== Object.prototype && prototype !== null) {
    throw new CodecError(`An instance of ${record.constructor.name} is not plain data.`);
  }
  scratch[end++] = TAG.record;
  // Nearly always one byte is enough, and counting first would take another pass.
  const countAt = end++;
  let count = 0;
  // Only in this form does V8 go through the fields without a list of them, and without a search for each.
  for (const field in record) {
    if (!Object.prototype.hasOwnProperty.call(record, field)) continue;
    const value = record[field];
    if (value === undefined) throw new CodecError(`The field ${field} is undefined, which is not plain data.`);
    const name = nameOf(field);
    makeRoom(32);
    if (name.call === call) writeLength(name.number);
    else writeNewName(name);
    writeValue(value, depth + 1);
    count += 1;
  }
  if (count <= 0x7f) scratch[countAt] = count;
  else insertLength(countAt, count);
}

/** Writes a length that needs more than the one byte that was left for it. */
function insertLength(at: number, length: number): void {
  const rest = Buffer.from(scratch.subarray(at + 1, end));
  makeRoom(8);
  end = at;
  writeLength(length);
  end += rest.copy(scratch, end);
}

function writeNewName(name: Name): void {
  numberName(name);
  const { words, length } = name;
  if (length === 0) return spellName(name);
  makeRoom(length + 4);
  for (let at = 0; at < words.length; at++) view.setInt32(end + 4 * at, words[at] ?? 0, true);
  end += length;
}

/** Writes a name for the first time, and keeps its bytes. */
function spellName(name: Name): void {
  const from = end;
  scratch[end++] = 0;
  writeString(name.field);
  makeRoom(4);
  for (let at = from; at < end; at += 4) name.words.push(view.getInt32(at, true));
  name.length = end - from;
}

/** Names mostly come in the same order as before, which saves the search. */
function nameOf(field: string): Name {
  const likely = lastName?.next ?? null;
  if (likely !== null && likely.field === field) return (lastName = likely);
  let name = names.get(field);
  if (name === undefined) names.set(field, (name = { field, call: 0, number: 0, next: null, words: [], length: 0 }));
  if (lastName !== null) lastName.next = name;
  return (lastName = name);
}

function numberName(name: Name): void {
  nameCount += 1;
  name.call = call;
  name.number = nameCount;
}

function writeNumber(value: number): void {
  if (!Number.isSafeInteger(value)) throw new CodecError(`${value} is not a safe integer.`);
  if (value >= 0 && value <= SMALL_MAX) {
    scratch[end++] = SMALL_INTEGER + value;
  } else {
    scratch[end++] = value >= 0 ? TAG.integer : TAG.negative;
    writeLength(value >= 0 ? value : -1 - value);
  }
}

/** Needs eight bytes of room. */
function writeLength(length: number): void {
  let rest = length;
  while (rest > 0x7f) {
    // The lowest bits are right for all safe integers, and `%` is slow once V8 has seen a large one.
    scratch[end++] = (rest & 0x7f) | 0x80;
    rest = rest <= INT32_MAX ? rest >>> 7 : Math.floor(rest / 0x80);
  }
  scratch[end++] = rest;
}

function writeBytes(bytes: Uint8Array): void {
  scratch[end++] = TAG.bytes;
  writeLength(bytes.length);
  makeRoom(bytes.length);
  scratch.set(bytes, end);
  end += bytes.length;
}

function writeString(text: string): void {
  // Strings come in many forms, and V8 searches for this field at each use.
  const { length } = text;
  makeRoom(16 + 2 * length);
  if (length <= LOOP_MAX) {
    const bytes = scratch;
    const from = end + 1;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0xff) return writeWide(text);
      bytes[from + i] = unit;
    }
    bytes[end] = SHORT_STRING + length;
    end = from + length;
  } else if (WIDE.test(text)) {
    writeWide(text);
  } else {
    if (length <= SMALL_MAX) {
      scratch[end++] = SHORT_STRING + length;
    } else {
      scratch[end++] = TAG.narrow;
      writeLength(length);
    }
    end += scratch.write(text, end, "latin1");
  }
}

function writeWide(text: string): void {
  scratch[end++] = TAG.wide;
  writeLength(text.length);
  end += scratch.write(text, end, "utf16le");
}
