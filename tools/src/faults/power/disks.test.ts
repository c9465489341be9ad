import { execFileSync } from "node:child_process";
import {
  closeSync,
  fsyncSync,
  openSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Random } from "../random.ts";
import { libraryComplaint } from "../c-library.ts";
import { Disks } from "./disks.ts";

test.skipIf(libraryComplaint() !== null)(
  "a file does not get the flushed content of an earlier one with its inode",
  () => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-disks-"));
    try {
      const data = join(directory, "m1");
      const file = join(data, "member.json");
      mkdirSync(data);
      writeFileSync(file, "{}");
      const disks = new Disks(directory);
      disks.environmentOf("m1", data);
      const flushed = join(directory, "m1.disk", `${statSync(file).ino}`);
      writeFileSync(flushed, "an earlier file, which was longer");
      utimesSync(flushed, 1, 1);
      disks.environmentOf("m1", data);
      disks.lose("m1", data, 100, new Random(1));
      expect(readFileSync(file, "utf8")).toBe("{}");
    } finally {
      rmSync(directory, { recursive: true });
    }
  },
);

test.skipIf(libraryComplaint() !== null)("only the member's own flush counts, not that of the system", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-disks-"));
  try {
    const data = join(directory, "m1");
    const file = join(data, "data.mdb");
    mkdirSync(data);
    const disks = new Disks(directory);
    const env = { ...process.env, ...disks.environmentOf("m1", data) };
    const write = (letter: string, pages: number, flush: boolean) => {
      const script = `fs.writeFileSync(process.argv[1], "${letter}".repeat(${pages * 4096}), { flag: "a", flush: ${flush} })`;
      execFileSync(process.execPath, ["-e", script, file], { env });
    };
    write("a", 2, true);
    expect(disks.unflushedBytes("m1", file)).toBe(0);
    write("b", 3, false);
    const descriptor = openSync(file, "r+");
    fsyncSync(descriptor);
    closeSync(descriptor);
    expect(disks.unflushedBytes("m1", file)).toBe(3 * 4096);
    write("c", 1, true);
    expect(disks.unflushedBytes("m1", file)).toBe(0);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
