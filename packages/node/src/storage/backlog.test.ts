import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { Page } from "../pages/page.ts";
import type { PlainPage } from "../pages/page.ts";
import { Backlog } from "./backlog.ts";
import { inFolder, open } from "./harness.ts";

const TEXT = "x".repeat(16 * 1024);

const page = () => Page.of<Plain, Plain>([0], [[TEXT]], 1, TEXT.length);
const PAGE_BYTES = page().diskBytes;

const listOf = (...pages: readonly PlainPage[]): readonly Plain[] => pages;

/** A backlog with one write of this size. */
function writing(bytes: number): Backlog {
  const backlog = new Backlog();
  backlog.onQueued(bytes);
  backlog.onBegun(backlog.mark);
  return backlog;
}

/** Makes changes of this size until they have to wait. Returns their number. */
function change(backlog: Backlog, bytesMax: number, bytes = 1): number {
  let count = 0;
  for (; backlog.room(bytesMax, 0) === null; count++) backlog.onReplaced(bytes);
  return count;
}

test("changes never wait while nothing is written, and none is left waiting when a write ends", async () => {
  expect(new Backlog().room(0, 1_000)).toBe(null);
  const backlog = writing(100);
  const waiting = backlog.room(0, 0);
  expect(waiting).not.toBe(null);
  backlog.onEnded();
  await waiting;
  expect(backlog.room(0, 0)).toBe(null);
});

test("up to the limit, changes and new data may take the place of what is written", () => {
  const backlog = writing(100);
  expect([backlog.room(130, 29), backlog.room(130, 30)]).toEqual([null, expect.any(Promise)]);
  expect(backlog.room(130, 0)).toBe(null);
  expect(change(backlog, 130)).toBe(30);
  backlog.onPortion(10);
  expect(change(backlog, 130)).toBe(10);
});

test("above the limit each portion lets half its size change, however much has changed before", () => {
  const backlog = writing(1_000);
  backlog.onReplaced(300);
  expect(change(backlog, 100)).toBe(0);
  for (let portion = 0; portion < 5; portion++) {
    backlog.onPortion(10);
    expect(change(backlog, 100)).toBe(5);
  }
});

test("changes that are larger than a portion wait for several", () => {
  const backlog = writing(1_000);
  let count = change(backlog, 100, 50);
  for (let portion = 0; portion < 40; portion++) {
    backlog.onPortion(10);
    count += change(backlog, 100, 50);
  }
  expect(count).toBe(4);
});

test("a page counts once, in however many writes it is, and as changed if it is replaced before or while it waits", () => {
  const backlog = new Backlog();
  const [before, during, unlisted] = [page(), page(), page()];
  before.onReplaced();
  for (const of of [before, during, before, during]) of.enter(backlog);
  backlog.onBegun(0);
  for (const of of [during, unlisted]) of.onReplaced();
  expect(backlog.changedBytes).toBe(2 * PAGE_BYTES);
  expect([backlog.room(4 * PAGE_BYTES + 1, 0), backlog.room(4 * PAGE_BYTES, 0)]).toEqual([null, expect.any(Promise)]);
});

test("what changes after the list of a write was made is for the next write", () =>
  inFolder(async (directory) => {
    const storage = await open(directory, { sync: false });
    const [early, late] = [page(), page()];
    // So long that it takes several turns to go through it.
    const others = Array.from({ length: 10_000 }, () => Page.of<Plain, Plain>([0], [[0]], 1, 1));
    await storage.storeChunks(listOf(early, late, ...others));
    early.onReplaced();
    const storing = storage.storeChunks(listOf(page(), late, ...others));
    late.onReplaced();
    await storing;
    expect(storage.changedBytes).toBe(PAGE_BYTES);
    await storage.close();
  }));
