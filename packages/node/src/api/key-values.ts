/** Encodes the keys and events of a response directly. Creating a message for each key would take most of the time. */

import type { KeyValue, StoreEvent } from "../store/types.ts";
import { Pace } from "../store/index.ts";
import type { Slices } from "../store/index.ts";

/** The tags of the fields of a `KeyValue`, see `proto/kv.proto`. */
const FIELD = { key: 0x0a, createRevision: 0x10, modRevision: 0x18, version: 0x20, value: 0x2a, lease: 0x30 };
/** An upper bound for the size of a key's other fields. */
const NUMBERS_BYTES = 96;

/** The number of the field `kvs` in a range's response. */
const KVS = 2;
/** The number of the field `events` in a watch's response, and the fields of an `Event`. */
const EVENTS = 11;
const EVENT = { typeTag: 0x08, kv: 2, prevKv: 3 };

/** The keys as fields of a response, in pieces. Other fields may precede or follow them. */
export function* encodedKeyValues(kvs: Iterable<KeyValue>, field: number = KVS): Generator<Uint8Array, void> {
  const pace = new Pace();
  let some: KeyValue[] = [];
  for (const kv of kvs) {
    some.push(kv);
    if (pace.onRead(kv.key.length + kv.value.length) === null) continue;
    yield encodeSome(some, field);
    some = [];
  }
  if (some.length > 0) yield encodeSome(some, field);
}

/** The size of these fields. */
export function* bytesOfKeyValues(kvs: Iterable<KeyValue>): Slices<number> {
  const pace = new Pace();
  let sum = 0;
  for (const kv of kvs) {
    const bytes = bytesOfKeyValue(kv);
    sum += bytes;
    if (pace.onRead(bytes) !== null) yield;
  }
  return sum;
}

/** The size of a field with this key. */
export function bytesOfKeyValue(kv: KeyValue): number {
  const body = bodyBytes(kv);
  return 1 + integerBytes(body) + body;
}

/** The keys as fields of a response, in one piece. */
export function encodeSome(kvs: readonly KeyValue[], field: number = KVS): Uint8Array {
  let room = 0;
  for (const { key, value } of kvs) room += key.length + value.length + NUMBERS_BYTES;
  const bytes = Buffer.allocUnsafe(room);
  let end = 0;
  for (const kv of kvs) end = writeKeyValue(bytes, end, field, kv);
  return bytes.subarray(0, end);
}

/** An event as a field of a watch's response. */
export function encodeEvent({ type, kv, prevKv }: StoreEvent, withPrevKv: boolean): Uint8Array {
  const before = withPrevKv ? prevKv : null;
  const typeNumber = type === "put" ? 0 : 1;
  const body = fieldBytes(typeNumber) + bytesOfKeyValue(kv) + (before === null ? 0 : bytesOfKeyValue(before));
  const bytes = Buffer.allocUnsafe(1 + integerBytes(body) + body);
  bytes[0] = tagOf(EVENTS);
  const kvAt = writeField(bytes, writeInteger(bytes, 1, body), EVENT.typeTag, typeNumber);
  const end = writeKeyValue(bytes, kvAt, EVENT.kv, kv);
  if (before !== null) writeKeyValue(bytes, end, EVENT.prevKv, before);
  return bytes;
}

function writeKeyValue(bytes: Buffer, at: number, field: number, kv: KeyValue): number {
  bytes[at] = tagOf(field);
  let end = writeInteger(bytes, at + 1, bodyBytes(kv));
  end = writeText(bytes, end, FIELD.key, kv.key);
  end = writeField(bytes, end, FIELD.createRevision, kv.createRevision);
  end = writeField(bytes, end, FIELD.modRevision, kv.modRevision);
  end = writeField(bytes, end, FIELD.version, kv.version);
  end = writeText(bytes, end, FIELD.value, kv.value);
  if (kv.lease === "0") return end;
  bytes[end] = FIELD.lease;
  return writeBigInteger(bytes, end + 1, BigInt(kv.lease));
}

/** The tag of a field with length-delimited data, of which the number is below 16. */
export function tagOf(field: number): number {
  return (field << 3) | 2;
}

function bodyBytes({ key, value, createRevision, modRevision, version, lease }: KeyValue): number {
  const numbers = fieldBytes(createRevision) + fieldBytes(modRevision) + fieldBytes(version);
  return textBytes(key) + textBytes(value) + numbers + (lease === "0" ? 0 : 1 + bigIntegerBytes(BigInt(lease)));
}

/** Empty and zero fields are omitted. */
function textBytes({ length }: string): number {
  return length === 0 ? 0 : 1 + integerBytes(length) + length;
}

function fieldBytes(value: number): number {
  return value === 0 ? 0 : 1 + integerBytes(value);
}

export function integerBytes(value: number): number {
  let count = 1;
  for (let rest = value; rest > 0x7f; rest = Math.floor(rest / 0x80)) count += 1;
  return count;
}

function bigIntegerBytes(value: bigint): number {
  return Math.ceil(value.toString(2).length / 7);
}

function writeText(bytes: Buffer, at: number, tag: number, text: string): number {
  if (text.length === 0) return at;
  bytes[at] = tag;
  const start = writeInteger(bytes, at + 1, text.length);
  return start + bytes.write(text, start, "latin1");
}

function writeField(bytes: Buffer, at: number, tag: number, value: number): number {
  if (value === 0) return at;
  bytes[at] = tag;
  return writeInteger(bytes, at + 1, value);
}

/** Writes seven bits per byte, the lowest first. */
export function writeInteger(bytes: Uint8Array, from: number, value: number): number {
  let at = from;
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes[at++] = (rest % 0x80) + 0x80;
  bytes[at++] = rest;
  return at;
}

function writeBigInteger(bytes: Buffer, from: number, value: bigint): number {
  let at = from;
  let rest = value;
  for (; rest > 0x7fn; rest >>= 7n) bytes[at++] = Number(rest & 0x7fn) + 0x80;
  bytes[at++] = Number(rest);
  return at;
}
