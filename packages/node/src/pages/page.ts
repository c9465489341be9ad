/**
 * A page: the entries of a tree that are read from the disk, or written to it, together. A page is a value: a change creates
 * another page.
 *
 * It is created in memory. Once it is on the disk as well, its entries can be removed from memory, and are read again when they
 * are needed. The data that a search needs to find the page stay in memory.
 */

import type { Plain } from "@quorate/core";
import { decode, encodeItems, isDecoded } from "../codec.ts";
import type { EncodedItem } from "../codec.ts";
import { isList } from "@quorate/core/plain";

/** Ordered entries in short runs. */
export type Runs<T> = readonly (readonly T[])[];

/**
 * A run, which may still be encoded if it was read from the disk. Most reads and changes need a single entry, and the many others would
 * only be work for the garbage collector.
 */
export type Part<T> = readonly T[] | EncodedItem<T>;

export type Parts<T> = readonly Part<T>[];

/** A page for code that only knows that it contains plain data. */
export type PlainPage = {
  readonly firsts: readonly Plain[];
  readonly count: number;
  readonly bytes: number;
  readonly runs: Runs<Plain>;
};

/** The stored entries of a page. */
export type StoredRuns = {
  /** The entries, from memory or from the disk; `runAt` and `runsOf` decode them. `isSeldomRead`: they should not stay in memory. */
  read(isSeldomRead: boolean): Parts<unknown>;
  /** Those that are in memory, if any can be. */
  readonly runs?: Parts<unknown> | null;
  /** The entries in the codec's encoding, only until another page is read, and the number of bytes. */
  encoded(): Uint8Array;
  readonly encodedBytes: number;
  /** Called when a changed page takes the place of this one, which has these `diskBytes`. */
  onReplaced(bytes: number): void;
};

/** Keeps count of the pages that wait to be written. */
export type WriteQueue = {
  onQueued(bytes: number): void;
  /** Called when a changed page takes the place of one of them. */
  onReplaced(bytes: number): void;
};

/** `bytes` counts 64 for the numbers and field names of each entry. On a disk they take about 24; this is the difference. */
const SPARED_BYTES = 40;

/** The approximate size on a disk of a page, or of a tree of them. */
export function diskBytesOf({ count, bytes }: { readonly count: number; readonly bytes: number }): number {
  return Math.max(count, bytes - SPARED_BYTES * count);
}

export class Page<T, K> {
  /** The first keys of the runs. */
  readonly firsts: readonly K[];
  readonly count: number;
  readonly bytes: number;
  // Private, since the same page read from a disk has to have the same fields.
  #isSeldomRead: boolean;
  #parts: Parts<T> | null;
  #stored: StoredRuns | null;
  #isReplaced = false;
  #queue: WriteQueue | null = null;

  private constructor(
    firsts: readonly K[],
    parts: Parts<T> | null,
    count: number,
    bytes: number,
    stored: StoredRuns | null,
    isSeldomRead: boolean,
  ) {
    this.#isSeldomRead = isSeldomRead;
    this.firsts = firsts;
    this.count = count;
    this.bytes = bytes;
    this.#parts = parts;
    this.#stored = stored;
  }

  /** A page that is not on a disk yet. */
  static of<T, K>(
    firsts: readonly K[],
    parts: Parts<T>,
    count: number,
    bytes: number,
    isSeldomRead = false,
  ): Page<T, K> {
    return new Page(firsts, parts, count, bytes, null, isSeldomRead);
  }

  /** A page whose entries are stored, such as one that was found on the disk. */
  static stored<T, K>(
    firsts: readonly K[],
    count: number,
    bytes: number,
    stored: StoredRuns,
    isSeldomRead = false,
  ): Page<T, K> {
    return new Page<T, K>(firsts, null, count, bytes, stored, isSeldomRead);
  }

  /** Another page with the same content. A page belongs to one directory, so each directory needs its own. */
  static copyOf(page: Page<Plain, Plain>): PlainPage {
    return new Page(page.firsts, page.#parts, page.count, page.bytes, page.#stored, page.#isSeldomRead);
  }

  get parts(): Parts<T> {
    // A checksum ensures that the entries read are those written.
    return this.#parts ?? ((this.#stored?.read(this.#isSeldomRead) ?? []) as Parts<T>);
  }

  get runs(): Runs<T> {
    return runsOf(this.parts);
  }

  /** The approximate size on a disk. It is the same before and after the page is written. */
  get diskBytes(): number {
    return diskBytesOf(this);
  }

  /** Whether all entries are in memory, and decoded. */
  get isDecoded(): boolean {
    return (this.#parts ?? this.#stored?.runs)?.every(isDecoded) ?? false;
  }

  /** The runs for a reader that goes through many pages once. Afterwards no more of the page is in memory than before. */
  runsInPassing(): Runs<T> {
    const parts = this.#parts ?? ((this.#stored?.read(true) ?? []) as Parts<T>);
    return parts.map((part) => (isDecoded(part) ? part : part.decoded()));
  }

  /** Whether the entries should leave memory as soon as they are on the disk. */
  get isSeldomRead(): boolean {
    return this.#isSeldomRead;
  }

  /** Whether only earlier states have this page. Its entries need not be in memory then. */
  get isReplaced(): boolean {
    return this.#isReplaced;
  }

  /** Called when a changed page takes the place of this one. */
  onReplaced(): void {
    this.#isReplaced = true;
    this.#stored?.onReplaced(this.diskBytes);
    this.#queue?.onReplaced(this.diskBytes);
  }

  /** Called when the page is to be written. Several writes may include it, but it counts once. */
  enter(queue: WriteQueue): void {
    if (this.#queue === queue) return;
    this.#queue = queue;
    queue.onQueued(this.diskBytes);
    if (this.#isReplaced) queue.onReplaced(this.diskBytes);
  }

  /** Called when a page that was found on the disk turns out to belong to a tree that is seldom read. */
  onSeldomRead(): void {
    this.#isSeldomRead = true;
  }

  /** Null until the page is on a disk. */
  get stored(): StoredRuns | null {
    return this.#stored;
  }

  /** Called once the page is on the disk: `stored` then provides its entries. */
  onStored(stored: StoredRuns): void {
    this.#stored = stored;
    this.#parts = null;
    this.#queue = null;
  }
}

/** The run at a place, if there is one. From then on, `parts` has it decoded. */
export function runAt<T>(parts: Parts<T>, at: number): readonly T[] | undefined {
  const part = parts[at];
  if (part === undefined || isDecoded(part)) return part;
  const run = part.decoded();
  // Whoever looks at the page again finds it decoded. Its content is the same.
  (parts as Part<T>[])[at] = run;
  return run;
}

/** The run at a place, if there is one, for a few of its entries. It is only decoded if it is used often. */
export function partAt<T>(parts: Parts<T>, at: number): Part<T> | undefined {
  const part = parts[at];
  return part === undefined || isDecoded(part) || !part.isBusy ? part : runAt(parts, at);
}

/** All runs. From then on, `parts` has them decoded. */
export function runsOf<T>(parts: Parts<T>): Runs<T> {
  for (let at = 0; at < parts.length; at++) runAt(parts, at);
  return parts as Runs<T>;
}

/** The page's entries in the codec's encoding. Those of a stored page are only valid until another one is read. */
export function encodedEntriesOf(page: Page<Plain, Plain>): Uint8Array {
  return page.stored?.encoded() ?? encodeItems(page.parts);
}

/** Entries that came from another member, in the codec's encoding, until they are on the disk. They were checked before. */
export class ReceivedRuns implements StoredRuns {
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get encodedBytes(): number {
    return this.#bytes.length;
  }

  read(): Runs<unknown> {
    const runs = decode(this.#bytes);
    return isRuns(runs) ? runs : [];
  }

  encoded(): Uint8Array {
    return this.#bytes;
  }

  onReplaced(): void {
    // The disk has nothing to replace yet.
  }
}

export function isRuns(value: Plain): value is Runs<Plain> {
  return isList(value) && value.every(isList);
}
