/**
 * The first election after a start. If all members start, a whole election timeout would pass in which each waits for a leader that
 * does not exist. So a member that has just reached another one waits only for a few heartbeats.
 *
 * This is only for members that ask the others before an election: then a working leader stays.
 */

import type { NodeId } from "@quorate/core";
import type { ProtocolView } from "../protocols/index.ts";

/** In heartbeats. A leader has had two chances to be heard, and members rarely begin at the same time. */
const WAIT = { min: 2, max: 4 };

type Standing = Pick<ProtocolView, "leader" | "term">;

export type FirstElectionOptions = {
  /** The term at the start. */
  readonly term: number;
  readonly heartbeatMs: number;
  readonly random: () => number;
  /** Lets the wait for a leader end after `ms` at the latest. */
  readonly shorten: (ms: number) => void;
};

export class FirstElection {
  readonly #options: FirstElectionOptions;
  /** Each counts once, so that a connection that often breaks does not cut every attempt short. */
  readonly #reached = new Set<NodeId>();
  #isOver = false;

  constructor(options: FirstElectionOptions) {
    this.#options = options;
  }

  /** In a new term an election is under way, and needs its whole time. */
  onTurn({ leader, term }: Standing): void {
    if (leader !== null || term !== this.#options.term) this.#isOver = true;
  }

  /** From now on, messages of the protocol can reach `peer`. */
  onReached(peer: NodeId): void {
    if (this.#isOver || this.#reached.has(peer)) return;
    this.#reached.add(peer);
    const { heartbeatMs, random, shorten } = this.#options;
    shorten(heartbeatMs * (WAIT.min + random() * (WAIT.max - WAIT.min)));
  }
}
