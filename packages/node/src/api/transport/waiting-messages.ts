import { framed, HEAD_BYTES } from "./frames.ts";
import { PackedQueue } from "./packed-queue.ts";

/** The messages of a stream that its handler has not received yet. They wait in gRPC's frames, so that short ones can share a buffer. */
export class WaitingMessages {
  /** A message that found the queue empty. Most are taken at once, so it is not copied. */
  #first: Uint8Array | null = null;
  readonly #frames = new PackedQueue();
  /** The place of the next frame in the first piece. */
  #at = 0;

  add(message: Uint8Array): void {
    if (this.#first === null && this.#frames.isEmpty) this.#first = message;
    else this.#frames.add(framed(message));
  }

  /** Removes the oldest message. */
  take(): Uint8Array | undefined {
    const first = this.#first;
    this.#first = null;
    if (first !== null) return first;
    const piece = this.#frames.first;
    if (piece === undefined) return undefined;
    const start = this.#at + HEAD_BYTES;
    const end = start + piece.readUInt32BE(this.#at + 1);
    this.#at = end < piece.length ? end : 0;
    if (this.#at === 0) this.#frames.take();
    return piece.subarray(start, end);
  }

  clear(): void {
    [this.#first, this.#at] = [null, 0];
    this.#frames.clear();
  }
}
