/**
 * The first election after a start. If all members start, a whole election timeout would pass in which each waits for a leader that
 * does not exist. So a member that has reached all other voters asks them for their leader, and ends its wait early if none has one.
 *
 * All have to answer. A majority could have just started, while their leader works and has not reached them yet.
 */

import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { Clock } from "../shell/clock.ts";
import { connectedOf } from "./connected.ts";
import type { Question } from "./member-words.ts";
import type { Replication } from "./replication-types.ts";

export type FirstElectionOptions = {
  readonly self: NodeId;
  readonly peers: Pick<Peers, "ask" | "status">;
  readonly replication: Pick<Replication, "view" | "shortenFirstWait">;
  readonly clock: Clock;
  readonly timeoutMs: number;
};

export class FirstElection {
  readonly #options: FirstElectionOptions;
  /** The term at the start. In a later one an election is under way, and needs its whole time. */
  readonly #term: number;
  #isShortened = false;

  constructor(options: FirstElectionOptions) {
    this.#options = options;
    this.#term = options.replication.view.term;
  }

  /** Called when this member is admitted, and after that for each new connection. Never rejects. */
  async consider(): Promise<void> {
    const { self, peers, replication, clock, timeoutMs } = this.#options;
    const { voters } = replication.view;
    if (!this.#isWaiting() || !voters.includes(self)) return;
    const others = voters.filter((voter) => voter !== self);
    const connected = connectedOf(peers.status());
    if (!others.every((voter) => connected.includes(voter))) return;
    const question: Question = { type: "leader" };
    const askedAt = clock.now();
    const answers = await Promise.allSettled(others.map((voter) => peers.ask(voter, question, timeoutMs)));
    const isLeaderless = answers.every((answer) => answer.status === "fulfilled" && answer.value === null);
    if (!isLeaderless || !this.#isWaiting()) return;
    this.#isShortened = true;
    replication.shortenFirstWait(clock.now() - askedAt);
  }

  #isWaiting(): boolean {
    const { leader, term } = this.#options.replication.view;
    return !this.#isShortened && leader === null && term === this.#term;
  }
}
