/** The frames that a connection sends. Everything from one turn of the event loop is written together. */

import type { Socket } from "node:net";

/** If so many bytes wait for the socket, streams wait as well. */
const BYTES_FULL = 256 * 1024;
/** If so many bytes wait, the client causes answers but does not read them, so we stop reading from it. */
const BYTES_MAX = 1024 * 1024;

export class Output {
  readonly #socket: Socket;
  readonly #onRoom: () => void;
  #frames: Buffer[] = [];
  #bytes = 0;
  #isFlushDue = false;
  #isClosed = false;

  /** `onRoom` is called when streams that wait may be able to send again. */
  constructor(socket: Socket, onRoom: () => void) {
    this.#socket = socket;
    this.#onRoom = onRoom;
    socket.on("drain", () => {
      if (socket.isPaused()) socket.resume();
      onRoom();
    });
  }

  get isFull(): boolean {
    return this.#bytes + this.#socket.writableLength >= BYTES_FULL;
  }

  /** Whether the socket is paused until the client has read. */
  get isUnread(): boolean {
    return this.#socket.writableLength > BYTES_MAX;
  }

  add(frame: Buffer): void {
    if (this.#isClosed) return;
    this.#frames.push(frame);
    this.#bytes += frame.length;
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    process.nextTick(() => {
      this.#isFlushDue = false;
      this.flush();
    });
  }

  flush(): void {
    const [first] = this.#frames;
    if (this.#isClosed || first === undefined || !this.#socket.writable) return;
    const bytes = this.#frames.length === 1 ? first : Buffer.concat(this.#frames, this.#bytes);
    this.#frames = [];
    this.#bytes = 0;
    this.#socket.write(bytes);
    if (this.isUnread) this.#socket.pause();
    if (!this.isFull) this.#onRoom();
  }

  /** Nothing is written any more. */
  close(): void {
    this.#isClosed = true;
  }
}
