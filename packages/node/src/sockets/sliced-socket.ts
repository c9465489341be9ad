import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { SlicedReading } from "./sliced-reading.ts";

/** Node's parser gets so many bytes at a time: a few hundred requests at most, or a few thousand chunks of a body. */
const PART_BYTES = 16 * 1024;

/** The time for the answer to an invalid request to reach its client. */
const FAREWELL_MS = 500;

type Done = (error?: Error | null) => void;

/**
 * A socket for Node's HTTP server that passes on what the client sends in slices. With the socket itself, that server would parse
 * megabytes from each client in one turn. Data wait in the socket, not here.
 */
export class SlicedSocket extends Duplex {
  readonly #socket: Socket;
  /** How much work the client's end has to wait for. */
  #deferred = 0;

  constructor(socket: Socket, reading: SlicedReading) {
    super({ decodeStrings: false, writableHighWaterMark: socket.writableHighWaterMark });
    this.#socket = socket;
    const onPiece = (piece: Buffer, hasTime: () => boolean): Buffer | null => {
      for (let at = 0; at < piece.length && !this.destroyed; at += PART_BYTES) {
        if (this.isPaused() || (at > 0 && !hasTime())) return piece.subarray(at);
        this.push(piece.subarray(at, at + PART_BYTES));
      }
      return null;
    };
    reading.read(socket.pause(), { onPiece, isFull: () => this.isPaused() });
    // The server pauses while answers wait, or a body is not taken.
    this.on("pause", () => socket.pause());
    this.on("resume", () => this.isPaused() || socket.resume());
    socket.allowHalfOpen = true;
    socket.on("end", () => this.defer(() => undefined));
    socket.on("timeout", () => this.emit("timeout"));
    socket.on("close", () => this.destroy());
  }

  /**
   * Does `work` in the next turn. The server gives up all requests at the client's end, so that waits for this work, and for what it
   * defers in turn.
   */
  defer(work: () => void): void {
    this.#deferred += 1;
    setImmediate(() => {
      work();
      setImmediate(() => {
        this.#deferred -= 1;
        if (this.#deferred > 0 || !this.#socket.readableEnded) return;
        this.push(null);
        // This emits the end even if the server has paused, which it may have for as long as a watch lasts.
        this.read(0);
      });
    });
  }

  setTimeout(ms: number): this {
    this.#socket.setTimeout(ms);
    return this;
  }

  /** Closes once everything is sent, even if the client does not. */
  destroySoon(): void {
    this.end(() => this.destroy());
  }

  override _read(): void {}

  override _writev(parts: readonly { chunk: Buffer | string; encoding: BufferEncoding }[], done: Done): void {
    this.#socket.cork();
    for (const [at, { chunk, encoding }] of parts.entries()) {
      this.#socket.write(chunk, encoding, at === parts.length - 1 ? done : undefined);
    }
    this.#socket.uncork();
  }

  override _final(done: Done): void {
    this.#socket.end(done);
  }

  override _destroy(error: Error | null, done: Done): void {
    if (error === null || this.#socket.destroyed) this.#socket.destroy();
    else this.#sayFarewell();
    done(error);
  }

  /** The server has just written why it refuses a request. TLS may not have sent that yet, and unread data would cause a reset. */
  #sayFarewell(): void {
    const timer = setTimeout(() => this.#socket.destroy(), FAREWELL_MS).unref();
    this.#socket.once("close", () => clearTimeout(timer));
    this.#socket.end().resume();
  }
}
