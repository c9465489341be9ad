import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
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
