import { CODE } from "../status.ts";
import type { Code } from "../status.ts";
import { hasTime, nextSlice } from "../time-slices.ts";
import { bufferOver } from "./frames.ts";
import { ERROR } from "./h2/framing.ts";
import type { Stream } from "./h2/stream.ts";
import type { LongMessage } from "./transport.ts";
import { whenUnread } from "./unread.ts";

type Sending = Pick<Stream, "send" | "end" | "reset" | "isClosed" | "queuedBytes">;

/** A client that reads nothing for so long is slow. */
const SLOW_MS = 500;

/** Sends a response that may be larger than memory, as fast as the client reads it. */
export class LongAnswer {
  readonly #stream: Sending;
  readonly #message: LongMessage;
  /** Called with the status before the stream ends. */
  readonly #onEnd: (code: Code) => void;
  /** Ends the wait for the client. */
  #resume: () => void = () => undefined;

  constructor(stream: Sending, message: LongMessage, onEnd: (code: Code) => void) {
    this.#stream = stream;
    this.#message = message;
    this.#onEnd = onEnd;
  }

  /** The client has room again, or is gone. */
  resume(): void {
    this.#resume();
  }

  /** Sends all pieces, and then the trailers. If that fails, the stream breaks off, since no status can follow a part of a message. */
  async send(trailers: Buffer): Promise<void> {
    const stream = this.#stream;
    const { pieces } = this.#message;
    // Pieces that are ready take nearly no time to send, and until then they take memory.
    const isReady = Array.isArray(pieces);
    try {
      for (const piece of pieces) {
        const hasRoom = piece.length === 0 || stream.send(bufferOver(piece));
        if (!hasRoom && !stream.isClosed && !(await this.#room())) return this.#breakOff(CODE.unavailable);
        if (!isReady && !hasTime()) await nextSlice();
        if (stream.isClosed) return;
      }
    } catch (error) {
      this.#message.onFault(error);
      return this.#breakOff(CODE.internal);
    }
    this.#onEnd(CODE.ok);
    stream.end(trailers);
  }

  #breakOff(code: Code): void {
    this.#onEnd(code);
    this.#stream.reset(ERROR.internal);
  }

  /** Waits until the client has read what was sent. Resolves with false if it stops reading. */
  #room(): Promise<boolean> {
    const queuedBytes = (): number => this.#stream.queuedBytes;
    return new Promise((resolve) => {
      const end = (hasRoom: boolean): void => {
        stop();
        clearTimeout(slowTimer);
        resolve(hasRoom);
      };
      const slowTimer = setTimeout(this.#message.onWait, SLOW_MS);
      const stop = whenUnread(queuedBytes, this.#message.unreadMs, () => end(false));
      this.#resume = () => end(true);
    });
  }
}
