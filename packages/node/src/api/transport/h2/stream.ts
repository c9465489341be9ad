/** One stream of a connection: a request and its response. RFC 9113, sections 5 and 8.1. */

import { PackedQueue } from "../packed-queue.ts";
import { hasShare, LONG_BYTES, onLongSent } from "../sending-share.ts";
import type { UnreadRoom } from "../unread-room.ts";
import { ConnectionError, ERROR, FLAG, FRAME_BYTES_MAX, HEAD_BYTES, TYPE } from "./framing.ts";
import { WINDOW_BYTES_MAX, frameOf, numberFrame, writeHead } from "./framing.ts";
import type { ErrorCode } from "./framing.ts";

/** The events of a stream, for the code that serves it. */
export type StreamListener = {
  data(piece: Buffer): void;
  /** The client will send nothing more. */
  end(): void;
  /** After `send` has returned false: the waiting data have been sent. */
  drained(): void;
  /** The stream has ended for any reason. This is the last call. */
  closed(): void;
};

/** The functions of the connection that a stream uses. */
export type StreamHost = {
  /** How much data the client accepts on all streams together. */
  sendWindow: number;
  /** Whether so much waits for the socket that no more should be added. */
  readonly isFull: boolean;
  readonly unreadRoom: UnreadRoom;
  write(bytes: Buffer): void;
  /** The bytes for the block of headers or trailers that is written next. */
  nextBlock(block: Buffer): Buffer;
  /** Calls `pump` once there is room again. */
  wait(stream: Stream): void;
  consumed(bytes: number): void;
  closed(stream: Stream): void;
};

/** If so many bytes wait, the sender should pause. */
export const QUEUE_BYTES_MAX: number = 256 * 1024;

/** Longer data are not copied into their frame, since the connection copies all frames together anyway. */
const COPIED_BYTES_MAX = 1024;

export class Stream {
  readonly id: number;
  listener: StreamListener | null = null;
  longBytes = 0;
  readonly #host: StreamHost;
  #sendWindow: number;
  /** The data to send, the oldest first, and how much of the first piece has been sent. */
  readonly #queue = new PackedQueue();
  #sent = 0;
  #queuedBytes = 0;
  #isDrainDue = false;
  #trailers: Buffer | null = null;
  #isResponded = false;
  readonly #receiveWindowMax: number;
  #receiveWindow: number;
  /** The number of bytes received but not read, and the number read but not yet returned to the client's window. */
  #held = 0;
  #taken = 0;
  #isPaused = false;
  #isRemoteEnded: boolean;
  #isClosed = false;

  constructor(host: StreamHost, id: number, isRemoteEnded: boolean, sendWindow: number, receiveWindow: number) {
    this.#isRemoteEnded = isRemoteEnded;
    this.#host = host;
    this.id = id;
    this.#sendWindow = sendWindow;
    this.#receiveWindowMax = receiveWindow;
    this.#receiveWindow = receiveWindow;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** How much waits for the client to read. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get isResponded(): boolean {
    return this.#isResponded;
  }

  // --- the response

  /** Sends the response's headers. */
  respond(block: Buffer): void {
    if (this.#isClosed) return;
    this.#isResponded = true;
    this.#writeBlock(block, 0);
  }

  /** Sends a response that consists of headers only. */
  respondOnly(block: Buffer): void {
    if (this.#isClosed) return;
    this.#isResponded = true;
    this.#writeBlock(block, FLAG.endStream);
    this.#endLocal();
  }

  /** Sends headers, data and trailers; in one piece if the windows allow that. */
  respondWhole(block: Buffer, data: Buffer, trailers: Buffer): void {
    if (this.#isClosed) return;
    const room = Math.min(FRAME_BYTES_MAX, this.#sendWindow, this.#host.sendWindow);
    if (data.length > room || this.#host.isFull) {
      this.respond(block);
      this.send(data);
      this.end(trailers);
      return;
    }
    this.#isResponded = true;
    const headers = this.#host.nextBlock(block);
    const bytes = Buffer.allocUnsafe(3 * HEAD_BYTES + headers.length + data.length + trailers.length);
    let at = writeHead(bytes, 0, headers.length, TYPE.headers, FLAG.endHeaders, this.id);
    bytes.set(headers, at);
    at = writeHead(bytes, at + headers.length, data.length, TYPE.data, 0, this.id);
    bytes.set(data, at);
    at += data.length;
    at = writeHead(bytes, at, trailers.length, TYPE.headers, FLAG.endHeaders | FLAG.endStream, this.id);
    bytes.set(trailers, at);
    this.#host.sendWindow -= data.length;
    this.#host.write(bytes);
    this.#endLocal();
  }

  /** Sends data after the headers. Returns false if the sender should pause until `drained`. */
  send(data: Buffer): boolean {
    if (this.#isClosed) return true;
    this.#queue.add(data);
    this.#setQueuedBytes(this.#queuedBytes + data.length);
    this.pump();
    if (this.#host.unreadRoom.isFull ? this.#queuedBytes === 0 : this.#queuedBytes < QUEUE_BYTES_MAX) return true;
    this.#isDrainDue = true;
    return false;
  }

  /** Ends the response with trailers, or without if they are empty, after all waiting data. */
  end(trailers: Buffer): void {
    this.#trailers = trailers;
    this.pump();
  }

  /** Ends the stream at once. */
  reset(code: ErrorCode): void {
    if (this.#isClosed) return;
    this.#host.write(numberFrame(TYPE.rstStream, this.id, code));
    this.#close();
  }

  /** Sends as much waiting data as the windows and the [share of this turn](../sending-share.ts) allow. After `bytesMax`, it waits for other streams. */
  pump(bytesMax: number = Infinity): void {
    if (this.#isClosed) return;
    const restBytes = this.#queuedBytes - bytesMax;
    while (!this.#queue.isEmpty) {
      if (this.#queuedBytes <= restBytes || this.#host.isFull || this.#host.sendWindow <= 0)
        return this.#host.wait(this);
      if (this.#sendWindow <= 0) return;
      if (this.#queuedBytes <= LONG_BYTES) this.#sendPiece();
      else if (hasShare(this)) onLongSent(this, this.#sendPiece());
      else return;
    }
    if (this.#trailers !== null) {
      if (this.#trailers.length > 0) this.#writeBlock(this.#trailers, FLAG.endStream);
      else this.#host.write(frameOf(TYPE.data, FLAG.endStream, this.id, this.#trailers));
      return this.#endLocal();
    }
    if (!this.#isDrainDue) return;
    this.#isDrainDue = false;
    this.listener?.drained();
  }

  /** Returns the size of the frame. */
  #sendPiece(): number {
    const { first } = this.#queue;
    if (first === undefined) return 0;
    const room = Math.min(FRAME_BYTES_MAX, this.#sendWindow, this.#host.sendWindow);
    const piece = first.subarray(this.#sent, this.#sent + room);
    this.#writeData(piece);
    this.#sendWindow -= piece.length;
    this.#host.sendWindow -= piece.length;
    this.#setQueuedBytes(this.#queuedBytes - piece.length);
    this.#sent += piece.length;
    if (this.#sent === first.length) {
      this.#sent = 0;
      this.#queue.take();
    }
    return HEAD_BYTES + piece.length;
  }

  #setQueuedBytes(bytes: number): void {
    this.#host.unreadRoom.onChange(this.#queuedBytes, bytes);
    this.#queuedBytes = bytes;
  }

  #writeBlock(block: Buffer, flags: number): void {
    this.#host.write(frameOf(TYPE.headers, FLAG.endHeaders | flags, this.id, this.#host.nextBlock(block)));
  }

  #writeData(piece: Buffer): void {
    if (piece.length <= COPIED_BYTES_MAX) return this.#host.write(frameOf(TYPE.data, 0, this.id, piece));
    const head = Buffer.allocUnsafe(HEAD_BYTES);
    writeHead(head, 0, piece.length, TYPE.data, 0, this.id);
    this.#host.write(head);
    this.#host.write(piece);
  }

  // --- the request

  /** Data that arrive from now on count as unread until `resume`, so the client stops when its window is used up. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    const held = this.#held;
    this.#held = 0;
    this.#take(held);
  }

  /** `bytes` is the length of the received frame, including padding. */
  onData(piece: Buffer, bytes: number): void {
    this.#receiveWindow -= bytes;
    if (this.#receiveWindow < 0)
      throw new ConnectionError(ERROR.flowControl, "a stream has sent more than its window allows");
    if (this.#isRemoteEnded) throw new ConnectionError(ERROR.streamClosed, "there is data after the end of a stream");
    if (this.#isPaused) this.#held += bytes;
    else this.#take(bytes);
    if (piece.length > 0) this.listener?.data(piece);
  }

  onEnd(): void {
    if (this.#isRemoteEnded || this.#isClosed) return;
    this.#isRemoteEnded = true;
    this.listener?.end();
  }

  onReset(): void {
    this.#close();
  }

  /** Changes the client's window by so many bytes. The change is negative if its settings were reduced. */
  onWindow(bytes: number): void {
    this.#sendWindow += bytes;
    if (this.#sendWindow > WINDOW_BYTES_MAX) throw new ConnectionError(ERROR.flowControl, "a window is too large");
    this.pump();
  }

  /** The connection is gone. */
  onLost(): void {
    this.#close();
  }

  #take(bytes: number): void {
    this.#host.consumed(bytes);
    this.#taken += bytes;
    if (this.#isRemoteEnded || this.#isClosed || 2 * this.#taken < this.#receiveWindowMax) return;
    this.#host.write(numberFrame(TYPE.windowUpdate, this.id, this.#taken));
    this.#receiveWindow += this.#taken;
    this.#taken = 0;
  }

  /** Tells a client that still sends that its data are ignored: section 8.1. */
  #endLocal(): void {
    if (!this.#isRemoteEnded) this.#host.write(numberFrame(TYPE.rstStream, this.id, ERROR.noError));
    this.#close();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#queue.clear();
    this.#setQueuedBytes(0);
    this.#host.consumed(this.#held);
    this.#held = 0;
    this.#host.closed(this);
    if (this.listener !== null) tellClosedSoon(this.listener);
  }
}

/** Streams that close together share one microtask, since Node makes several objects for each. */
const untold: StreamListener[] = [];

function tellClosedSoon(listener: StreamListener): void {
  if (untold.length === 0) queueMicrotask(tellClosed);
  untold.push(listener);
}

function tellClosed(): void {
  for (const listener of untold.splice(0)) listener.closed();
}
