/**
 * A record: a key in LMDB with its value. The value begins with a checksum of the key and the rest.
 *
 * A key is one byte for the type, and an eight-byte number if there are several records of that type, so that LMDB's byte order
 * is also the numeric order. The log has the highest keys: it grows at the end of LMDB's order. If a record has several of its entries,
 * their count follows the first one's index.
 */

import { crc32 } from "node:zlib";
import type { Plain } from "@quorate/core";
import { CodecError, decode, decodeSeries, encode, encodeSeries } from "../codec.ts";
import { encodedEntriesOf } from "../pages/page.ts";
import type { Page } from "../pages/page.ts";
import type { Cell } from "./tree-walk.ts";
import { isList } from "@quorate/core/plain";

const MARKER = 0x10;
const JOURNAL = 0x18;
const HEAD = 0x20;
const SNAPSHOT = 0x30;
const CHECKPOINT = 0x38;
const CHUNK = 0x40;
const PAGE = 0x48;
const ENTRY = 0x50;

/** The length of a key with a number. */
const NUMBERED_BYTES = 9;
const CHECKSUM_BYTES = 4;

/** A record takes no more entries once it has this size, so that one of short entries fits into four of LMDB's pages. */
const ENTRIES_BYTES = 15 * 1024;
/** Their count has one byte. */
const ENTRIES_MAX = 255;

/** A range of log entries by index, including both ends. */
export type Span = { readonly from: number; readonly through: number };

export type RecordName =
  | { readonly type: "marker" | "journal" | "head" | "snapshot" | "checkpoint" }
  | { readonly type: "chunk" | "page"; readonly number: number }
  | { readonly type: "entries"; readonly span: Span }
  | { readonly type: "unknown"; readonly key: string };

export const MARKER_KEY: Buffer = Buffer.from([MARKER]);
export const JOURNAL_KEY: Buffer = Buffer.from([JOURNAL]);
export const HEAD_KEY: Buffer = Buffer.from([HEAD]);
export const SNAPSHOT_KEY: Buffer = Buffer.from([SNAPSHOT]);

export const CHECKPOINT_KEY: Buffer = Buffer.from([CHECKPOINT]);

export function pageKey(id: number): Buffer {
  return numberedKey(PAGE, id);
}

export function chunkKey(id: number): Buffer {
  return numberedKey(CHUNK, id);
}

export function entriesKey({ from, through }: Span): Buffer {
  if (from === through) return numberedKey(ENTRY, from);
  const key = numberedKey(ENTRY, from, NUMBERED_BYTES + 1);
  key[NUMBERED_BYTES] = through + 1 - from;
  return key;
}

function numberedKey(kind: number, number: number, bytes: number = NUMBERED_BYTES): Buffer {
  const key = Buffer.allocUnsafe(bytes);
  key[0] = kind;
  key.writeUInt32BE(Math.floor(number / 2 ** 32), 1);
  key.writeUInt32BE(number % 2 ** 32, 5);
  return key;
}

export function nameOf({ bytes, keyAt, dataAt }: Cell): RecordName {
  const kind = bytes[keyAt];
  if (dataAt - keyAt === 1) {
    if (kind === MARKER) return { type: "marker" };
    if (kind === JOURNAL) return { type: "journal" };
    if (kind === HEAD) return { type: "head" };
    if (kind === SNAPSHOT) return { type: "snapshot" };
    if (kind === CHECKPOINT) return { type: "checkpoint" };
  }
  if (dataAt - keyAt === NUMBERED_BYTES) {
    const number = numberIn(bytes, keyAt);
    if (kind === CHUNK) return { type: "chunk", number };
    if (kind === PAGE) return { type: "page", number };
    if (kind === ENTRY) return { type: "entries", span: { from: number, through: number } };
  }
  if (dataAt - keyAt === NUMBERED_BYTES + 1 && kind === ENTRY) {
    const from = numberIn(bytes, keyAt);
    const count = bytes.readUInt8(keyAt + NUMBERED_BYTES);
    if (count > 1) return { type: "entries", span: { from, through: from + count - 1 } };
  }
  return { type: "unknown", key: bytes.toString("hex", keyAt, dataAt) };
}

function numberIn(bytes: Buffer, keyAt: number): number {
  return bytes.readUInt32BE(keyAt + 1) * 2 ** 32 + bytes.readUInt32BE(keyAt + 5);
}

/** The name of a record in messages. */
export function describe(name: RecordName): string {
  switch (name.type) {
    case "marker":
      return "the marker record";
    case "journal":
      return "the journal record";
    case "head":
      return "the head record";
    case "snapshot":
      return "the snapshot's head record";
    case "checkpoint":
      return "the checkpoint's head record";
    case "page":
      return `the record of the page ${name.number}`;
    case "chunk":
      return `the record of the snapshot's chunk ${name.number}`;
    case "entries": {
      const { from, through } = name.span;
      return `the record of the log's ${from === through ? `entry ${from}` : `entries ${from} to ${through}`}`;
    }
    case "unknown":
      return `a record with the unknown key ${name.key}`;
  }
}

/** The encoded value of the record `key`. */
export function seal(key: Buffer, value: Plain): Buffer {
  return sealed(key, encode(value, CHECKSUM_BYTES));
}

/** A record with as many of `entries` as fit, from the position `at` on. The first of them has the index `from`. */
export function sealEntries(
  entries: readonly Plain[],
  at: number,
  from: number,
): { readonly span: Span; readonly key: Buffer; readonly bytes: Buffer } {
  const { bytes, count } = encodeSeries(entries.slice(at, at + ENTRIES_MAX), ENTRIES_BYTES, CHECKSUM_BYTES);
  const span = { from, through: from + count - 1 };
  const key = entriesKey(span);
  return { span, key, bytes: sealed(key, bytes) };
}

/** Writes the checksum for `key` into the first bytes. */
function sealed(key: Buffer, bytes: Buffer): Buffer {
  bytes.writeUInt32LE(crc32(bytes.subarray(CHECKSUM_BYTES), crc32(key)), 0);
  return bytes;
}

/**
 * The reverse of `seal`, or null if the checksum is wrong. This changes the bytes: see `isSound`.
 *
 * @throws CodecError if the checksum is right, but `seal` can't have produced the rest
 */
export function unseal(cell: Cell): { readonly value: Plain } | null {
  return isSound(cell) ? { value: decode(cell.bytes, cell.dataAt + CHECKSUM_BYTES, cell.end) } : null;
}

/** The same for `sealEntries`. */
export function unsealEntries(cell: Cell, { from, through }: Span): readonly Plain[] | null {
  return isSound(cell) ? decodeSeries(cell.bytes, cell.dataAt + CHECKSUM_BYTES, cell.end, through + 1 - from) : null;
}

/** Whether the checksum is right. The key moves directly before the value's body, so that both can be checked in one piece. */
function isSound({ bytes, keyAt, dataAt, end }: Cell): boolean {
  if (end - dataAt <= CHECKSUM_BYTES) return false;
  const checksum = bytes.readUInt32LE(dataAt);
  bytes.copyWithin(keyAt + CHECKSUM_BYTES, keyAt, dataAt);
  return crc32(bytes.subarray(keyAt + CHECKSUM_BYTES, end)) === checksum;
}

/** The data before the entries of a page, so that a start need not decode the entries. */
export type PageHead = {
  readonly firsts: readonly Plain[];
  readonly count: number;
  readonly bytes: number;
  /** The number of bytes of the entries. */
  readonly encodedBytes: number;
};

/** The bytes before the head of a page: the checksum, and the position of the entries. */
const PAGE_PREFIX_BYTES = CHECKSUM_BYTES + 4;

/**
 * The record of a page: its head, followed by its entries in the form of a snapshot's chunk. It is written into the memory that
 * `allocate` returns.
 */
export function sealPage(
  key: Buffer,
  page: Page<Plain, Plain>,
  allocate: (bytes: number) => Buffer,
): { readonly record: Buffer; readonly encodedBytes: number } {
  const head = encode([page.firsts, page.count, page.bytes], PAGE_PREFIX_BYTES);
  head.writeUInt32LE(head.length, CHECKSUM_BYTES);
  const entries = encodedEntriesOf(page);
  const record = allocate(head.length + entries.length);
  record.set(head);
  record.set(entries, head.length);
  return { record: sealed(key, record), encodedBytes: entries.length };
}

/** The position of the entries in the record of a page, or null if the checksum is wrong. */
export function openPage(key: Buffer, record: Buffer): number | null {
  if (record.length <= PAGE_PREFIX_BYTES) return null;
  const checksum = crc32(record.subarray(CHECKSUM_BYTES), crc32(key));
  return checksum === record.readUInt32LE(0) ? record.readUInt32LE(CHECKSUM_BYTES) : null;
}

/**
 * The head of a page in the database, or null if the checksum is wrong. Like `unseal`, this changes the bytes.
 *
 * @throws CodecError if the checksum is right, but `sealPage` can't have produced the record
 */
export function readPageHead(cell: Cell): PageHead | null {
  const { bytes, dataAt, end } = cell;
  if (end - dataAt <= PAGE_PREFIX_BYTES || !isSound(cell)) return null;
  const entriesAt = dataAt + bytes.readUInt32LE(dataAt + CHECKSUM_BYTES);
  const head = decode(bytes, dataAt + PAGE_PREFIX_BYTES, entriesAt);
  const [firsts, count, size] = isList(head) ? head : [];
  if (firsts === undefined || !isList(firsts) || typeof count !== "number" || typeof size !== "number")
    throw new CodecError("The head of a page is invalid.");
  return { firsts, count, bytes: size, encodedBytes: end - entriesAt };
}
