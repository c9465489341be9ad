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
import { Backlog } from "./backlog.ts";
import type { Operation } from "./database.ts";
import { corrupt } from "./error.ts";
import type { StorageError } from "./error.ts";
import { PageCache } from "./page-cache.ts";
import type { CachedRuns } from "./page-cache.ts";
import { PlainChunks } from "./plain-chunks.ts";
import { chunkKey, describe, openPage, pageKey, seal, sealPage } from "./record.ts";
import type { PageHead } from "./record.ts";
import { UnusedRecords } from "./unused-records.ts";
import type { ChunksAndPages } from "./unused-records.ts";

export type PageStoreOptions = {
  readonly directory: string;
  readonly cacheBytes: () => number;
  /** A number that no record has had. */
  readonly nextId: () => number;
  readonly read: (key: Buffer) => Buffer | null;
  readonly commit: (operations: readonly Operation[]) => Promise<void>;
  /** Called before the reader of a damaged page gets the error. */
  readonly onCorrupt?: ((error: StorageError) => void) | undefined;
};

/** How long pages are encoded in one turn. A limit in bytes would not do: small entries take much longer than large ones. */
const TURN_MS = 2;
/** The number of bytes to write at once. Writes of the journal wait for the disk while it takes a portion. */
const PORTION_BYTES = 1024 * 1024;
/** The number of unused records to remove at once: alone, or with a portion, since writes may follow one another for hours. */
const PORTION_REMOVED = 500;
/** The number of chunks of a list to look at in one turn, which takes less than a millisecond. */
const TURN_CHUNKS = 8_192;

/** A record to write, its size in the backlog, and what to do once it is on the disk. */
type Sealed = { readonly key: Buffer; readonly bytes: Buffer; readonly queued: number; readonly onStored: () => void };

export class PageStore {
  readonly backlog: Backlog = new Backlog();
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
  #isRemoving = false;

  constructor(options: PageStoreOptions) {
    this.#options = options;
    this.#cache = new PageCache(options.cacheBytes);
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
    const { mark } = this.backlog;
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
    const unwritten = missing.map(({ chunk }) => chunk);
    if (unwritten.length > 0) await this.#write(unwritten, mark);
    for (const { at, chunk } of missing) numbers[at] = this.#storedIdOf(chunk);
    this.#numbers.set(chunks, numbers);
  }

  /** Removes records that are in no list. */
  remove({ chunks, pages }: ChunksAndPages): void {
    for (const id of chunks) this.#unused.addChunk(id);
    for (const id of pages) this.#unused.addPage(id);
    this.#removeUnused();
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
  onReplaced(page: StoredPage, bytes: number): void {
    this.backlog.onReplaced(bytes);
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
    const error = corrupt(this.#options.directory, `${describe({ type: "page", number: id })} ${what}`);
    this.#options.onCorrupt?.(error);
    return error;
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

  /** The chunks have all changes up to `mark` of the backlog. */
  async #write(chunks: readonly Plain[], mark: number): Promise<void> {
    for (const chunk of chunks) if (chunk instanceof Page && this.#idOf(chunk) === null) chunk.enter(this.backlog);
    this.backlog.onBegun(mark);
    try {
      await this.#next(() => this.#storeAll(chunks));
    } finally {
      this.backlog.onEnded();
    }
  }

  async #storeAll(chunks: readonly Plain[]): Promise<void> {
    let portion: Sealed[] = [];
    let bytes = 0;
    let turnEnd = performance.now() + TURN_MS;
    for (const chunk of chunks) {
      if (this.#idOf(chunk) !== null) continue;
      this.#demandOpen();
      const sealed = chunk instanceof Page ? this.#sealPage(chunk) : this.#sealPlain(chunk);
      portion.push(sealed);
      bytes += sealed.bytes.length;
      if (bytes >= PORTION_BYTES) {
        await this.#commit(portion);
        [portion, bytes] = [[], 0];
      } else if (performance.now() >= turnEnd) await turn();
      else continue;
      turnEnd = performance.now() + TURN_MS;
    }
    if (portion.length > 0) await this.#commit(portion);
  }

  async #commit(portion: readonly Sealed[]): Promise<void> {
    const puts = portion.map(({ key, bytes }): Operation => ({ type: "put", key, bytes }));
    await this.#options.commit([...puts, ...this.#removals()]);
    this.#room.clear();
    for (const { onStored } of portion) onStored();
    this.backlog.onPortion(portion.reduce((sum, { queued }) => sum + queued, 0));
  }

  #sealPage(page: Page<Plain, Plain>): Sealed {
    const id = this.#options.nextId();
    const key = pageKey(id);
    const { record, encodedBytes } = sealPage(key, page, (size) => this.#room.allocate(size));
    const stored = new StoredPage(this, id, encodedBytes, memoryOf(page));
    const onStored = (): void => {
      // Those that come from a file were not in memory.
      if (page.stored === null && !page.isSeldomRead && !page.isReplaced) this.#cache.addWritten(stored, page.parts);
      page.onStored(stored);
      this.#registry.register(page, stored);
    };
    return { key, bytes: record, queued: page.diskBytes, onStored };
  }

  #sealPlain(chunk: Plain): Sealed {
    const id = this.#options.nextId();
    const key = chunkKey(id);
    return { key, bytes: seal(key, chunk), queued: 0, onStored: () => this.#plain.add(chunk, id) };
  }

  #onUnreferenced(page: StoredPage): void {
    this.#cache.forget(page);
    this.#unused.addPage(page.id);
    this.#removeUnused();
  }

  /** Removes one portion at a time, so that writes can come in between. */
  #removeUnused(): void {
    if (this.#isRemoving || !this.#canRemove()) return;
    this.#isRemoving = true;
    this.#next(() => this.#removePortion()).then(
      () => {
        this.#isRemoving = false;
        this.#removeUnused();
      },
      () => {
        // The next write fails as well, and reports the error.
      },
    );
  }

  /** Records that remain when the directory is closed are removed at the next start. */
  #canRemove(): boolean {
    return !this.#isClosed && this.#unused.count > 0;
  }

  async #removePortion(): Promise<void> {
    if (this.#canRemove()) await this.#options.commit(this.#removals());
  }

  #removals(): readonly Operation[] {
    return this.#unused.take(PORTION_REMOVED).map((key) => ({ type: "remove", key }));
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

  onReplaced(bytes: number): void {
    this.#store.onReplaced(this, bytes);
  }
}
