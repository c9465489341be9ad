/** The memory of all open calls and watchers. */

import type { SpareMemory } from "../spare-memory.ts";

/** A kind may take so many times the room that is left. So a crowd that watches or waits for locks keeps no other method out. */
const TIMES_LEFT = 4;

/** While the heap is nearly full, a kind that has this part of the limit gets no more. */
const PART_WHILE_FULL = 1 / 8;

export class Crowd {
  readonly #bytesMax: number;
  readonly #spare: SpareMemory | null;
  #bytes = 0;

  constructor(bytesMax: number, spare: SpareMemory | null = null) {
    this.#bytesMax = bytesMax;
    this.#spare = spare;
  }

  /** Whether there is room for more of a kind that has `takenBytes`, such as the calls of one method. */
  hasRoomFor(takenBytes: number): boolean {
    if (takenBytes >= this.#bytesMax * PART_WHILE_FULL && this.#spare?.isUsedUp() === true) return false;
    return takenBytes < TIMES_LEFT * (this.#bytesMax - this.#bytes);
  }

  /** @param bytes negative if they are given back */
  add(bytes: number): void {
    this.#bytes += bytes;
    this.#spare?.note("crowd", this.#bytes);
  }
}
