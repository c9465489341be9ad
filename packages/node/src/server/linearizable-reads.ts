/**
 * Linearizable reads: a caller waits until this member has applied everything that any member had applied before, and then
 * reads the store. All callers that come during one read of the protocol share the next, which does not wait for a slow one.
 */

import type { Plain } from "@quorate/core";
import { isRecord } from "@quorate/core";
import { PacedWork } from "../paced-work.ts";
import type { Clock } from "../shell/clock.ts";
import { MemberError } from "./backend.ts";
import { Deadlines } from "./deadlines.ts";

type Caller = {
  readonly number: number;
  readonly resolve: () => void;
  readonly reject: (error: MemberError) => void;
  /** The first read requested after this caller had come. Null while it waits for one. */
  read: number | null;
};

export type LinearizableReadsOptions = {
  readonly origin: string;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly pendingMax: number;
  /** After this time without an answer, a read may be lost, and another is sent. */
  readonly lostMs: number;
  /** After this time, callers that came later get a read of their own. With distant members that saves them a round trip. */
  readonly slowMs: number;
  readonly retryMs: number;
  readonly wake: () => void;
  readonly hasLeader: () => boolean;
};

/** The id of a read. All are different, as the protocol requires. */
export type ReadId = { readonly origin: string; readonly number: number };

/** With so many reads unanswered, the leader is not just distant. Further ones would only pile up there. */
const UNANSWERED_MAX = 16;

/** So many callers of an answer go on at once, and as many in each later turn. After an election, thousands may have waited. */
export const RELEASED_MAX = 128;

export class LinearizableReads {
  readonly #options: LinearizableReadsOptions;
  readonly #deadlines: Deadlines;
  /** In the order of arrival, in which they also leave. */
  #callers: Caller[] = [];
  /** Those that have their answer and wait for a turn, and their number. */
  readonly #later = new PacedWork(RELEASED_MAX);
  #answered = 0;
  /** How many have come so far. */
  #arrived = 0;
  /** The latest read, unless it was answered, refused, or has taken too long. */
  #asked: { readonly number: number; readonly since: number } | null = null;
  #number = 0;
  #lastAnswered = 0;
  #notBefore = 0;
  #isStopped = false;
  #cancelAlarm: (() => void) | null = null;

  constructor(options: LinearizableReadsOptions) {
    this.#options = options;
    this.#deadlines = new Deadlines(options.clock, options.timeoutMs, () => {
      // The one that came first.
      this.#callers.shift()?.reject(new MemberError(options.hasLeader() ? "timeout" : "noLeader"));
    });
  }

  pass(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#isStopped) {
        reject(new MemberError("stopped"));
        return;
      }
      if (this.#callers.length + this.#answered >= this.#options.pendingMax) {
        reject(new MemberError("tooManyRequests"));
        return;
      }
      this.#arrived += 1;
      this.#callers.push({ number: this.#arrived, resolve, reject, read: null });
      this.#deadlines.add(this.#arrived);
      this.#options.wake();
    });
  }

  /** The next read to request, or null. */
  gather(): ReadId | null {
    const { clock, slowMs, hasLeader, origin } = this.#options;
    const now = clock.now();
    if (this.#asked !== null) {
      const dueAt = this.#asked.since + this.#waitMs();
      if (now >= dueAt) this.#asked = null;
      else if (this.#cancelAlarm === null) this.#wakeAt(dueAt);
    }
    if (this.#asked !== null || now < this.#notBefore || this.#callers.length === 0 || !hasLeader()) return null;
    this.#number += 1;
    for (const caller of this.#callers) caller.read ??= this.#number;
    this.#asked = { number: this.#number, since: now };
    this.#wakeAt(now + slowMs);
    return { origin, number: this.#number };
  }

  /**
   * The protocol has answered the read `id`, which may be another's. Late answers count too, since the next one might be just
   * as late: each releases the callers that had come before its read.
   */
  onAnswer(id: Plain): void {
    const answered = this.#numberOf(id);
    if (answered === null) return;
    this.#lastAnswered = Math.max(this.#lastAnswered, answered);
    if (this.#asked !== null && this.#asked.number <= answered) this.#asked = null;
    const isWaiting = ({ read }: Caller): boolean => read === null || read > answered;
    const first = this.#callers.findIndex(isWaiting);
    const released = this.#callers.splice(0, first === -1 ? this.#callers.length : first);
    for (const [at, caller] of released.entries()) {
      this.#deadlines.delete(caller.number);
      if (at < RELEASED_MAX) caller.resolve();
      else this.#releaseLater(caller);
    }
    if (this.#callers.length > 0) this.#options.wake();
  }

  #releaseLater({ resolve, reject }: Caller): void {
    this.#answered += 1;
    this.#later.add(() => {
      this.#answered -= 1;
      if (this.#isStopped) reject(new MemberError("stopped"));
      else resolve();
    });
  }

  /** The protocol will not answer the read `id`. */
  onRefused(id: Plain): void {
    if (this.#asked === null || this.#numberOf(id) !== this.#asked.number) return;
    this.#asked = null;
    this.#notBefore = this.#options.clock.now() + this.#options.retryMs;
    this.#wakeAt(this.#notBefore);
  }

  /** The latest read may have gone to the former leader. The new one is asked at once. */
  onLeaderChange(): void {
    this.#asked = null;
    this.#notBefore = 0;
  }

  stop(): void {
    this.#isStopped = true;
    this.#deadlines.stop();
    this.#cancelAlarm?.();
    for (const { reject } of this.#callers) reject(new MemberError("stopped"));
    this.#callers = [];
  }

  /** How long the next read waits for the answer to the latest one. */
  #waitMs(): number {
    const { slowMs, lostMs } = this.#options;
    const hasNewCallers = this.#callers.at(-1)?.read === null;
    return hasNewCallers && this.#number - this.#lastAnswered < UNANSWERED_MAX ? slowMs : lostMs;
  }

  #numberOf(id: Plain): number | null {
    if (!isRecord(id) || id["origin"] !== this.#options.origin) return null;
    return typeof id["number"] === "number" ? id["number"] : null;
  }

  #wakeAt(at: number): void {
    this.#cancelAlarm?.();
    this.#cancelAlarm = this.#options.clock.alarm(at, () => {
      this.#cancelAlarm = null;
      if (this.#callers.length > 0) this.#options.wake();
    });
  }
}
