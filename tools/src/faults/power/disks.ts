/**
 * The content of the members' disks after a loss of power. A library in each member's process (flushed.c) copies data to a
 * second directory when the member flushes them. After the member was killed, its data directory gets that content.
 */

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { compileLibrary } from "../c-library.ts";
import type { Random } from "../random.ts";

/** A disk writes whole pages of this size, in any order. */
const PAGE = 4_096;

export class Disks {
  readonly #directory: string;
  readonly #library: string;

  /** Compiles the library. `directory` gets it, and a folder for each member. */
  constructor(directory: string) {
    this.#directory = directory;
    this.#library = compileLibrary(new URL("flushed.c", import.meta.url), directory);
  }

  /** For a start of the member that has its data in `data`. */
  environmentOf(name: string, data: string): Readonly<Record<string, string>> {
    mkdirSync(this.#disk(name), { recursive: true });
    if (existsSync(data)) this.#takeReplaced(name, data);
    return { LD_PRELOAD: this.#library, QUORATE_DATA: data, QUORATE_DISK: this.#disk(name) };
  }

  /** The size of the pages of a member's file that it has written and not flushed. */
  unflushedBytes(name: string, file: string): number {
    const flushed = this.#flushed(name, `${statSync(file).ino}`);
    return unflushedPlaces(flushed, readFileSync(file)).length * PAGE;
  }

  /**
   * Leaves in `data` what was flushed, and each other page with a probability of `percent` in a hundred. The member does not run.
   */
  lose(name: string, data: string, percent: number, random: Random): void {
    const disk = this.#disk(name);
    const entries = readFileSync(join(disk, "names"), "utf8").trimEnd().split("\n");
    const files = entries.map((entry) => {
      const [inode = "", ...words] = entry.split(" ");
      const file = words.join(" ");
      const bytes = this.#flushed(name, inode);
      const written = writtenAs(join(data, file), inode);
      return { file, bytes: written === null ? bytes : mixed(bytes, written, percent, random) };
    });
    for (const file of readdirSync(data)) rmSync(join(data, file), { recursive: true });
    for (const { file, bytes } of files) writeFileSync(join(data, file), bytes, { mode: 0o600 });
    // Other files may get the same inodes.
    rmSync(disk, { recursive: true });
    mkdirSync(disk);
  }

  /**
   * Other faults, and the previous loss of power, have replaced files while the member did not run. These are on the disk, and the
   * member does not flush all of them again.
   */
  #takeReplaced(name: string, data: string): void {
    const disk = this.#disk(name);
    const files = readdirSync(data, { withFileTypes: true }).filter((entry) => entry.isFile());
    const found = files.map(({ name: file }) => ({ file, inode: `${statSync(join(data, file)).ino}` }));
    const replaced = found.filter(({ file, inode }) => !isOlder(join(data, file), join(disk, inode)));
    if (replaced.length === 0) return;
    for (const { file, inode } of replaced) copyFileSync(join(data, file), join(disk, inode));
    writeFileSync(join(disk, "names"), found.map(({ file, inode }) => `${inode} ${file}\n`).join(""));
  }

  #flushed(name: string, inode: string): Buffer {
    const file = join(this.#disk(name), inode);
    return existsSync(file) ? readFileSync(file) : Buffer.alloc(0);
  }

  #disk(name: string): string {
    return join(this.#directory, `${name}.disk`);
  }
}

/** Whether a file was there before its flushed content was written. Otherwise that belongs to an earlier file with the same inode. */
function isOlder(file: string, flushed: string): boolean {
  return existsSync(flushed) && statSync(file).birthtimeMs <= statSync(flushed).mtimeMs;
}

/** The bytes that the process wrote to this file, flushed or not. Null if the name belongs to another file now. */
function writtenAs(path: string, inode: string): Buffer | null {
  return existsSync(path) && `${statSync(path).ino}` === inode ? readFileSync(path) : null;
}

/** The flushed content, with some of the pages that were only written. */
function mixed(flushed: Buffer, written: Buffer, percent: number, random: Random): Buffer {
  if (percent === 0) return flushed;
  const result = Buffer.alloc(Math.max(flushed.length, written.length));
  flushed.copy(result);
  let end = flushed.length;
  for (const at of unflushedPlaces(flushed, written)) {
    if (!random.chance(percent)) continue;
    const page = written.subarray(at, at + PAGE);
    page.copy(result, at);
    end = Math.max(end, at + page.length);
  }
  return result.subarray(0, end);
}

/** Where the pages begin that were only written. */
function unflushedPlaces(flushed: Buffer, written: Buffer): readonly number[] {
  const places = Array.from({ length: Math.ceil(written.length / PAGE) }, (_, page) => page * PAGE);
  return places.filter((at) => !written.subarray(at, at + PAGE).equals(flushed.subarray(at, at + PAGE)));
}
