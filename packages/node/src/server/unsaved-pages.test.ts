/** Commands that change pages faster than the disk takes them: the real applier, saver, store and pages, with a slow database. */

import { setImmediate as turn } from "node:timers/promises";
import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { Page } from "../pages/page.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { PageStore } from "../storage/page-store.ts";
import { diskSizeOf, pagesOf, storeMachine as machine } from "../store/index.ts";
import { put, txn } from "../store/testing/requests.ts";
import { Applier } from "./applier.ts";
import { StateSaver } from "./state-saver.ts";

const MEBIBYTE = 1024 * 1024;
/** Pages are saved at half of it. */
const UNSAVED_BYTES = 4 * MEBIBYTE;
const SAVES = 7;

/** Each commit takes so many turns that commands can always keep up with it. */
function slowPages(): PageStore {
  const records = new Map<string, Buffer>();
  let id = 0;
  return new PageStore({
    directory: "none",
    cacheBytes: () => MEBIBYTE,
    nextId: () => (id += 1),
    read: (key) => records.get(key.toString("hex")) ?? null,
    commit: async (operations) => {
      for (const operation of operations)
        if (operation.type === "put") records.set(operation.key.toString("hex"), Buffer.from(operation.bytes));
      for (let turns = 0; turns < 500; turns++) await turn();
    },
  });
}

function unsavedIn(chunks: readonly Plain[]): number {
  return chunks.reduce<number>((sum, of) => sum + (of instanceof Page && of.stored === null ? of.diskBytes : 0), 0);
}

type Load = { readonly keys: number; readonly value: string; readonly together: number };

/** The sizes of successive saves, while transactions put keys here and there. The first one has a third of the keys. */
async function savesUnder({ keys, value, together }: Load): Promise<readonly number[]> {
  const pages = slowPages();
  let state = machine.initial;
  const fill = (from: number, end: number): void => {
    for (let at = from; at < end; at++) state = machine.apply(state, put(`${keys + at}`, value), 0).state;
  };
  fill(0, keys);
  await pages.store(pagesOf(state));
  for (let at = 0; at < keys / 3; at += 8) fill(at, at + 1);
  const sizes: number[] = [];
  const failures: unknown[] = [];
  const saver = new StateSaver({
    storage: {
      settle: () => Promise.resolve(),
      storeChunks: (chunks) => pages.store(chunks),
      save: ({ chunks }) => (sizes.push(unsavedIn(chunks)), pages.store(chunks)),
      get changedBytes() {
        return pages.backlog.changedBytes;
      },
      room: (bytesMax, added) => pages.backlog.room(bytesMax, added),
    },
    limits: { commands: Infinity, bytes: Infinity, kept: 1, changedBytes: UNSAVED_BYTES / 2 },
    electionMs: 1_000,
    clock: new FakeClock(),
    onFailure: (error) => failures.push(error),
    onReleased: () => undefined,
  });
  let now = 0;
  const applier = new Applier({
    machine,
    replica: { applied: 0, state },
    // One command in each slice.
    now: () => (now += 100),
    workOut: () => null,
    tidy: () => null,
    pilesUp: () => false,
    logBytes: () => Infinity,
    isStarting: () => false,
    isAwaited: () => true,
    hasToWait: () => false,
    room: () => saver.room(),
    relieve: () => null,
    onOutput: () => saver.onApplied(null),
    onSlice: () =>
      saver.saveIfDue(
        () => ({ applied: applier.replica.applied, chunks: pagesOf(applier.replica.state) }),
        null,
        Infinity,
      ),
    onFailure: (error) => failures.push(error),
  });
  let place = 0;
  const nextPut = () => put(`${keys + ((place += 7_919) % keys)}`, value);
  for (; sizes.length < SAVES && failures.length === 0; await turn()) {
    if (applier.isBehind) continue;
    applier.add({
      type: "deliver",
      index: applier.replica.applied + 1,
      command: txn(Array.from({ length: together }, nextPut)),
    });
    applier.run();
  }
  applier.stop();
  expect(failures).toEqual([]);
  await pages.close();
  return sizes;
}

test.each([0, 100, 1_000])(
  "the limit counts about what the disk has to take, with values of %i bytes",
  async (length) => {
    const pages = slowPages();
    let state = machine.initial;
    for (let at = 0; at < 2_000; at++) state = machine.apply(state, put(`key ${at}`, "v".repeat(length)), 0).state;
    await pages.store(pagesOf(state));
    let encodedBytes = 0;
    for (const page of pagesOf(state)) {
      if (!(page instanceof Page)) continue;
      encodedBytes += page.stored?.encodedBytes ?? 0;
      page.onReplaced();
    }
    expect(diskSizeOf(state)).toBe(pages.backlog.changedBytes);
    expect(pages.backlog.changedBytes / encodedBytes).toBeGreaterThan(0.9);
    expect(pages.backlog.changedBytes / encodedBytes).toBeLessThan(1.4);
  },
);

test.each([
  ["single puts", { keys: 32_000, value: "v".repeat(1_000), together: 1 }, 1.2],
  // The few commands between two saves don't wait. Each of these changes a quarter of the limit.
  ["commands that need several portions", { keys: 32_000, value: "v".repeat(1_000), together: 64 }, 2.6],
])("after a large save, later ones come down to the limit and stay there, with %s", async (_, load, timesMax) => {
  const [first = 0, , ...later] = (await savesUnder(load)).map((bytes) => bytes / UNSAVED_BYTES);
  expect(first).toBeGreaterThan(2.6);
  expect(Math.max(...later)).toBeLessThan(timesMax);
});
