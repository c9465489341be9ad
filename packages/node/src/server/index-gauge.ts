/** The size of the index of the keys. Measuring it takes time, so that is only done when the store has changed enough. */

import { indexSizeOf, sizeOf } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";

/** The index is measured again when the store's size has changed by this share of the index's limit. */
const MEASURED_EVERY = 1 / 32;

export class IndexGauge {
  /** The last size of the store, and how much it has gone up and down since the last measurement. */
  #size = 0;
  #changedBytes = 0;
  #bytes = 0;

  /** The result of a recent measurement. `bytesMax` is the index's limit. */
  bytesIn(store: StoreState, bytesMax: number): number {
    const size = sizeOf(store);
    this.#changedBytes += Math.abs(size - this.#size);
    this.#size = size;
    return this.#changedBytes < bytesMax * MEASURED_EVERY ? this.#bytes : this.measure(store);
  }

  measure(store: StoreState): number {
    this.#changedBytes = 0;
    this.#bytes = indexSizeOf(store);
    return this.#bytes;
  }
}
