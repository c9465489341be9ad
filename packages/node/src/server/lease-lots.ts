/**
 * Asks another member about leases. A connection takes only so many open questions, and with a distant leader these are too few for
 * thousands of renewals. So those that come together, or wait for a place, share one, as a lot.
 */

import { nodeId } from "@quorate/core";
import { peerLimits } from "../peers/index.ts";
import type { Peers } from "../peers/index.ts";
import type { Clock } from "../shell/clock.ts";
import type { MemberId } from "../store/types.ts";
import { answers } from "./member-words.ts";
import type { LeaseAnswer, LeaseQuestion, Question } from "./member-words.ts";
import { Turnstile } from "./turnstile.ts";

export type LeaseLotsOptions = {
  readonly leader: () => MemberId | null;
  /** Returns a function that removes the listener. */
  readonly onLeaderChange: (listener: () => void) => () => void;
  readonly peers: Pick<Peers, "ask" | "hadFeature">;
  readonly clock: Clock;
};

/** A member with this feature knows the question `leases`. */
export const LEASE_LOTS = "leaseLots";

/** Half of a connection's open questions. Forwarded commands need the others while their own connection is down. */
const ASKS_MAX = peerLimits.asksMax / 2;

/** So many questions are still a short frame. */
const LOT_MAX = 256;

/** `end` is the time at which the first of its callers gives up. */
type Lot = { readonly leader: MemberId; readonly questions: [LeaseQuestion, ...LeaseQuestion[]]; end: number };

export class LeaseLots {
  readonly #options: LeaseLotsOptions;
  readonly #places = new Turnstile(ASKS_MAX);
  /** The last lot that waits for a place. */
  #waiting: { readonly lot: Lot; readonly answered: Promise<readonly LeaseAnswer[]> } | null = null;

  constructor(options: LeaseLotsOptions) {
    this.#options = options;
  }

  /** @throws PeerError, or ZodError (by rejection) unless a valid answer comes before `end` */
  async ask(leader: MemberId, question: LeaseQuestion, end: number): Promise<LeaseAnswer> {
    const waiting = this.#waiting;
    if (waiting === null || !this.#hasRoom(waiting.lot, leader)) {
      return answerAt(0, await this.#begin({ leader, questions: [question], end }));
    }
    const { lot, answered } = waiting;
    const at = lot.questions.push(question) - 1;
    lot.end = Math.min(lot.end, end);
    return answerAt(at, await answered);
  }

  #hasRoom(lot: Lot, leader: MemberId): boolean {
    const isKnown = this.#options.peers.hadFeature(nodeId(leader), LEASE_LOTS);
    return isKnown && lot.leader === leader && lot.questions.length < LOT_MAX;
  }

  #begin(lot: Lot): Promise<readonly LeaseAnswer[]> {
    const answered = this.#places.enter().then(() => {
      if (this.#waiting?.lot === lot) this.#waiting = null;
      return this.#sendWhileLed(lot).finally(() => this.#places.leave());
    });
    this.#waiting = { lot, answered };
    return answered;
  }

  /** Gives up when another member leads: one that hangs would not answer before the leases have ended. */
  async #sendWhileLed(lot: Lot): Promise<readonly LeaseAnswer[]> {
    const { leader, clock, onLeaderChange } = this.#options;
    if (leader() !== lot.leader || clock.now() >= lot.end) return [];
    let stop = (): void => undefined;
    const replaced = new Promise<readonly LeaseAnswer[]>((resolve) => {
      stop = onLeaderChange(() => resolve([]));
    });
    try {
      return await Promise.race([this.#send(lot), replaced]);
    } finally {
      stop();
    }
  }

  async #send({ leader, questions, end }: Lot): Promise<readonly LeaseAnswer[]> {
    const { peers, clock } = this.#options;
    const isSingle = questions.length === 1;
    const question: Question = isSingle ? questions[0] : { type: "leases", questions };
    const told = await peers.ask(nodeId(leader), question, end - clock.now());
    return isSingle ? [answers.lease(told)] : answers.leases(told);
  }
}

/** A caller without an answer asks again. */
function answerAt(at: number, all: readonly LeaseAnswer[]): LeaseAnswer {
  return all[at] ?? { type: "notLeader" };
}
