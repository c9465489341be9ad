/**
 * The pages of a database, and the other chunks of its lists. They are written in portions, between which other work can run, and
 * pages are read when they are needed.
 *
 * A page or chunk is kept as long as anything in this process refers to it. The garbage collector reports when that ends, since
 * only it knows all references: by snapshots that are being sent, by old states that are still being read, and by the lists on the
 * disk, for which storage refers to the chunks. Those left by a crash are removed at the next start.
 */

import { setImmediate as turn } from "node:timers/promises";
import type { Plain } from "@quorate/core";
import { itemsOf } from "../codec.ts";
import { Page } from "../pages/page.ts";
import type { Parts, StoredRuns } from "../pages/page.ts";
import type { Operation } from "./database.ts";
import { corrupt } from "./error.ts";
import { PageCache } from "./page-cache.ts";
import type { CachedRuns } from "./page-cache.ts";
import { PlainChunks } from "./plain-chunks.ts";
import { chunkKey, describe, openPage, pageKey, seal, sealPage } from "./record.ts";
import type { PageHead } from "./record.ts";
import { UnusedRecords } from "./unused-records.ts";
import type { ChunksAndPages } from "./unused-records.ts";

export type PageStoreOptions = {
  readonly directory: string;
  readonly cacheBytes: number;
  /** A number that no record has had. */
  readonly nextId: () => number;
  readonly read: (key: Buffer) => Buffer | null;
  readonly commit: (operations: readonly Operation[]) => Promise<void>;
};

/** How long pages are encoded in one turn. A limit in bytes would not do: small entries take much longer than large ones. */
const TURN_MS = 2;
/** The number of bytes to write at once. Writes of the journal wait for the disk while it takes a portion. */
const PORTION_BYTES = 1024 * 1024;
const PORTION_REMOVED = 2_000;
/** The number of chunks of a list to look at in one turn, which takes less than a millisecond. */
const TURN_CHUNKS = 8_192;
/**
 * During a write that is too large, others may change by this share of what it has stored. With all of it, the next write would be as
 * large, and every page that changes before it is stored would make it larger: in the end, all data would be in memory.
 */
const CHANGED_SHARE = 1 / 2;

/** A record to write, and what to do once it is on the disk. */
type Sealed = { readonly key: Buffer; readonly bytes: Buffer; readonly onStored: () => void };

export class PageStore {
  readonly #options: PageStoreOptions;
  readonly #cache: PageCache;
  readonly #registry = new FinalizationRegistry<StoredPage>((page) => {
    this.#onUnreferenced(page);
  });
  /** Writes happen one after the other. */
  #last: Promise<void> = Promise.resolve();
  readonly #room = new RecordRoom();
  readonly #plain = new PlainChunks((id) => {
    this.#unused.addChunk(id);
    this.#removeUnused();
  });
  /** By list, since the list of a checkpoint usually becomes that of a snapshot. There may be a hundred thousand chunks. */
  readonly #numbers = new WeakMap<readonly Plain[], readonly number[]>();
  readonly #unused = new UnusedRecords();
  #isClosed = false;
  /** The size of stored pages that were replaced since pages were last written. */
  #changedBytes = 0;
  /** The size of pages that the current write has not stored yet. */
  #leftBytes = 0;
  /** The size of those that it has stored. Null if nothing is being written. */
  #writtenBytes: number | null = null;
  /** Callers that wait for the next portion. */
  #onPortion: (() => void)[] = [];

  constructor(options: PageStoreOptions) {
    this.#options = options;
    this.#cache = new PageCache(options.cacheBytes);
  }

  /** The approximate size of replaced pages in memory that are not on the disk yet, without new data. */
  get changedBytes(): number {
    return this.#changedBytes;
  }

  /**
   * While pages are being written, others change. Null if they may: less than `bytesMax` is not on the disk, or the write has stored
   * much more than has changed since it began. `added` is the size of new data since then. Otherwise resolves once another portion is
   * on the disk.
   */
  room(bytesMax: number, added: number): Promise<void> | null {
    if (this.#writtenBytes === null) return null;
    const changed = this.#changedBytes + added;
    if (changed + this.#leftBytes < bytesMax || changed < this.#writtenBytes * CHANGED_SHARE) return null;
    return new Promise((resolve) => this.#onPortion.push(resolve));
  }

  /** A page that was found in the database. */
  found(id: number, { firsts, count, bytes, encodedBytes }: PageHead): Page<Plain, Plain> {
    const stored = new StoredPage(this, id, encodedBytes, memoryOf({ count, bytes }));
    const page = Page.stored<Plain, Plain>(firsts, count, bytes, stored);
    this.#registry.register(page, stored);
    return page;
  }

  /** Another chunk that was found in the database. */
  foundChunk(id: number, chunk: Plain): void {
    this.#plain.add(chunk, id);
  }

  /**
   * Resolves once all these chunks are on the disk.
   *
   * @throws CodecError or StorageError (by rejection)
   */
  async store(chunks: readonly Plain[]): Promise<void> {
    // A write of the log calls this with chunks that are there already, and must not wait while others are written for seconds.
    if (this.#numbers.has(chunks)) return;
    // The caller has probably made the list in this turn, which took long enough.
    if (chunks.length > TURN_CHUNKS) await turn();
    // oxlint-disable-next-line unicorn/no-new-array -- takes the memory at once
    const numbers = new Array<number>(chunks.length);
    const missing: { readonly at: number; readonly chunk: Plain }[] = [];
    for (let from = 0; from < chunks.length; from += TURN_CHUNKS) {
      if (from > 0) await turn();
      for (const [offset, chunk] of chunks.slice(from, from + TURN_CHUNKS).entries()) {
        const [at, id] = [from + offset, this.#idOf(chunk)];
        if (id === null) missing.push({ at, chunk });
        else numbers[at] = id;
      }
    }
    if (missing.length > 0) await this.#next(() => this.#storeCounted(missing.map(({ chunk }) => chunk)));
    for (const { at, chunk } of missing) numbers[at] = this.#storedIdOf(chunk);
    this.#numbers.set(chunks, numbers);
  }

  /** Removes records that are in no list. */
  remove({ chunks, pages }: ChunksAndPages): Promise<void> {
    for (const id of chunks) this.#unused.addChunk(id);
    for (const id of pages) this.#unused.addPage(id);
    return this.#next(() => this.#removeAll(this.#unused.take(PORTION_REMOVED)));
  }

  /** The numbers of the chunks in this database. All have to be on the disk. */
  numbersOf(chunks: readonly Plain[]): readonly number[] {
    const known = this.#numbers.get(chunks);
    if (known !== undefined) return known;
    const numbers = chunks.map((chunk) => this.#storedIdOf(chunk));
    this.#numbers.set(chunks, numbers);
    return numbers;
  }

  #storedIdOf(chunk: Plain): number {
    const id = this.#idOf(chunk);
    if (id === null) throw new Error("A list of chunks is written after its chunks.");
    return id;
  }

  #idOf(chunk: Plain): number | null {
    if (!(chunk instanceof Page)) return this.#plain.idOf(chunk);
    const { stored } = chunk;
    return stored instanceof StoredPage && stored.isOf(this) ? stored.id : null;
  }

  /** Waits for the current writes. Afterwards no pages are removed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#last.catch(() => undefined);
  }

  /** For `StoredPage`. */
  load(page: StoredPage, isSeldomRead: boolean): Parts<unknown> {
    const { bytes, from } = this.#record(page);
    const runs = itemsOf(bytes, from);
    // They would take the place of others.
    if (!isSeldomRead) this.#cache.add(page, runs);
    return runs;
  }

  /** For `StoredPage`. */
  encodedOf(page: StoredPage): Buffer {
    const { bytes, from } = this.#record(page);
    return bytes.subarray(from);
  }

  /** For `StoredPage`. */
  onReplaced(page: StoredPage): void {
    this.#changedBytes += page.encodedBytes;
    // Only earlier states have the page now. If one of them is read, the page comes from the disk.
    this.#cache.forget(page);
  }

  #record(page: StoredPage): { readonly bytes: Buffer; readonly from: number } {
    this.#demandOpen();
    const key = pageKey(page.id);
    const bytes = this.#options.read(key);
    if (bytes === null) throw this.#fault(page, "is missing");
    const from = openPage(key, bytes);
    if (from === null) throw this.#fault(page, "does not match its checksum");
    return { bytes, from };
  }

  #fault({ id }: StoredPage, what: string): Error {
    return corrupt(this.#options.directory, `${describe({ type: "page", number: id })} ${what}`);
  }

  /** LMDB must not be called once it is closed. */
  #demandOpen(): void {
    if (this.#isClosed)
      throw new Error(`${this.#options.directory} is closed: its pages can't be read or written any more.`);
  }

  #next(act: () => Promise<void>): Promise<void> {
    const done = this.#last.then(act);
    // Only the caller gets the error. Later writes continue, and fail on their own if necessary.
    this.#last = done.catch(() => undefined);
    return done;
  }

  async #storeCounted(chunks: readonly Plain[]): Promise<void> {
    for (const chunk of chunks) if (chunk instanceof Page && this.#idOf(chunk) === null) this.#leftBytes += chunk.bytes;
    this.#writtenBytes = 0;
    try {
      await this.#storeAll(chunks);
    } finally {
      this.#writtenBytes = null;
      this.#leftBytes = 0;
      this.#tellPortion();
    }
  }

  #tellPortion(): void {
    for (const tell of this.#onPortion.splice(0)) tell();
  }

  async #storeAll(chunks: readonly Plain[]): Promise<void> {
    let portion: Sealed[] = [];
    let [bytes, isFirst] = [0, true];
    let turnEnd = performance.now() + TURN_MS;
    const commit = async (): Promise<void> => {
      const written = portion;
      [portion, bytes] = [[], 0];
      await this.#options.commit(written.map(({ key, bytes: of }) => ({ type: "put", key, bytes: of })));
      this.#room.clear();
      for (const { onStored } of written) onStored();
      this.#tellPortion();
    };
    for (const chunk of chunks) {
      if (this.#idOf(chunk) !== null) continue;
      this.#demandOpen();
      // Later changes are for the next time.
      if (isFirst) this.#changedBytes = 0;
      isFirst = false;
      const sealed = chunk instanceof Page ? this.#sealPage(chunk) : this.#sealPlain(chunk);
      portion.push(sealed);
      bytes += sealed.bytes.length;
      if (bytes >= PORTION_BYTES) await commit();
      else if (performance.now() >= turnEnd) await turn();
      else continue;
      turnEnd = performance.now() + TURN_MS;
    }
    if (portion.length > 0) await commit();
  }

  #sealPage(page: Page<Plain, Plain>): Sealed {
    const id = this.#options.nextId();
    const key = pageKey(id);
    const { record, encodedBytes } = sealPage(key, page, (size) => this.#room.allocate(size));
    const stored = new StoredPage(this, id, encodedBytes, memoryOf(page));
    const onStored = (): void => {
      this.#leftBytes -= page.bytes;
      this.#writtenBytes = (this.#writtenBytes ?? 0) + encodedBytes;
      // Those that come from a file were not in memory.
      if (page.stored === null && !page.isSeldomRead && !page.isReplaced) this.#cache.addWritten(stored, page.parts);
      page.onStored(stored);
      this.#registry.register(page, stored);
    };
    return { key, bytes: record, onStored };
  }

  #sealPlain(chunk: Plain): Sealed {
    const id = this.#options.nextId();
    const key = chunkKey(id);
    return { key, bytes: seal(key, chunk), onStored: () => this.#plain.add(chunk, id) };
  }

  #onUnreferenced(page: StoredPage): void {
    this.#cache.forget(page);
    this.#unused.addPage(page.id);
    this.#removeUnused();
  }

  #removeUnused(): void {
    // Many records usually become unused at once.
    if (this.#isClosed || this.#unused.count > 1) return;
    this.#next(() => this.#removeAll(this.#unused.take(PORTION_REMOVED))).catch(() => {
      // The next write fails as well, and reports the error.
    });
  }

  /** Records that remain when the directory is closed are removed at the next start. */
  async #removeAll(portions: Iterable<readonly Buffer[]>): Promise<void> {
    for (const keys of portions) {
      if (this.#isClosed) return;
      await this.#options.commit(keys.map((key) => ({ type: "remove", key })));
    }
  }
}

/**
 * The memory for the records of a portion, which the next one uses again. With new memory for each record, garbage would be collected
 * far more often.
 */
class RecordRoom {
  #bytes: Buffer | null = null;
  #used = 0;

  allocate(size: number): Buffer {
    this.#bytes ??= Buffer.allocUnsafeSlow(PORTION_BYTES);
    if (this.#used + size > PORTION_BYTES) return Buffer.allocUnsafeSlow(size);
    this.#used += size;
    return this.#bytes.subarray(this.#used - size, this.#used);
  }

  /** Called when the database has the records. */
  clear(): void {
    this.#used = 0;
  }
}

/** The approximate memory of a page's entries, which is more than their size. */
function memoryOf({ count, bytes }: { readonly count: number; readonly bytes: number }): number {
  return bytes + 64 * count + 512;
}

/** The stored entries of a page. This must not refer to the page, which would then never be released. */
class StoredPage implements StoredRuns, CachedRuns {
  readonly #store: PageStore;
  readonly id: number;
  readonly encodedBytes: number;
  readonly memory: number;
  runs: Parts<unknown> | null = null;
  isRecent = false;

  constructor(store: PageStore, id: number, encodedBytes: number, memory: number) {
    this.#store = store;
    this.id = id;
    this.encodedBytes = encodedBytes;
    this.memory = memory;
  }

  isOf(store: PageStore): boolean {
    return this.#store === store;
  }

  read(isSeldomRead: boolean): Parts<unknown> {
    this.isRecent = true;
    return this.runs ?? this.#store.load(this, isSeldomRead);
  }

  encoded(): Buffer {
    return this.#store.encodedOf(this);
  }

  onReplaced(): void {
    this.#store.onReplaced(this);
  }
}
