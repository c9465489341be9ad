/**
 * Slows a protocol's timers down while one election after the other fails. An election needs several writes and round trips in a row. With
 * slow disks or lines, these can take longer than the timers that give it up, each time again. To the protocol, timers fire late.
 */

import type { NodeId } from "@quorate/core";
import type { ProtocolView } from "../protocols/runnable.ts";
import type { Clock } from "../shell/clock.ts";

/** Heartbeats and ticks slow down too, since protocols count them. Heartbeats are still in time for a member whose timers are as usual. */
const STRETCH_MAX = 4;

/** A leader that has no majority, or is dead, is given up after fewer election timeouts than this, stretched like the timers. */
const LEADER_LASTS = 3;

type View = Pick<ProtocolView, "leader" | "term" | "commitIndex" | "voters">;

/** A term in which nothing is committed yet, and no leader has lasted. */
type Election = {
  readonly begunAt: number;
  readonly heard: Set<NodeId>;
  /** Since when this member knows the leader. */
  ledAt: number | null;
};

export class FailedElections {
  readonly #electionMs: number;
  readonly #clock: Pick<Clock, "now">;
  #election: Election | null = null;
  /** The time that the failed elections in a row have taken. */
  #failedMs = 0;

  constructor(electionMs: number, clock: Pick<Clock, "now">) {
    this.#electionMs = electionMs;
    this.#clock = clock;
  }

  /** The factor for a timer that is set now. It is still 1 after a single failure, as by split votes. Each further one can double it. */
  get stretch(): number {
    return Math.min(STRETCH_MAX, Math.max(1, this.#failedMs / this.#electionMs));
  }

  /** Called for each message of another member. */
  onHeard(from: NodeId): void {
    this.#election?.heard.add(from);
  }

  /** Called after each turn, with the views before and after it. */
  onTurn(before: View, view: View): void {
    if (this.#election === null && view.term === before.term) return;
    const now = this.#clock.now();
    const timeoutMs = this.stretch * this.#electionMs;
    const ledMs = now - (this.#election?.ledAt ?? now);
    if (view.commitIndex !== before.commitIndex || ledMs >= LEADER_LASTS * timeoutMs)
      [this.#election, this.#failedMs] = [null, 0];
    if (view.term !== before.term) {
      const failed = this.#election;
      // Without a majority more time does not help, and it would delay the election once the others are back.
      if (failed !== null && isMajority(failed.heard, view))
        this.#failedMs += Math.min(now - failed.begunAt, timeoutMs);
      this.#election = { begunAt: now, heard: new Set(), ledAt: null };
    }
    if (this.#election !== null) this.#election.ledAt = view.leader === null ? null : (this.#election.ledAt ?? now);
  }
}

/** Whether these are a majority together with this member. */
function isMajority(others: ReadonlySet<NodeId>, { voters }: View): boolean {
  return 1 + voters.filter((id) => others.has(id)).length > voters.length / 2;
}
