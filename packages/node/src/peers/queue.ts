/** Frames that wait for a connection, in order. Their total size is bounded. */

import type { Socket } from "node:net";
import { Queue } from "../queue.ts";

/** `number` is a question's number, and null for a message. */
export type Waiting = { readonly frame: Buffer; readonly number: number | null };

/** The size of small frames sent to the socket together. */
const BATCH_BYTES = 64 * 1024;

export class SendQueue {
  readonly #waiting = new Queue<Waiting>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#waiting.isEmpty;
  }

  push(waiting: Waiting): void {
    this.#waiting.add(waiting);
    this.#bytes += waiting.frame.length;
  }

  /** The next frames to send together: at least one, unless the queue is empty. */
  take(): readonly Waiting[] {
    const taken: Waiting[] = [];
    let bytes = 0;
    for (let next = this.#waiting.first; next !== undefined; next = this.#waiting.first) {
      if (bytes > 0 && bytes + next.frame.length > BATCH_BYTES) break;
      bytes += next.frame.length;
      taken.push(next);
      this.#waiting.take();
    }
    this.#bytes -= bytes;
    return taken;
  }

  /** Empties the queue, and returns its content. */
  clear(): readonly Waiting[] {
    const left: Waiting[] = [];
    for (let next = this.#waiting.take(); next !== undefined; next = this.#waiting.take()) left.push(next);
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
