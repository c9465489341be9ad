/**
 * Saves a search between the expansions of two states, and continues it later. Whatever ends the process, the search has lost at
 * most what it found in the last twentieth of its time.
 */

import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { deserialize, serialize } from "node:v8";
import { errorText } from "@quorate/core/words";
import type { Explorer, SavedSearch } from "../engine/explorer.ts";
import type { System } from "../engine/system.ts";
import { heapUse, lackOfHeap } from "../heap.ts";
import type { HeapUse } from "../heap.ts";
import { readsMessages } from "../kept-messages.ts";
import { SubjectError } from "../subject-error.ts";
import { hasPaths, SAMPLE_ADVICE, samplePathsOf } from "../trace/sample-paths.ts";
import type { SamplePaths } from "../trace/sample-paths.ts";
import type { OrdersSeen } from "../values/field-orders.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import { ImpureError } from "../values/purity.ts";
import { readArrays, writeArrays } from "./file.ts";
import { linkTarget, makeFolder, realPlace, removeFiles } from "../folders.ts";

/** The parts that must be the same when a search is continued, in words for a message. */
export interface Identity {
  readonly [what: string]: string;
}

export interface CheckpointPlace {
  readonly file: string;
  readonly identity: Identity;
}

/** Why a checkpoint can't be used. */
export class CheckpointError extends Error {}

/** Reports a checkpoint that can't be used or saved as the user's error. */
export function withCheckpoint<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof CheckpointError) throw new SubjectError(error.message, true);
    throw error;
  }
}

const FORMAT = "quorate-check checkpoint 3";
/** Saving takes at most one in so many parts of the time. */
const SHARE = 20;

interface Head {
  readonly format: typeof FORMAT;
  readonly identity: Identity;
  readonly heap: HeapUse;
  readonly missingFields?: ReturnType<MissingFields["save"]>;
  readonly fieldOrders?: OrdersSeen | undefined;
  readonly hasReadMessages?: boolean;
  readonly samplePaths?: SamplePaths;
  readonly search: Omit<SavedSearch, "arrays">;
  readonly seconds: number;
}

export class Checkpoints {
  readonly #place: CheckpointPlace;
  readonly #system: System;
  readonly #explorer: Explorer;
  /** The time that the search took in earlier processes, in seconds. */
  secondsBefore = 0;
  /** Whether a property of the ends of runs has read the messages in those processes, see `judgeAgain`. */
  hadReadMessages = false;
  #saveMilliseconds = 0;
  #savedAt = Number.NEGATIVE_INFINITY;
  readonly #started = performance.now();
  #failure: string | null = null;

  /** Continues the search if its file exists. @throws CheckpointError if that belongs to another search */
  constructor(place: CheckpointPlace, system: System, explorer: Explorer) {
    this.#place = place;
    this.#system = system;
    this.#explorer = explorer;
    if (system.memory === undefined)
      throw new CheckpointError("a search with reductions, or with properties of whole runs, can't be continued later");
    if (existsSync(place.file)) this.#load();
  }

  /** Why the last attempt to save the search failed. The file then has fewer states. */
  get failure(): string | null {
    return this.#failure;
  }

  /** Whether the last time that the search was saved is long enough ago. */
  get isDue(): boolean {
    return performance.now() - this.#savedAt >= SHARE * this.#saveMilliseconds;
  }

  /**
   * Called while the search waits between two states. Saves it if that is due. If that fails, for instance
   * since the disk is full, the search goes on with the file that it has, and tries again later.
   *
   * @param isLast whether it can't be saved later, so that it is due in any case
   * @throws CheckpointError if nothing was saved before either: then the file's name is likely to be wrong
   */
  save(isLast = false): void {
    if (!isLast && !this.isDue) return;
    const now = performance.now();
    try {
      this.#write(now);
      this.#failure = null;
    } catch (error) {
      this.#failure = errorText(error);
      if (!existsSync(this.#place.file)) throw new CheckpointError(`the checkpoint can't be saved: ${this.#failure}`);
    }
    this.#savedAt = performance.now();
    this.#saveMilliseconds = this.#savedAt - now;
  }

  /** Removes the file, since the search has ended. A link to it stays for the next search. @returns a sentence if that fails, else null */
  remove(): string | null {
    return removeFiles(realPlace(this.#place.file), false);
  }

  #write(now: number): void {
    const { arrays, ...search } = this.#explorer.save();
    // The present level may be expanded only in part.
    const samplePaths = samplePathsOf(this.#system, this.#explorer.depth - 1, this.#explorer.distinct);
    const head: Head = {
      format: FORMAT,
      identity: this.#place.identity,
      heap: heapUse(),
      missingFields: this.#system.missingFields?.save() ?? [],
      fieldOrders: this.#system.fieldOrders?.save(),
      hasReadMessages: this.hadReadMessages || readsMessages(this.#system),
      samplePaths,
      search,
      seconds: this.secondsBefore + (now - this.#started) / 1000,
    };
    const file = linkTarget(this.#place.file);
    makeFolder(dirname(file));
    // V8 ends the process if the values don't fit into its heap. So they are bytes until the head has been accepted.
    const { buffer, byteOffset, length } = serialize(this.#system.memory?.save());
    writeArrays(file, head, [new Uint8Array(buffer, byteOffset, length), ...arrays]);
  }

  #load(): void {
    const { file } = this.#place;
    let read;
    try {
      read = readArrays(file, (head) => this.#accepted(head as Head));
    } catch (error) {
      if (error instanceof CheckpointError) throw error;
      throw new CheckpointError(`${file} is not a checkpoint: ${errorText(error)}; name another file`);
    }
    const { missingFields = [], fieldOrders, hasReadMessages = false, search, seconds } = read.head;
    const [values, ...arrays] = read.arrays;
    this.#system.memory?.load(deserialize(values as Uint8Array));
    this.#system.missingFields?.load(missingFields);
    const { isVarying = false, dependent = null } = fieldOrders ?? {};
    this.#system.fieldOrders?.load(isVarying, dependent === null ? null : ImpureError.of(dependent));
    this.hadReadMessages = hasReadMessages;
    if (!hasPaths(this.#system, read.head.samplePaths ?? [])) {
      const reason = "the same steps now lead to other states than when it was saved";
      throw new CheckpointError(
        `the checkpoint ${file} can't be continued: ${reason}. ${SAMPLE_ADVICE}, or do without it`,
      );
    }
    this.#explorer.load({ ...search, arrays });
    this.secondsBefore = seconds;
  }

  /** @throws CheckpointError if the file is of another search, or too large for the heap */
  #accepted(head: Head): Head {
    const { file, identity } = this.#place;
    const advice = "delete it to begin again, or name another file";
    if (head.format !== FORMAT) throw new CheckpointError(`${file} is not a checkpoint of this version; ${advice}`);
    const other = Object.keys(identity).filter((what) => head.identity[what] !== identity[what]);
    if (other.length > 0) {
      const difference = `differs in its ${other.join(" and ")}`;
      throw new CheckpointError(`the checkpoint ${file} is of a search that ${difference}; ${advice}`);
    }
    const lack = lackOfHeap(head.heap);
    if (lack !== null)
      throw new CheckpointError(`the checkpoint ${file} needs the heap that it was saved with: ${lack}`);
    return head;
  }
}
