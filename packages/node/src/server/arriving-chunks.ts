/** Writes the chunks of an arriving snapshot to the disk as they come, since a whole one may not fit into memory. */

import type { Plain } from "@quorate/core";
import { bytesOfChunk } from "../store/index.ts";

export type ArrivingChunksOptions = {
  readonly store: (chunks: readonly Plain[]) => Promise<void>;
  /** Called when there is room for more. */
  readonly onStored: () => void;
  readonly onFailure: (error: unknown) => void;
};

export class ArrivingChunks {
  readonly #options: ArrivingChunksOptions;
  /** Those that are not being written yet. */
  readonly #chunks: Plain[] = [];
  #isStoring = false;
  #arrivedBytes = 0;
  #doneBytes = 0;

  constructor(options: ArrivingChunksOptions) {
    this.#options = options;
  }

  /** The size of the chunks that are on the disk. */
  get doneBytes(): number {
    return this.#doneBytes;
  }

  /** The size of the others. */
  get waitingBytes(): number {
    return this.#arrivedBytes - this.#doneBytes;
  }

  add(chunk: Plain): void {
    this.#chunks.push(chunk);
    this.#arrivedBytes += bytesOfChunk(chunk);
    if (!this.#isStoring) this.#store();
  }

  #store(): void {
    const { store, onStored, onFailure } = this.#options;
    const through = this.#arrivedBytes;
    this.#isStoring = true;
    store(this.#chunks.splice(0))
      .then(() => {
        this.#isStoring = false;
        this.#doneBytes = through;
        if (this.#chunks.length > 0) this.#store();
        onStored();
      })
      .catch(onFailure);
  }
}
