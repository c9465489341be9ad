/** Helpers for the tests of storage: a simple durable state, and temporary folders. */

import { closeSync, cpSync, mkdirSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Log, Plain } from "@quorate/core";
import { Page } from "../pages/page.ts";
import type { PlainPage } from "../pages/page.ts";
import { dataFile, openDatabase } from "./database.ts";
import type { Operation } from "./database.ts";
import { readRecords } from "./file-check.ts";
import type { Layout, SnapshotParts } from "./layout.ts";
import { PageFile } from "./page-file.ts";
import { entriesKey, nameOf, seal, unsealEntries } from "./record.ts";
import { openStorage } from "./storage.ts";
import type { Storage, StorageOptions } from "./storage.ts";

export type Durable = { readonly head: Plain; readonly entries: Log<Plain>; readonly snapshot: SnapshotParts | null };

export const layout: Layout<Durable> = {
  format: "test/1",
  earlierFormats: ["test/0"],
  split: ({ head, entries, snapshot }) => ({ head, log: entries, snapshot }),
  join: ({ head, log, snapshot }) => ({ head, entries: log, snapshot }),
};

export function open(directory: string, other: Partial<StorageOptions<Durable>> = {}): Promise<Storage<Durable>> {
  return openStorage({ directory, identity: { clusterId: "c1", memberId: "m1" }, layout, sync: true, ...other });
}

export async function inFolder(use: (directory: string) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-storage-"));
  try {
    await use(join(folder, "member"));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Copies an open `directory` as a kill would leave it. There must be no write to the journal at that time: then the journals'
 * files do not change. LMDB's thread may still commit, and a copy could then get the new meta page without all that it refers to.
 */
export function crashed(directory: string, name: string): string {
  const copy = `${directory}-${name}`;
  for (;;) {
    const before = lastTransaction(directory);
    cpSync(directory, copy, { recursive: true });
    if (lastTransaction(directory) === before) return copy;
  }
}

function lastTransaction(directory: string): number {
  const file = openSync(dataFile(directory), "r");
  try {
    return new PageFile(file).latestMeta().transaction;
  } finally {
    closeSync(file);
  }
}

/** A page with a few entries, which depend on `name` and `number`. */
export function pageOf(name: string, number: number): PlainPage {
  const entries = Array.from(
    { length: 1 + (number % 30) },
    (_, at) => `${name} ${at} ${"p".repeat((number * 37) % 400)}`,
  );
  return Page.of([`${name} 0`], [entries], entries.length, 100 * entries.length);
}

/** The seed of a random test. Set QUORATE_SEED to the seed of a failure to replay it. */
export function seedOfRun(): number {
  return Number(process.env["QUORATE_SEED"] ?? Math.floor(Math.random() * 1_000_000) + 1);
}

/** Random numbers from 0 up to, but not including, `below`, by the generator of Park and Miller. */
export function randomFrom(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % below;
  };
}

/** The key of a record with a single entry. */
export function entryKey(index: number): Buffer {
  return entriesKey({ from: index, through: index });
}

/** Copies `directory` in the layout without journals, in which each entry has a record of its own. */
export async function formerFrom(directory: string): Promise<string> {
  const former = `${directory}-former`;
  mkdirSync(former);
  const records: Operation[] = [];
  readRecords(directory, (cell) => {
    const { bytes, keyAt, dataAt, end } = cell;
    const name = nameOf(cell);
    if (name.type === "entries") {
      for (const [at, entry] of (unsealEntries(cell, name.span) ?? []).entries()) {
        const key = entryKey(name.span.from + at);
        records.push({ type: "put", key, bytes: seal(key, entry) });
      }
      return;
    }
    const { type } = name;
    const key = Buffer.from(bytes.subarray(keyAt, dataAt));
    if (type === "journal") return;
    const marker: Plain = { storeVersion: 1, format: "test/1", clusterId: "c1", memberId: "m1" };
    const value = type === "marker" ? seal(key, marker) : Buffer.from(bytes.subarray(dataAt, end));
    records.push({ type: "put", key, bytes: value });
  });
  const database = openDatabase(former, false);
  await database.commit(records);
  await database.close();
  return former;
}
