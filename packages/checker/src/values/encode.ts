/**
 * The canonical encoding of plain values, used for everything that is interned, fingerprinted or compared. Two values have the
 * same encoding if and only if they are structurally equal.
 *
 * It looks like JSON with the fields of records in code-unit order. A byte string is `#` and its hexadecimal digits, which no
 * JSON text contains outside a string.
 */

import { plainFault } from "@quorate/core/plain";

/** A value contains something that is not plain data. */
export class NotPlainError extends TypeError {
  override readonly name = "NotPlainError";
  /** The place in the value, as in code: `.log[3].command`. Empty for the value itself. */
  readonly path: string;
  /** A description of the fault: "a function", "NaN", "an instance of Map" and so on. */
  readonly found: string;

  constructor(path: string, found: string) {
    const where = path === "" ? "the value" : path;
    super(`${where} is ${found}; plain data is null, booleans, integers, strings, byte strings, arrays and records`);
    this.path = path;
    this.found = found;
  }
}

/** Deeper than any protocol's state. Values nested deeper are searched for a cycle. */
export const DEPTH_MAX = 500;
export const TOO_DEEP: string = `nested more than ${DEPTH_MAX} deep`;

/** The encodings of short strings such as field names: there are few, and they are used all the time. */
const quoted = new Map<string, string>();
/** Longer strings, and all once the cache is full, are encoded each time. */
const QUOTED_LENGTH_MAX = 32;
const QUOTED_SIZE_MAX = 10_000;

/**
 * The canonical encoding of `value`.
 *
 * @throws NotPlainError with the path to the first part that is not plain
 */
export function encode(value: unknown): string {
  const encoding = write(value, 0);
  if (encoding === null) throw faultOf(value);
  return encoding;
}

/** The first fault in `value`, which is not plain. */
export function faultOf(value: unknown): NotPlainError {
  const { path, found } = plainFault(value) ?? { path: "", found: TOO_DEEP };
  return new NotPlainError(path, found);
}

/** The encoding, or null if a part is not plain. */
function write(value: unknown, depth: number): string | null {
  switch (typeof value) {
    case "number":
      if (!Number.isSafeInteger(value)) return null;
      return value === 0 ? "0" : String(value);
    case "string":
      return quote(value);
    case "boolean":
      return value ? "true" : "false";
    case "object":
      if (value === null) return "null";
      if (depth > DEPTH_MAX) return null;
      if (Array.isArray(value)) return writeArray(value, depth + 1);
      return value instanceof Uint8Array ? writeBytes(value) : writeRecord(value, depth + 1);
    case "undefined":
    case "function":
    case "symbol":
    case "bigint":
      return null;
  }
}

function writeBytes(bytes: Uint8Array): string {
  return `#${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex")}`;
}

function writeArray(array: readonly unknown[], depth: number): string | null {
  let encoding = "[";
  for (let index = 0; index < array.length; index++) {
    const item = write(array[index], depth);
    if (item === null) return null;
    encoding += index === 0 ? item : `,${item}`;
  }
  return `${encoding}]`;
}

function writeRecord(record: object, depth: number): string | null {
  const prototype: unknown = Object.getPrototypeOf(record);
  if (prototype !== Object.prototype && prototype !== null) return null;
  const fields = Object.keys(record);
  sortFew(fields);
  let encoding = "{";
  for (let index = 0; index < fields.length; index++) {
    const field = fields[index] as string;
    const value = write((record as { readonly [field: string]: unknown })[field], depth);
    if (value === null) return null;
    if (index > 0) encoding += ",";
    encoding += `${quote(field)}:${value}`;
  }
  return `${encoding}}`;
}

/** Records with more fields are sorted by `Array.prototype.sort`. */
const FEW = 32;

/** Sorts field names in place, in code-unit order. Insertion needs no memory, and they are few and mostly in order. */
function sortFew(fields: string[]): void {
  if (fields.length > FEW) {
    fields.sort();
    return;
  }
  for (let end = 1; end < fields.length; end++) {
    const field = fields[end] as string;
    let to = end;
    for (; to > 0 && (fields[to - 1] as string) > field; to--) fields[to] = fields[to - 1] as string;
    fields[to] = field;
  }
}

function quote(text: string): string {
  const known = quoted.get(text);
  if (known !== undefined) return known;
  const encoding = JSON.stringify(text);
  if (text.length <= QUOTED_LENGTH_MAX && quoted.size < QUOTED_SIZE_MAX) quoted.set(text, encoding);
  return encoding;
}
