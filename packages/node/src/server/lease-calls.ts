/** Questions about leases, which only the lessor can answer: this member, or another that is asked. */

import { PacedWork } from "../paced-work.ts";
import type { MemberId } from "../store/types.ts";
import { MemberError } from "./backend.ts";
import type { LeaseLife } from "./backend.ts";
import { LeaseLots } from "./lease-lots.ts";
import type { LeaseLotsOptions } from "./lease-lots.ts";
import type { Lessor } from "./lessor.ts";
import type { LeaseAnswer, LeaseQuestion } from "./member-words.ts";

export type LeaseCallsOptions = LeaseLotsOptions & {
  readonly self: MemberId;
  readonly lessor: Lessor;
  readonly linearize: () => Promise<void>;
  readonly requestTimeoutMs: number;
  readonly retryMs: number;
  readonly onSetback: (what: string, error: unknown) => void;
};

/** Thousands of questions may fail together. One line in this time is enough for the log. */
const SETBACK_MS = 1_000;

/** So many questions are repeated in one turn. */
export const REPEATED_MAX = 256;

export class LeaseCalls {
  readonly #options: LeaseCallsOptions;
  readonly #lots: LeaseLots;
  /** For each question that is to be repeated: the function that ends its pause, and when its caller gives up. */
  readonly #pauses = new Map<() => void, number>();
  readonly #repeating = new PacedWork(REPEATED_MAX);
  #setbackAt = -Infinity;
  #isStopped = false;

  constructor(options: LeaseCallsOptions) {
    this.#options = options;
    this.#lots = new LeaseLots(options);
  }

  /**
   * The remaining time of a lease, after a renewal if requested. Asks the lessor, and repeats that while there is none or it
   * changes, as long as a request may take.
   *
   * @throws MemberError (by rejection) if there was no answer in time, or this member stops
   */
  async ask(question: LeaseQuestion): Promise<LeaseLife | null> {
    const { self, clock, requestTimeoutMs } = this.#options;
    const end = clock.now() + requestTimeoutMs;
    while (!this.#isStopped) {
      const leader = this.#options.leader();
      if (clock.now() >= end) throw new MemberError(leader === null ? "noLeader" : "timeout");
      if (leader !== null) {
        try {
          const answer = await (leader === self ? this.answer(question) : this.#lots.ask(leader, question, end));
          if (answer.type === "life") return answer.life;
        } catch (error) {
          if (error instanceof MemberError && error.fault === "stopped") throw error;
          // Repeating the question is harmless: a lease that is renewed twice has no more time than one renewed once.
          this.#onSetback(error);
        }
      }
      await this.#pause(end);
    }
    throw new MemberError("stopped");
  }

  stop(): void {
    this.#isStopped = true;
    for (const goOn of this.#pauses.keys()) goOn();
    this.#pauses.clear();
  }

  /** All questions share one alarm. Without a leader, thousands of their own would keep a processor busy. */
  async #pause(end: number): Promise<void> {
    if (this.#isStopped) return;
    if (this.#pauses.size === 0) this.#endPausesLater();
    await new Promise<void>((resolve) => this.#pauses.set(resolve, end));
  }

  #endPausesLater(): void {
    const { clock, retryMs, leader } = this.#options;
    clock.alarm(clock.now() + retryMs, () => {
      const dueBy = leader() === null ? clock.now() : Infinity;
      for (const [goOn, end] of this.#pauses) {
        if (end > dueBy) continue;
        this.#pauses.delete(goOn);
        this.#repeating.doSoon(goOn);
      }
      if (this.#pauses.size > 0) this.#endPausesLater();
    });
  }

  /**
   * This member's answer, if it is the lessor. It first makes sure that it still leads, since a leader that was replaced has no
   * authority over leases that its successor lets expire. If a lease's expiry has been proposed, a renewal gets no answer before
   * it is applied; the caller retries.
   */
  async answer(
    { type, id }: LeaseQuestion,
    linearize: () => Promise<void> = this.#options.linearize,
  ): Promise<LeaseAnswer> {
    if (!this.#leads()) return { type: "notLeader" };
    const { lessor } = this.#options;
    const isRenewal = type === "renewLease";
    await (isRenewal ? lessor.holding(id, linearize) : linearize());
    if (!this.#leads() || !lessor.isLessor || (isRenewal && lessor.isEnding(id))) return { type: "notLeader" };
    return { type: "life", life: isRenewal ? lessor.renew(id) : lessor.life(id) };
  }

  /** A lot takes one place among the reads that may wait here. */
  answerAll(questions: readonly LeaseQuestion[]): Promise<readonly LeaseAnswer[]> {
    let read: Promise<void> | undefined;
    return Promise.all(questions.map((one) => this.answer(one, () => (read ??= this.#options.linearize()))));
  }

  #onSetback(error: unknown): void {
    const now = this.#options.clock.now();
    if (this.#isStopped || now - this.#setbackAt < SETBACK_MS) return;
    this.#setbackAt = now;
    this.#options.onSetback("The lessor could not be asked.", error);
  }

  #leads(): boolean {
    return this.#options.leader() === this.#options.self;
  }
}
