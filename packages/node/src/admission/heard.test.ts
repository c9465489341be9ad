/** Members pass on which directories they have seen. */

import { mkdirSync, mkdtempSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { IdentityError } from "../server/identity.ts";
import { HEARD_FILE } from "../storage/file-names.ts";
import { HeardDirectories, readHeard } from "./heard.ts";
import type { Directories, HeardOptions } from "./heard.ts";
import { openHeard } from "./open.ts";
import { newRecord } from "./record.ts";

function recordWith(met: { readonly [member: string]: string }) {
  const known = Object.entries(met).map(([member, directory]) => [member, { directory, wasFounding: false }] as const);
  return { ...newRecord("admitted", ""), known: Object.fromEntries(known) };
}

function memberOf(met: { readonly [member: string]: string }, change: Partial<HeardOptions> = {}) {
  const links = new Map<string, HeardDirectories>();
  const writes: Directories[] = [];
  const failures: string[] = [];
  const heard = new HeardDirectories({
    record: recordWith(met),
    heard: {},
    write: (written) => writes.push(written),
    ask: (to, question) => Promise.resolve(links.get(to)?.answer("asking", question) ?? null),
    connected: () => [...links.keys()],
    onFailure: (_peer, reason) => failures.push(reason),
    ...change,
  });
  return { heard, links, writes, failures };
}

test("both sides of an exchange store what is new to them, and nothing else", async () => {
  const [a, b] = [memberOf({ m3: "x", m4: "y" }), memberOf({ m4: "y", m5: "z" })];
  a.links.set("b", b.heard);
  expect(await a.heard.exchange("b")).toBe(true);
  await a.heard.exchange("b");
  expect([a.writes, b.writes]).toEqual([[{ m5: ["z"] }], [{ m3: ["x"] }]]);
  expect(["x", "second"].map((directory) => b.heard.hasOther("m3", directory))).toEqual([false, true]);
  expect(b.heard.hasOther("m6", "any")).toBe(false);
});

test("a directory that starts later is passed on over the connections that exist", () => {
  const [a, b, c] = [memberOf({}), memberOf({}), memberOf({})];
  a.links.set("b", b.heard);
  b.links.set("a", a.heard).set("c", c.heard);
  a.heard.onRecord(recordWith({ m3: "x" }));
  expect(c.writes).toEqual([{ m3: ["x"] }]);
});

test("of two directories under one id, each has another", async () => {
  const member = memberOf({}, { heard: { m3: ["x"] } });
  member.links.set("other", memberOf({ m3: "y" }).heard);
  await member.heard.exchange("other");
  expect(["x", "y"].map((directory) => member.heard.hasOther("m3", directory))).toEqual([true, true]);
});

test("a stranger neither learns nor tells anything", () => {
  const { heard, writes } = memberOf({ m3: "x" });
  expect(heard.answer(null, { type: "directories", directories: { m4: ["y"] } })).toBeNull();
  expect(writes).toEqual([]);
});

test.each([
  ["This version does not know the question.", true],
  ["no answer in time", false],
])("an exchange that fails with '%s' counts as done: %s", async (reason, isDone) => {
  const { heard, failures } = memberOf({}, { ask: () => Promise.reject(new Error(reason)) });
  expect(await heard.exchange("other")).toBe(isDone);
  expect(failures).toEqual(isDone ? [] : [reason]);
});

test("an exchange is not done if its result could not be written", async () => {
  const write = () => {
    throw new Error("the disk is full");
  };
  const { heard, failures } = memberOf({}, { write, ask: () => Promise.resolve({ m3: ["x"] }) });
  expect([await heard.exchange("other"), await heard.exchange("other")]).toEqual([false, false]);
  expect(failures).toContain("the disk is full");
});

function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), "quorate-heard-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("a file that can't be written gives one warning, and is written when it can be", async () => {
  const [folder, warn] = [newFolder(), vi.fn()];
  const peers = { ask: () => Promise.resolve({ m3: ["x"] }), status: () => [] };
  const heard = openHeard(
    () => folder,
    recordWith({}),
    () => peers,
    { warn, debug: () => undefined },
  );
  const obstacle = join(folder, `${HEARD_FILE}.new`);
  mkdirSync(obstacle);
  expect([await heard.exchange("other"), await heard.exchange("other")]).toEqual([false, false]);
  expect(warn.mock.calls).toMatchObject([
    [{ file: join(folder, HEARD_FILE) }, expect.stringContaining("can't be written")],
  ]);
  rmdirSync(obstacle);
  expect([await heard.exchange("other"), readHeard(folder)]).toEqual([true, { m3: ["x"] }]);
});

test("the file may be missing, but not damaged", () => {
  const folder = newFolder();
  expect(readHeard(folder)).toEqual({});
  writeFileSync(join(folder, HEARD_FILE), '{"m3": 1}');
  expect(() => readHeard(folder)).toThrow(IdentityError);
});
