/** A call with any number of requests and responses. */

import { statusOf } from "../errors.ts";
import { CODE } from "../status.ts";
import type { Code, Status } from "../status.ts";
import { timerFor } from "./deadline.ts";
import type { Exchange } from "./exchange.ts";
import type { CallContext, Message, ServerStream, StreamHandler, StreamMethod } from "./transport.ts";
import type { CallOptions } from "./unary-call.ts";
import { WaitingMessages } from "./waiting-messages.ts";
import type { WaitingRoom } from "./waiting-room.ts";

/** After so many messages of all streams together, the rest waits for the next turn. */
const SLICE_MESSAGES = 256;

const CANCELLED: Status = { code: CODE.cancelled, message: "context canceled" };

/** The messages of each stream in this turn, and the number of streams in the last one. */
const handledInTurn = new Map<StreamCall, number>();
let streamsBefore = 0;

/** Counts a message. Returns whether the stream's share of the turn has room for another one. */
function hasRoomInTurn(stream: StreamCall): boolean {
  if (handledInTurn.size === 0) setImmediate(endTurn);
  const handled = (handledInTurn.get(stream) ?? 0) + 1;
  handledInTurn.set(stream, handled);
  return handled * Math.max(streamsBefore, handledInTurn.size) < SLICE_MESSAGES;
}

function endTurn(): void {
  streamsBefore = handledInTurn.size;
  handledInTurn.clear();
}

export class StreamCall implements ServerStream {
  readonly #exchange: Exchange;
  readonly #timer: NodeJS.Timeout | null;
  readonly #onEnd: (code: Code) => void;
  /** Null once it is closed, or if it could not be opened. */
  #handler: StreamHandler | null;
  readonly #waiting: WaitingMessages;
  #isHandling = false;
  #isPaused = false;
  #isEnded = false;
  /** Whether the client stopped within a message. */
  #isBroken = false;
  /** Null until the call is over. */
  #status: Status | null = null;

  constructor(
    exchange: Exchange,
    method: StreamMethod,
    context: CallContext,
    options: CallOptions,
    room: WaitingRoom,
    onClosed: () => void,
  ) {
    this.#exchange = exchange;
    this.#onEnd = options.onEnd;
    this.#timer = timerFor(options, (status) => this.finish(status));
    this.#waiting = new WaitingMessages(room, (error) => this.#evict(error));
    exchange.listener = {
      message: (bytes) => {
        if (this.#status !== null) return;
        this.#waiting.add(bytes);
        this.#next();
      },
      invalid: (error) => this.finish(statusOf(error)),
      end: (isWithin) => {
        this.#isEnded = true;
        this.#isBroken = isWithin;
        this.#next();
      },
      drained: () => this.#handler?.drained(),
      closed: () => {
        this.#end(CANCELLED);
        this.#closeHandler();
        onClosed();
      },
    };
    this.#handler = this.#opened(method, context);
  }

  send(message: Message): boolean {
    return this.#status !== null || this.#exchange.send(message);
  }

  queuedBytes(): number {
    return this.#exchange.queuedBytes();
  }

  finish(status: Status): void {
    if (!this.#end(status)) return;
    this.#waiting.dropRest();
    this.#exchange.ignoreRest();
    this.#exchange.finish(status);
  }

  /** The stream itself stays until its client has read the status, but its handler must let go of the last message now. */
  #evict(error: Error): void {
    this.finish(statusOf(error));
    this.#closeHandler();
  }

  #closeHandler(): void {
    const handler = this.#handler;
    this.#handler = null;
    this.#waiting.clear();
    handler?.closed(this.#status ?? CANCELLED);
  }

  #opened(method: StreamMethod, context: CallContext): StreamHandler | null {
    try {
      return method.open(this, context);
    } catch (error) {
      this.finish(statusOf(error));
      return null;
    }
  }

  /** Returns true the first time only. */
  #end(status: Status): boolean {
    if (this.#status !== null) return false;
    this.#status = status;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#onEnd(status.code);
    return true;
  }

  /** Passes waiting messages to the handler, until it returns a promise. */
  #next(): void {
    const handler = this.#handler;
    if (handler === null || this.#isHandling) return;
    while (this.#status === null) {
      const message = this.#waiting.take();
      if (message === undefined) return this.#onAllHandled(handler);
      try {
        const taken = handler.message(message);
        if (taken !== undefined) return this.#wait(taken);
      } catch (error) {
        this.finish(statusOf(error));
      }
    }
    this.#waiting.clear();
  }

  #wait(taken: Promise<void>): void {
    this.#isHandling = true;
    this.#isPaused = true;
    this.#exchange.pause();
    const goOn = (): void => {
      this.#isHandling = false;
      this.#next();
    };
    taken.then(
      () => {
        if (hasRoomInTurn(this)) goOn();
        else setImmediate(goOn);
      },
      (error: unknown) => {
        this.finish(statusOf(error));
        goOn();
      },
    );
  }

  /** Only now may the client send more, or its messages would pile up here. */
  #onAllHandled(handler: StreamHandler): void {
    if (this.#isPaused) {
      this.#isPaused = false;
      this.#exchange.resume();
    }
    if (!this.#isEnded) return;
    if (this.#isBroken) {
      return this.finish({ code: CODE.internal, message: "grpc: the stream ended within a message" });
    }
    handler.end();
  }
}
