/** Pages on the disk: saved pages can be read again, they are removed from memory, and unused ones from the disk. */

import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { log } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, test, vi } from "vitest";
import { useSlowClock } from "../api/testing/slow-clock.ts";
import { contentOf } from "../store/index.ts";
import { innerOf, leafOf } from "../store/tree/node.ts";
import type { Leaf, Order, Tree } from "../store/tree/node.ts";
import { entriesBefore, entriesFrom } from "../store/tree/read.ts";
import { isDecoded } from "../codec.ts";
import { Page, runAt } from "../pages/page.ts";
import type { PlainPage } from "../pages/page.ts";
import { crashed, inFolder, open } from "./harness.ts";
import type { Durable } from "./harness.ts";
import { readContents } from "./contents.ts";
import { PageStore } from "./page-store.ts";

const STATE: Durable = { head: 1, entries: log.append(log.emptyLog<Plain>(), ["a", "b", "c"]), snapshot: null };

function page(name: string, count = 20): PlainPage {
  const entries = Array.from({ length: count }, (_, at) => `${name} ${at} ${"x".repeat(100)}`);
  return Page.of([`${name} 0`], [entries], count, 100 * count);
}

function pages(name: string, count: number): readonly PlainPage[] {
  return Array.from({ length: count }, (_, at) => page(`${name}/${at}`));
}

function isInMemory(chunk: unknown): boolean {
  return chunk instanceof Page && chunk.stored !== null && "runs" in chunk.stored && chunk.stored.runs !== null;
}

/** Numbers that count as half a mebibyte each. */
const BY_NUMBER: Order<Plain, number> = {
  keyOf: Number,
  compare: (a, b) => a - b,
  boundOf: (key) => key,
  bytesOf: () => 512 * 1024,
};

/** The number of pages in a directory, which may be open, and of other chunks that are in no list. */
function countsIn(directory: string, name: string): readonly [pages: number, others: number] {
  const contents = readContents(crashed(directory, name));
  return [contents?.pages.size ?? 0, contents?.unlistedChunks.length ?? 0];
}

test("a checkpoint can be read again, whatever the size of the cache", () =>
  inFolder(async (directory) => {
    const chunks = ["head", ...pages("a", 50), { tail: true }];
    const content = chunks.map(contentOf);
    const storage = await open(directory, { cacheBytes: () => 10_000 });
    await storage.write(STATE);
    expect(storage.checkpoint).toBe(null);
    await storage.save({ applied: 2, chunks });
    expect(chunks.map(contentOf)).toEqual(content);
    // The later of two checkpoints that share pages counts.
    await storage.save({ applied: 3, chunks: [...chunks, page("b")] });
    const copy = crashed(directory, "copy");
    await storage.close();
    for (const of of [directory, copy]) {
      const again = await open(of, { cacheBytes: () => 10_000 });
      expect(again.checkpoint?.applied).toBe(3);
      expect(again.checkpoint?.chunks.map(contentOf)).toEqual([...content, contentOf(page("b"))]);
      expect(again.durable).toStrictEqual(STATE);
      await again.close();
    }
  }));

test("a page that is seldom read leaves memory once it is on the disk, and has the same fields when it is found there", () =>
  inFolder(async (directory) => {
    const chunks = [page("a"), Page.of<Plain, Plain>(["b"], [["b", "c"]], 2, 20, true)];
    const storage = await open(directory);
    await storage.write(STATE);
    await storage.save({ applied: 2, chunks });
    const [kept, left] = chunks.map((of) => (of instanceof Page ? of.stored : null));
    expect(kept).not.toMatchObject({ runs: null });
    expect(left).toMatchObject({ runs: null });
    expect(chunks.map(contentOf)[1]).toEqual([["b", "c"]]);
    expect(left).toMatchObject({ runs: null });
    await storage.close();
    const again = await open(directory);
    expect(again.checkpoint?.chunks.map((found) => JSON.stringify(found))).toEqual(
      chunks.map((of) => JSON.stringify(of)),
    );
    await again.close();
  }));

test("a page leaves memory once a changed one takes its place, also while it is written, and can still be read", () =>
  inFolder(async (directory) => {
    const [before, during, kept] = [page("a"), page("b"), page("c")];
    const chunks = [before, during, kept];
    const content = chunks.map(contentOf);
    const storage = await open(directory);
    await storage.write(STATE);
    const storing = storage.storeChunks(chunks);
    if (during instanceof Page) during.onReplaced();
    await storing;
    if (before instanceof Page) before.onReplaced();
    const inMemory = chunks.map(
      (of) => of instanceof Page && of.stored !== null && "runs" in of.stored && of.stored.runs,
    );
    expect(inMemory).toEqual([null, null, content[2]]);
    expect(chunks.map(contentOf)).toEqual(content);
    await storage.close();
  }));

test("other work runs while pages are encoded, however few bytes they have", () =>
  inFolder(async (directory) => {
    const storage = await open(directory);
    await storage.write(STATE);
    let turns = 0;
    const encodedIn = new Set<number>();
    const chunks = pages("a", 10);
    for (const chunk of chunks as readonly Page<Plain, Plain>[]) {
      const { parts } = chunk;
      // The first look at a page's entries is for encoding them.
      vi.spyOn(chunk, "parts", "get").mockImplementationOnce(() => (encodedIn.add(turns), parts));
    }
    useSlowClock();
    let isStored = false;
    const storing = storage.storeChunks(chunks).finally(() => (isStored = true));
    for (; !isStored; turns++) await turn();
    await storing;
    expect(encodedIn.size).toBe(10);
    await storage.close();
  }));

test("written pages take only a part of the cache, and those that are read all of it", () =>
  inFolder(async (directory) => {
    const chunks = pages("a", 100);
    const storage = await open(directory, { cacheBytes: () => 400_000 });
    await storage.write(STATE);
    await storage.storeChunks(chunks);
    expect(chunks.filter(isInMemory)).toHaveLength(13);
    for (const chunk of chunks) contentOf(chunk);
    expect(chunks.filter(isInMemory)).toHaveLength(100);
    await storage.close();
  }));

test.each([
  ["forwards", (tree: Tree<Plain, number>) => entriesFrom(BY_NUMBER, tree, 0), (at: number) => at],
  ["backwards", (tree: Tree<Plain, number>) => entriesBefore(BY_NUMBER, tree, null), (at: number) => 59 - at],
])("a long read %s leaves only some pages in memory, and more each time", (_, read, entryAt) =>
  inFolder(async (directory) => {
    const leaves = Array.from({ length: 30 }, (_, at): Leaf<Plain, number> =>
      leafOf(BY_NUMBER, [[2 * at], [2 * at + 1]]),
    );
    const storage = await open(directory, { cacheBytes: () => 31 * 1024 ** 2 });
    await storage.write(STATE);
    await storage.storeChunks(leaves);
    const before = leaves.filter(isInMemory).length;
    expect([...read(innerOf(leaves))]).toEqual(Array.from({ length: 60 }, (_, at) => entryAt(at)));
    expect(leaves.filter(isInMemory).length).toBeGreaterThan(before);
    expect(leaves.filter(isInMemory).length).toBeLessThan(15);
    for (let round = 0; round < 3; round++) expect([...read(innerOf(leaves))]).toHaveLength(60);
    expect(leaves.filter(isInMemory)).toHaveLength(30);
    await storage.close();
  }),
);

test("a change of a stored page decodes only the run that it needs, and the others are written as they were", () =>
  inFolder(async (directory) => {
    const entries = ["a", "b", "c"].map((name) => [{ name, value: 1 }]);
    const storage = await open(directory);
    await storage.write(STATE);
    const first: PlainPage = Page.of<Plain, Plain>(["a", "b", "c"], entries, 3, 30);
    await storage.save({ applied: 2, chunks: [first] });
    await storage.close();
    const again = await open(directory);
    const [found] = again.checkpoint?.chunks ?? [];
    if (!(found instanceof Page)) throw new Error("The page is missing.");
    const { firsts, parts, count, bytes } = found;
    expect(runAt(parts, 1)).toEqual(entries[1]);
    const changed = Page.of<Plain, Plain>(firsts, parts.with(1, [{ value: 2, name: "b" }]), count, bytes);
    const chunk: PlainPage = changed;
    await again.save({ applied: 3, chunks: [chunk] });
    expect(changed.parts.map(isDecoded)).toEqual([false, true, false]);
    await again.close();
    const last = await open(directory);
    const expected = [entries[0], [{ name: "b", value: 2 }], entries[2]];
    expect(last.checkpoint?.chunks.map(contentOf)).toEqual([expected]);
    await last.close();
  }));

test("a snapshot's chunks are only written if they were not saved before", () =>
  inFolder(async (directory) => {
    const [saved, others] = [[...pages("a", 30), { sessions: 1 }], pages("b", 30)];
    const storage = await open(directory);
    await storage.write(STATE);
    await storage.save({ applied: 2, chunks: saved });
    await storage.write({ ...STATE, snapshot: { head: 2, chunks: saved } });
    const shared = readContents(crashed(directory, "shared"));
    expect([shared?.pages.size, shared?.written?.chunks.size, shared?.unlistedChunks]).toEqual([30, 1, []]);
    await storage.write({ ...STATE, snapshot: { head: 3, chunks: [...saved, ...others] } });
    await storage.close();
    const again = await open(directory);
    expect(again.durable?.snapshot?.chunks.map(contentOf)).toEqual([...saved, ...others].map(contentOf));
    // A chunk in both lists is one object in memory, so it is removed once it is in neither.
    const inBoth = again.durable?.snapshot?.chunks.slice(0, 31);
    expect(inBoth).toEqual(again.checkpoint?.chunks);
    for (const at of [0, 30]) expect(inBoth?.[at]).toBe(again.checkpoint?.chunks[at]);
    await again.close();
  }));

test("a snapshot of stored chunks does not wait until others are written", () =>
  inFolder(async (directory) => {
    const saved = [{ sessions: "x".repeat(100_000) }, ...pages("a", 3)];
    const storage = await open(directory, { sync: false });
    await storage.write(STATE);
    await storage.save({ applied: 2, chunks: saved });
    const ended: string[] = [];
    // Several portions.
    const others = Array.from({ length: 200 }, (_, at) => ({ at, text: "y".repeat(100_000) }));
    const storing = storage.storeChunks(others).then(() => ended.push("others"));
    await storage.write({ ...STATE, snapshot: { head: 2, chunks: saved } }).then(() => ended.push("snapshot"));
    await storing;
    expect(ended).toEqual(["snapshot", "others"]);
    await storage.close();
    const again = await open(directory);
    expect(again.durable?.snapshot?.chunks.map(contentOf)).toEqual(saved.map(contentOf));
    await again.close();
  }));

test("while many pages are written, others may change by half of what is on the disk by then", () =>
  inFolder(async (directory) => {
    const storage = await open(directory, { sync: false });
    expect(storage.room(0, 0)).toBe(null);
    const changing = pages("a", 4_000);
    await storage.storeChunks(changing);
    const storing = storage.storeChunks(pages("b", 4_000));
    expect(storage.room(4_000 * 20 * 60 + 1, 1)).not.toBe(null);
    expect(storage.room(4_000 * 20 * 60 + 1, 0)).toBe(null);
    let [portions, changed] = [0, 0];
    for (let next = storage.room(0, 0); next !== null; next = storage.room(0, 0)) {
      await next;
      portions += 1;
      for (; storage.room(0, 0) === null && changed < changing.length; changed++) {
        const page = changing[changed];
        if (page instanceof Page) page.onReplaced();
      }
      if (portions > 1) continue;
      expect(changed).toBeGreaterThan(125);
      // With more, the next write would be as large again.
      expect(changed).toBeLessThan(275);
    }
    expect(portions).toBeGreaterThan(1);
    await storing;
    await storage.close();
  }));

test("a write does not wait until all unused pages are removed, and removes some with each portion", async () => {
  const commits: { puts: number; removes: number }[] = [];
  let id = 0;
  let release = (): void => undefined;
  const held = new Promise<void>((resolve) => (release = resolve));
  const store = new PageStore({
    directory: "none",
    cacheBytes: () => 0,
    nextId: () => (id += 1),
    read: () => null,
    commit: async (operations) => {
      const puts = operations.filter(({ type }) => type === "put").length;
      commits.push({ puts, removes: operations.length - puts });
      await held;
    },
  });
  store.remove({ chunks: [], pages: Array.from({ length: 5_000 }, () => (id += 1)) });
  const storing = store.store(pages("a", 1_000));
  release();
  await storing;
  await expect.poll(() => commits.reduce((sum, { removes }) => sum + removes, 0)).toBe(5_000);
  await store.close();
  expect(commits.slice(0, 4).map(({ puts, removes }) => [puts > 0, removes])).toEqual([
    [false, 500],
    [true, 500],
    [true, 500],
    [true, 500],
  ]);
});

test("chunks left by a crash are removed at the next start", () =>
  inFolder(async (directory) => {
    const storage = await open(directory);
    await storage.write(STATE);
    const kept = pages("a", 3);
    await storage.save({ applied: 1, chunks: kept });
    await storage.storeChunks([...pages("b", 100), { sessions: 1 }, "text"]);
    const copy = crashed(directory, "copy");
    await storage.close();
    const again = await open(copy);
    expect(countsIn(copy, "left")).toEqual([103, 2]);
    // The first portion of unused chunks is removed before others are written.
    await again.storeChunks([page("c")]);
    expect(countsIn(copy, "clean")).toEqual([4, 0]);
    expect(again.checkpoint?.chunks.map(contentOf)).toEqual(kept.map(contentOf));
    await again.close();
  }));

test("chunks left by a crash before the first write are removed too, and none gets the number of one", () =>
  inFolder(async (directory) => {
    const storage = await open(directory);
    await storage.storeChunks([{ sessions: 1 }, page("a"), { sessions: 2 }]);
    const copy = crashed(directory, "copy");
    await storage.close();
    const again = await open(copy);
    const saved = [page("b"), { sessions: 3 }, page("c")];
    await again.write(STATE);
    await again.save({ applied: 1, chunks: saved });
    await again.close();
    expect(countsIn(copy, "clean")).toEqual([2, 0]);
    const last = await open(copy);
    expect(last.checkpoint?.chunks.map(contentOf)).toEqual(saved.map(contentOf));
    await last.close();
  }));

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

test("a page is removed when nothing refers to it any more, not before", () =>
  inFolder(async (directory) => {
    const storage = await open(directory, { cacheBytes: () => 0 });
    await storage.write(STATE);
    let reader: readonly Plain[] = [...pages("a", 100), { sessions: 1 }];
    const content = structuredClone(reader.map(contentOf));
    await storage.save({ applied: 1, chunks: reader });
    await storage.save({ applied: 2, chunks: pages("b", 50) });
    const collected = async (name: string): Promise<readonly number[]> => {
      for (let round = 0; round < 3; round++) {
        collectGarbage();
        await new Promise((resolve) => setTimeout(resolve, 20));
      }
      await storage.storeChunks([]);
      return countsIn(directory, name);
    };
    expect(await collected("read")).toEqual([150, 1]);
    expect(reader.map(contentOf)).toEqual(content);
    reader = [];
    await expect.poll(() => collected(`unread-${performance.now()}`)).toEqual([50, 0]);
    await storage.close();
  }));
