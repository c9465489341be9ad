/** Decides whether an operator may change the members. Only the leader knows which members answer, so the others ask it. */

import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { PeerError } from "../peers/index.ts";
import type { Follower, ProtocolView } from "../protocols/index.ts";
import type { ClientCommand, MemberId, StoreCommand } from "../store/types.ts";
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
  readonly replication: () => Pick<Replication, "view" | "followers" | "committedMembers" | "hasUncommittedChange">;
};

const BEHIND: ChangeAnswer = { type: "no", fault: "unhealthyCluster" };
/** The queue knows nothing of a change that an earlier leader has allowed, or that has timed out. */
const UNCOMMITTED: ChangeAnswer = { type: "no", fault: "memberChanging" };
/** The share of an election timeout between two looks at followers that are behind. Under load, some always lack the last writes. */
const NEXT_LOOK = 1 / 50;

export class ChangeJudge {
  readonly #options: Options;
  readonly #queue: ChangeQueue;

  constructor(options: Options) {
    this.#options = options;
    this.#queue = new ChangeQueue({ ...options, term: () => options.replication().view.term });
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
    const { clock, electionMs, replication } = this.#options;
    // Writes would wait for a member that the new quorum needs. It is near enough if it gets what is committed now within an election
    // timeout: Ongaro 2014, section 4.2.1.
    const [{ commitIndex }, until] = [replication().view, clock.now() + electionMs];
    let wasSilent = false;
    for (;;) {
      const answer = await this.#look(change, commitIndex);
      const isPassing = answer === BEHIND || answer === UNCOMMITTED;
      if (answer.type !== "no" || (answer.fault === "memberChanging" && !isPassing)) return answer;
      if (isPassing ? clock.now() >= until : wasSilent) return answer;
      wasSilent = !isPassing;
      const next = clock.now() + (wasSilent ? SECOND_LOOK : NEXT_LOOK) * electionMs;
      await new Promise<void>((resolve) => void clock.alarm(next, resolve));
    }
  }

  /** Whether this leader may put a command into its log now. */
  mayLog(command: ClientCommand): boolean {
    if (command.type === "memberAdd")
      return command.member.isLearner || this.#mayLog({ type: "addVoter" }, command.member.id);
    if (command.type !== "memberRemove") return true;
    const { id } = command;
    // The store refuses to remove an unknown member.
    if (!this.#options.replication().committedMembers.some((member) => member.id === id)) return true;
    return this.#mayLog({ type: "remove", id }, id);
  }

  #mayLog(change: MembershipChange, id: MemberId): boolean {
    return this.#queue.mayLog(change, id, () => this.#verdict(change, this.#options.replication().view.commitIndex));
  }

  onApplied(command: StoreCommand): void {
    this.#queue.onApplied(command);
  }

  onTurn(view: ProtocolView): void {
    this.#queue.onTurn(() => isInStep(view, this.#options.replication().committedMembers));
  }

  async #look(change: MembershipChange, index: number): Promise<ChangeAnswer> {
    // A learner that answers can't endanger the quorum, and has a rule of its own for how far it must be.
    if (change.type === "promote") return this.#verdict(change, 0);
    return await this.#queue.ask(change, () => this.#verdict(change, index));
  }

  /** BEHIND if enough followers answer, but too few have the log up to `index`. */
  #verdict(change: MembershipChange, index: number): ChangeAnswer {
    const { self, peers, strictReconfiguration } = this.#options;
    const replication = this.#options.replication();
    const { view, committedMembers } = replication;
    const by = (followers: readonly Follower[] | null): ChangeAnswer =>
      verdictOn(
        change,
        self,
        { view, committedMembers, followers: () => followers },
        peers.status(),
        strictReconfiguration,
      );
    const all = replication.followers();
    const answer = by(all);
    if (all === null || answer.type !== "yes") return answer;
    if (change.type !== "promote" && replication.hasUncommittedChange) return UNCOMMITTED;
    return by(all.filter(({ match }) => match >= index)).type === "yes" ? answer : BEHIND;
  }
}
