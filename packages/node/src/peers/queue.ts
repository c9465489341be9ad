/** Frames that wait for a connection, in order. Their total size is bounded. */

import type { Socket } from "node:net";

/** `number` is a question's number, and null for a message. */
export type Waiting = { readonly frame: Buffer; readonly number: number | null };

/** The size of small frames sent to the socket together. */
const BATCH_BYTES = 64 * 1024;

export class SendQueue {
  #waiting: Waiting[] = [];
  /** The beginning of the queue; earlier items have been taken. */
  #head = 0;
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#head === this.#waiting.length;
  }

  push(waiting: Waiting): void {
    this.#waiting.push(waiting);
    this.#bytes += waiting.frame.length;
  }

  /** The next frames to send together: at least one, unless the queue is empty. */
  take(): readonly Waiting[] {
    const start = this.#head;
    let bytes = 0;
    for (let next = this.#waiting[this.#head]; next !== undefined; next = this.#waiting[this.#head]) {
      if (bytes > 0 && bytes + next.frame.length > BATCH_BYTES) break;
      bytes += next.frame.length;
      this.#head += 1;
    }
    const taken = this.#waiting.slice(start, this.#head);
    this.#bytes -= bytes;
    // Removes taken items once they make up half of the array, so that each frame is moved once on average.
    if (2 * this.#head >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#head);
      this.#head = 0;
    }
    return taken;
  }

  /** Empties the queue, and returns its content. */
  clear(): readonly Waiting[] {
    const left = this.#waiting.slice(this.#head);
    this.#waiting = [];
    this.#head = 0;
    this.#bytes = 0;
    return left;
  }
}

/** Copying short frames into one takes less time than writing them one by one. Longer ones would only make garbage. */
export function writeTogether(socket: Socket, frames: readonly Buffer[]): void {
  const [first] = frames;
  if (first === undefined) return;
  if (frames.length === 1 || frames.some(({ length }) => length >= LONG_BYTES)) {
    socket.cork();
    for (const frame of frames) socket.write(frame);
    socket.uncork();
  } else {
    socket.write(Buffer.concat(frames));
  }
}

const LONG_BYTES = 4 * 1024;
