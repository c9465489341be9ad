/** Decides whether an operator may change the members. Only the leader knows which members answer, so the others ask it. */

import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { PeerError } from "../peers/index.ts";
import type { ProtocolView } from "../protocols/index.ts";
import type { MemberId, StoreCommand } from "../store/types.ts";
import { MemberError } from "./backend.ts";
import { ChangeQueue } from "./change-queue.ts";
import type { MemberOptions } from "./member-options.ts";
import { answers } from "./member-words.ts";
import type { ChangeAnswer, MembershipChange, Question } from "./member-words.ts";
import { isInStep, SECOND_LOOK, verdictOn } from "./reconfiguration.ts";
import type { Replication } from "./replication-types.ts";

type Options = Pick<MemberOptions, "peers" | "clock" | "electionMs" | "requestTimeoutMs" | "strictReconfiguration"> & {
  readonly self: NodeId;
  readonly leader: () => MemberId | null;
  readonly replication: () => Pick<Replication, "view" | "followers" | "committedMembers">;
};

export class ChangeJudge {
  readonly #options: Options;
  readonly #queue: ChangeQueue;

  constructor(options: Options) {
    this.#options = options;
    this.#queue = new ChangeQueue(options);
  }

  /**
   * The leader's verdict, whichever member leads.
   *
   * @throws MemberError if no member leads, or the leader does not answer
   */
  async ask(change: MembershipChange): Promise<ChangeAnswer> {
    const { self, peers, requestTimeoutMs } = this.#options;
    const leader = this.#options.leader();
    if (leader === null) throw new MemberError("noLeader");
    if (leader === self) return await this.judge(change);
    const question: Question = { type: "mayChange", change };
    try {
      return answers.change(await peers.ask(nodeId(leader), question, requestTimeoutMs));
    } catch (error) {
      if (error instanceof PeerError) throw new MemberError(error.code === "timeout" ? "timeout" : "leaderChanged");
      throw error;
    }
  }

  /** This member's own verdict. */
  async judge(change: MembershipChange): Promise<ChangeAnswer> {
    const first = await this.#look(change);
    if (first.type !== "no" || first.fault === "memberChanging") return first;
    const { clock, electionMs } = this.#options;
    await new Promise<void>((resolve) => void clock.alarm(clock.now() + SECOND_LOOK * electionMs, resolve));
    return await this.#look(change);
  }

  onApplied(command: StoreCommand): void {
    this.#queue.onApplied(command);
  }

  onTurn(view: ProtocolView): void {
    this.#queue.onTurn(() => isInStep(view, this.#options.replication().committedMembers));
  }

  async #look(change: MembershipChange): Promise<ChangeAnswer> {
    const { self, replication, peers, strictReconfiguration } = this.#options;
    const verdict = (): ChangeAnswer => verdictOn(change, self, replication(), peers.status(), strictReconfiguration);
    // A learner that answers can't endanger the quorum.
    return change.type === "promote" ? verdict() : await this.#queue.ask(change, verdict);
  }
}
