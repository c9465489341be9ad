/**
 * Limits the data that wait for all clients together. Each stream has a limit too, but thousands stop reading at once when a proxy
 * hangs. While the room is full, senders pause as soon as anything waits for their own client. So nothing is refused or lost.
 */

/** More than this is a single long answer, which has a limit of its own, or a large revision, which its watchers share. */
const COUNTED_BYTES_MAX = 2 * 1024 * 1024;

export class UnreadRoom {
  #left: number;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  get isFull(): boolean {
    return this.#left <= 0;
  }

  /** Called when the size of the data that wait in one stream or socket changes. */
  onChange(before: number, after: number): void {
    this.#left += Math.min(before, COUNTED_BYTES_MAX) - Math.min(after, COUNTED_BYTES_MAX);
  }
}
