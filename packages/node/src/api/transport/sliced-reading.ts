/**
 * Reads what clients send in slices, between which heartbeats, votes and the disk have their turns. In one turn, Node would read
 * megabytes from each connection.
 */

import type { Readable } from "node:stream";

export type Reader = {
  /** Returns null, or the rest of the piece if the slice has to end before it. */
  readonly onPiece: (piece: Buffer) => Buffer | null;
  /** Whether the reader has paused the source itself. Then it also resumes it. */
  readonly isFull: () => boolean;
};

/** After reading has taken so many milliseconds, the rest waits for the next turn. */
const SLICE_MS = 16;

/** The slices are for all sources together: the sockets of HTTP/2, and the bodies of requests in HTTP/1.1. */
export class SlicedReading {
  readonly #now: () => number;
  /** Paused sources whose data have come after the end of a slice, in that order. */
  readonly #waiting = new Map<Readable, Reader>();
  #spentMs = 0;
  #turn: NodeJS.Immediate | null = null;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Gives `reader` the pieces of a source, in order. */
  read(source: Readable, reader: Reader): void {
    source.on("data", (piece: Buffer) => {
      const end = this.#sliceEnd();
      const rest = this.#spentMs < SLICE_MS ? this.#give(reader, piece) : piece;
      if (rest === null) return;
      // Back in the source, the piece comes before its end, and keeps it from reading much more.
      source.pause().unshift(rest);
      this.#waiting.set(source, reader);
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
    for (const [source, reader] of this.#waiting) {
      if (this.#spentMs >= SLICE_MS) {
        this.#sliceEnd().ref();
        return;
      }
      this.#waiting.delete(source);
      // This emits what the source has, or from Node 26 on its first piece. Further data wait behind those of the others.
      source.read();
      if (!reader.isFull()) source.resume();
    }
  }
}
