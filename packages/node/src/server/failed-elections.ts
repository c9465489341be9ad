/**
 * Slows a protocol's timers down while one election after the other fails. An election needs several writes and round trips in a row. With
 * slow disks or lines, these can take longer than the timers that give it up, each time again. To the protocol, timers fire late.
 */

import type { ProtocolView } from "../protocols/runnable.ts";
import type { Clock } from "../shell/clock.ts";

/** Heartbeats and ticks slow down too, since protocols count them. Heartbeats are still in time for a member whose timers are as usual. */
export const STRETCH_MAX = 4;

/**
 * After failures of this number of election timeouts, the timers have their usual lengths again. Otherwise a member that keeps them, and can't
 * win, would always be first: one that gets no messages, or runs an earlier version.
 */
const FAILED_MAX = 24;

/**
 * A leader that has no majority, or is dead, is given up after fewer election timeouts than this, stretched like the timers. Usually a commit
 * shows the success much sooner, since a new leader's lessor writes at once.
 */
const LEADER_LASTS = 3;

type View = Pick<ProtocolView, "leader" | "term" | "commitIndex">;

/** A term in which no leader has committed anything yet, or has lasted. */
type Election = {
  readonly begunAt: number;
  /** Whether a message of another member has come. */
  isHeard: boolean;
  /** Since when this member knows the leader. */
  ledAt: number | null;
};

export class FailedElections {
  readonly #electionMs: number;
  readonly #clock: Pick<Clock, "now">;
  readonly #onStretch: (stretch: number) => void;
  #election: Election | null = null;
  /** The time that the failed elections in a row have taken. */
  #failedMs = 0;

  /** @param onStretch called with each new value of `stretch` */
  constructor(electionMs: number, clock: Pick<Clock, "now">, onStretch: (stretch: number) => void) {
    this.#electionMs = electionMs;
    this.#clock = clock;
    this.#onStretch = onStretch;
  }

  /** The factor for a timer that is set now. It is still 1 after a single failure, as by split votes. Each further one can double it. */
  get stretch(): number {
    return Math.min(STRETCH_MAX, Math.max(1, this.#failedMs / this.#electionMs));
  }

  /** Called for each message of another member. */
  onHeard(): void {
    if (this.#election !== null) this.#election.isHeard = true;
  }

  /** Called after each turn, with the views before and after it. */
  onTurn(before: View, view: View): void {
    if (view.term !== before.term) this.#onNewTerm();
    const election = this.#election;
    if (election === null) return;
    // A member that fetches a log for an election sees commits too.
    if (view.leader === null) return void (election.ledAt = null);
    const now = this.#clock.now();
    election.ledAt ??= now;
    if (view.commitIndex === before.commitIndex && now - election.ledAt < LEADER_LASTS * this.#timeoutMs) return;
    this.#election = null;
    this.#setFailedMs(0);
  }

  #onNewTerm(): void {
    const now = this.#clock.now();
    // More time does not help a member that is alone, and would delay the election once the others are back.
    if (this.#election?.isHeard === true) {
      const failedMs = this.#failedMs + Math.min(now - this.#election.begunAt, this.#timeoutMs);
      this.#setFailedMs(failedMs < FAILED_MAX * this.#electionMs ? failedMs : 0);
    }
    this.#election = { begunAt: now, isHeard: false, ledAt: null };
  }

  #setFailedMs(ms: number): void {
    const before = this.stretch;
    this.#failedMs = ms;
    if (this.stretch !== before) this.#onStretch(this.stretch);
  }

  get #timeoutMs(): number {
    return this.stretch * this.#electionMs;
  }
}
