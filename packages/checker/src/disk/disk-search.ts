/**
 * Lets a search go on when its memory is full: fingerprints and waiting states move to files. It is slower and finds the same: the
 * states found in a level are compared with all earlier ones in one pass before they are expanded. Stern and Dill, "Using Magnetic
 * Disk instead of Main Memory in the Murphi Verifier" (1998).
 */

import { join } from "node:path";
import type { Explorer } from "../engine/explorer.ts";
import { removeFiles } from "../folders.ts";
import { ChunkFiles } from "./chunk-files.ts";
import { DiskError, toDisk, withDisk, WriteError } from "./disk-errors.ts";
import { KnownStates } from "./known-states.ts";
import { makeSearchFolder } from "./search-folders.ts";

export interface DiskPlace {
  /** An existing folder, in which the search makes one of its own. */
  readonly folder: string;
  /** So many states are kept in memory. */
  readonly statesInMemory: number;
}

export class DiskSearch {
  /** Sentences on failures that leave the verdict as it is. */
  readonly faults: string[] = [];
  readonly #explorer: Explorer;
  readonly #place: DiskPlace;
  readonly #statesMax: number;
  #files: { readonly folder: string; readonly known: KnownStates; readonly chunks: ChunkFiles } | null = null;
  #failure: string | null = null;

  constructor(explorer: Explorer, place: DiskPlace, statesMax: number = Number.POSITIVE_INFINITY) {
    this.#explorer = explorer;
    this.#place = place;
    this.#statesMax = statesMax;
  }

  get isInUse(): boolean {
    return this.#files !== null;
  }

  /** Why the disk takes no more states, for instance since it is full. The search has to end then. */
  get failure(): string | null {
    return this.#failure ?? this.#files?.chunks.failure ?? null;
  }

  /** Whether the search has to wait before the next level: its states are on the disk, or have to go there, or are too many. */
  get isDue(): boolean {
    return this.isInUse || this.room <= 0 || this.#explorer.distinct >= this.#statesMax;
  }

  /** The number of further states that fit into memory. */
  get room(): number {
    return this.#place.statesInMemory - (this.isInUse ? 0 : this.#explorer.distinct);
  }

  /** Called while the search waits: between two levels, or when it has found as many states as fit into memory. */
  pass(): void {
    const explorer = this.#explorer;
    try {
      if (this.#files !== null) explorer.sift();
      else if (this.room <= 0) this.#begin();
    } catch (error) {
      if (!(error instanceof WriteError)) throw error;
      this.#failure = error.message;
    }
    if (explorer.distinct >= this.#statesMax) explorer.stop("max-states");
    explorer.resume(this.room);
  }

  /** Called when the search has ended. Its counts are final then, and its files are gone. */
  end(): void {
    if (this.#files === null) return;
    try {
      withDisk(() => this.#explorer.sift(true));
    } catch (error) {
      const { ending } = this.#explorer;
      // A counterexample does not need the files.
      if (!(error instanceof DiskError) || ending === null || ending.type === "limit") throw error;
      this.faults.push(`The counts may be wrong, since ${error.message}.`);
    }
    this.close();
  }

  close(): void {
    if (this.#files === null) return;
    this.#failure = this.failure;
    const fault = removeFiles(this.#files.folder, true);
    if (fault !== null) this.faults.push(fault);
    this.#files = null;
  }

  #begin(): void {
    const folder = toDisk(() => makeSearchFolder(this.#place.folder));
    this.#files = { folder, known: new KnownStates(join(folder, "states")), chunks: new ChunkFiles(folder) };
    try {
      this.#explorer.moveTo(this.#files.known, this.#files.chunks);
    } catch (error) {
      // The search is still in memory.
      this.close();
      throw error;
    }
  }
}
