/**
 * The memory of all open calls and watchers. These stay for as long as their clients like, so long requests and answers have to do
 * with the rest of the heap.
 */

/** A kind may take so many times the room that is left. So a crowd that watches or waits for locks keeps no other method out. */
const TIMES_LEFT = 4;

/** The other limits have room for this part of the crowd's. */
const USUAL_PART = 1 / 4;

export class Crowd {
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The memory that the other limits have to give up. */
  get excessBytes(): number {
    return Math.max(0, this.#bytes - this.#bytesMax * USUAL_PART);
  }

  /** Whether there is room for more of a kind that has `takenBytes`, such as the calls of one method. */
  hasRoomFor(takenBytes: number): boolean {
    return takenBytes < TIMES_LEFT * (this.#bytesMax - this.#bytes);
  }

  /** @param bytes negative if they are given back */
  add(bytes: number): void {
    this.#bytes += bytes;
  }
}
