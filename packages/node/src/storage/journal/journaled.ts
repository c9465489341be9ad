/**
 * A database behind a journal. A commit is flushed to the journal by one write, and reaches the database later, together with
 * many others in one transaction.
 *
 * A commit by LMDB itself waits for the disk twice, and rewrites the pages on the path to each record. The journal waits once
 * and only writes the given data. When a journal is full, the next one begins in the other file. The full one's data are
 * transferred to the database, with the number of the journal that is valid from then on. After that, its file can be used
 * again.
 */

import { systemError } from "../error.ts";
import type { Database, Operation } from "../database.ts";
import { JOURNAL_KEY, seal, SNAPSHOT_KEY } from "../record.ts";
import { createFiles, flushAll, JournalFile, SECTORS } from "./files.ts";
import { lastOperationsIn } from "./last-operations.ts";
import { BEGIN_MARK, encodedBytes, encodeOperations, END_MARK } from "./operations.ts";
import type { Journals } from "./read.ts";
import { sealEntry, sectorsFor } from "./sectors.ts";

/** A write of more than a quarter of a journal goes to the database at once, so that it is not written twice. */
const ENTRY_SECTORS_MAX = SECTORS / 4;
/**
 * The list of a snapshot comes when the log is cut, while clients write. In the database it would have to wait for earlier transfers,
 * and all clients for it. So a write with a list may be larger: one of 200,000 chunks fits.
 */
const LIST_SECTORS_MAX = SECTORS / 2;
/** A start reads a journal with fewer sectors so quickly that ending it early is not worth a transaction. */
const EARLY_SECTORS_MIN = SECTORS / 16;
/**
 * A journal's operations go to the database in one turn, so it ends early once it has this many. After a cut of a log whose entries
 * were written one by one, ten times as many removals would fit.
 */
const OPERATIONS_ENOUGH = 12_000;
const ROOM_BYTES = 256 * 1024;

export class JournaledDatabase implements Database {
  readonly #directory: string;
  readonly #database: Database;
  /** For journals with even numbers, and with odd ones. */
  readonly #files: readonly [JournalFile, JournalFile];
  /** The memory for the sectors of one write after the other. */
  readonly #room = Buffer.allocUnsafeSlow(ROOM_BYTES);
  #number: number;
  #entries = 0;
  #operations = 0;
  /** The place at which the next entry begins. */
  #place = 0;
  /**
   * The entries that are only in the journal, and not yet being transferred to the database, in order. They stay encoded, since the
   * garbage collector would have to copy and mark several objects for each operation.
   */
  #pending: Buffer[] = [];
  #transfer: Promise<void> = Promise.resolve();
  #isTransferring = false;
  /** Why nothing is written any more. */
  #failure: { readonly error: unknown } | null = null;
  /** Whether a commit has reported the failure. */
  #isTold = false;

  private constructor(
    directory: string,
    database: Database,
    number: number,
    files: readonly [JournalFile, JournalFile],
  ) {
    this.#directory = directory;
    this.#database = database;
    this.#number = number;
    this.#files = files;
  }

  /**
   * @param journals the content of the directory's journals; null creates them
   * @param marker other operations for the database before anything is written
   * @throws StorageError
   */
  static async open(
    directory: string,
    database: Database,
    sync: boolean,
    journals: Journals | null,
    marker: readonly Operation[],
  ): Promise<JournaledDatabase> {
    const operations = [...marker, ...(journals?.operations ?? [])];
    const number = journals?.next ?? 1;
    const files = openFiles(directory, sync, journals === null);
    const journaled = new JournaledDatabase(directory, database, number, files);
    try {
      if (operations.length > 0 || number !== journals?.number) await journaled.#give(lastOfEachKey(operations));
    } catch (error) {
      for (const file of files) file.close();
      throw error;
    }
    return journaled;
  }

  /** Allows one call at a time. After the first failure, every call fails with the same error. */
  async commit(operations: readonly Operation[]): Promise<void> {
    if (operations.length === 0) return;
    try {
      this.#demandSound();
      const sectors = sectorsFor(encodedBytes(operations));
      if (isLarge(sectors, operations)) return await this.#commitAtOnce(operations);
      // There must be room for the journal's end mark.
      const isFull = this.#place + sectors >= SECTORS;
      if (isFull || (this.#operations >= OPERATIONS_ENOUGH && !this.#isTransferring)) await this.#turn();
      const entry = encodeOperations(operations);
      await this.#append(entry);
      this.#pending.push(entry);
      this.#operations += operations.length;
    } catch (error) {
      throw this.#told(error);
    }
  }

  /**
   * Ends the journal as if it were full, so that a start after a crash has little to read. Counts as a commit. Does nothing if the journal
   * is short, or if the database is busy with the one before: clients would have to wait for that.
   */
  async endEarly(): Promise<void> {
    if (this.#place < EARLY_SECTORS_MIN || this.#isTransferring) return;
    try {
      await this.#turn();
    } catch (error) {
      throw this.#told(error);
    }
  }

  /** Writes records to the database that are never in a journal. The journals continue independently. */
  async commitBeside(operations: readonly Operation[]): Promise<void> {
    this.#demandSound();
    try {
      await this.#database.commit(lastOfEachKey(operations));
    } catch (error) {
      this.#failure ??= { error };
      throw error;
    }
  }

  /**
   * Afterwards the database contains everything, if nothing has failed.
   *
   * @param last further operations, on which nothing depends: they are left out after a failure
   * @throws StorageError (by rejection) after a failure that no commit has reported. Acknowledged data are in the journals.
   */
  async close(last: readonly Operation[] = []): Promise<void> {
    try {
      await this.#transfer;
      if (!this.#isTold) this.#demandSound();
      if (this.#failure !== null) return;
      if (this.#pending.length > 0) await this.#give(lastOfEachKey([...(await this.#beginNext()), ...last]));
      else if (last.length > 0) await this.#database.commit(last);
    } finally {
      for (const file of this.#files) file.close();
      await this.#database.close();
    }
  }

  async #append(held: Buffer): Promise<void> {
    const place = this.#place;
    const sectors = sealEntry(this.#number, place, this.#entries + 1, held, this.#room);
    try {
      await this.#files[this.#number % 2 === 0 ? 0 : 1].write(sectors, place);
    } catch (error) {
      throw systemError(this.#directory, "writing its journal", error);
    }
    this.#entries += 1;
    this.#place = place + sectorsFor(held.length);
  }

  /** Ends the journal and begins the next one, once the database contains the data in the other file. */
  async #turn(): Promise<void> {
    await this.#transferred();
    await this.#append(END_MARK);
    this.#transfer = this.#transferPending();
  }

  async #transferPending(): Promise<void> {
    this.#isTransferring = true;
    try {
      await this.#give(await this.#beginNext());
    } catch (error) {
      this.#failure ??= { error };
    }
    this.#isTransferring = false;
  }

  /**
   * A write that is too large for the journal goes to the database in one transaction with all pending ones. The mark in the
   * next journal shows that this transaction was made, so that an older copy of the database is recognised.
   */
  async #commitAtOnce(operations: readonly Operation[]): Promise<void> {
    await this.#transferred();
    await this.#give(lastOfEachKey([...(await this.#beginNext()), ...operations]));
    await this.#append(BEGIN_MARK);
  }

  /** Waits for the transfer to the database, which may have failed. */
  async #transferred(): Promise<void> {
    await this.#transfer;
    this.#demandSound();
  }

  /** Keeps an error that the caller gets, and returns it. */
  #told(error: unknown): unknown {
    this.#failure ??= { error };
    this.#isTold = true;
    return error;
  }

  #demandSound(): void {
    if (this.#failure !== null) throw this.#failure.error;
  }

  /** Begins the next journal at once. Resolves with the last pending operation on each key. */
  #beginNext(): Promise<readonly Operation[]> {
    const entries = this.#pending;
    this.#pending = [];
    this.#number += 1;
    this.#entries = 0;
    this.#operations = 0;
    this.#place = 0;
    return lastOperationsIn(entries);
  }

  /** Needs at most one operation for each key, see `lastOfEachKey`. */
  #give(operations: readonly Operation[]): Promise<void> {
    return this.#database.commit([...operations, this.#valid(this.#number)]);
  }

  /** Records that the data of the journals before `number` are in the database. */
  #valid(number: number): Operation {
    return { type: "put", key: JOURNAL_KEY, bytes: seal(JOURNAL_KEY, { number }) };
  }
}

/**
 * The same change with one operation for each key. If a transaction writes a large value and then frees its pages again, LMDB's binding
 * (3.5) may spoil its list of free pages, and a later commit fails.
 */
function lastOfEachKey(operations: readonly Operation[]): readonly Operation[] {
  const last = new Map<string, Operation>();
  for (const operation of operations) last.set(operation.key.toString("latin1"), operation);
  return last.size === operations.length ? operations : [...last.values()];
}

function isLarge(sectors: number, operations: readonly Operation[]): boolean {
  if (sectors <= ENTRY_SECTORS_MAX) return false;
  return sectors > LIST_SECTORS_MAX || !operations.some(({ key }) => key.equals(SNAPSHOT_KEY));
}

/** Both files, for journals with even and odd numbers. With `sync`, everything in the directory is flushed. */
function openFiles(directory: string, sync: boolean, areNew: boolean): readonly [JournalFile, JournalFile] {
  let even: JournalFile | null = null;
  try {
    if (areNew) createFiles(directory);
    if (sync) flushAll(directory);
    even = new JournalFile(directory, 0, sync);
    return [even, new JournalFile(directory, 1, sync)];
  } catch (error) {
    even?.close();
    throw systemError(directory, "opening its journals", error);
  }
}
