/** Fingerprints in a file, in ascending order. They can be read and merged in one pass, and not looked up. */

import { closeSync, openSync, readSync, renameSync, rmSync, writeSync } from "node:fs";
import { checksumOf, damaged, EMPTY_CHECKSUM } from "./checksum.ts";
import { toDisk } from "./disk-errors.ts";

/** A fingerprint as two words, low half first: in memory and in the file, an unsigned integer of 64 bits. */
const WORDS = 2;
const BYTES = WORDS * Uint32Array.BYTES_PER_ELEMENT;
/** So many fingerprints are read or written at once. */
const PORTION = 1 << 17;

/** Room for one portion, or less if a file is expected to have fewer fingerprints. */
function portionFor(expected: number): Uint32Array {
  return new Uint32Array(Math.min(PORTION, expected + 1) * WORDS);
}

/** Reads one fingerprint after the other. */
class Reader {
  lo = 0;
  hi = 0;
  /** Of all that was read so far. */
  bytes = 0;
  checksum = EMPTY_CHECKSUM;
  #file: number | null;
  readonly #words: Uint32Array;
  #at = 0;
  #end = 0;

  constructor(path: string | null, expected: number) {
    this.#words = portionFor(expected);
    this.#file = path === null ? null : openSync(path, "r");
  }

  /** Moves to the next fingerprint. @returns whether there is one */
  next(): boolean {
    if (this.#at === this.#end && !this.#fill()) return false;
    this.lo = this.#words[this.#at] as number;
    this.hi = this.#words[this.#at + 1] as number;
    this.#at += WORDS;
    return true;
  }

  close(): void {
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
  }

  #fill(): boolean {
    if (this.#file === null) return false;
    const bytes = new Uint8Array(this.#words.buffer);
    let filled = 0;
    for (let read = -1; read !== 0 && filled < bytes.length; filled += read) {
      read = readSync(this.#file, bytes, filled, bytes.length - filled, null);
    }
    this.#at = 0;
    // A damaged file may end within a fingerprint.
    this.#end = Math.floor(filled / BYTES) * WORDS;
    this.bytes += filled;
    this.checksum = checksumOf(this.#words.subarray(0, this.#end), this.checksum);
    return this.#end > 0;
  }
}

/** Writes fingerprints, and notes how many there are and the smallest distance between two that follow each other. */
class Writer {
  smallestGap: number = 2 ** 64;
  size = 0;
  checksum = EMPTY_CHECKSUM;
  readonly #file: number | null;
  readonly #words: Uint32Array;
  #at = 0;
  #lo = 0;
  #hi = 0;

  /** @param path null if they are only counted */
  constructor(path: string | null, expected: number) {
    this.#words = portionFor(expected);
    this.#file = path === null ? null : toDisk(() => openSync(path, "w"));
  }

  write(lo: number, hi: number): void {
    if (this.size > 0) this.smallestGap = Math.min(this.smallestGap, (hi - this.#hi) * 2 ** 32 + (lo - this.#lo));
    this.#lo = lo;
    this.#hi = hi;
    this.size++;
    this.#words[this.#at] = lo;
    this.#words[this.#at + 1] = hi;
    this.#at += WORDS;
    if (this.#at === this.#words.length) this.flush();
  }

  close(): void {
    if (this.#file !== null) closeSync(this.#file);
  }

  flush(): void {
    const file = this.#file;
    const bytes = new Uint8Array(this.#words.buffer, 0, this.#at * Uint32Array.BYTES_PER_ELEMENT);
    if (file !== null) for (let at = 0; at < bytes.length;) at += toDisk(() => writeSync(file, bytes, at));
    this.checksum = checksumOf(this.#words.subarray(0, this.#at), this.checksum);
    this.#at = 0;
  }
}

export class SortedFile {
  readonly #path: string;
  /** Null until there is a file. */
  #written: { readonly bytes: number; readonly checksum: number } | null = null;
  size = 0;
  /** The smallest distance between two fingerprints, as by `VisitedSet`. */
  smallestGap: number = 2 ** 64;

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Adds fingerprints in one pass through the file.
   *
   * @param words two for each fingerprint, low half first, in any order; they are sorted in place
   * @param onKnown called for each of them that was in the file
   * @param isLast whether only the counts are needed afterwards, so that nothing has to be written
   * @throws WriteError if the disk takes no more. The file is then as it was, and `onKnown` was called for some
   * @throws DiskError if the file has changed
   */
  merge(words: Uint32Array<ArrayBuffer>, onKnown: (lo: number, hi: number) => void, isLast = false): void {
    // Typed arrays of 64-bit integers are sorted by value without a call for each comparison.
    new BigUint64Array(words.buffer, words.byteOffset, words.length / WORDS).sort();
    const merged = `${this.#path}.new`;
    const written = this.#written;
    const writer = new Writer(isLast ? null : merged, this.size + words.length / WORDS);
    const old = new Reader(written === null ? null : this.#path, this.size);
    let isWhole = false;
    try {
      let isOld = old.next();
      for (let at = 0; at < words.length; at += WORDS) {
        const lo = words[at] as number;
        const hi = words[at + 1] as number;
        for (; isOld && (old.hi < hi || (old.hi === hi && old.lo < lo)); isOld = old.next())
          writer.write(old.lo, old.hi);
        if (isOld && old.hi === hi && old.lo === lo) onKnown(lo | 0, hi | 0);
        else writer.write(lo, hi);
      }
      for (; isOld; isOld = old.next()) writer.write(old.lo, old.hi);
      if (written !== null && (old.bytes !== written.bytes || old.checksum !== written.checksum))
        throw damaged(this.#path);
      writer.flush();
      isWhole = true;
    } finally {
      old.close();
      writer.close();
      if (!isWhole) rmSync(merged, { force: true });
    }
    if (!isLast) {
      toDisk(() => renameSync(merged, this.#path));
      this.#written = { bytes: writer.size * BYTES, checksum: writer.checksum };
    }
    this.size = writer.size;
    this.smallestGap = writer.smallestGap;
  }
}
