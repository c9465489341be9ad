/**
 * Open calls, watchers, leases, the index and the answers of sessions stay in the heap. While they take much
 * of it, the limits for all that passes fall by the same part: requests, answers, the log, unsaved pages and the cache.
 */

import { LEAST_PART, memoryShares } from "./memory.ts";

/** The other limits have room for this part of the crowd's. */
const USUAL_PART = 1 / 4;

export class SpareMemory {
  /** Whether the heap is nearly full. Lower limits free no memory at once: what has begun before them has to end first. */
  readonly isUsedUp: () => boolean;
  /** How much the heap can take at this moment, at least. */
  readonly leftBytes: () => number;
  readonly #crowdBytesMax: number;
  readonly #lasting = { crowd: 0, state: 0 };

  /** @param crowdBytesMax the limit for open calls and watchers */
  constructor(
    crowdBytesMax: number = memoryShares().callBytes,
    isUsedUp: () => boolean = () => false,
    leftBytes: () => number = () => 0,
  ) {
    this.isUsedUp = isUsedUp;
    this.leftBytes = leftBytes;
    this.#crowdBytesMax = crowdBytesMax;
  }

  /** Notes the present memory of the open calls and watchers, or of the leases, the index and the sessions. */
  note(kind: "crowd" | "state", bytes: number): void {
    this.#lasting[kind] = bytes;
  }

  /** What is left of a limit now. */
  of(limitBytes: number): number {
    // The sizes are estimates, and not all that takes memory is counted.
    if (this.isUsedUp()) return limitBytes * LEAST_PART;
    const excess = (this.#lasting.crowd + this.#lasting.state) / this.#crowdBytesMax - USUAL_PART;
    return excess > 0 ? limitBytes * Math.max(LEAST_PART, 1 - excess) : limitBytes;
  }
}
