/** HTTP/1.1 on connections that this module is given, since it shares its port with HTTP/2. */

import { createServer } from "node:http";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { MEMBER_FAULTS } from "../errors.ts";
import type { Work } from "../transport/exchange.ts";
import { QUEUE_BYTES_MAX } from "../transport/h2/stream.ts";
import type { StreamListener } from "../transport/h2/stream.ts";
import { SILENCE_MS } from "../transport/keepalive.ts";
import { hasShare, LONG_BYTES, onLongSent } from "../transport/sending-share.ts";
import type { SlicedReading } from "../../sockets/sliced-reading.ts";
import type { UnreadRoom } from "../transport/unread-room.ts";
import type { HeaderFields, WebRequest } from "../transport/web-request.ts";
import { answer, errorAnswer } from "./answers.ts";
import { SlicedSocket } from "../../sockets/sliced-socket.ts";

/** The time for a client to send a request's headers. */
const HEADERS_MS = 60_000;
/** How often the system checks that an idle client is still there. */
const PROBE_MS = 60_000;

type OnRequest = (request: WebRequest, work: Work) => void;

export class Http1Server implements Work {
  readonly #server: Server;
  readonly #openMax: number;
  readonly #reading: SlicedReading;
  readonly #unreadRoom: UnreadRoom;
  readonly #onRequest: OnRequest;
  readonly #connections = new Map<Duplex, Http1Connection>();
  /** Requests without a complete response, and calls that run. */
  #open = 0;
  #working = 0;

  /** All clients together may have `openMax` open requests. */
  constructor(openMax: number, reading: SlicedReading, unreadRoom: UnreadRoom, onRequest: OnRequest) {
    this.#openMax = openMax;
    this.#reading = reading;
    this.#unreadRoom = unreadRoom;
    this.#onRequest = onRequest;
    this.#server = createServer((request, response) => this.#take(request, response));
    this.#server.timeout = HEADERS_MS;
    this.#server.keepAliveTimeout = SILENCE_MS;
  }

  accept(socket: Socket): Http1Connection {
    socket.setNoDelay(true);
    socket.setKeepAlive(true, PROBE_MS);
    const sliced = new SlicedSocket(socket, this.#reading);
    const connection = new Http1Connection(sliced, () => {
      this.#open -= 1;
    });
    this.#connections.set(sliced, connection);
    sliced.once("close", () => this.#connections.delete(sliced));
    this.#server.emit("connection", sliced);
    return connection;
  }

  workBegins(): void {
    this.#working += 1;
  }

  workEnds(): void {
    this.#working -= 1;
  }

  #take(request: IncomingMessage, response: ServerResponse): void {
    // A watch may be silent for long.
    request.socket.setTimeout(0);
    const isFull = this.#open >= this.#openMax || this.#working >= this.#openMax;
    this.#open += 1;
    const asked = (): WebRequest => new Http1Request(request, response, this.#reading, this.#unreadRoom);
    this.#connections.get(request.socket)?.take(response, () => {
      if (!isFull) this.#onRequest(asked(), this);
    });
    // At once: Node stops reading from a client for which answers wait.
    if (isFull) answer(asked(), errorAnswer(MEMBER_FAULTS.tooManyRequests));
  }
}

/**
 * Carries out a client's requests one after the other, since the client may send the next one before it has the answer: RFC 9112,
 * section 9.3.2.
 */
export class Http1Connection {
  readonly #socket: SlicedSocket;
  readonly #onEnd: () => void;
  /** The functions that begin the requests without a complete response. Only the first may have been called. */
  #open: (() => void)[] = [];
  #isEnding = false;

  /** Calls `onEnd` for each request that is answered, or whose client is gone. */
  constructor(socket: SlicedSocket, onEnd: () => void) {
    this.#socket = socket;
    this.#onEnd = onEnd;
    // Node tells only the first response that the client is gone.
    socket.once("close", () => {
      for (const _ of this.#open.splice(0)) onEnd();
    });
  }

  take(response: ServerResponse, begin: () => void): void {
    this.#open.push(begin);
    response.once("close", () => this.#next());
    if (this.#open.length === 1) begin();
  }

  /** Ends once the requests have been answered. */
  close(): void {
    this.#isEnding = true;
    this.#endIfIdle();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #next(): void {
    if (this.#open.shift() === undefined) return;
    this.#onEnd();
    const [next] = this.#open;
    // Otherwise all requests that need not wait for anything would be carried out in one turn.
    if (next !== undefined) this.#socket.defer(() => this.#open[0] === next && next());
    this.#endIfIdle();
  }

  #endIfIdle(): void {
    if (this.#isEnding && this.#open.length === 0) this.#socket.end();
  }
}

class Http1Request implements WebRequest {
  readonly verb: string;
  readonly path: string;
  listener: StreamListener | null = null;
  longBytes = 0;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #unreadRoom: UnreadRoom;
  /** What waited after the last write, if Node will tell when that is sent. Otherwise it is little, and does not count. */
  #unreadBytes = 0;
  #isPaused = false;
  #isClosed = false;

  constructor(request: IncomingMessage, response: ServerResponse, reading: SlicedReading, unreadRoom: UnreadRoom) {
    this.verb = request.method ?? "";
    // A client that takes the member for a proxy names it here too: RFC 9112, section 3.2.2.
    this.path = (request.url ?? "").replace(/^https?:\/\/[^/?]*/i, "");
    this.#request = request;
    this.#response = response;
    this.#unreadRoom = unreadRoom;
    const onPiece = (piece: Buffer): null => {
      this.listener?.data(piece);
      return null;
    };
    reading.read(request, { onPiece, isFull: () => this.#isPaused });
    request.on("end", () => this.listener?.end());
    response.on("drain", () => {
      this.#setUnreadBytes(0);
      this.pump();
    });
    response.on("close", () => {
      this.#setUnreadBytes(0);
      this.#isClosed = true;
      this.listener?.closed();
    });
    // A broken connection also closes the response.
    request.on("error", () => undefined);
    response.on("error", () => undefined);
  }

  header(name: string): string | undefined {
    const value = this.#request.headers[name];
    return typeof value === "object" ? value.join(",") : value;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get isResponded(): boolean {
    return this.#response.headersSent;
  }

  get queuedBytes(): number {
    return this.#response.writableLength;
  }

  respond(status: number, fields: HeaderFields): void {
    if (!this.#isClosed) this.#response.writeHead(status, { ...fields });
  }

  send(piece: Buffer): boolean {
    if (!this.#isClosed && !this.#response.write(piece)) this.#setUnreadBytes(this.queuedBytes);
    if (this.queuedBytes <= LONG_BYTES) return true;
    onLongSent(this, piece.length);
    return this.#hasRoom();
  }

  /** Lets the sender go on, if there is room. */
  pump(): void {
    if (!this.#isClosed && this.#hasRoom()) this.listener?.drained();
  }

  /** If it returns false, `pump` is called later. */
  #hasRoom(): boolean {
    if (this.#unreadRoom.isFull && this.#unreadBytes > 0) return false;
    return this.queuedBytes < QUEUE_BYTES_MAX && hasShare(this);
  }

  #setUnreadBytes(bytes: number): void {
    this.#unreadRoom.onChange(this.#unreadBytes, bytes);
    this.#unreadBytes = bytes;
  }

  end(): void {
    this.#response.end();
    // The client's next request comes after the rest of this one.
    this.resume();
  }

  reset(): void {
    this.#response.destroy();
  }

  pause(): void {
    if (this.#response.writableEnded) return;
    this.#isPaused = true;
    this.#request.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#request.resume();
  }
}
