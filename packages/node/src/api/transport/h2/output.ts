/** The frames that a connection sends. Everything from one turn of the event loop is written together. */

import type { Socket } from "node:net";
import type { UnreadRoom } from "../unread-room.ts";

/** If so many bytes wait for the socket, streams wait as well. */
const BYTES_FULL = 256 * 1024;
/** The same while much waits for all clients together. */
const FEW_BYTES_FULL = 16 * 1024;
/** If so many bytes wait, the client causes answers but does not read them, so we stop reading from it. */
const BYTES_MAX = 1024 * 1024;

export class Output {
  readonly #socket: Socket;
  readonly #unreadRoom: UnreadRoom;
  readonly #onRoom: () => void;
  #frames: Buffer[] = [];
  #bytes = 0;
  /** The bytes that wait for the socket, as `#unreadRoom` knows them. */
  #unreadBytes = 0;
  #isFlushDue = false;
  #hasPaused = false;
  #isClosed = false;

  /** `onRoom` is called when streams that wait may be able to send again. */
  constructor(socket: Socket, unreadRoom: UnreadRoom, onRoom: () => void) {
    this.#socket = socket;
    this.#unreadRoom = unreadRoom;
    this.#onRoom = onRoom;
  }

  get isFull(): boolean {
    return this.#bytes + this.#socket.writableLength >= (this.#unreadRoom.isFull ? FEW_BYTES_FULL : BYTES_FULL);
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
    this.#socket.write(bytes, this.#offerRoom);
    if (this.isUnread) {
      this.#hasPaused = true;
      this.#socket.pause();
    }
    this.#offerRoom();
  }

  /** Called after each write. The event `drain` needs an empty socket, and a busy stream may never let it become empty. */
  readonly #offerRoom = (error?: Error | null): void => {
    this.#countUnread();
    if (error instanceof Error || this.#socket.writableLength >= BYTES_FULL) return;
    if (this.#hasPaused) this.#socket.resume();
    this.#hasPaused = false;
    this.#onRoom();
  };

  /** Nothing is written any more. */
  close(): void {
    this.#isClosed = true;
    this.#countUnread();
  }

  #countUnread(): void {
    const bytes = this.#isClosed ? 0 : this.#socket.writableLength;
    this.#unreadRoom.onChange(this.#unreadBytes, bytes);
    this.#unreadBytes = bytes;
  }
}
