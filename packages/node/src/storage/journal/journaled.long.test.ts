/** Acknowledged writes survive a crash, whether they are in a journal or in the database. */

import { constants, readdirSync, readFileSync, readlinkSync, truncateSync, writeFileSync } from "node:fs";
import { log } from "@quorate/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sizeOf } from "../database.ts";
import type { Operation } from "../database.ts";
import { readRecords } from "../file-check.ts";
import { crashed, formerFrom, inFolder, open } from "../harness.ts";
import type { Durable } from "../harness.ts";
import { HEAD_KEY, nameOf, seal, SNAPSHOT_KEY } from "../record.ts";
import { journalFile, SECTORS } from "./files.ts";
import { JournaledDatabase } from "./journaled.ts";
import { encodeOperations } from "./operations.ts";
import { readJournals } from "./read.ts";
import { SECTOR_BYTES, sectorsFor } from "./sectors.ts";

const EMPTY: Durable = { head: 0, entries: log.emptyLog(), snapshot: null };
const JOURNAL_BYTES = SECTORS * SECTOR_BYTES;
const WRITING = constants.O_WRONLY | constants.O_RDWR;

function grown(state: Durable, bytes: number): Durable {
  const index = log.lastIndex(state.entries) + 1;
  return { ...state, head: index, entries: log.append(state.entries, [`${index} ${"x".repeat(bytes)}`]) };
}

async function durableOf(directory: string): Promise<Durable | null> {
  const storage = await open(directory, { sync: false });
  await storage.close();
  return storage.durable;
}

/** The types of the records in the database alone. */
function recordsIn(directory: string): readonly string[] {
  const names: string[] = [];
  readRecords(directory, (cell) => names.push(nameOf(cell).type));
  return names;
}

describe("after a crash", () => {
  test("all acknowledged writes are there, over many journals", async () => {
    // From less than a sector to more than a journal accepts. Larger writes go to the database at once.
    const bytes = fc.oneof(fc.nat(500), fc.nat(100_000), fc.nat(1_500_000));
    const steps = fc.array(fc.record({ bytes, drops: fc.nat(3), crashes: fc.nat(3).map((n) => n === 0) }), {
      minLength: 1,
      maxLength: 25,
    });
    const property = fc.property(steps, (sequence) =>
      inFolder(async (directory) => {
        let storage = await open(directory, { sync: false });
        let state = EMPTY;
        let where = directory;
        for (const [number, step] of sequence.entries()) {
          state = grown(state, step.bytes);
          if (step.drops === 0) state = { ...state, entries: log.dropThrough(state.entries, state.entries.before + 1) };
          if (step.drops === 1) state = { ...state, entries: log.truncateAfter(state.entries, state.entries.before) };
          await storage.write(state);
          if (!step.crashes) continue;
          const copy = crashed(where, `${number}`);
          await storage.close();
          expect(await durableOf(copy)).toStrictEqual(state);
          where = copy;
          storage = await open(where, { sync: false });
          state = storage.durable ?? expect.fail("there should be a state");
        }
        await storage.close();
        expect(await durableOf(where)).toStrictEqual(state);
      }),
    );
    await fc.assert(property, { numRuns: 25, plugins: [fc.interruptAfterTimeLimit(40_000)] });
  });

  test("small writes are only in the journal until it is full, and then in the database", () =>
    inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      let state = EMPTY;
      await storage.write((state = grown(state, 10)));
      expect(recordsIn(crashed(directory, "a"))).toEqual(["marker", "journal"]);
      for (let written = 0; written < 2 * JOURNAL_BYTES; written += 100_000) {
        await storage.write((state = grown(state, 100_000)));
      }
      // The first journal's file is only used again when the database contains its data.
      expect(recordsIn(crashed(directory, "b")).filter((type) => type === "entries").length).toBeGreaterThan(15);
      expect(await durableOf(crashed(directory, "c"))).toStrictEqual(state);
      await storage.close();
      expect(recordsIn(directory)).toHaveLength(3 + log.lastIndex(state.entries));
    }));

  test.each([
    { name: "a long journal has ended", bytes: JOURNAL_BYTES / 8, ends: true },
    { name: "a short journal has continued", bytes: JOURNAL_BYTES / 32, ends: false },
  ])("$name when writes paused, and nothing is lost", ({ bytes, ends }) =>
    inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      const hasEnded = (): boolean => readJournals(directory, 1).next === 3;
      const paused = grown(EMPTY, bytes);
      await storage.write(paused);
      expect(hasEnded()).toBe(false);
      await storage.settle(1);
      expect(hasEnded()).toBe(ends);
      await expect.poll(() => recordsIn(crashed(directory, "a")).includes("entries")).toBe(ends);
      expect(await durableOf(crashed(directory, "b"))).toStrictEqual(paused);
      const later = grown(paused, 10);
      await storage.write(later);
      expect(await durableOf(crashed(directory, "c"))).toStrictEqual(later);
      await storage.close();
    }),
  );

  test.each([
    { entries: 400, writes: 1 },
    { entries: 1_200, writes: 3 },
  ])("a long journal has ended once the $entries entries of a cut were removed", ({ entries, writes }) =>
    inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      let state = EMPTY;
      for (let count = 0; count < entries; count++) state = grown(state, 400);
      await storage.write(state);
      state = { ...state, entries: log.dropThrough(state.entries, entries) };
      for (let count = 0; count < writes; count++) {
        expect(readJournals(directory, 1).next).toBe(2);
        await storage.write((state = grown(state, 10)));
      }
      expect(readJournals(directory, 1).next).toBe(3);
      await expect.poll(() => recordsIn(crashed(directory, "a"))).toContain("entries");
      expect(await durableOf(crashed(directory, "b"))).toStrictEqual(state);
      await storage.close();
    }),
  );

  test("a partial write is ignored, and the next one replaces it", () =>
    inFolder(async (directory) => {
      const storage = await open(directory, { sync: false });
      const before = grown(EMPTY, 10);
      const after = grown(before, 3000);
      await storage.write(before);
      const earlier = crashed(directory, "earlier");
      await storage.write(after);
      const later = crashed(directory, "later");
      await storage.close();
      // The first few sectors of the second entry are unchanged.
      const bytes = readJournalBytes(earlier);
      const torn = readJournalBytes(later);
      bytes.copy(torn, SECTOR_BYTES, SECTOR_BYTES, 3 * SECTOR_BYTES);
      writeFileSync(journalFile(later, 1), torn);
      expect(readJournals(later, 1)).toMatchObject({ number: 1, next: 2 });
      expect(await durableOf(later)).toStrictEqual(before);
      const again = await open(later, { sync: false });
      await again.write(after);
      const copy = crashed(later, "copy");
      await again.close();
      expect(await durableOf(copy)).toStrictEqual(after);
    }));

  test("if nothing was written since, the journal continues", () =>
    inFolder(async (directory) => {
      await (await open(directory, { sync: false })).close();
      expect(readJournals(directory, 1)).toEqual({ number: 1, next: 1, operations: [] });
      const size = sizeOf(directory);
      for (let round = 0; round < 5; round++) await (await open(directory, { sync: false })).close();
      expect(readJournals(directory, 1)).toEqual({ number: 1, next: 1, operations: [] });
      expect(sizeOf(directory)).toBe(size);
    }));

  test("before a new directory's first record was written, it is created again", () =>
    inFolder(async (directory) => {
      await (await open(directory, { sync: false })).close();
      const journal = readJournalBytes(directory);
      // The journals' files are created first, and the crash may leave any part of them.
      writeFileSync(`${directory}/data.mdb`, "");
      truncateSync(journalFile(directory, 1), 700);
      writeFileSync(journalFile(directory, 0), Buffer.alloc(3000));
      const storage = await open(directory, { sync: false });
      expect(storage.durable).toBeNull();
      await storage.close();
      expect(readJournalBytes(directory).equals(journal)).toBe(true);
    }));
});

test("a directory without journals is read, and has them from then on", () =>
  inFolder(async (directory) => {
    const storage = await open(directory, { sync: false });
    const state = grown(grown(EMPTY, 10), 20);
    await storage.write(state);
    await storage.close();
    const former = await formerFrom(directory);
    expect(await durableOf(former)).toStrictEqual(state);
    expect(recordsIn(former).slice(0, 2)).toEqual(["marker", "journal"]);
    expect(await durableOf(former)).toStrictEqual(state);
  }));

test("if a transfer to the database fails, later writes fail, and the data stay in the journal", () =>
  inFolder(async (directory) => {
    await (await open(directory, { sync: false })).close();
    const taken: (readonly Operation[])[] = [];
    let isFull = false;
    const database = {
      commit(operations: readonly Operation[]) {
        if (isFull) return Promise.reject(new Error("no room"));
        taken.push(operations);
        return Promise.resolve();
      },
      close: () => Promise.resolve(),
    };
    const journals = readJournals(directory, 1);
    const journaled = await JournaledDatabase.open(directory, database, false, journals, []);
    expect(taken).toEqual([]);
    const key = Buffer.from([1]);
    const put = (text: string): Operation[] => [{ type: "put", key, bytes: Buffer.from(text.repeat(200_000)) }];
    isFull = true;
    let acknowledged = "";
    const writing = (async () => {
      for (const text of "abcdefghijklmnopqrstuvwxyz") {
        await journaled.commit(put(text));
        acknowledged = text;
      }
    })();
    await expect(writing).rejects.toThrow("no room");
    await expect(journaled.commit(put("z"))).rejects.toThrow("no room");
    await journaled.close();
    await journaled.commit([]);
    expect(acknowledged).not.toBe("");
    expect(readJournals(directory, 1).operations).toStrictEqual(put(acknowledged));
  }));

test("if a transfer to the database fails and no later write reports it, closing does", () =>
  inFolder(async (directory) => {
    await (await open(directory, { sync: false })).close();
    const database = {
      commit: () => Promise.reject(new Error("no room")),
      close: () => Promise.resolve(),
    };
    const journaled = await JournaledDatabase.open(directory, database, false, readJournals(directory, 1), []);
    const put = (number: number): Operation[] => {
      return [{ type: "put", key: Buffer.from([number]), bytes: Buffer.alloc(300_000, number) }];
    };
    // The last of these begins the second journal, while the first is being transferred to the database.
    for (let number = 0; number < 7; number++) await journaled.commit(put(number));
    await expect(journaled.close()).rejects.toThrow("no room");
    expect(readJournals(directory, 1).operations).toHaveLength(7);
  }));

test.runIf(process.platform === "linux")(
  "no write to a journal returns before it is on the disk, unless `sync` is off",
  () =>
    inFolder(async (directory) => {
      for (const sync of [true, false]) {
        const storage = await open(directory, { sync });
        const flags = readdirSync("/proc/self/fd").flatMap((descriptor) => {
          try {
            if (!readlinkSync(`/proc/self/fd/${descriptor}`).startsWith(`${directory}/journal-`)) return [];
            return [/^flags:\s+([0-7]+)$/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, "utf8"))?.[1] ?? ""];
          } catch {
            // A file that has been closed in the meantime.
            return [];
          }
        });
        // The files are also open for reading, to notice if they are deleted.
        const ofWriters = flags.map((octal) => parseInt(octal, 8)).filter((bits) => (bits & WRITING) !== 0);
        expect(ofWriters.map((bits) => (bits & constants.O_DSYNC) !== 0)).toEqual([sync, sync]);
        await storage.close();
      }
    }),
);

test("a journal's file is not used again before the database contains its data", () =>
  inFolder(async (directory) => {
    await (await open(directory, { sync: false })).close();
    const transfers: (() => void)[] = [];
    const database = {
      commit: () => new Promise<void>((resolve) => void transfers.push(resolve)),
      close: () => Promise.resolve(),
    };
    const journaled = await JournaledDatabase.open(directory, database, false, readJournals(directory, 1), []);
    const bytes = 100_000;
    const operationsOf = (number: number): Operation[] => {
      return [{ type: "put", key: Buffer.from([number]), bytes: Buffer.alloc(bytes, number) }];
    };
    const fitting = Math.floor((SECTORS - 1) / sectorsFor(encodeOperations(operationsOf(0)).length));
    let acknowledged = 0;
    const writing = (async () => {
      for (let number = 1; number <= 200 && transfers.length < 2; number++) {
        await journaled.commit(operationsOf(number));
        acknowledged = number;
      }
    })();
    // Writing continues until the second file is full, and then waits.
    await expect.poll(() => acknowledged).toBe(2 * fitting);
    expect(transfers).toHaveLength(1);
    expect(readJournals(directory, 1).operations).toHaveLength(acknowledged);
    transfers[0]?.();
    await writing;
    expect(acknowledged).toBe(2 * fitting + 1);
    transfers[1]?.();
    const closing = journaled.close();
    await expect.poll(() => transfers.length).toBe(3);
    transfers[2]?.();
    await closing;
  }));

test("the list of a large snapshot waits for the journal alone, not for the database", () =>
  inFolder(async (directory) => {
    await (await open(directory, { sync: false })).close();
    let transfers = 0;
    const database = {
      commit() {
        transfers += 1;
        return Promise.resolve();
      },
      close: () => Promise.resolve(),
    };
    const journaled = await JournaledDatabase.open(directory, database, false, readJournals(directory, 1), []);
    const chunks = Array.from({ length: 200_000 }, (_, at) => 1_000_000 + at);
    const bytes = seal(SNAPSHOT_KEY, { number: 1, chunks });
    await journaled.commit([{ type: "put", key: SNAPSHOT_KEY, bytes }]);
    expect(transfers).toBe(0);
    const [found] = readJournals(directory, 1).operations;
    expect(found?.type === "put" && found.bytes.equals(bytes)).toBe(true);
    // Other data of that size are not written twice.
    await journaled.commit([{ type: "put", key: HEAD_KEY, bytes }]);
    expect(transfers).toBe(1);
    await journaled.close();
  }));

/** The second file is that of journal 1. */
function readJournalBytes(directory: string): Buffer {
  return Buffer.from(readFileSync(journalFile(directory, 1)));
}
