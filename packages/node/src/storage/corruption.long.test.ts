/** Damaged or changed files and records are refused, and the error names them. */

import { cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { log } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { dataFile, openDatabase } from "./database.ts";
import type { Operation } from "./database.ts";
import { readRecords } from "./file-check.ts";
import { crashed, entryKey, formerFrom, inFolder, layout, open } from "./harness.ts";
import type { Durable } from "./harness.ts";
import type { Storage } from "./storage.ts";
import { journalFile, SECTORS } from "./journal/files.ts";
import { SECTOR_BYTES } from "./journal/sectors.ts";
import { chunkKey, entriesKey, HEAD_KEY, JOURNAL_KEY, MARKER_KEY, seal, SNAPSHOT_KEY } from "./record.ts";

const entries = log.append(log.emptyLog(4), ["five", "six", "seven"]);
const STATE: Durable = { head: { term: 3 }, entries, snapshot: { head: { index: 4 }, chunks: [["a"], ["b"]] } };

const SHARED_KEY = entriesKey({ from: 6, through: 7 });

/** The keys after STATE was written, at first with only one entry. The snapshot's chunks have the numbers 1 and 2, and it has the number 3. */
const records = [
  ["the marker record", MARKER_KEY],
  ["the journal record", JOURNAL_KEY],
  ["the head record", HEAD_KEY],
  ["the snapshot's head record", SNAPSHOT_KEY],
  ["the record of the snapshot's chunk 1", chunkKey(1)],
  ["the record of the snapshot's chunk 2", chunkKey(2)],
  ["the record of the log's entry 5", entryKey(5)],
  ["the record of the log's entries 6 to 7", SHARED_KEY],
] as const;

/** The error of `open` after records were changed in the database. */
async function after(change: (bytesOf: (key: Buffer) => Buffer) => readonly Operation[]): Promise<unknown> {
  let said: unknown = null;
  await inFolder(async (directory) => {
    const storage = await open(directory);
    await storage.write({ ...STATE, entries: log.truncateAfter(entries, 5) });
    await storage.write(STATE);
    await storage.close();
    const found = new Map<string, Buffer>();
    readRecords(directory, ({ bytes, keyAt, dataAt, end }) => {
      found.set(bytes.toString("hex", keyAt, dataAt), Buffer.from(bytes.subarray(dataAt, end)));
    });
    const database = openDatabase(directory, false);
    await database.commit(change((key) => found.get(key.toString("hex")) ?? expect.fail("the record is there")));
    await database.close();
    said = await open(directory).then(
      async (again) => {
        await again.close();
        return again.durable;
      },
      (error: unknown) => error,
    );
    // A refusal releases the directory.
    if (said instanceof Error) await expect(open(directory)).rejects.toThrow(said.message);
  });
  return said;
}

function corruptAt(name: string): unknown {
  return expect.objectContaining({ fault: "corrupt", message: expect.stringContaining(name) as unknown });
}

describe("a record", () => {
  test("that is unchanged is accepted", async () => {
    const rewritten = records.map(([, key]) => key);
    const said = await after((bytesOf) => rewritten.map((key) => ({ type: "put", key, bytes: bytesOf(key) })));
    expect(said).toStrictEqual(STATE);
  });

  test.each(records)("lost: %s", async (name, key) => {
    const missing = key === SHARED_KEY ? "the record of the log's entry 6" : name;
    expect(await after(() => [{ type: "remove", key }])).toEqual(corruptAt(`${missing} is missing`));
  });

  test.each(records)("with any single bit flipped: %s", async (name, key) => {
    for (const from of [0, 4, -1]) {
      const said = await after((bytesOf) => {
        const bytes = Buffer.from(bytesOf(key));
        const at = from < 0 ? bytes.length - 1 : from;
        bytes.writeUInt8(bytes.readUInt8(at) ^ 0x10, at);
        return [{ type: "put", key, bytes }];
      });
      expect(said).toEqual(corruptAt(`${name} does not match its checksum`));
    }
  });

  test.each(records)("without content: %s", async (name, key) => {
    const said = await after(() => [{ type: "put", key, bytes: Buffer.from([0]) }]);
    expect(said).toEqual(corruptAt(`${name} does not match its checksum`));
  });

  test("replaced by another one", async () => {
    const said = await after((bytesOf) => [{ type: "put", key: entryKey(5), bytes: bytesOf(SHARED_KEY) }]);
    expect(said).toEqual(corruptAt("the log's entry 5 does not match its checksum"));
  });

  test("with fewer entries than its key says", async () => {
    const said = await after(() => [{ type: "put", key: SHARED_KEY, bytes: seal(SHARED_KEY, "six") }]);
    expect(said).toEqual(corruptAt("entries 6 to 7 has the right checksum, but can't be decoded"));
  });

  test("of an unknown type", async () => {
    const key = Buffer.from([0x77, 1]);
    const said = await after(() => [{ type: "put", key, bytes: seal(key, 1) }]);
    expect(said).toEqual(corruptAt("a record with the unknown key 7701"));
  });

  test("with the wrong fields", async () => {
    const said = await after(() => [{ type: "put", key: HEAD_KEY, bytes: seal(HEAD_KEY, { head: 1, before: 4 }) }]);
    expect(said).toEqual(corruptAt("the head record is invalid"));
  });
});

describe("records that do not belong together", () => {
  test.each([4, 8])("an entry outside of the log: %s", async (index) => {
    const key = entryKey(index);
    const said = await after(() => [{ type: "put", key, bytes: seal(key, "stray") }]);
    expect(said).toEqual(corruptAt(`there is the record of the log's entry ${index}, but the log goes from 5 to 7`));
  });

  test("an older snapshot's head", async () => {
    const bytes = seal(SNAPSHOT_KEY, { number: 0, head: { index: 4 }, chunks: [1, 2] });
    const said = await after(() => [{ type: "put", key: SNAPSHOT_KEY, bytes }]);
    expect(said).toEqual(corruptAt("the snapshot's head record is number 0, but the head record refers to 3"));
  });

  test("but a chunk in no list was left by a crash", async () => {
    expect(await after(() => [{ type: "put", key: chunkKey(9), bytes: seal(chunkKey(9), 1) }])).toStrictEqual(STATE);
  });
});

/** The head after opening the directory, or the error. */
function headOrError(directory: string): Promise<unknown> {
  return open(directory, { sync: false }).then(
    async (storage) => {
      await storage.close();
      return storage.durable?.head;
    },
    (error: unknown) => error,
  );
}

describe("journals", () => {
  /** The error of `open` after a crash with one write in each of two journals' files, and then `change` to the files. */
  async function afterCrash(change: (first: string, second: string, directory: string) => void): Promise<unknown> {
    let said: unknown = null;
    await inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      // Several of these fill a journal, and none is so large that it goes to the database at once.
      const head = "x".repeat(400_000);
      for (let number = 0; number < 5; number++) await storage.write({ ...STATE, head: { number, head } });
      const copy = crashed(directory, "copy");
      await storage.close();
      expect(readFileSync(journalFile(copy, 2)).readUInt32LE(4)).toBe(2);
      change(journalFile(copy, 1), journalFile(copy, 2), copy);
      said = await headOrError(copy);
    });
    return said;
  }

  test("that are unchanged are read", async () => {
    expect(await afterCrash(() => undefined)).toMatchObject({ number: 4 });
  });

  test.each([
    ["is missing", (_: string, second: string) => rmSync(second)],
    ["has 5000 bytes instead of 2097152", (_: string, second: string) => truncateSync(second, 5000)],
    ["has 0 bytes", (_: string, second: string) => truncateSync(second, 0)],
    ["sector 9 does not match its checksum", (_: string, second: string) => flip(second, 9 * SECTOR_BYTES + 77)],
    ["sector 0 does not match its checksum", (_: string, second: string) => writeFileSync(second, zeros)],
    [
      "sector 0 belongs to journal 1, not to journal 2: is it another file?",
      (first: string, second: string) => renameOver(first, second),
    ],
  ])("%s", async (what, change) => {
    expect(await afterCrash(change)).toEqual(corruptAt(what));
  });

  test("have the data that the database lacks after a failed write of its meta page", () =>
    inFolder(async (directory) => {
      for (const term of [1, 2]) {
        const storage = await open(directory);
        await storage.write({ ...STATE, head: { term } });
        if (term === 2) crashed(directory, "failed");
        await storage.close();
      }
      // LMDB then leaves the new trees, with the page's previous transaction number.
      const bytes = readFileSync(dataFile(directory));
      const numbers = [0, 1].map((page) => page * bytes.readUInt32LE(48) + 152);
      const latest = Math.max(...numbers.map((at) => Number(bytes.readBigUInt64LE(at))));
      const at = numbers.find((of) => Number(bytes.readBigUInt64LE(of)) === latest) ?? 0;
      bytes.writeBigUInt64LE(BigInt(latest - 2), at);
      writeFileSync(dataFile(`${directory}-failed`), bytes);
      expect(await headOrError(`${directory}-failed`)).toEqual({ term: 2 });
      expect(await headOrError(`${directory}-failed`)).toEqual({ term: 2 });
    }));

  test("without their database", async () => {
    const said = await afterCrash((_, __, directory) => rmSync(dataFile(directory)));
    expect(said).toEqual(corruptAt("journal-0 contains data, but its database is missing"));
  });

  test("that are newer than the database, which was restored from a copy", () =>
    inFolder(async (directory) => {
      const storage = await open(directory);
      const copy = crashed(directory, "copy");
      await storage.write(STATE);
      await storage.close();
      const again = await open(directory);
      await again.write({ ...STATE, head: { term: 4 } });
      await again.close();
      const third = await open(directory);
      await third.write({ ...STATE, head: { term: 5 } });
      await third.close();
      cpSync(dataFile(copy), dataFile(directory));
      await expect(open(directory)).rejects.toMatchObject({
        fault: "corrupt",
        message: expect.stringContaining(
          "sector 0 belongs to journal 3, not to journal 1: was the database restored",
        ) as unknown,
      });
    }));

  test("with a second one that began before the end of the first", () =>
    inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      const head = "x".repeat(400_000);
      await storage.write({ ...STATE, head });
      const early = crashed(directory, "early");
      for (let number = 0; number < 5; number++) await storage.write({ ...STATE, head: { number, head } });
      const late = crashed(directory, "late");
      await storage.close();
      cpSync(journalFile(late, 2), journalFile(early, 2));
      await expect(open(early)).rejects.toMatchObject({
        fault: "corrupt",
        message: expect.stringContaining("journal 1 has no end mark, but journal 2 has data") as unknown,
      });
    }));
});

describe("a database that was restored from a copy is refused", () => {
  const large = (text: string): Durable => ({ ...STATE, head: text.repeat(600_000) });

  async function putBack(write: (storage: Storage<Durable>) => Promise<void>): Promise<unknown> {
    let said: unknown = null;
    await inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      await storage.write({ ...STATE, head: "small" });
      const early = crashed(directory, "early");
      await write(storage);
      const late = crashed(directory, "late");
      await storage.close();
      cpSync(dataFile(early), dataFile(late));
      said = await headOrError(late);
    });
    return said;
  }

  test.each([1, 2, 3])("after %s writes that were too large for the journal", async (count) => {
    const said = await putBack(async (storage) => {
      for (const text of "abc".slice(0, count)) await storage.write(large(text));
    });
    expect(said).toEqual(corruptAt("restored from a copy"));
  });

  test("after the journals were filled more than once", async () => {
    const said = await putBack(async (storage) => {
      for (let number = 0; number < 11; number++) await storage.write({ ...STATE, head: `${number}`.repeat(400_000) });
    });
    expect(said).toEqual(corruptAt("restored from a copy"));
  });

  test("from a version without journals", () =>
    inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      await storage.write(STATE);
      await storage.close();
      const former = await formerFrom(directory);
      const copy = crashed(former, "copy");
      const upgraded = await open(former, { sync: false });
      await upgraded.write({ ...STATE, head: { term: 4 } });
      const late = crashed(former, "late");
      await upgraded.close();
      cpSync(dataFile(copy), dataFile(late));
      await expect(open(late)).rejects.toMatchObject(corruptAt("journal-1 contains data") as object);
      expect(readFileSync(journalFile(late, 1)).readUInt32LE(4)).toBe(1);
    }));
});

const zeros = Buffer.alloc(SECTORS * SECTOR_BYTES);

function flip(path: string, at: number): void {
  const bytes = readFileSync(path);
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(path, bytes);
}

/** Copies the first file over the second. */
function renameOver(first: string, second: string): void {
  cpSync(first, second);
}

test("a directory of another layout version is not read", async () => {
  const said = await after(() => [
    { type: "put", key: MARKER_KEY, bytes: seal(MARKER_KEY, { storeVersion: 99, more: true }) },
    { type: "put", key: HEAD_KEY, bytes: Buffer.from("another format") },
  ]);
  expect(said).toMatchObject({ fault: "otherVersion" });
});

test("a state that the layout refuses is corrupt, with the layout's reason, and nothing is changed", () =>
  inFolder(async (folder) => {
    const storage = await open(folder);
    await storage.write(STATE);
    const directory = crashed(folder, "crashed");
    await storage.close();
    const before = readFileSync(dataFile(directory));
    const join = (): never => {
      throw new Error("no such term");
    };
    const opening = open(directory, { layout: { ...layout, join } });
    await expect(opening).rejects.toMatchObject({ fault: "corrupt", message: expect.stringContaining("no such term") });
    expect(readFileSync(dataFile(directory)).equals(before)).toBe(true);
  }));
