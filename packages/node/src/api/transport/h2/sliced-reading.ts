/**
 * Reads what clients send in slices, between which heartbeats, votes and the disk have their turns. In one turn, Node would read
 * megabytes from each connection.
 */

import type { Socket } from "node:net";

export type Reader = {
  /** Returns null, or the rest of the piece if the slice has to end before it. */
  readonly onPiece: (piece: Buffer) => Buffer | null;
  /** Whether the reader has paused the socket itself. Then it also resumes it. */
  readonly isFull: () => boolean;
};

/** After reading has taken so many milliseconds, the rest waits for the next turn. */
const SLICE_MS = 16;

/** The slices are for all sockets together. */
export class SlicedReading {
  readonly #now: () => number;
  /** Paused sockets whose data have come after the end of a slice, in that order. */
  readonly #waiting = new Map<Socket, Reader>();
  #spentMs = 0;
  #turn: NodeJS.Immediate | null = null;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Gives `reader` the pieces of a socket, in order. */
  read(socket: Socket, reader: Reader): void {
    socket.on("data", (piece: Buffer) => {
      const end = this.#sliceEnd();
      const rest = this.#spentMs < SLICE_MS ? this.#give(reader, piece) : piece;
      if (rest === null) return;
      // Back in the socket, the piece comes before its end, and keeps it from reading much more.
      socket.pause().unshift(rest);
      this.#waiting.set(socket, reader);
      end.ref();
    });
  }

  /** Unless it is `ref`ed, the slice ends with the next turn that comes anyway. */
  #sliceEnd(): NodeJS.Immediate {
    return (this.#turn ??= setImmediate(() => this.#nextSlice()).unref());
  }

  #give(reader: Reader, piece: Buffer): Buffer | null {
    const begun = this.#now();
    const rest = reader.onPiece(piece);
    this.#spentMs += rest === null ? this.#now() - begun : SLICE_MS;
    return rest;
  }

  #nextSlice(): void {
    this.#turn = null;
    this.#spentMs = 0;
    for (const [socket, reader] of this.#waiting) {
      if (this.#spentMs >= SLICE_MS) {
        this.#sliceEnd().ref();
        return;
      }
      this.#waiting.delete(socket);
      // This emits what the socket has, or from Node 26 on its first piece. Further data wait behind those of the others.
      socket.read();
      if (!reader.isFull()) socket.resume();
    }
  }
}
