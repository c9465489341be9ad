/** The check must accept every file that LMDB writes: otherwise a member with sound data would not start. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { dataFile, openDatabase } from "./database.ts";
import type { Operation } from "./database.ts";
import { readRecords } from "./file-check.ts";
import { entryKey, inFolder, randomFrom, seedOfRun } from "./harness.ts";
import { PAGE_HEADER } from "./page-file.ts";

const TRANSACTIONS = Number(process.env["QUORATE_TRANSACTIONS"] ?? 150);
const seed = seedOfRun();

const put = (key: number, size: number): Operation => ({
  type: "put",
  key: entryKey(key),
  bytes: Buffer.alloc(size, key + size),
});
const remove = (key: number): Operation => ({ type: "remove", key: entryKey(key) });
const summaryOf = (value: Buffer): string => `${value.length} ${value[0]} ${value.at(-1)}`;

/** Commits each transaction, and compares what the check reads afterwards with what was written. */
function checkAfterEach(transactions: Iterable<readonly Operation[]>): Promise<void> {
  return inFolder(async (directory) => {
    mkdirSync(directory);
    const database = openDatabase(directory, false);
    const written = new Map<string, string>();
    try {
      for (const operations of transactions) {
        // As in a member, a reader keeps LMDB from using some free pages.
        database.read(entryKey(0));
        await database.commit(operations);
        for (const operation of operations) {
          const key = operation.key.toString("hex");
          if (operation.type === "put") written.set(key, summaryOf(operation.bytes));
          else written.delete(key);
        }
        const read: string[] = [];
        readRecords(directory, ({ bytes, keyAt, dataAt, end }) => {
          read.push(`${bytes.toString("hex", keyAt, dataAt)} ${summaryOf(bytes.subarray(dataAt, end))}`);
        });
        const expected = Array.from(written, (record) => record.join(" "));
        expect(read.join("\n")).toBe(expected.sort().join("\n"));
      }
    } finally {
      await database.close();
    }
  });
}

test.each([24, 5_000])("a large value that its own transaction replaces with %i bytes keeps its pages", (size) =>
  checkAfterEach([[put(1, 130_000), put(1, size)], [put(2, 10)], [remove(1)]]),
);

/** The bytes of a new database with one record. */
async function fileWith(directory: string, record: Operation) {
  mkdirSync(directory);
  const database = openDatabase(directory, false);
  await database.commit([record]);
  await database.close();
  const file = readFileSync(dataFile(directory));
  return { file, pageSize: file.readUInt32LE(PAGE_HEADER + 24) };
}

test("a value that is one byte longer than its pages is refused", () =>
  inFolder(async (directory) => {
    const { file, pageSize } = await fileWith(directory, put(1, 130_000));
    const room = Math.ceil((PAGE_HEADER + 130_000) / pageSize) * pageSize - PAGE_HEADER;
    const checkWith = (size: number) => () => {
      // A value's size stands eight bytes before its key.
      file.writeUInt32LE(size, file.indexOf(entryKey(1)) - 8);
      writeFileSync(dataFile(directory), file);
      readRecords(directory, () => {});
    };
    expect(checkWith(room)).not.toThrow();
    expect(checkWith(room + 1)).toThrow(`has ${room + 1} bytes in`);
  }));

test.each([0x4000, 0x8000])("a page with the flag %i, which keeps LMDB from writing it, is refused", (flag) =>
  inFolder(async (directory) => {
    const { file, pageSize } = await fileWith(directory, put(1, 10));
    const flagsAt = Math.floor(file.lastIndexOf(entryKey(1)) / pageSize) * pageSize + 18;
    file.writeUInt16LE(file.readUInt16LE(flagsAt) | flag, flagsAt);
    writeFileSync(dataFile(directory), file);
    expect(() => readRecords(directory, () => {})).toThrow("is of another kind");
  }),
);

test.each([
  [0, 28, 0x2000, "calls the file encrypted"],
  [1, 28, 0x2000, "calls the file encrypted"],
  [1, 28, 0x04, "the tree of free pages has the flags"],
  [1, 28, 0x08, "the tree of free pages has the flags"],
  [1, 76, 0x02, "the tree of records has the flags"],
])("meta page %i is refused if the flags at %i differ by %i", (page, at, flag, complaint) =>
  inFolder(async (directory) => {
    const { file, pageSize } = await fileWith(directory, put(1, 10));
    const flagsAt = page * pageSize + PAGE_HEADER + at;
    file.writeUInt16LE(file.readUInt16LE(flagsAt) ^ flag, flagsAt);
    writeFileSync(dataFile(directory), file);
    expect(() => readRecords(directory, () => {})).toThrow(complaint);
  }),
);

test(`random transactions (QUORATE_SEED=${seed} QUORATE_TRANSACTIONS=${TRANSACTIONS})`, () => {
  const random = randomFrom(seed);
  const sizeOf = (): number => 1 + random([30, 30, 300, 300, 300, 2_100, 9_000, 70_000][random(8)] ?? 1);
  /** Some keys in a row, or far apart. Several of these in one transaction often meet. */
  const some = (): readonly Operation[] => {
    const [first, step, isPut] = [random(3_000), [0, 1, 1, 37][random(4)] ?? 1, random(2) === 0];
    const keys = Array.from({ length: 1 + random([3, 30, isPut ? 300 : 3_000][random(3)] ?? 1) }, (_, at) => at);
    return keys.map((at) => (first + at * step) % 3_000).map((key) => (isPut ? put(key, sizeOf()) : remove(key)));
  };
  function* transactions(): Generator<readonly Operation[]> {
    for (let count = 0; count < TRANSACTIONS; count++) yield Array.from({ length: 1 + random(5) }, some).flat();
  }
  return checkAfterEach(transactions());
});
