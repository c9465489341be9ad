/**
 * Lets a new leader finish its ballot on a line with one deep queue for all connections, where heartbeats wait behind long messages.
 * A leader of Multi-Paxos begins by sending all values that are not chosen yet. If it lost its place before they arrived, the next one
 * would do the same, for ever. So it does not give up before they have arrived, and its followers wait while a slow message comes in.
 *
 * To the protocol, these are timers that fire late. A leader that is cut off at that moment delays the next election until its connections end.
 */

import type { NodeId, Signature, State } from "@quorate/core";
import type { ProtocolSetup, Takeover } from "../protocols/runnable.ts";
import type { Clock } from "../shell/clock.ts";
import type { Lines } from "./slow-ballots.ts";

/** A follower waits for so many election timeouts at most, since the slow messages may be those of another member. */
const FOLLOWER_WAIT_MAX = 30;

export type QueuedHeartbeatsOptions<S extends Signature> = {
  readonly takeover: Takeover<S>;
  readonly setup: Pick<ProtocolSetup, "heartbeatMs" | "electionMs">;
  readonly lines: Lines;
  readonly clock: Pick<Clock, "now">;
};

export class QueuedHeartbeats<S extends Signature> {
  readonly #options: QueuedHeartbeatsOptions<S>;
  #heardAt = -Infinity;
  /** The leader's present wait. Its end is known once the messages have arrived or are lost. */
  #wait: { until: number } | null = null;

  constructor(options: QueuedHeartbeatsOptions<S>) {
    this.#options = options;
  }

  /** Called for each message of the leader. */
  onLeaderHeard(): void {
    this.#heardAt = this.#options.clock.now();
  }

  /** Called when a timer is due. Returns whether it should begin again instead of firing. */
  holds(timer: S["timer"], state: State<S>): boolean {
    const { takeover, setup, lines, clock } = this.#options;
    const missed = takeover.givesUpFor(timer, state, setup);
    this.#wait = missed.length === 0 ? null : (this.#wait ?? this.#waitFor(missed));
    if (this.#wait !== null) return clock.now() < this.#wait.until;
    const isRecent = clock.now() - this.#heardAt < FOLLOWER_WAIT_MAX * setup.electionMs;
    return takeover.missesLeader(timer, state) && isRecent && lines.receivingMs() >= setup.heartbeatMs;
  }

  #waitFor(members: readonly NodeId[]): { until: number } {
    const { setup, lines, clock } = this.#options;
    const wait = { until: Infinity };
    void Promise.all(members.map((member) => lines.arrived(member))).then(() => {
      // The answers still wait for the disks.
      wait.until = clock.now() + setup.electionMs;
    });
    return wait;
  }
}
