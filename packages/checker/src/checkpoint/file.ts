/** A file with one record of plain data and any number of typed arrays, each of any size. At its end is a checksum. */

import { createHash } from "node:crypto";
import type { Hash } from "node:crypto";
import { closeSync, fstatSync, fsyncSync, openSync, readSync, renameSync, rmSync, writeSync } from "node:fs";
import { deserialize, serialize } from "node:v8";

type Numbers = Int32Array | Uint8Array | Uint16Array | Uint32Array | Float64Array;
const KINDS = { Int32Array, Uint8Array, Uint16Array, Uint32Array, Float64Array } as const;
type Kind = keyof typeof KINDS;

/** One call of the system reads or writes at most so many bytes. */
const PORTION = 2 ** 30;
/** The file begins with the length of the record, as a number of so many bytes. */
const LENGTH_BYTES = 8;
/** The file ends with the checksum of all before it. */
const CHECKSUM = "sha256";

/** Writes the file whole or not at all: a process that is killed, or a full disk, leaves the old one. */
export function writeArrays(file: string, head: unknown, arrays: readonly Numbers[]): void {
  const unfinished = `${file}.new`;
  const opened = openSync(unfinished, "w");
  let isWhole = false;
  try {
    const kinds = arrays.map((array) => ({ kind: array.constructor.name, length: array.length }));
    const beginning = serialize({ head, kinds });
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeDoubleLE(beginning.length);
    const checksum = createHash(CHECKSUM);
    for (const bytes of [length, beginning, ...arrays.map(bytesOf)]) writeAll(opened, bytes, checksum);
    writeAll(opened, checksum.digest());
    fsyncSync(opened);
    isWhole = true;
  } finally {
    closeSync(opened);
    // On a full disk it would take the space that others need.
    if (!isWhole) rmSync(unfinished, { force: true });
  }
  renameSync(unfinished, file);
}

/**
 * @param accept is called with the record before the arrays are read, since these may be large. It throws if the file is not wanted.
 * @throws Error if the file is damaged
 */
export function readArrays<Head>(
  file: string,
  accept: (head: unknown) => Head,
): { readonly head: Head; readonly arrays: readonly Numbers[] } {
  const opened = openSync(file, "r");
  try {
    const checksum = createHash(CHECKSUM);
    const length = Buffer.alloc(LENGTH_BYTES);
    readAll(opened, length, checksum);
    const beginningBytes = length.readDoubleLE();
    const { size } = fstatSync(opened);
    if (!(beginningBytes > 0 && beginningBytes < size)) throw new Error("it has another format");
    const beginning = Buffer.alloc(beginningBytes);
    readAll(opened, beginning, checksum);
    const record = recordIn(beginning, size);
    const head = accept(record.head);
    const arrays = record.kinds.map((array) => {
      const numbers = new KINDS[array.kind](array.length);
      readAll(opened, bytesOf(numbers), checksum);
      return numbers;
    });
    const found = checksum.digest();
    const expected = Buffer.alloc(found.length);
    readAll(opened, expected);
    if (!found.equals(expected)) throw new Error("it is damaged");
    return { head, arrays };
  } finally {
    closeSync(opened);
  }
}

interface Beginning {
  readonly head: unknown;
  readonly kinds: readonly { readonly kind: Kind; readonly length: number }[];
}

/** The checksum comes too late for this part, which says how much memory the arrays need. */
function recordIn(beginning: Buffer, fileBytes: number): Beginning {
  let record: Beginning;
  let sizes: readonly number[];
  try {
    record = deserialize(beginning) as Beginning;
    sizes = record.kinds.map(({ kind, length }) => KINDS[kind].BYTES_PER_ELEMENT * length);
  } catch (cause) {
    throw new Error("it is damaged", { cause });
  }
  if (!sizes.every((bytes) => bytes >= 0)) throw new Error("it is damaged");
  if (sizes.reduce((sum, bytes) => sum + bytes, 0) > fileBytes) throw new Error("it ends too early");
  return record;
}

function bytesOf({ buffer, byteOffset, byteLength }: Numbers): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

function writeAll(file: number, bytes: Uint8Array, checksum?: Hash): void {
  for (let at = 0; at < bytes.length;) {
    const written = writeSync(file, bytes, at, Math.min(PORTION, bytes.length - at));
    checksum?.update(bytes.subarray(at, at + written));
    at += written;
  }
}

function readAll(file: number, bytes: Uint8Array, checksum?: Hash): void {
  for (let at = 0; at < bytes.length;) {
    const read = readSync(file, bytes, at, Math.min(PORTION, bytes.length - at), null);
    if (read === 0) throw new Error("it ends too early");
    checksum?.update(bytes.subarray(at, at + read));
    at += read;
  }
}
