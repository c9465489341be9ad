/** Reads LMDB's file by pages, and the two meta pages at its beginning. */

import { fstatSync, readSync } from "node:fs";

/** The file's structure is damaged. The message is part of a sentence. */
export class FileFault extends Error {
  override readonly name = "FileFault";
}

/** A tree as described by a meta page. `root` is null if it has no pages. */
export type Tree = {
  readonly name: string;
  readonly flags: number;
  readonly depth: number;
  readonly branchPages: number;
  readonly leafPages: number;
  readonly overflowPages: number;
  readonly entries: number;
  readonly root: number | null;
};

export type Meta = {
  readonly transaction: number;
  readonly lastPage: number;
  readonly free: Tree;
  readonly main: Tree;
};

/** The size of a page's header: number, transaction, padding, flags, and two bounds or a count. */
export const PAGE_HEADER = 24;
/** The content of a meta page: magic number, version, address, size of the map, two trees, last page, transaction. */
const META_BYTES = 8 + 8 + 8 + 2 * 48 + 8 + 8;
const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
const META_FLAG = 0x08;
/** The flags of a tree that decide how its keys are sorted, and whether they may repeat. Only the free pages have numbers as keys. */
const KIND_OF_TREE = 0x7e;
const INTEGER_KEYS = 0x08;
/** The flags of the tree of free pages also describe the whole file. */
const ENCRYPTED = 0x2000;
const NO_PAGE = 2n ** 64n - 1n;

/** Consecutive pages are read in blocks of this size: most of the time would otherwise go into system calls. */
const WINDOW_BYTES = 128 * 1024;

export class PageFile {
  readonly size: number;
  readonly pageSize: number;
  readonly #file: number;
  readonly #window: Buffer = Buffer.alloc(WINDOW_BYTES);
  /** The pages in the window: from the first up to, but not including, the second. */
  #windowFrom = 0;
  #windowBefore = 0;

  constructor(file: number) {
    this.#file = file;
    this.size = fstatSync(file).size;
    this.pageSize = this.size === 0 ? 1 : this.#pageSizeOf();
  }

  get pages(): number {
    return Math.floor(this.size / this.pageSize);
  }

  /** The first `length` bytes of a page, in new memory. `length` may exceed the page. */
  read(page: number, length: number = this.pageSize): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    this.readInto(bytes, 0, page, length);
    return bytes;
  }

  /** The same, into `bytes` from `at` on. */
  readInto(bytes: Buffer, at: number, page: number, length: number): void {
    this.#readAt(page * this.pageSize, bytes, at, length);
  }

  /** A whole page, in memory that the next call of this function overwrites. */
  page(page: number): Buffer {
    if (page < this.#windowFrom || page >= this.#windowBefore) this.#moveWindow(page);
    const at = (page - this.#windowFrom) * this.pageSize;
    return this.#window.subarray(at, at + this.pageSize);
  }

  /** If the page follows the window, the next ones will probably be read too, so this reads a block, else one page. */
  #moveWindow(page: number): void {
    const follows = page === this.#windowBefore;
    const pages = follows ? Math.min(WINDOW_BYTES / this.pageSize, this.pages - page) : 1;
    this.#windowBefore = this.#windowFrom;
    this.readInto(this.#window, 0, page, Math.max(1, pages) * this.pageSize);
    this.#windowFrom = page;
    this.#windowBefore = page + Math.max(1, pages);
  }

  #readAt(position: number, bytes: Buffer, at: number, length: number): void {
    for (let done = 0; done < length;) {
      const count = readSync(this.#file, bytes, at + done, length - done, position + done);
      if (count === 0) throw new FileFault(`the file ends at byte ${position + done}, but more is in use`);
      done += count;
    }
  }

  #pageSizeOf(): number {
    const bytes = Buffer.alloc(PAGE_HEADER + META_BYTES);
    this.#readAt(0, bytes, 0, bytes.length);
    const size = bytes.readUInt32LE(PAGE_HEADER + 24);
    const isPowerOfTwo = size >= 512 && size <= 65536 && (size & (size - 1)) === 0;
    if (!isPowerOfTwo) throw new FileFault(`meta page 0 gives pages ${size} bytes`);
    return size;
  }

  /**
   * The newer meta page. Transactions write the two in turn, so their numbers are consecutive. A page with another number is
   * damaged, and if LMDB used the older page, it would return to an older state.
   */
  latestMeta(): Meta {
    const [even, odd] = [this.#meta(0), this.#meta(1)];
    const isNew = even.transaction === 0 && odd.transaction === 0;
    const inTurn = even.transaction % 2 === 0 && odd.transaction % 2 === 1;
    if (!isNew && (!inTurn || Math.abs(even.transaction - odd.transaction) !== 1)) {
      const both = `${even.transaction} and ${odd.transaction}`;
      throw new FileFault(`the meta pages have the transactions ${both}, which are not consecutive`);
    }
    const [latest, earlier] = even.transaction >= odd.transaction ? [even, odd] : [odd, even];
    if (((even.free.flags | odd.free.flags) & ENCRYPTED) !== 0)
      throw new FileFault("a meta page calls the file encrypted");
    checkKind(latest.free, INTEGER_KEYS);
    checkKind(latest.main, 0);
    this.#checkRoot(latest, latest.transaction);
    // If LMDB can't write a meta page, it restores the transaction's number, but leaves the new root. The journals still have
    // that transaction's data. If instead the page was written and its number damaged later, reading the journals fails.
    this.#checkRoot(earlier, earlier.transaction, earlier.transaction + 2);
    return latest;
  }

  /**
   * Every transaction changes a record and thus creates a new root, which the next transaction does not modify. So a meta page
   * is damaged if its transaction differs from its root's, even if the numbers of the two meta pages are consecutive.
   */
  #checkRoot({ transaction, main: { root } }: Meta, ...expected: readonly number[]): void {
    if (root === null || root >= this.pages) return;
    const header = this.read(root, PAGE_HEADER);
    if (expected.includes(natural(header, 8, `page ${root}`))) return;
    throw new FileFault(`the meta page of transaction ${transaction} has the root of another transaction`);
  }

  #meta(page: number): Meta {
    const bytes = this.read(page);
    const name = `meta page ${page}`;
    const content = bytes.subarray(PAGE_HEADER);
    const isMeta = bytes.readUInt16LE(18) === META_FLAG && content.readUInt32LE(0) === MAGIC;
    if (!isMeta) throw new FileFault(`${name} is invalid`);
    const version = content.readUInt32LE(4) & 0xffff;
    if (version !== DATA_VERSION)
      throw new FileFault(`${name} is of LMDB's data version ${version}, not ${DATA_VERSION}`);
    if (content.readUInt32LE(24) !== this.pageSize) throw new FileFault(`${name} has another page size`);
    const lastPage = natural(content, 24 + 96, name);
    // Free pages at the end may never have been written, but a file grows only by writes.
    if (lastPage > 2 * this.pages + 2 ** 20)
      throw new FileFault(`${name} has pages up to ${lastPage}, far beyond the file`);
    return {
      lastPage,
      transaction: natural(content, 24 + 104, name),
      free: treeAt(content, 24, `the tree of free pages`),
      main: treeAt(content, 24 + 48, `the tree of records`),
    };
  }
}

/** With other flags LMDB would look for keys in the wrong places, or end the process. */
function checkKind({ name, flags }: Tree, kind: number): void {
  if ((flags & KIND_OF_TREE) !== kind) throw new FileFault(`${name} has the flags ${flags}`);
}

function treeAt(meta: Buffer, at: number, name: string): Tree {
  const root = meta.readBigUInt64LE(at + 40);
  return {
    name,
    flags: meta.readUInt16LE(at + 4),
    depth: meta.readUInt16LE(at + 6),
    branchPages: natural(meta, at + 8, name),
    leafPages: natural(meta, at + 16, name),
    overflowPages: natural(meta, at + 24, name),
    entries: natural(meta, at + 32, name),
    root: root === NO_PAGE ? null : natural(meta, at + 40, name),
  };
}

/** A 64-bit number, which has to be a safe integer. */
export function natural(bytes: Buffer, at: number, name: string): number {
  const value = bytes.readBigUInt64LE(at);
  if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw new FileFault(`${name} has the number ${value}`);
  return Number(value);
}
