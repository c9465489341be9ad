/**
 * Keeps the received part of a snapshot over a short break of the line. Some protocols drop it when they miss their leader, so a transfer
 * that takes longer than from one break to the next would never end. A member that is cut off can't help to elect another leader either.
 * So its timer begins again as long as no message arrives. If the member can vote while it waits, only the leader's messages count.
 *
 * To the protocol, this is a timer that fires late.
 */

import type { Signature, State } from "@quorate/core";
import type { ProtocolSetup, Runnable } from "../protocols/runnable.ts";
import type { Clock } from "../shell/clock.ts";

/** Both ends of a transfer wait for so many election timeouts. A broken connection takes several of them to be noticed and made again. */
export const BREAK_TIMES = 30;

export type StalledSnapshotOptions<S extends Signature> = {
  readonly runnable: Pick<Runnable<S>, "dropsChunks" | "votesBeforeTimer">;
  readonly setup: Pick<ProtocolSetup, "heartbeatMs" | "electionMs">;
  readonly clock: Pick<Clock, "now">;
};

export class StalledSnapshot<S extends Signature> {
  readonly #options: StalledSnapshotOptions<S>;
  #heardAt = -Infinity;

  constructor(options: StalledSnapshotOptions<S>) {
    this.#options = options;
  }

  /** Called for each message of another member. One that asks for a vote may just be cut off together with this one. */
  onHeard(isLeader: boolean): void {
    const { runnable, clock } = this.#options;
    if (isLeader || runnable.votesBeforeTimer !== true) this.#heardAt = clock.now();
  }

  /** Called when a timer is due. Returns whether it should begin again instead of firing. */
  holds(timer: S["timer"], state: State<S>): boolean {
    const { runnable, setup, clock } = this.#options;
    if (runnable.dropsChunks?.(timer, state) !== true) return false;
    const silentMs = clock.now() - this.#heardAt;
    // Not each of the leader's messages restarts the timer, but each heartbeat does.
    return silentMs >= setup.electionMs - setup.heartbeatMs && silentMs < BREAK_TIMES * setup.electionMs;
  }
}
