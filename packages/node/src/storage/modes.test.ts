/** Other users of the machine can't read a member's data, even in an existing directory. */

import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { log } from "@quorate/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { open } from "./harness.ts";
import { readableByOthers } from "./modes.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-modes-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

test("if others could read a directory, opening it removes their access to old and new files", async () => {
  const directory = join(folder, "data");
  mkdirSync(directory);
  writeFileSync(join(directory, "member.json"), "{}");
  chmodSync(join(directory, "member.json"), 0o644);
  chmodSync(directory, 0o755);
  expect(readableByOthers(directory)).toHaveLength(2);
  const storage = await open(directory);
  await storage.write({ head: 1, entries: log.emptyLog(), snapshot: null });
  await storage.close();
  expect(readdirSync(directory)).toContain("data.mdb");
  expect(readableByOthers(directory)).toEqual([]);
  expect(statSync(directory).mode & 0o777).toBe(0o700);
  chmodSync(join(directory, "data.mdb"), 0o664);
  await (await open(directory)).close();
  expect(readableByOthers(directory)).toEqual([]);
});

test("a folder that all users share, and an operator's files, stay as they are", async () => {
  const script = join(folder, "run.sh");
  writeFileSync(script, "");
  chmodSync(script, 0o755);
  chmodSync(folder, 0o1777);
  await (await open(folder)).close();
  expect([folder, script].map((path) => statSync(path).mode & 0o7777)).toEqual([0o1777, 0o755]);
  expect(readableByOthers(folder)).toEqual([]);
});

test("a member's file behind a link is reported if others can read it, and no link's target is changed", async () => {
  const directory = join(folder, "data");
  await (await open(directory)).close();
  const [moved, other] = [join(folder, "moved"), join(folder, "other")];
  renameSync(join(directory, "journal-0"), moved);
  symlinkSync(moved, join(directory, "journal-0"));
  writeFileSync(other, "");
  symlinkSync(other, join(directory, "data.mdb.copy"));
  symlinkSync(join(folder, "missing"), join(directory, "heard.json"));
  for (const path of [moved, other]) chmodSync(path, 0o644);
  await (await open(directory)).close();
  expect(readableByOthers(directory)).toEqual([join(directory, "journal-0")]);
  expect([moved, other].map((path) => statSync(path).mode & 0o777)).toEqual([0o644, 0o644]);
});

test("a link that can't be followed is left to the code that reads the file", async () => {
  symlinkSync("heard.json", join(folder, "heard.json"));
  symlinkSync(join("data.mdb", "below"), join(folder, "admission.json"));
  await (await open(folder)).close();
  expect(readableByOthers(folder)).toEqual([]);
});
