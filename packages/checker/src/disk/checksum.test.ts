import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { ChunkFiles } from "./chunk-files.ts";
import { DiskError } from "./disk-errors.ts";
import { SortedFile } from "./sorted-file.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-damaged-"));
afterAll(() => rmSync(folder, { recursive: true }));

describe.each<[string, (bytes: Buffer) => Uint8Array]>([
  ["emptied", () => Buffer.alloc(0)],
  ["cut within a word", (bytes) => bytes.subarray(0, -3)],
  ["extended", (bytes) => Buffer.concat([bytes, Buffer.of(0)])],
  ["filled with zeros", (bytes) => bytes.fill(0)],
  ["changed in one bit", (bytes) => bytes.map((byte, at) => (at === 7 ? byte ^ 128 : byte))],
])("a file that was %s is refused", (_, change) => {
  const damage = (name: string): void => writeFileSync(join(folder, name), change(readFileSync(join(folder, name))));

  test("with waiting states", () => {
    const chunks = new ChunkFiles(folder);
    chunks.write(Int32Array.of(1, 2, 3, 4));
    damage("frontier-0");
    expect(() => chunks.read(0)).toThrow(DiskError);
  });

  test("with fingerprints", () => {
    const file = new SortedFile(join(folder, "states"));
    file.merge(Uint32Array.of(1, 2, 3, 4), () => {});
    damage("states");
    expect(() => file.merge(Uint32Array.of(5, 6), () => {}, true)).toThrow(DiskError);
  });
});
