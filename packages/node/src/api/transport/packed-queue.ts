/**
 * A queue of bytes in which short pieces share a buffer. A buffer takes about a hundred bytes of the heap, whatever its length is. So
 * with one for each short message, a limit on the bytes that wait would not limit their memory.
 */

import { Queue } from "../../queue.ts";

/** Longer pieces are not copied, since other queues may have the same ones. */
const SHORT_BYTES = 1024;
/** So many short pieces are joined at once. */
const JOINED_COUNT = 16;
/** Joined pieces are joined with later ones until they have this length. */
const JOINED_BYTES = 4 * 1024;

/** A piece that was added is never divided, but may come out together with its neighbours. */
export class PackedQueue {
  readonly #earlier = new Queue<Buffer>();
  /** The pieces that may still be joined. They come after the others. */
  #latest: Buffer[] = [];

  get isEmpty(): boolean {
    return this.#earlier.isEmpty && this.#latest.length === 0;
  }

  /** It stays the same until it is taken. */
  get first(): Buffer | undefined {
    if (this.#earlier.isEmpty && this.#latest.length > 0) {
      // These are few and will soon be taken, so a copy would only cost time.
      for (const piece of this.#latest) this.#earlier.add(piece);
      this.#latest = [];
    }
    return this.#earlier.first;
  }

  add(piece: Buffer): void {
    if (piece.length > SHORT_BYTES || this.isEmpty) {
      this.#closeLatest();
      return this.#earlier.add(piece);
    }
    this.#latest.push(piece);
    if (this.#latest.length < JOINED_COUNT) return;
    const all = joined(this.#latest);
    this.#latest = [all];
    if (all.length >= JOINED_BYTES) this.#closeLatest();
  }

  /** Removes the first piece. */
  take(): Buffer | undefined {
    const { first } = this;
    this.#earlier.take();
    return first;
  }

  clear(): void {
    this.#earlier.clear();
    this.#latest.length = 0;
  }

  #closeLatest(): void {
    const first = this.#latest[0];
    if (first === undefined) return;
    this.#earlier.add(this.#latest.length === 1 ? first : joined(this.#latest));
    this.#latest.length = 0;
  }
}

/** Not from Node's pool, where it would keep the short-lived buffers around it in memory. */
function joined(pieces: readonly Buffer[]): Buffer {
  const all = Buffer.allocUnsafeSlow(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) at += piece.copy(all, at);
  return all;
}
