/**
 * Reads what clients send in slices, between which heartbeats, votes and the disk have their turns. In one turn, Node would read
 * megabytes from each connection.
 */

import type { Socket } from "node:net";

export type Reader = {
  readonly onPiece: (piece: Buffer) => void;
  /** Whether the reader has paused the socket itself. Then it also resumes it. */
  readonly isFull: () => boolean;
};

/** After reading has taken so many milliseconds, the rest waits for the next turn. */
const SLICE_MS = 16;

/** A piece that has come after the end of a slice. Its socket is paused, so the next piece of that client waits behind all others. */
type Waiting = { readonly socket: Socket; readonly reader: Reader; readonly piece: Buffer };

/** The slices are for all sockets together. */
export class SlicedReading {
  readonly #now: () => number;
  #waiting: Waiting[] = [];
  #spentMs = 0;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Gives `reader` the pieces of a socket, in order. The last one may come after the socket has closed. */
  read(socket: Socket, reader: Reader): void {
    socket.on("data", (piece: Buffer) => {
      if (this.#spentMs < SLICE_MS) return this.#give(reader, piece);
      socket.pause();
      this.#waiting.push({ socket, reader, piece });
    });
  }

  #give(reader: Reader, piece: Buffer): void {
    const begun = this.#now();
    reader.onPiece(piece);
    this.#spentMs += this.#now() - begun;
    if (this.#spentMs >= SLICE_MS) setImmediate(() => this.#nextSlice());
  }

  #nextSlice(): void {
    this.#spentMs = 0;
    let given = 0;
    for (const { socket, reader, piece } of this.#waiting) {
      if (this.#spentMs >= SLICE_MS) break;
      given += 1;
      this.#give(reader, piece);
      if (!reader.isFull()) socket.resume();
    }
    this.#waiting = this.#waiting.slice(given);
  }
}
