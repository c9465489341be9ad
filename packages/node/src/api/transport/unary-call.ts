/** A call with one request and one response. */

import { statusOf } from "../errors.ts";
import { CODE, StatusError } from "../status.ts";
import type { Code } from "../status.ts";
import { timerFor } from "./deadline.ts";
import type { Deadline } from "./deadline.ts";
import type { Exchange, ExchangeListener, Work } from "./exchange.ts";
import type { CallContext, UnaryContext, UnaryMethod } from "./transport.ts";

export type CallOptions = Deadline & {
  readonly onEnd: (code: Code) => void;
};

export class UnaryCall implements UnaryContext, ExchangeListener {
  readonly #work: Work;
  readonly #exchange: Exchange;
  readonly #call: UnaryMethod["call"];
  readonly #context: CallContext;
  readonly #timer: NodeJS.Timeout | null;
  readonly #onEnd: (code: Code) => void;
  readonly #onDone: () => void;
  #isCalled = false;
  #isWorking = false;
  #isOver = false;
  #isClosed = false;
  readonly #closeListeners: (() => void)[] = [];

  /** @param onDone called once the call is over and its work has ended, which can be later */
  constructor(
    work: Work,
    exchange: Exchange,
    { call }: UnaryMethod,
    context: CallContext,
    options: CallOptions,
    onDone: () => void,
  ) {
    this.#onDone = onDone;
    this.#work = work;
    this.#exchange = exchange;
    this.#call = call;
    this.#context = context;
    this.#onEnd = options.onEnd;
    this.#timer = timerFor(options, (status) => this.#refuse(new StatusError(status)));
    exchange.listener = this;
  }

  get isOver(): boolean {
    return this.#isOver || this.#work.hasLeft === true;
  }

  metadata(name: string): string | undefined {
    return this.#context.metadata(name);
  }

  onClosed(listener: () => void): void {
    if (this.#isClosed) listener();
    else this.#closeListeners.push(listener);
  }

  message(bytes: Uint8Array): void {
    if (this.#isOver || this.#isCalled) return;
    this.#isCalled = true;
    this.#exchange.ignoreRest();
    this.#carryOut(bytes);
  }

  invalid(error: unknown): void {
    this.#refuse(error);
  }

  end(): void {
    if (this.#isCalled) return;
    this.#refuse(new StatusError({ code: CODE.internal, message: "grpc: the request has no message" }));
  }

  drained(): void {
    // The only response is sent as a whole, or by `respondLong`.
  }

  closed(): void {
    this.#over(CODE.cancelled);
    this.#isClosed = true;
    for (const listener of this.#closeListeners) listener();
  }

  #carryOut(message: Uint8Array): void {
    this.#isWorking = true;
    this.#work.workBegins(message.length);
    this.#call(message, this).then(
      (response) => {
        this.#endWork();
        if ("pieces" in response) {
          if (this.#isOver) return;
          // From now on the client ends the call at its deadline, since it may have a part of the message.
          if (this.#timer !== null) clearTimeout(this.#timer);
          this.#exchange.respondLong(response, (code) => void this.#over(code));
        } else if (this.#over(CODE.ok)) this.#exchange.respond(response);
      },
      (error: unknown) => {
        this.#endWork();
        this.#refuse(error);
      },
    );
  }

  #endWork(): void {
    this.#isWorking = false;
    this.#work.workEnds();
    if (this.#isOver) this.#onDone();
  }

  #refuse(error: unknown): void {
    const status = statusOf(error);
    if (!this.#over(status.code)) return;
    this.#exchange.ignoreRest();
    this.#exchange.finish(status);
  }

  /** Returns true the first time only. */
  #over(code: Code): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#onEnd(code);
    if (!this.#isWorking) this.#onDone();
    return true;
  }
}
