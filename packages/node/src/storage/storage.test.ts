/** Reopening a directory returns the last state written, whatever was written before. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { log } from "@quorate/core";
import type { Log, Plain } from "@quorate/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { readContents } from "./contents.ts";
import { openDatabase } from "./database.ts";
import { crashed, entryKey, inFolder, layout, open, pageOf } from "./harness.ts";
import type { Durable } from "./harness.ts";
import { HEAD_KEY, MARKER_KEY, seal } from "./record.ts";

type Change =
  | { readonly type: "append"; readonly entries: readonly Plain[] }
  | { readonly type: "truncate" | "compact"; readonly by: number }
  | { readonly type: "head"; readonly head: Plain }
  | { readonly type: "snapshot"; readonly keep: readonly boolean[]; readonly chunks: readonly Plain[] }
  | { readonly type: "install"; readonly by: number; readonly chunks: readonly Plain[] }
  | { readonly type: "unshare" | "noSnapshot" };

const strings = fc.oneof(
  fc.string(),
  fc.string({ unit: "binary" }),
  fc.constantFrom("\ud800", "a\udfff", "ÿ\0", "__proto__"),
);
const leaves = fc.oneof(
  fc.constantFrom<Plain[]>(
    null,
    true,
    false,
    0,
    63,
    64,
    -1,
    2 ** 53 - 1,
    1 - 2 ** 53,
    2 ** 31,
    2 ** 32,
    -(2 ** 31) - 1,
  ),
  fc.maxSafeInteger(),
  strings,
  fc.uint8Array().map((bytes): Plain => Uint8Array.from(bytes)),
);
const { plain } = fc.letrec<{ plain: Plain }>((tie) => ({
  plain: fc.oneof(
    { maxDepth: 3 },
    leaves,
    fc.array(tie("plain"), { maxLength: 4 }),
    fc.dictionary(strings, tie("plain"), { maxKeys: 4, noNullPrototype: true }),
  ),
}));

const chunks = fc.array(plain, { maxLength: 4 });
const change: fc.Arbitrary<Change> = fc.oneof(
  fc.record({ type: fc.constant("append"), entries: fc.array(plain, { maxLength: 40 }) }),
  fc.record({ type: fc.constantFrom("truncate", "compact"), by: fc.nat(50) }),
  fc.record({ type: fc.constant("head"), head: plain }),
  fc.record({ type: fc.constant("snapshot"), keep: fc.array(fc.boolean(), { maxLength: 8 }), chunks }),
  fc.record({ type: fc.constant("install"), by: fc.nat(1000), chunks }),
  fc.record({ type: fc.constantFrom("unshare", "noSnapshot") }),
);

function apply(state: Durable, next: Change): Durable {
  const { entries } = state;
  switch (next.type) {
    case "append":
      return { ...state, entries: log.append(entries, next.entries) };
    case "truncate":
      return {
        ...state,
        entries: log.truncateAfter(entries, Math.max(entries.before, log.lastIndex(entries) - next.by)),
      };
    case "compact":
      return { ...state, entries: log.dropThrough(entries, entries.before + next.by) };
    case "head":
      return { ...state, head: next.head };
    case "snapshot": {
      const kept = (state.snapshot?.chunks ?? []).filter((_, at) => next.keep[at] ?? false);
      return { ...state, snapshot: { head: next.keep, chunks: [...kept, ...next.chunks] } };
    }
    case "install":
      // A log that shares nothing with the previous one, and may begin before it.
      return { ...state, entries: log.emptyLog(next.by), snapshot: { head: next.by, chunks: next.chunks } };
    case "unshare":
      return { ...state, entries: copied(entries) };
    case "noSnapshot":
      return { ...state, snapshot: null };
  }
}

function copied(entries: Log<Plain>): Log<Plain> {
  const all = log.slice(entries, log.firstIndex(entries), log.lastIndex(entries));
  return log.append(log.emptyLog(entries.before), structuredClone(all));
}

const INITIAL: Durable = { head: null, entries: log.emptyLog(), snapshot: null };

describe("after any changes", () => {
  test("a reopened storage holds the last state written, and nothing else", async () => {
    const steps = fc.array(fc.record({ change, reopens: fc.boolean() }), { minLength: 1, maxLength: 12 });
    const property = fc.property(steps, (sequence) =>
      inFolder(async (directory) => {
        let storage = await open(directory, { sync: false });
        expect(storage.durable).toBeNull();
        let state = INITIAL;
        for (const { change: next, reopens } of sequence) {
          state = apply(state, next);
          await storage.write(state);
          if (!reopens) continue;
          await storage.close();
          storage = await open(directory, { sync: false });
          expect(storage.durable).toStrictEqual(state);
          // Continues with the state that was read, since storage relies on what it believes to be on disk.
          state = storage.durable ?? INITIAL;
        }
        await storage.close();
        const last = await open(directory, { sync: false });
        await last.close();
        expect(last.durable).toStrictEqual(state);
      }),
    );
    await fc.assert(property, { numRuns: 60, plugins: [fc.interruptAfterTimeLimit(30_000)] });
  });
});

describe("a write", () => {
  test("without changes does not grow the file", () =>
    inFolder(async (directory) => {
      const storage = await open(directory);
      await storage.write({ ...INITIAL, head: { term: 1 } });
      const size = storage.size();
      for (let i = 0; i < 50; i++) await storage.write({ ...INITIAL, head: { term: 1 } });
      expect(storage.size()).toBe(size);
      await storage.close();
    }));

  test("of the latest of several states resolves the promises of all", () =>
    inFolder(async (directory) => {
      const storage = await open(directory);
      const states = Array.from({ length: 20 }, (_, term) => ({ ...INITIAL, head: { term } }));
      await Promise.all(states.map((state) => storage.write(state)));
      await storage.close();
      const again = await open(directory);
      expect(again.durable?.head).toEqual({ term: 19 });
      await again.close();
    }));

  test("of a snapshot that shares chunks with the last one writes only the others", () =>
    inFolder(async (directory) => {
      const big = Array.from({ length: 64 }, (_, at) => ({ at, bytes: "x".repeat(64 * 1024) }));
      const storage = await open(directory, { sync: false });
      await storage.write({ ...INITIAL, snapshot: { head: 0, chunks: big } });
      const size = storage.size();
      for (let at = 1; at <= 20; at++) {
        await storage.write({ ...INITIAL, snapshot: { head: at, chunks: [...big, { at }] } });
      }
      // If the old chunks had been written again, the size would have doubled.
      expect(storage.size()).toBeLessThan(size * 1.1);
      await storage.close();
    }));

  test("after the storage is closed is refused", () =>
    inFolder(async (directory) => {
      const storage = await open(directory);
      await storage.close();
      await expect(storage.write(INITIAL)).rejects.toThrow("closed");
    }));

  test("of values that are not plain is refused", () =>
    inFolder(async (directory) => {
      const storage = await open(directory);
      await expect(storage.write({ ...INITIAL, head: { x: 0.5 } })).rejects.toThrow("0.5 is not a safe integer");
      await storage.close();
    }));
});

describe("a directory", () => {
  test("can be open only once at a time, and again after it was closed", () =>
    inFolder(async (directory) => {
      const storage = await open(directory);
      await expect(open(directory)).rejects.toMatchObject({ fault: "locked" });
      await Promise.all([storage.close(), storage.close()]);
      await (await open(directory)).close();
    }));

  test("belongs to one member, cluster and format", () =>
    inFolder(async (directory) => {
      await (await open(directory)).close();
      const otherCluster = { identity: { clusterId: "c2", memberId: "m1" } };
      const otherMember = { identity: { clusterId: "c1", memberId: "m2" } };
      const otherFormat = { layout: { ...layout, format: "test/2" } };
      await expect(open(directory, otherCluster)).rejects.toMatchObject({ fault: "otherCluster" });
      await expect(open(directory, otherMember)).rejects.toMatchObject({ fault: "otherMember" });
      await expect(open(directory, otherFormat)).rejects.toMatchObject({ fault: "otherFormat" });
      await (await open(directory)).close();
    }));

  test("of an earlier format is read and converted to the current one", () =>
    inFolder(async (directory) => {
      const earlier = { layout: { ...layout, format: "test/0", earlierFormats: [] } };
      const storage = await open(directory, earlier);
      await storage.write({ ...INITIAL, head: { term: 7 } });
      await storage.close();
      const later = await open(directory);
      expect(later.durable?.head).toEqual({ term: 7 });
      await later.close();
      await expect(open(directory, earlier)).rejects.toMatchObject({
        fault: "otherFormat",
        message: expect.stringContaining("was written in the format test/1, but this version reads test/0.") as unknown,
      });
      const again = await open(directory);
      expect(again.durable?.head).toEqual({ term: 7 });
      await again.close();
    }));

  test("with a record for each entry, also for obsolete ones, is read and continued in the current layout", () =>
    inFolder(async (directory) => {
      await (await open(directory)).close();
      const marker = { storeVersion: 5, format: "test/1", clusterId: "c1", memberId: "m1" };
      const head = { head: null, before: 3, lastIndex: 6, snapshot: null, committed: 0, oldest: 2 };
      const put = (key: Buffer, value: Plain) => ({ type: "put", key, bytes: seal(key, value) }) as const;
      const database = openDatabase(directory, false);
      const entries = [2, 3, 4, 5, 6].map((index) => put(entryKey(index), index));
      await database.commit([put(MARKER_KEY, marker), put(HEAD_KEY, head), ...entries]);
      await database.close();
      const storage = await open(directory);
      const found = storage.durable ?? expect.unreachable();
      expect(found).toStrictEqual({ ...INITIAL, entries: log.append(log.emptyLog(3), [4, 5, 6]) });
      const later = { ...found, entries: log.append(log.truncateAfter(found.entries, 5), ["six", "seven"]) };
      await storage.write(later);
      await storage.close();
      const { marker: now, written } = readContents(directory) ?? expect.unreachable();
      expect([now.storeVersion, written?.log.entries]).toStrictEqual([6, later.entries]);
      const spans = [
        { from: 4, through: 4 },
        { from: 5, through: 5 },
        { from: 6, through: 7 },
      ];
      expect(written?.log.records).toEqual(log.append(log.emptyLog(), spans));
    }));

  test("with a record that begins before the log keeps its format", () =>
    inFolder(async (directory) => {
      await (await open(directory)).close();
      const head = { head: null, before: 3, lastIndex: 4, snapshot: null, committed: 0, oldest: 2 };
      // The entries { a: 2 }, { a: 3 } and { a: 4 }, after their checksum.
      const [key, body] = [
        Buffer.from("50000000000000000203", "hex"),
        Buffer.from("0901008161420901014309010144", "hex"),
      ];
      const bytes = Buffer.concat([Buffer.alloc(4), body]);
      bytes.writeUInt32LE(crc32(Buffer.concat([key, body])));
      const database = openDatabase(directory, false);
      await database.commit([
        { type: "put", key: HEAD_KEY, bytes: seal(HEAD_KEY, head) },
        { type: "put", key, bytes },
      ]);
      await database.close();
      const storage = await open(directory);
      await storage.close();
      expect(storage.durable?.entries).toStrictEqual(log.append(log.emptyLog(3), [{ a: 4 }]));
    }));

  test("that can't be created is unusable", () =>
    inFolder(async (directory) => {
      writeFileSync(directory, "a file instead of a directory");
      await expect(open(directory)).rejects.toMatchObject({ fault: "unusable" });
      await expect(open(join(directory, "below"))).rejects.toMatchObject({ fault: "unusable" });
    }));
});

test("a write does not mark entries as committed that only a later state has", async () => {
  await inFolder(async (directory) => {
    const storage = await open(directory);
    const state = (entry: string): Durable => ({
      head: entry,
      entries: log.append(log.emptyLog<Plain>(), [entry]),
      snapshot: { head: null, chunks: [pageOf(entry, 1)] },
    });
    const first = storage.write(state("old"), 0);
    const second = storage.write(state("new"), 1);
    await first;
    const copy = await open(crashed(directory, "copy"));
    expect([copy.durable?.head, copy.committed]).toEqual(["old", 0]);
    await Promise.all([copy.close(), second]);
    await storage.close();
  });
});
