/**
 * The encoding of a journal's entries. An entry contains operations on records, each with its type, the lengths of key and
 * value, and these two; or it is a mark of one byte.
 */

import type { Operation } from "../database.ts";

/** The journal has ended, and the next one continues it. */
export const END_MARK: Buffer = Buffer.from([0x80]);
/** The journal begins after a write that went directly to the database. */
export const BEGIN_MARK: Buffer = Buffer.from([0x81]);

const PUT = 1;
const REMOVE = 2;
/** The type in one byte, the key's length in one, the value's length in four. */
const PREFIX_BYTES = 6;

/** The length of the result of `encodeOperations`. */
export function encodedBytes(operations: readonly Operation[]): number {
  let bytes = 0;
  for (const operation of operations) {
    bytes += PREFIX_BYTES + operation.key.length + (operation.type === "put" ? operation.bytes.length : 0);
  }
  return bytes;
}

export function encodeOperations(operations: readonly Operation[]): Buffer {
  // A buffer for each part would take twice as long, and V8 would compile the functions for it while a member starts.
  const encoded = Buffer.allocUnsafe(encodedBytes(operations));
  const view = new DataView(encoded.buffer, encoded.byteOffset, encoded.length);
  let at = 0;
  for (const operation of operations) {
    const { key } = operation;
    const valueAt = at + PREFIX_BYTES + key.length;
    encoded[at] = operation.type === "put" ? PUT : REMOVE;
    encoded[at + 1] = key.length;
    encoded.set(key, at + PREFIX_BYTES);
    if (operation.type === "put") {
      view.setUint32(at + 2, operation.bytes.length, true);
      encoded.set(operation.bytes, valueAt);
      at = valueAt + operation.bytes.length;
    } else {
      view.setUint32(at + 2, 0, true);
      at = valueAt;
    }
  }
  return encoded;
}

/**
 * Passes the key of each operation, with its position in `bytes`, to `see`. Returns whether `encodeOperations` can have produced
 * these bytes; marks don't count.
 */
export function findOperations(bytes: Buffer, see: (key: string, at: number) => void): boolean {
  let at = 0;
  while (at < bytes.length) {
    if (bytes.length - at < PREFIX_BYTES) return false;
    const kind = bytes[at];
    const keyAt = at + PREFIX_BYTES;
    const valueAt = keyAt + (bytes[at + 1] ?? 0);
    const end = valueAt + bytes.readUInt32LE(at + 2);
    if (end > bytes.length || (kind !== PUT && (kind !== REMOVE || end !== valueAt))) return false;
    see(bytes.toString("latin1", keyAt, valueAt), at);
    at = end;
  }
  return true;
}

/** The operation at a position that `findOperations` has found. It refers to the memory of `bytes`. */
export function operationAt(bytes: Buffer, at: number): Operation {
  const valueAt = at + PREFIX_BYTES + bytes.readUInt8(at + 1);
  const key = bytes.subarray(at + PREFIX_BYTES, valueAt);
  if (bytes[at] === REMOVE) return { type: "remove", key };
  return { type: "put", key, bytes: bytes.subarray(valueAt, valueAt + bytes.readUInt32LE(at + 2)) };
}
