/**
 * A journal's file consists of sectors, which a disk writes completely or not at all.
 *
 * Each write to the journal is one entry of one or more sectors. Each sector contains a checksum, its place, its journal, its
 * entry and the entry's number of sectors. So a reader can always tell whether a sector belongs to this journal, was left by an
 * earlier one, or is damaged. An entry with missing sectors was being written during the crash if nothing follows it; otherwise
 * it is damaged.
 *
 * A sector consists of the CRC-32 of the rest, the journal's number, the sector's place in the file, the entry's number in the
 * journal, the sector's number in the entry, the entry's number of sectors, and the length of the data, in four bytes each;
 * then the data. All numbers are little-endian. A journal's number that does not fit begins at 1 again: see `shortNumber`.
 */

import { crc32 } from "node:zlib";

export const SECTOR_BYTES = 512;
const HEADER_BYTES = 28;
const HELD_BYTES = SECTOR_BYTES - HEADER_BYTES;

/** The number of sectors for an entry of this many bytes. */
export function sectorsFor(bytes: number): number {
  return Math.max(1, Math.ceil(bytes / HELD_BYTES));
}

/** The sectors of the entry `entry` of the journal `number`. The first one is written at `place`. They use the memory of `room` if they fit. */
export function sealEntry(number: number, place: number, entry: number, held: Buffer, room?: Buffer): Buffer {
  const count = sectorsFor(held.length);
  const bytes = count * SECTOR_BYTES;
  const sectors = room !== undefined && bytes <= room.length ? room.subarray(0, bytes) : Buffer.allocUnsafe(bytes);
  // Only the last sector has unused bytes, which must not keep what was in this memory.
  sectors.fill(0, bytes - SECTOR_BYTES);
  const [view, short] = [viewOf(sectors), shortNumber(number)];
  for (let index = 0; index < count; index++) {
    const at = index * SECTOR_BYTES;
    const used = held.copy(sectors, at + HEADER_BYTES, index * HELD_BYTES, (index + 1) * HELD_BYTES);
    seal(sectors, view, at, { number: short, place: place + index, entry, index, count, used });
  }
  return sectors;
}

/** The sectors of a file without a journal: they belong to journal 0. */
export function blankSectors(count: number): Buffer {
  const sectors = Buffer.alloc(count * SECTOR_BYTES);
  const view = viewOf(sectors);
  for (let place = 0; place < count; place++) {
    seal(sectors, view, place * SECTOR_BYTES, { number: 0, place, entry: 0, index: 0, count: 0, used: 0 });
  }
  return sectors;
}

type Header = {
  readonly number: number;
  readonly place: number;
  readonly entry: number;
  readonly index: number;
  readonly count: number;
  readonly used: number;
};

/** A journal's number as a sector has it. It stays even or odd, and only a blank sector has 0. */
function shortNumber(number: number): number {
  return number === 0 ? 0 : ((number - 1) % (2 ** 32 - 2)) + 1;
}

/** Writes the header of the sector at `at`. */
function seal(sectors: Buffer, view: DataView, at: number, { number, place, entry, index, count, used }: Header): void {
  view.setUint32(at + 4, number, true);
  view.setUint32(at + 8, place, true);
  view.setUint32(at + 12, entry, true);
  view.setUint32(at + 16, index, true);
  view.setUint32(at + 20, count, true);
  view.setUint32(at + 24, used, true);
  view.setUint32(at, crc32(restOf(sectors.buffer, sectors.byteOffset + at)), true);
}

/** The methods of a buffer take several times as long, above all until V8 has compiled their caller. */
function viewOf({ buffer, byteOffset, byteLength }: Buffer): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** Whether `file` has a valid sector of any journal. Other sectors may be damaged. */
export function holdsJournal(file: Buffer): boolean {
  for (let at = 0; at + SECTOR_BYTES <= file.length; at += SECTOR_BYTES) {
    const sector = file.subarray(at, at + SECTOR_BYTES);
    if (crc32(sector.subarray(4)) === sector.readUInt32LE(0) && sector.readUInt32LE(4) > 0) return true;
  }
  return false;
}

/** An error in a journal's file. The message continues a sentence that begins with the file's path. */
export class JournalFault extends Error {
  override readonly name = "JournalFault";
}

/** The data of one journal in a file: the bytes of each entry, without an entry whose write was interrupted. */
export type JournalContents = {
  readonly entries: readonly Buffer[];
  /** Whether anything of the journal was written. */
  readonly isTouched: boolean;
};

/**
 * Reads the journal `number` from a file, which comes in blocks of whole sectors. A block may use the memory of the one before.
 *
 * @throws JournalFault if written data are damaged or missing
 */
export function readJournal(blocks: Iterable<Buffer>, number: number): JournalContents {
  const [file, short] = [usedPart(blocks, number), shortNumber(number)];
  const sectors = { view: viewOf(file), count: file.length / SECTOR_BYTES };
  const entries: Buffer[] = [];
  let place = 0;
  while (place < sectors.count && numberOf(sectors, place) === short) {
    const count = countOf(sectors, place);
    if (!isWhole(sectors, place, { number: short, entry: entries.length + 1, count })) break;
    entries.push(heldBy(file, sectors, place, count));
    place += count;
  }
  demandNoneAfter(sectors, short, place, entries.length + 1);
  return { entries, isTouched: sectors.count > 0 };
}

/** Whether a file with the journal `number` may have sectors of journal `other`: an earlier one in the same file, or none. */
function mayHold(other: number, number: number): boolean {
  return other === 0 || (other <= number && other % 2 === number % 2);
}

function otherJournal(place: number, found: number, number: number): string {
  const guess = found > number ? "was the database restored from a copy?" : "is it another file?";
  return `is damaged: sector ${place} belongs to journal ${found}, not to journal ${number}: ${guess}`;
}

/**
 * The sectors of a file, up to the last one of a journal. An object for each header would be much garbage, since a start reads
 * thousands of them.
 */
type Sectors = { readonly view: DataView; readonly count: number };

/**
 * Checks all sectors, and returns a copy up to the last one of the journal `number`. That is usually a small part of the file. Sectors
 * of other journals may be zeros in it.
 */
function usedPart(blocks: Iterable<Buffer>, number: number): Buffer {
  const parts: Buffer[] = [];
  let [start, copied] = [0, 0];
  for (const block of blocks) {
    const used = checkBlock(block, start / SECTOR_BYTES, number);
    if (used > 0) {
      parts.push(Buffer.alloc(start - copied), Buffer.from(block.subarray(0, used)));
      copied = start + used;
    }
    start += block.length;
  }
  return Buffer.concat(parts);
}

/**
 * Checks that each sector is unchanged, at its place from `first` on, and of the journal `number` or an earlier one. Returns the
 * number of bytes up to the end of that journal's last sector in the block.
 */
function checkBlock(block: Buffer, first: number, number: number): number {
  const [view, short] = [viewOf(block), shortNumber(number)];
  // Each of these is a call, until V8 has compiled this loop.
  const { buffer, byteOffset, length } = block;
  let used = 0;
  for (let at = 0, place = first; at < length; at += SECTOR_BYTES, place++) {
    const isWhole = at + SECTOR_BYTES <= length;
    if (!isWhole || crc32(restOf(buffer, byteOffset + at)) !== view.getUint32(at, true)) {
      throw new JournalFault(`is damaged: sector ${place} does not match its checksum`);
    }
    const found = view.getUint32(at + 8, true);
    if (found !== place) throw new JournalFault(`has sector ${found} instead of sector ${place}`);
    const journal = view.getUint32(at + 4, true);
    if (!mayHold(journal, number)) throw new JournalFault(otherJournal(place, journal, number));
    if (journal === short) used = at + SECTOR_BYTES;
  }
  return used;
}

/** The number of the journal to which a sector belongs. */
function numberOf({ view }: Sectors, place: number): number {
  return view.getUint32(place * SECTOR_BYTES + 4, true);
}

/** The number of sectors of the entry to which a sector belongs. */
function countOf({ view }: Sectors, place: number): number {
  return view.getUint32(place * SECTOR_BYTES + 20, true);
}

/** Everything after the checksum of the sector at `at`. `subarray` of a buffer takes four times as long. */
function restOf(memory: ArrayBufferLike, at: number): Uint8Array {
  return new Uint8Array(memory, at + 4, SECTOR_BYTES - 4);
}

type Of = { readonly number: number; readonly entry: number; readonly count: number };

function isPart({ view, count: end }: Sectors, place: number, { number, entry, count }: Of, index: number): boolean {
  if (place >= end) return false;
  const at = place * SECTOR_BYTES;
  const isOfEntry = view.getUint32(at + 4, true) === number && view.getUint32(at + 12, true) === entry;
  return isOfEntry && view.getUint32(at + 16, true) === index && view.getUint32(at + 20, true) === count;
}

function isWhole(sectors: Sectors, place: number, of: Of): boolean {
  for (let index = 0; index < of.count; index++) if (!isPart(sectors, place + index, of, index)) return false;
  return of.count > 0;
}

/** Moves the data of an entry's sectors behind those of the first one. */
function heldBy(file: Buffer, { view }: Sectors, place: number, count: number): Buffer {
  const start = place * SECTOR_BYTES + HEADER_BYTES;
  let end = start;
  for (let at = place * SECTOR_BYTES; at < (place + count) * SECTOR_BYTES; at += SECTOR_BYTES) {
    const used = view.getUint32(at + 24, true);
    if (end > start) file.copyWithin(end, at + HEADER_BYTES, at + HEADER_BYTES + used);
    end += used;
  }
  return file.subarray(start, end);
}

/** Checks that from `place` on, the journal's only sectors belong to the entry `entry`, whose write was interrupted. */
function demandNoneAfter(sectors: Sectors, number: number, place: number, entry: number): void {
  let count: number | null = null;
  for (let at = place; at < sectors.count; at++) {
    if (numberOf(sectors, at) !== number) continue;
    count ??= countOf(sectors, at);
    if (!isPart(sectors, at, { number, entry, count }, at - place)) {
      throw new JournalFault(
        `has an incomplete entry ${entry} of journal ${number}, but sector ${at} was written after it`,
      );
    }
  }
}
