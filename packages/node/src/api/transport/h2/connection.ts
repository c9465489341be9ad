/**
 * The server's side of one client's connection: RFC 9113, without push and priorities. A client can make the server store only
 * a bounded amount: open streams and running calls, bytes of headers, and unread output.
 */

import type { Socket } from "node:net";
import { InFlight } from "../../../in-flight.ts";
import { ConnectionError, ERROR, FLAG, FrameCutter, PREFACE, SETTING, TYPE } from "./framing.ts";
import {
  WINDOW_BYTES,
  WINDOW_BYTES_MAX,
  frameOf,
  goawayFrame,
  numberFrame,
  settingsFrame,
  unpadded,
} from "./framing.ts";
import type { ErrorCode, Frame } from "./framing.ts";
import { HeaderBlocks, PRIORITY_BYTES } from "./header-blocks.ts";
import { HpackReader, TABLE_BYTES_MAX, withEmptyTable } from "./hpack.ts";
import type { Headers } from "./hpack.ts";
import { HpackError } from "./hpack-error.ts";
import { Output } from "./output.ts";
import { PingLimit } from "./pings.ts";
import type { PacedWork } from "../../../paced-work.ts";
import type { SlicedReading } from "../../../sockets/sliced-reading.ts";
import type { UnreadRoom } from "../unread-room.ts";
import { Stream } from "./stream.ts";
import type { StreamHost } from "./stream.ts";
import { WaitingStreams } from "./waiting-streams.ts";

export type ConnectionOptions = {
  readonly maxConcurrentStreams: number;
  /** How much a client may send before it has to wait: in one stream, and on the whole connection. */
  readonly streamWindowBytes: number;
  readonly connectionWindowBytes: number;
  readonly headerBytesMax: number;
  /** Shared by all connections. */
  readonly reading: SlicedReading;
  readonly closings: PacedWork;
  readonly unreadRoom: UnreadRoom;
  /** A request has begun. The listener must be set before this returns. */
  readonly onStream: (stream: Stream, headers: Headers) => void;
  readonly onClose: () => void;
};

/** The time for a client to receive the reason before its connection is closed. */
const FAREWELL_MS = 1_000;
/**
 * After unary calls with so many bytes have begun with one piece, its rest waits for the next turn. A piece can have the ends of a
 * thousand long requests. Each is in the heap until its promise is settled, even if it is refused at once.
 */
const BEGUN_BYTES_MAX = 4 * 1024 * 1024;
/** The client gets its window back in so many parts. With two, a distant one could send only half of it in each round trip. */
const WINDOW_PARTS = 16;
const PING_BYTES = 8;

export class Connection implements StreamHost {
  sendWindow: number = WINDOW_BYTES;
  readonly unreadRoom: UnreadRoom;
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #output: Output;
  readonly #cutter = new FrameCutter();
  readonly #blocks: HeaderBlocks;
  readonly #headers: HpackReader;
  readonly #pings = new PingLimit();
  readonly #streams = new InFlight<Stream>();
  readonly #waiting: WaitingStreams = new WaitingStreams(() => !this.isFull && this.sendWindow > 0);
  /** The number of running calls, including those whose stream was reset. */
  #working = 0;
  /** The size of the requests that have begun with the current piece. */
  #begunBytes = 0;
  #lastStream = 0;
  #preface: Buffer = Buffer.alloc(0);
  #isGreeted = false;
  /** The client has reduced its table for headers. The next block must confirm that, although we use none: section 4.3.1. */
  #isTableSizeDue = false;
  /** The initial send window of new streams. */
  #initialWindow: number = WINDOW_BYTES;
  #receiveWindow: number;
  #consumed = 0;
  #isEnding = false;
  #isClosed = false;
  #onPong: (() => void) | null = null;

  constructor(socket: Socket, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.unreadRoom = options.unreadRoom;
    this.#output = new Output(socket, options.unreadRoom, () => this.#waiting.pump());
    this.#blocks = new HeaderBlocks(options.headerBytesMax, (id, block, isEnd) => this.#onBlock(id, block, isEnd));
    this.#headers = new HpackReader(options.headerBytesMax);
    this.#receiveWindow = options.connectionWindowBytes;
    socket.setNoDelay(true);
    options.reading.read(socket, { onPiece: (piece) => this.#onBytes(piece), isFull: () => this.#output.isUnread });
    // Node would otherwise close the socket as soon as the client has.
    socket.allowHalfOpen = true;
    socket.on("end", () => this.#onLeft());
    socket.on("close", () => this.#onLeft());
    // A broken connection closes its streams, and each of them tells its listener.
    socket.on("error", () => undefined);
    this.#greet();
  }

  /** Refuses new streams, and closes once the open ones have ended. */
  close(): void {
    if (this.#isEnding || this.#isClosed) return;
    this.#isEnding = true;
    this.#output.add(goawayFrame(this.#lastStream, ERROR.noError, ""));
    this.#endIfIdle();
  }

  destroy(): void {
    this.#socket.destroy();
    this.#onClosed();
  }

  /** Calls `onPong` when the client answers. */
  ping(onPong: () => void): void {
    this.#onPong = onPong;
    this.#output.add(frameOf(TYPE.ping, 0, 0, Buffer.alloc(PING_BYTES)));
  }

  /** Calls `onSilence` whenever the connection was idle for so long. A listener of `setTimeout` is called only once. */
  onSilence(ms: number, onSilence: () => void): void {
    this.#socket.setTimeout(ms).on("timeout", onSilence);
  }

  /** Whether the client has ended the connection, which may still wait to be closed. */
  get hasLeft(): boolean {
    return this.#socket.readableEnded || this.#socket.destroyed;
  }

  /** Counts a call until it is done, since resetting its stream does not stop the work. */
  workBegins(requestBytes: number): void {
    this.#working += 1;
    this.#begunBytes += requestBytes;
  }

  workEnds(): void {
    this.#working -= 1;
  }

  // --- used by streams

  get isFull(): boolean {
    return this.#output.isFull;
  }

  write(bytes: Buffer): void {
    this.#pings.onSend();
    this.#output.add(bytes);
  }

  nextBlock(block: Buffer): Buffer {
    if (!this.#isTableSizeDue) return block;
    this.#isTableSizeDue = false;
    return withEmptyTable(block);
  }

  wait(stream: Stream): void {
    this.#waiting.add(stream);
  }

  consumed(bytes: number): void {
    this.#consumed += bytes;
    if (WINDOW_PARTS * this.#consumed < this.#options.connectionWindowBytes) return;
    this.#output.add(numberFrame(TYPE.windowUpdate, 0, this.#consumed));
    this.#receiveWindow += this.#consumed;
    this.#consumed = 0;
  }

  closed(stream: Stream): void {
    this.#streams.take(stream.id);
    this.#waiting.delete(stream);
    this.#endIfIdle();
  }

  // --- sending

  #greet(): void {
    const { maxConcurrentStreams, streamWindowBytes, connectionWindowBytes, headerBytesMax } = this.#options;
    const settings = [
      [SETTING.maxConcurrentStreams, maxConcurrentStreams],
      [SETTING.initialWindowSize, streamWindowBytes],
      [SETTING.maxHeaderListSize, headerBytesMax],
    ] as const;
    this.#output.add(settingsFrame(settings));
    this.#output.add(numberFrame(TYPE.windowUpdate, 0, connectionWindowBytes - WINDOW_BYTES));
  }

  #endIfIdle(): void {
    if (!this.#isEnding || this.#streams.size > 0 || this.#isClosed) return;
    // After the flush that is already scheduled.
    process.nextTick(() => this.#socket.end());
  }

  /** Closes the connection because the client has broken a rule, and tells it which. */
  #fail(code: ErrorCode, text: string): void {
    if (this.#isClosed) return;
    this.#output.add(goawayFrame(this.#lastStream, code, text));
    this.#output.flush();
    this.#socket.end();
    const timer = setTimeout(() => this.#socket.destroy(), FAREWELL_MS).unref();
    this.#socket.once("close", () => clearTimeout(timer));
    this.#onClosed();
  }

  #onLeft(): void {
    if (this.#isClosed) return;
    this.#output.close();
    this.#options.closings.add(() => this.destroy());
  }

  #onClosed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#output.close();
    for (const stream of this.#streams.all()) stream.onLost();
    this.#options.onClose();
  }

  // --- receiving

  /** Returns the bytes that have to wait for the next turn, or null. */
  #onBytes(piece: Buffer): Buffer | null {
    if (this.#isClosed) return null;
    this.#begunBytes = 0;
    try {
      const frames = this.#isGreeted ? piece : this.#afterPreface(piece);
      return frames === null ? null : this.#cutter.push(frames, (frame) => this.#take(frame));
    } catch (error) {
      if (error instanceof ConnectionError) this.#fail(error.code, error.message);
      else if (error instanceof HpackError) this.#fail(ERROR.compression, error.message);
      else throw error;
      return null;
    }
  }

  /** The bytes after the preface, or null while it is incomplete. */
  #afterPreface(piece: Buffer): Buffer | null {
    this.#preface = Buffer.concat([this.#preface, piece]);
    const length = Math.min(this.#preface.length, PREFACE.length);
    if (!this.#preface.subarray(0, length).equals(PREFACE.subarray(0, length))) {
      throw new ConnectionError(ERROR.protocol, "this is not HTTP/2");
    }
    if (length < PREFACE.length) return null;
    this.#isGreeted = true;
    return this.#preface.subarray(PREFACE.length);
  }

  /** Handles a frame. Returns whether to continue with the next one. */
  #take(frame: Frame): boolean {
    this.#blocks.demandInOrder(frame);
    switch (frame.type) {
      case TYPE.data:
        this.#onData(frame);
        break;
      case TYPE.headers:
        this.#blocks.onHeaders(frame);
        break;
      case TYPE.continuation:
        this.#blocks.onContinuation(frame);
        break;
      case TYPE.rstStream:
        this.#demandLength(frame, 4);
        this.#known(frame.stream)?.onReset();
        break;
      case TYPE.settings:
        this.#onSettings(frame);
        break;
      case TYPE.ping:
        this.#onPing(frame);
        break;
      case TYPE.windowUpdate:
        this.#onWindowUpdate(frame);
        break;
      case TYPE.priority:
        this.#demandLength(frame, PRIORITY_BYTES);
        break;
      case TYPE.pushPromise:
        throw new ConnectionError(ERROR.protocol, "clients do not push");
      // A client that leaves closes the connection itself. Frames of other types are ignored.
    }
    return !this.#isClosed && this.#begunBytes < BEGUN_BYTES_MAX;
  }

  /** The stream, or null if it has ended: late frames for it are ignored. */
  #known(id: number): Stream | null {
    if (id === 0 || id > this.#lastStream) throw new ConnectionError(ERROR.protocol, `there is no stream ${id} yet`);
    return this.#streams.get(id) ?? null;
  }

  #demandLength({ payload }: Frame, length: number): void {
    if (payload.length !== length)
      throw new ConnectionError(ERROR.frameSize, "a frame has the wrong length for its type");
  }

  #onData(frame: Frame): void {
    const bytes = frame.payload.length;
    this.#receiveWindow -= bytes;
    if (this.#receiveWindow < 0) throw new ConnectionError(ERROR.flowControl, "more was sent than the window allows");
    const stream = this.#known(frame.stream);
    if (stream === null) return this.consumed(bytes);
    stream.onData(unpadded(frame), bytes);
    if ((frame.flags & FLAG.endStream) !== 0) stream.onEnd();
  }

  /** Every block must be decoded, even if it is not used, since later blocks may refer to its fields. */
  #onBlock(id: number, block: Buffer, isEnd: boolean): void {
    const headers = this.#headers.read(block);
    if (id % 2 === 0) throw new ConnectionError(ERROR.protocol, "clients' streams have odd numbers");
    if (id <= this.#lastStream) {
      if (!isEnd) throw new ConnectionError(ERROR.protocol, "a stream has a second block of headers");
      this.#streams.get(id)?.onEnd();
      return;
    }
    this.#lastStream = id;
    const max = this.#options.maxConcurrentStreams;
    if (this.#isEnding || this.#streams.size >= max || this.#working >= max) {
      return this.#output.add(numberFrame(TYPE.rstStream, id, ERROR.refusedStream));
    }
    const stream = new Stream(this, id, isEnd, this.#initialWindow, this.#options.streamWindowBytes);
    this.#streams.set(id, stream);
    this.#options.onStream(stream, headers);
    if (isEnd && !stream.isClosed) stream.listener?.end();
  }

  #onSettings({ flags, stream, payload }: Frame): void {
    if (stream !== 0) throw new ConnectionError(ERROR.protocol, "settings are not for a single stream");
    if ((flags & FLAG.ack) !== 0) return;
    if (payload.length % 6 !== 0) throw new ConnectionError(ERROR.frameSize, "settings have six bytes each");
    // Only the last of several values counts. Applying each would cost as much as there are streams.
    let initialWindow: number | null = null;
    for (let at = 0; at < payload.length; at += 6) {
      const [id, value] = [payload.readUInt16BE(at), payload.readUInt32BE(at + 2)];
      if (id === SETTING.initialWindowSize) initialWindow = value;
      if (id === SETTING.headerTableSize && value < TABLE_BYTES_MAX) this.#isTableSizeDue = true;
    }
    // A client may enforce its old window until it gets this.
    this.#output.add(frameOf(TYPE.settings, FLAG.ack, 0, Buffer.alloc(0)));
    if (initialWindow !== null) this.#onInitialWindow(initialWindow);
  }

  /** Section 6.9.2: the change also applies to open streams. */
  #onInitialWindow(bytes: number): void {
    if (bytes > WINDOW_BYTES_MAX) throw new ConnectionError(ERROR.flowControl, "a window is too large");
    const change = bytes - this.#initialWindow;
    this.#initialWindow = bytes;
    for (const stream of this.#streams.all()) stream.onWindow(change);
  }

  #onPing(frame: Frame): void {
    this.#demandLength(frame, PING_BYTES);
    if ((frame.flags & FLAG.ack) !== 0) {
      this.#onPong?.();
      this.#onPong = null;
    } else if (this.#pings.onPing(performance.now())) {
      this.#output.add(frameOf(TYPE.ping, FLAG.ack, 0, frame.payload));
    } else {
      throw new ConnectionError(ERROR.enhanceYourCalm, "too_many_pings");
    }
  }

  #onWindowUpdate(frame: Frame): void {
    this.#demandLength(frame, 4);
    const bytes = frame.payload.readUInt32BE(0) & WINDOW_BYTES_MAX;
    if (bytes === 0) throw new ConnectionError(ERROR.protocol, "a window grows by 0");
    if (frame.stream !== 0) return this.#known(frame.stream)?.onWindow(bytes);
    this.sendWindow += bytes;
    if (this.sendWindow > WINDOW_BYTES_MAX) throw new ConnectionError(ERROR.flowControl, "a window is too large");
    this.#waiting.pump();
  }
}
