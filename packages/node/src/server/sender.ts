/** The way of the protocol's message to another member. `Inbox` is the other direction. */

import type { NodeId, Signature } from "@quorate/core";
import { chunksIn } from "../protocols/runnable.ts";
import { sentChunk } from "../store/index.ts";
import type { HeldTimers } from "./held-timers.ts";
import { Outbox } from "./outbox.ts";
import { RepeatedAnswers } from "./repeated-answers.ts";
import type { ReplicationOptions } from "./replication-types.ts";

type Options<S extends Signature> = Pick<
  ReplicationOptions<S>,
  "runnable" | "setup" | "clock" | "send" | "readsEncodedPages"
>;

export type SenderParts<S extends Signature> = {
  readonly held: Pick<HeldTimers<S>, "pass">;
  readonly onChunkSent: () => void;
  /** See `Outbox`. */
  readonly onFailure: (error: unknown) => void;
};

export class Sender<S extends Signature> {
  readonly #options: Options<S>;
  readonly #parts: SenderParts<S>;
  readonly #repeated: RepeatedAnswers<S["message"]>;
  readonly #outbox: Outbox<S["message"]>;

  constructor(options: Options<S>, parts: SenderParts<S>) {
    this.#options = options;
    this.#parts = parts;
    const { runnable, setup, clock } = options;
    const repeats = (message: S["message"], earlier: S["message"]): boolean =>
      runnable.repeats?.(message, earlier) ?? false;
    // So every other heartbeat is answered at least.
    this.#repeated = new RepeatedAnswers(repeats, setup.heartbeatMs / 2, clock);
    this.#outbox = new Outbox({
      send: (to, message) => this.#sendNow(to, message),
      isChunk: (message) => chunksIn(runnable, message).length > 0,
      now: () => clock.now(),
      onFailure: parts.onFailure,
    });
  }

  send(to: NodeId, message: S["message"]): void {
    if (this.#repeated.includes(to, message)) return;
    if (this.#options.runnable.isInOrder(message)) this.#outbox.send(to, message);
    else this.#sendNow(to, message);
  }

  /** Messages may have been lost. */
  onLoss(): void {
    this.#repeated.forget();
  }

  stop(): void {
    this.#outbox.stop();
  }

  #sendNow(to: NodeId, message: S["message"]): void {
    const { runnable, send, readsEncodedPages } = this.#options;
    const sent = runnable.withChunk(message, (chunk) => {
      this.#parts.onChunkSent();
      return sentChunk(chunk, readsEncodedPages(to));
    });
    this.#parts.held.pass(to, sent, () => send(to, sent));
  }
}
