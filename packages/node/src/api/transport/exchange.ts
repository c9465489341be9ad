/** The client's side of one call: its messages and its status, in gRPC's form or as JSON. */

import type { Code, Status } from "../status.ts";
import type { LongMessage, Message } from "./transport.ts";

/** The events of an exchange, for the call that it belongs to. */
export type ExchangeListener = {
  /** The next message. */
  message(bytes: Uint8Array): void;
  /** The client has sent something that is not a message. */
  invalid(error: unknown): void;
  /** The client will send nothing more. It may have stopped within a message. */
  end(isWithin: boolean): void;
  /** After `send` has returned false: the waiting messages have been sent. */
  drained(): void;
  /** The exchange has ended for any reason. This is the last call. */
  closed(): void;
};

export interface Exchange {
  listener: ExchangeListener | null;
  /** Sends the only response, and ends. */
  respond(answer: Message): void;
  /** The same for a response that may be larger than memory. Calls `onEnd` before the end. */
  respondLong(answer: LongMessage, onEnd: (code: Code) => void): void;
  /** Sends one of several responses. Returns false if the sender should pause until `drained`. */
  send(message: Message): boolean;
  /** How much waits for the client to read. */
  queuedBytes(): number;
  /** Ends with a status, after all that was sent before. */
  finish(status: Status): void;
  /** From now on, what the client sends is ignored. */
  ignoreRest(): void;
  /** The client may send only a little more until `resume`. */
  pause(): void;
  resume(): void;
}

/** Counts the calls of a client that run, since its going away does not stop the work. */
export type Work = {
  /** True if the client is gone, even if its calls have not been closed yet. */
  readonly hasLeft?: boolean;
  workBegins(requestBytes: number): void;
  workEnds(): void;
};
