/** A call's messages and status in gRPC's form, on one stream of HTTP/2. */

import type { Code, Status } from "../status.ts";
import { OK } from "../status.ts";
import type { ArrivalRoom } from "./arrival-room.ts";
import type { Exchange, ExchangeListener } from "./exchange.ts";
import { bufferOver, framed, FrameReader, headOf } from "./frames.ts";
import type { Stream, StreamListener } from "./h2/stream.ts";
import { LongAnswer } from "./long-answer.ts";
import { PartialRequest } from "./partial-request.ts";
import { bytesOfAnswer } from "./transport.ts";
import type { LongMessage, Message } from "./transport.ts";
import { RESPONSE_HEADERS, statusOnly, trailersOf } from "./wire.ts";

const OK_TRAILERS = trailersOf(OK);

export class GrpcExchange implements Exchange, StreamListener {
  listener: ExchangeListener | null = null;
  readonly #stream: Stream;
  readonly #partial: PartialRequest;
  readonly #reader: FrameReader;
  #isIgnoring = false;
  #longAnswer: LongAnswer | null = null;

  constructor(stream: Stream, maxMessageBytes: number, room: ArrivalRoom) {
    this.#stream = stream;
    this.#partial = new PartialRequest(room, (error) => this.#invalid(error));
    this.#reader = new FrameReader(maxMessageBytes, this.#partial);
    stream.listener = this;
  }

  // --- the stream's events

  data(piece: Buffer): void {
    if (this.#isIgnoring) return;
    let messages: readonly Buffer[];
    try {
      messages = this.#reader.push(piece);
    } catch (error) {
      return this.#invalid(error);
    }
    for (const message of messages) this.listener?.message(message);
  }

  end(): void {
    this.listener?.end(this.#reader.isWithin);
  }

  drained(): void {
    if (this.#longAnswer === null) this.listener?.drained();
    else this.#longAnswer.resume();
  }

  closed(): void {
    this.ignoreRest();
    this.#longAnswer?.resume();
    this.listener?.closed();
  }

  #invalid(error: unknown): void {
    this.ignoreRest();
    this.listener?.invalid(error);
  }

  // --- the call's functions

  respond(answer: Message): void {
    const stream = this.#stream;
    if (answer instanceof Uint8Array) {
      stream.respondWhole(RESPONSE_HEADERS, framed(answer), OK_TRAILERS);
      return;
    }
    this.send(answer);
    stream.end(OK_TRAILERS);
  }

  respondLong(answer: LongMessage, onEnd: (code: Code) => void): void {
    this.#stream.respond(RESPONSE_HEADERS);
    this.#stream.send(headOf(answer.bytes));
    this.#longAnswer = new LongAnswer(this.#stream, answer, onEnd);
    void this.#longAnswer.send(OK_TRAILERS);
  }

  send(message: Message): boolean {
    const stream = this.#stream;
    if (stream.isClosed) return true;
    if (!stream.isResponded) stream.respond(RESPONSE_HEADERS);
    if (message instanceof Uint8Array) return stream.send(framed(message));
    let hasRoom = stream.send(headOf(bytesOfAnswer(message)));
    for (const piece of message) hasRoom = stream.send(bufferOver(piece));
    return hasRoom;
  }

  queuedBytes(): number {
    return this.#stream.queuedBytes;
  }

  finish(status: Status): void {
    if (this.#stream.isResponded) this.#stream.end(trailersOf(status));
    else this.#stream.respondOnly(statusOnly(status));
  }

  ignoreRest(): void {
    this.#isIgnoring = true;
    this.#partial.clear();
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }
}
