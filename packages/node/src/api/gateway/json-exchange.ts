/** A call's messages and status as JSON, in the form of etcd's gateway. */

import { Queue } from "../../queue.ts";
import { CODE, StatusError } from "../status.ts";
import type { Code, Status } from "../status.ts";
import type { ArrivalRoom } from "../transport/arrival-room.ts";
import type { Exchange, ExchangeListener } from "../transport/exchange.ts";
import type { StreamListener } from "../transport/h2/stream.ts";
import { LongAnswer } from "../transport/long-answer.ts";
import { PartialRequest } from "../transport/partial-request.ts";
import { bytesOfAnswer } from "../transport/transport.ts";
import type { LongMessage, Message } from "../transport/transport.ts";
import type { HeaderFields, WebRequest } from "../transport/web-request.ts";
import { answer, errorAnswer, JSON_TYPE, streamErrorAnswer } from "./answers.ts";
import { bytesOfJson } from "./from-json.ts";
import { JsonValues, tooLarge } from "./json-values.ts";
import { longJsonOf, WHOLE_BYTES } from "./long-json.ts";
import type { Shape } from "./shapes.ts";
import { jsonOf } from "./to-json.ts";

export type MessageForms = {
  readonly request: Shape;
  readonly response: Shape;
  readonly hasManyRequests: boolean;
  readonly hasManyResponses: boolean;
};

/** JSON takes more bytes than the message: a third more for keys and values, and the names of fields. */
const JSON_SIZE = 2;
const NOTHING = Buffer.alloc(0);

export class JsonExchange implements Exchange, StreamListener {
  listener: ExchangeListener | null = null;
  readonly #request: WebRequest;
  readonly #forms: MessageForms;
  /** The response's headers. */
  readonly #fields: HeaderFields;
  readonly #maxMessageBytes: number;
  readonly #partial: PartialRequest;
  readonly #values: JsonValues;
  #isIgnoring = false;
  #received = 0;
  /** Whether the client has sent something wrong. */
  #isInvalid = false;
  #longAnswer: LongAnswer | null = null;
  /** Responses that the client has not taken. They become JSON only then. */
  readonly #queue = new Queue<Iterator<Buffer, void>>();
  #isFull = false;
  #isEnding = false;

  constructor(
    request: WebRequest,
    forms: MessageForms,
    fields: HeaderFields,
    maxMessageBytes: number,
    room: ArrivalRoom,
  ) {
    this.#request = request;
    this.#forms = forms;
    this.#fields = fields;
    this.#maxMessageBytes = maxMessageBytes;
    this.#partial = new PartialRequest(room, (error) => this.#invalid(error));
    this.#values = new JsonValues(JSON_SIZE * maxMessageBytes, this.#partial);
  }

  /** Begins to read, once there is a listener. */
  open(): void {
    this.#request.listener = this;
  }

  // --- the request's events

  data(piece: Buffer): void {
    if (this.#isIgnoring) return;
    let values: readonly string[];
    try {
      values = this.#values.push(piece);
    } catch (error) {
      return this.#invalid(error);
    }
    for (const value of values) this.#take(value);
  }

  end(): void {
    if (this.#isIgnoring) return;
    const rest = this.#values.rest();
    // An empty request is one whose fields are left out.
    if (rest !== "" || (this.#received === 0 && !this.#forms.hasManyRequests)) this.#take(rest || "{}");
    this.listener?.end(false);
  }

  drained(): void {
    this.#longAnswer?.resume();
    if (!this.#isFull) return;
    this.#isFull = false;
    this.#pump();
    if (!this.#isFull) this.listener?.drained();
  }

  closed(): void {
    this.ignoreRest();
    this.#queue.clear();
    this.#longAnswer?.resume();
    this.listener?.closed();
  }

  #take(value: string): void {
    if (this.#isIgnoring) return;
    let message: Uint8Array;
    try {
      message = bytesOfJson(this.#forms.request, value);
      if (message.length > this.#maxMessageBytes)
        throw new StatusError(tooLarge(message.length, this.#maxMessageBytes));
    } catch (error) {
      return this.#invalid(error);
    }
    this.#received += 1;
    this.listener?.message(message);
  }

  #invalid(error: unknown): void {
    this.ignoreRest();
    this.#isInvalid = true;
    // As in etcd, where a stream's requests are read after the call has begun.
    const isUnknown = this.#forms.hasManyRequests && error instanceof StatusError;
    this.listener?.invalid(isUnknown ? new StatusError({ code: CODE.unknown, message: error.message }) : error);
  }

  // --- the call's functions

  respond(message: Message): void {
    const pieces = message instanceof Uint8Array ? [message] : message;
    const body = jsonOf(this.#forms.response, pieces);
    answer(this.#request, { status: 200, type: JSON_TYPE, body }, this.#fields);
  }

  respondLong(message: LongMessage, onEnd: (code: Code) => void): void {
    this.#begin(200);
    const pieces = longJsonOf(this.#forms.response, message.pieces, message.bytes);
    this.#longAnswer = new LongAnswer(this.#request, { ...message, pieces }, onEnd);
    void this.#longAnswer.send(NOTHING);
  }

  send(message: Message): boolean {
    if (this.#request.isClosed) return true;
    if (!this.#request.isResponded) this.#begin(200);
    this.#queue.add(this.#line(message));
    this.#pump();
    return !this.#isFull;
  }

  queuedBytes(): number {
    return this.#request.queuedBytes;
  }

  finish(status: Status): void {
    if (!this.#request.isResponded && status.code !== CODE.ok) {
      const isStream = this.#forms.hasManyResponses && !this.#isInvalid;
      return answer(this.#request, isStream ? streamErrorAnswer(status) : errorAnswer(status), this.#fields);
    }
    if (!this.#request.isResponded) this.#begin(200);
    if (status.code !== CODE.ok) this.#queue.add([Buffer.from(streamErrorAnswer(status).body)].values());
    this.#isEnding = true;
    this.#pump();
  }

  ignoreRest(): void {
    this.#isIgnoring = true;
    this.#partial.clear();
  }

  pause(): void {
    this.#request.pause();
  }

  resume(): void {
    this.#request.resume();
  }

  #begin(status: number): void {
    this.#request.respond(status, { ...this.#fields, "content-type": JSON_TYPE });
  }

  *#line(message: Message): Generator<Buffer, void> {
    const pieces = message instanceof Uint8Array ? [message] : message;
    const { response } = this.#forms;
    const bytes = bytesOfAnswer(message);
    if (bytes <= WHOLE_BYTES) return yield Buffer.from(`{"result":${jsonOf(response, pieces)}}\n`);
    yield Buffer.from('{"result":');
    yield* longJsonOf(response, pieces, bytes);
    yield Buffer.from("}\n");
  }

  /** Sends what waits, until the client has to read first. */
  #pump(): void {
    while (!this.#isFull) {
      const { first } = this.#queue;
      if (first === undefined) break;
      const { done, value } = first.next();
      if (done === true) this.#queue.take();
      else this.#isFull = value.length > 0 && !this.#request.send(value);
    }
    if (!this.#isEnding || !this.#queue.isEmpty) return;
    this.#isEnding = false;
    this.#request.end();
  }
}
