/**
 * Reads what clients send in slices, between which heartbeats, votes and the disk have their turns. In one turn, Node would read
 * megabytes from each connection.
 */

import type { Readable } from "node:stream";

export type Reader = {
  /** Returns null, or the rest of the piece if the slice has to end before it. `hasTime` tells whether it may go on. */
  readonly onPiece: (piece: Buffer, hasTime: () => boolean) => Buffer | null;
  /** Whether the reader has paused the source itself. Then it also resumes it. */
  readonly isFull: () => boolean;
};

/** After reading has taken so many milliseconds, the rest waits for the next turn. */
const SLICE_MS = 16;
/** A piece up to this size does not wait behind longer ones: it may be a probe, or the renewal of a lease. */
const SHORT_BYTES = 1024;
/** The most that is taken from a source at once. An empty source reads more, so it would grow each time a rest is put back. */
const PIECE_BYTES = 64 * 1024;

/** Paused sources whose data have come after the end of a slice, in that order. */
type Line = Map<Readable, Reader>;

/** The slices are for all sources together: the sockets, and the bodies of requests in HTTP/1.1. */
export class SlicedReading {
  readonly #now: () => number;
  readonly #short: Line = new Map();
  readonly #long: Line = new Map();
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
      (rest.length <= SHORT_BYTES ? this.#short : this.#long).set(source, reader);
      end.ref();
    });
  }

  /** Unless it is `ref`ed, the slice ends with the next turn that comes anyway. */
  #sliceEnd(): NodeJS.Immediate {
    return (this.#turn ??= setImmediate(() => this.#nextSlice()).unref());
  }

  #give(reader: Reader, piece: Buffer): Buffer | null {
    // A socket's piece may contain that of a body, whose time then counts once.
    const begun = this.#now() - this.#spentMs;
    const rest = reader.onPiece(piece, () => this.#now() - begun < SLICE_MS);
    this.#spentMs = rest === null ? this.#now() - begun : SLICE_MS;
    return rest;
  }

  #nextSlice(): void {
    this.#turn = null;
    this.#spentMs = 0;
    // Each line gets half of the slice, and what the other does not need.
    this.#serve(this.#short, SLICE_MS / 2);
    this.#serve(this.#long, SLICE_MS);
    this.#serve(this.#short, SLICE_MS);
    if (this.#short.size + this.#long.size > 0) this.#sliceEnd().ref();
  }

  #serve(line: Line, untilMs: number): void {
    for (const [source, reader] of line) {
      if (this.#spentMs >= untilMs) return;
      line.delete(source);
      if (reader.isFull()) continue;
      // This emits a piece. Further data wait behind those of the others.
      source.read(Math.min(source.readableLength, PIECE_BYTES));
      if (!reader.isFull()) source.resume();
    }
  }
}
