/** Whatever happens to a journal's file, reading it gives the written data or an error. */

import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import {
  blankSectors,
  holdsJournal,
  JournalFault,
  readJournal as readInBlocks,
  sealEntry,
  SECTOR_BYTES,
  sectorsFor,
} from "./sectors.ts";
import type { JournalContents } from "./sectors.ts";

const SECTORS = 24;

/** Entries span several of these blocks, and each block overwrites the one before. */
function* blocksOf(file: Buffer): Generator<Buffer> {
  const block = Buffer.alloc(2 * SECTOR_BYTES);
  for (let at = 0; at < file.length; at += block.length) yield block.subarray(0, file.copy(block, 0, at));
}

function readJournal(file: Buffer, number: number): JournalContents {
  return readInBlocks(blocksOf(file), number);
}

/** Entries without bytes, with less than a sector, and with several. */
const entry = fc
  .oneof(fc.constantFrom(0, 1, 483, 484, 485), fc.nat(2000))
  .chain((length) => fc.nat(255).map((fill) => Buffer.alloc(length, fill)));
const someEntries = fc.array(entry, { minLength: 1, maxLength: 6 });

type Written = {
  readonly file: Buffer;
  readonly number: number;
  readonly entries: readonly Buffer[];
  /** The sectors of the last entry. */
  readonly last: { readonly from: number; readonly count: number };
};

/** A file that first had an earlier journal, and then the journal `number`, as far as there is room. */
function written(earlier: readonly Buffer[], entries: readonly Buffer[]): Written {
  const file = blankSectors(SECTORS);
  append(file, 1, earlier);
  return { file, number: 3, ...append(file, 3, entries) };
}

function append(file: Buffer, number: number, entries: readonly Buffer[]): Pick<Written, "entries" | "last"> {
  const fitting: Buffer[] = [];
  let last = { from: 0, count: 0 };
  for (const held of entries) {
    const from = last.from + last.count;
    const count = sectorsFor(held.length);
    if (from + count > SECTORS) break;
    sealEntry(number, from, fitting.length + 1, held).copy(file, from * SECTOR_BYTES);
    fitting.push(held);
    last = { from, count };
  }
  return { entries: fitting, last };
}

const files = fc.tuple(fc.array(entry, { maxLength: 6 }), someEntries).map(([a, b]) => written(a, b));

describe("a journal's file", () => {
  test("returns what was written to it, whatever an earlier journal has left there", async () => {
    await fc.assert(
      fc.property(files, ({ file, number, entries }) => {
        expect(readJournal(file, number)).toStrictEqual({ entries, isTouched: entries.length > 0 });
        expect(readJournal(file, number + 2)).toStrictEqual({ entries: [], isTouched: false });
        expect(holdsJournal(file)).toBe(true);
      }),
    );
  });

  test("that was never written contains no journal", () => {
    const blank = blankSectors(SECTORS);
    expect(readJournal(blank, 1)).toStrictEqual({ entries: [], isTouched: false });
    expect([holdsJournal(blank), holdsJournal(Buffer.alloc(5000))]).toEqual([false, false]);
  });

  test("may lack any sectors of its last entry, whose write was interrupted", async () => {
    await fc.assert(
      fc.property(files, fc.array(fc.boolean(), { minLength: SECTORS, maxLength: SECTORS }), (whole, lacks) => {
        const { file, number, entries, last } = whole;
        fc.pre(entries.length > 0 && lacks.slice(0, last.count).includes(true));
        const before = blankSectors(SECTORS);
        const torn = Buffer.from(file);
        for (let index = 0; index < last.count; index++) {
          if (lacks[index] === true) copySector(before, torn, last.from + index, last.from + index);
        }
        expect(readJournal(torn, number).entries).toStrictEqual(entries.slice(0, -1));
      }),
    );
  });

  test("is refused if it lacks a sector of another entry", async () => {
    await fc.assert(
      fc.property(files, fc.nat(), (whole, which) => {
        const { file, number, last } = whole;
        fc.pre(last.from > 0);
        const place = which % last.from;
        copySector(blankSectors(SECTORS), file, place, place);
        expect(() => readJournal(file, number)).toThrow(JournalFault);
      }),
    );
  });

  test("is refused with any bit flipped", async () => {
    await fc.assert(
      fc.property(files, fc.nat(SECTORS * SECTOR_BYTES - 1), fc.nat(7), ({ file, number }, at, bit) => {
        file.writeUInt8(file.readUInt8(at) ^ (1 << bit), at);
        expect(() => readJournal(file, number)).toThrow(
          `sector ${Math.floor(at / SECTOR_BYTES)} does not match its checksum`,
        );
      }),
    );
  });

  test("is refused if a sector was replaced by another", async () => {
    await fc.assert(
      fc.property(files, fc.nat(SECTORS - 1), fc.nat(SECTORS - 1), ({ file, number }, from, to) => {
        fc.pre(from !== to);
        copySector(file, file, from, to);
        expect(() => readJournal(file, number)).toThrow(`has sector ${from} instead of sector ${to}`);
      }),
    );
  });

  test("is refused with zeros, with an incomplete sector at its end, and with a later journal", () => {
    const { file, number } = written([], [Buffer.alloc(700, 7)]);
    const zeros = Buffer.from(file).fill(0, 20 * SECTOR_BYTES);
    expect(() => readJournal(zeros, number)).toThrow("sector 20 does not match its checksum");
    expect(() => readJournal(file.subarray(0, -1), number)).toThrow(JournalFault);
    expect(() => readJournal(file, 1)).toThrow("sector 0 belongs to journal 3");
  });
});

function copySector(from: Buffer, to: Buffer, source: number, target: number): void {
  from.copy(to, target * SECTOR_BYTES, source * SECTOR_BYTES, (source + 1) * SECTOR_BYTES);
}

test("nothing else of the member's memory gets into a sector", () => {
  const used = vi.spyOn(Buffer, "allocUnsafe").mockImplementation((bytes) => Buffer.alloc(bytes, 0xff));
  const sector = sealEntry(1, 0, 1, Buffer.from("a"));
  used.mockRestore();
  expect(sector.subarray(-483)).toEqual(Buffer.alloc(483));
});

test("an interrupted write is left out although whole blocks before its last sector are missing", () => {
  const first = Buffer.from("first");
  const { file, number, last } = written([], [first, Buffer.alloc(8 * SECTOR_BYTES)]);
  const [from, before] = [last.from * SECTOR_BYTES, (last.from + last.count - 1) * SECTOR_BYTES];
  blankSectors(SECTORS).copy(file, from, from, before);
  expect(readJournal(file, number).entries).toStrictEqual([first]);
});

test("sectors are the same in memory that was used before, and if that is too small", async () => {
  await fc.assert(
    fc.property(entry, (held) => {
      const room = Buffer.alloc(2 * SECTOR_BYTES, "x");
      expect(sealEntry(1, 2, 3, held, room)).toEqual(sealEntry(1, 2, 3, held, Buffer.alloc(SECTORS * SECTOR_BYTES)));
    }),
  );
});

test.each([2 ** 32 - 2, 2 ** 32 - 1, 2 ** 32, 2 ** 32 + 1, 2 ** 33 - 3, 2 ** 40])(
  "journal %i is read whole, in a file with the rest of an earlier one",
  (number) => {
    const file = blankSectors(SECTORS);
    append(file, number - 2, [Buffer.alloc(2000, 1)]);
    expect(readJournal(file, number)).toEqual({ entries: [], isTouched: false });
    const entries = [Buffer.alloc(600, 2), Buffer.alloc(1, 3)];
    append(file, number, entries);
    expect(readJournal(file, number)).toEqual({ entries, isTouched: true });
    expect(() => readJournal(file, number + 1)).toThrow(JournalFault);
  },
);
