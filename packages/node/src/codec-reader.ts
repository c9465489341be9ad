/**
 * The reading side of the codec: see `codec.ts` for the format.
 *
 * A log is read entry by entry, and its entries have the same few fields. So recent names and short strings are reused instead
 * of created again, which saves time and memory.
 */

import type { Plain } from "@quorate/core";
import { CodecError, DEPTH_MAX, SHORT_STRING, SMALL_INTEGER, SMALL_MAX, TAG, VALUES_MAX } from "./codec-format.ts";

/** A field's name. `knownIn` is the last call of `decode` that had it as a new one, `seenIn` the last record with it. */
type Name = { readonly text: string; knownIn: number; seenIn: number };

const NAMES_KEPT_MAX = 4096;
const namesByText = new Map<string, Name>();
/** Recent short strings, each at a position computed from its length, its first and its last character. */
const TEXTS = 1024;
const texts: string[] = Array.from({ length: TEXTS }, () => "");

const NOTHING = Buffer.alloc(0);
let bytes: Buffer = NOTHING;
let start = 0;
let end = 0;
let at = 0;
let values = 0;
/** The names of this call so far, in order. */
let names: Name[] = [];
/** Numbers of calls and records. They are never reused. */
let calls = 0;
let records = 0;

/** Whether byte strings are parts of the given bytes instead of copies. */
let sharesBytes = false;

/**
 * Like `decode`, but byte strings in the value are parts of `given`, and keep all of it in memory.
 *
 * @throws CodecError if `encode` did not write these bytes
 */
export function decodeShared(given: Uint8Array): Plain {
  sharesBytes = true;
  try {
    return decode(given);
  } finally {
    sharesBytes = false;
  }
}

/**
 * Decodes the bytes from `from` up to, but not including, `before`.
 *
 * @throws CodecError if `encode` did not write them
 */
export function decode(given: Uint8Array, from = 0, before: number = given.length): Plain {
  begin(given, from, before);
  try {
    const value = readValue(0);
    if (at !== end) throw fault("there are bytes after the value");
    return value;
  } finally {
    finish();
  }
}

/**
 * The reverse of `encodeSeries`, for the bytes from `from` up to, but not including, `before`.
 *
 * @throws CodecError if it did not write them for `count` values
 */
export function decodeSeries(given: Uint8Array, from: number, before: number, count: number): readonly Plain[] {
  begin(given, from, before);
  try {
    const all: Plain[] = [];
    while (all.length < count) {
      values = 0;
      all.push(readValue(0));
    }
    if (at !== end) throw fault("there are bytes after the last value");
    return all;
  } finally {
    finish();
  }
}

/**
 * Decodes the values that follow one another in the first `length` bytes. They are a part of a larger value, and `known` has the names
 * of the fields before them.
 *
 * @throws CodecError if `encode` did not write them
 */
export function decodeAll(given: Uint8Array, length: number, known: readonly string[]): readonly Plain[] {
  begin(given, 0, length);
  try {
    for (const text of known) names.push(newName(text));
    const all: Plain[] = [];
    while (at < end) all.push(readValue(0));
    return all;
  } finally {
    finish();
  }
}

function begin(given: Uint8Array, from: number, before: number): void {
  bytes = Buffer.isBuffer(given) ? given : Buffer.from(given.buffer, given.byteOffset, given.byteLength);
  [start, at, end] = [from, from, Math.min(before, bytes.length)];
  values = 0;
  calls += 1;
  if (namesByText.size > NAMES_KEPT_MAX) namesByText.clear();
}

function finish(): void {
  bytes = NOTHING;
  if (names.length > 0) names = [];
}

function readValue(depth: number): Plain {
  values += 1;
  if (values > VALUES_MAX) throw fault(`there are more than ${VALUES_MAX} parts`);
  const tag = readByte();
  if (tag >= SHORT_STRING) {
    if (tag > SHORT_STRING + SMALL_MAX) throw fault(`there is no tag ${tag}`);
    return readShort(tag - SHORT_STRING);
  }
  if (tag >= SMALL_INTEGER) return tag - SMALL_INTEGER;
  switch (tag) {
    case TAG.null:
      return null;
    case TAG.false:
      return false;
    case TAG.true:
      return true;
    case TAG.integer:
      return readLength();
    case TAG.negative:
      return readNegative();
    case TAG.narrow:
      return readNarrow(readLength());
    case TAG.wide:
      return readWide(readLength());
    case TAG.bytes:
      return readByteString(readLength());
    case TAG.array:
      return readArray(depth);
    case TAG.record:
      return readRecord(depth);
    default:
      throw fault(`there is no tag ${tag}`);
  }
}

function fault(reason: string): CodecError {
  return new CodecError(`At byte ${at - start} of ${end - start}, ${reason}.`);
}

function readByte(): number {
  const byte = at < end ? bytes[at] : undefined;
  if (byte === undefined) throw fault("the bytes end within a value");
  at += 1;
  return byte;
}

function readLength(): number {
  let length = 0;
  for (let unit = 1; ; unit *= 0x80) {
    const byte = readByte();
    length += (byte & 0x7f) * unit;
    if (!Number.isSafeInteger(length) || unit > Number.MAX_SAFE_INTEGER) throw fault("an integer is too large");
    if (byte < 0x80) return length;
  }
}

function readNegative(): number {
  const value = -1 - readLength();
  if (!Number.isSafeInteger(value)) throw fault("an integer is too small");
  return value;
}

/** Moves on by `length` bytes, and returns where they began. */
function skip(length: number): number {
  const from = at;
  if (length > end - from) throw fault(`${length} bytes are announced, but the data end earlier`);
  at = from + length;
  return from;
}

function readShort(length: number): string {
  const from = skip(length);
  if (length === 0) return "";
  const slot = (length * 31 + (bytes[from] ?? 0) * 7 + (bytes[at - 1] ?? 0)) % TEXTS;
  const known = texts[slot];
  if (known !== undefined && known.length === length && standsAt(known, from)) return known;
  const text = bytes.toString("latin1", from, at);
  texts[slot] = text;
  return text;
}

/** Compares from the end, since strings in a log, such as keys, are often equal at the beginning. */
function standsAt(text: string, from: number): boolean {
  for (let i = text.length - 1; i >= 0; i--) if (text.charCodeAt(i) !== bytes[from + i]) return false;
  return true;
}

function readNarrow(length: number): string {
  const from = skip(length);
  return bytes.toString("latin1", from, at);
}

function readWide(length: number): string {
  const from = skip(2 * length);
  return bytes.toString("utf16le", from, at);
}

/** Copies the bytes, so that a stored part does not keep the whole message in memory. */
function readByteString(length: number): Uint8Array {
  const from = skip(length);
  if (sharesBytes) return new Uint8Array(bytes.buffer, bytes.byteOffset + from, length);
  const copy = new Uint8Array(length);
  copy.set(bytes.subarray(from, at));
  return copy;
}

function readArray(depth: number): readonly Plain[] {
  const length = readCount(depth);
  const items: Plain[] = [];
  for (let i = 0; i < length; i++) items.push(readValue(depth + 1));
  return items;
}

function readRecord(depth: number): Plain {
  const length = readCount(depth);
  const id = (records += 1);
  const record: { [field: string]: Plain } = {};
  for (let i = 0; i < length; i++) {
    const name = readName(id, record, depth + 1);
    const value = readValue(depth + 1);
    if (name === "__proto__") {
      // An assignment would set the record's prototype.
      Object.defineProperty(record, name, { value, writable: true, enumerable: true, configurable: true });
    } else {
      record[name] = value;
    }
  }
  return record;
}

function readCount(depth: number): number {
  if (depth === DEPTH_MAX) throw fault(`values are nested more than ${DEPTH_MAX} deep`);
  const count = readLength();
  if (count > end - at) throw fault(`${count} parts are announced, but the data end earlier`);
  return count;
}

function readName(id: number, record: object, depth: number): string {
  const number = readLength();
  if (number === 0) return readNewName(id, depth);
  const name = names[number - 1];
  if (name === undefined) throw fault(`there is no name ${number}`);
  // Records inside this one have higher numbers, and may have had the name since.
  if (name.seenIn >= id && Object.hasOwn(record, name.text)) throw fault(`a record has the field ${name.text} twice`);
  name.seenIn = id;
  return name.text;
}

function readNewName(id: number, depth: number): string {
  const text = readValue(depth);
  if (typeof text !== "string") throw fault("a name is not a string");
  const name = newName(text);
  name.seenIn = id;
  names.push(name);
  return name.text;
}

function newName(text: string): Name {
  let name = namesByText.get(text);
  if (name === undefined) {
    name = { text, knownIn: 0, seenIn: 0 };
    namesByText.set(text, name);
  }
  if (name.knownIn === calls) throw fault(`the name ${text} comes as a new one twice`);
  name.knownIn = calls;
  return name;
}
