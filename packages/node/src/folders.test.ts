import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { makeFolder } from "./folders.ts";
import { watchFlushes } from "./testing/flushes.ts";

const root = mkdtempSync(join(tmpdir(), "quorate-folders-"));
afterAll(() => rmSync(root, { recursive: true }));

test("makes all missing folders for this user alone", () => {
  const folder = join(root, "a", "b", "c");
  makeFolder(folder, 0o700);
  makeFolder(folder, 0o700);
  expect([folder, join(root, "a")].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o700]);
});

test("flushes the folder above each new one, so that a loss of power keeps it", () => {
  const isFlushed = watchFlushes();
  makeFolder(join(root, "d", "e"));
  expect([root, join(root, "d")].map(isFlushed)).toEqual([true, true]);
});

test("goes on if the file system flushes no folders", () => {
  watchFlushes("EINVAL");
  expect(() => makeFolder(join(root, "f"))).not.toThrow();
});

test("fails if the disk does", () => {
  watchFlushes("EIO");
  expect(() => makeFolder(join(root, "g"))).toThrow("EIO");
});

test("refuses a path with a file in it", () => {
  const file = join(root, "file");
  writeFileSync(file, "");
  expect(() => makeFolder(file)).toThrow("EEXIST");
  // The code depends on Node's version.
  expect(() => makeFolder(join(file, "below"))).toThrow(/^(ENOTDIR|EEXIST): .*file/);
});

test.runIf(process.platform === "linux")("ends where nothing can be made", () => {
  expect(() => makeFolder("/proc/quorate/data")).toThrow("ENOENT");
});
