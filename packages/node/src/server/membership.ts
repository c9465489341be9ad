/**
 * The membership: changes by operators, the updates of the protocol's configuration and of the transport, and transfers of
 * leadership.
 */

import { nodeId } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { memberIdOf } from "../config/ids.ts";
import type { PeerStatus } from "../peers/index.ts";
import type { ProtocolView, Refusal } from "../protocols/index.ts";
import { isRemoved, membersOf } from "../store/index.ts";
import type { Member, MemberId, StoreCommand, StoreResult } from "../store/types.ts";
import { AddressBook } from "./address-book.ts";
import type { AddressBookOptions } from "./address-book.ts";
import { MemberError } from "./backend.ts";
import type { MembershipResult } from "./backend.ts";
import { Handover } from "./handover.ts";
import { RemovedError } from "./removed.ts";
import type { ChangeAnswer, MembershipChange } from "./member-words.ts";
import { isInStep, learningFirst, membershipOf, SECOND_LOOK, takesPart } from "./reconfiguration.ts";
import { Waiters } from "./waiters.ts";

export type MembershipOptions = AddressBookOptions & {
  readonly name: string;
  /** Null while this member's client URLs are unknown. */
  readonly clientUrls: () => readonly string[] | null;
  readonly token: string;
  readonly peers: { status(): readonly Pick<PeerStatus, "peer" | "isConnected">[] };
  readonly propose: (command: StoreCommand, onlyTo?: NodeId | null) => Promise<StoreResult>;
  readonly mayChange: (change: MembershipChange) => Promise<ChangeAnswer>;
  /** See `MemberOptions`. */
  readonly isUnmarked: () => boolean;
  readonly requestTimeoutMs: number;
  readonly events: {
    onStrange(what: string, details: { readonly [name: string]: Plain }): void;
    onSetback(what: string, error: unknown): void;
  };
  readonly onFailure: (error: unknown) => void;
};

/** After so many election timeouts without a leader, a member accepts others' reports that it was removed. */
const ALONE_ELECTIONS = 2;

export class Membership {
  readonly addresses: AddressBook;
  readonly #options: MembershipOptions;
  readonly #self: MemberId;
  readonly #waiters: Waiters;
  readonly #handover: Handover;
  /** This member's own commands in progress, and the earliest time of the next request for the configuration. */
  readonly #underWay = new Set<StoreCommand["type"]>();
  #notBefore = 0;
  /** Since when the protocol refuses the list's configuration since too few of its voters answer. */
  #behindSince: number | null = null;
  /** The state seen in the latest turn, if there was nothing to do. */
  #atRest: readonly unknown[] | null = null;
  /** When the leader was lost. */
  #aloneSince: number | null = null;
  /** Whether this member was removed and ends now. */
  #isLeaving = false;

  constructor(options: MembershipOptions) {
    this.#options = options;
    this.#self = options.identity.memberId;
    this.#waiters = new Waiters(options.clock, () => options.replication().view);
    this.#handover = new Handover({
      ...options,
      self: this.#self,
      isConnected: (id) => this.#isConnected(id),
      isRemoved: (id) => this.#isRemoved(id),
      waiters: this.#waiters,
      onSetback: (what, error) => options.events.onSetback(what, error),
    });
    this.addresses = new AddressBook(options, () => (this.#atRest = null));
  }

  /** Like that of `Replication`, and also waits for the founders: a new cluster has a leader a moment before it has a list. */
  linearize(): Promise<void> {
    const passed = this.#options.replication().linearize();
    const isFounded = (): boolean => this.#members().length > 0;
    return isFounded() ? passed : passed.then(() => this.#until(isFounded, false));
  }

  /** Waits until the list has the founders. If a change got another member into it first, they would be left out for good. */
  async founded(): Promise<void> {
    if (this.#members().length === 0) await this.linearize();
  }

  async add(peerUrls: readonly string[], isLearner: boolean): Promise<MembershipResult> {
    if (isLearner && this.#options.replication().hasNoLearners) throw new MemberError("noLearners");
    this.#demandChangeable();
    await this.founded();
    const id = this.#newId(peerUrls);
    const member: Member = { id, name: "", peerUrls, clientUrls: [], isLearner };
    return await this.#ifAllowed(isLearner ? null : { type: "addVoter" }, (leader) => {
      // The second voter must agree to its own vote, but it is only started after this answer.
      const isAlone = this.#options.replication().view.voters.length === 1 && !isLearner;
      const isDone = (view: ProtocolView): boolean => takesPart(id, view);
      return this.#change({ type: "memberAdd", member }, id, leader, isAlone ? isDone : undefined);
    });
  }

  async remove(id: MemberId): Promise<MembershipResult> {
    this.#demandChangeable();
    const isListed = (await this.#latest()).some((member) => member.id === id);
    // A member that removes itself may never see the end of the change, and must still answer.
    const isDone = (view: ProtocolView): boolean =>
      (id === this.#self && this.#isLeaving) || (view.isSettled && !takesPart(id, view));
    return await this.#ifAllowed(isListed ? { type: "remove", id } : null, (leader) =>
      this.#change({ type: "memberRemove", id }, null, leader, isDone),
    );
  }

  async update(id: MemberId, peerUrls: readonly string[]): Promise<MembershipResult> {
    await this.founded();
    return await this.#change({ type: "memberUpdate", id, peerUrls }, id);
  }

  async promote(id: MemberId): Promise<MembershipResult> {
    this.#demandChangeable();
    if ((await this.#latest()).some((member) => member.id === id && member.isLearner)) {
      await this.#demand({ type: "promote", id });
    }
    return await this.#change({ type: "memberPromote", id }, id);
  }

  async moveLeader(to: MemberId): Promise<void> {
    const { view } = this.#options.replication();
    if (view.leader !== this.#self) throw new MemberError(view.leader === null ? "noLeader" : "notLeader");
    if (to === this.#self) return;
    if (!view.voters.includes(nodeId(to))) throw new MemberError("badTransferee");
    if (!this.#isConnected(to)) throw new MemberError("transfereeAway");
    if (!this.#options.replication().transferLeadership(nodeId(to))) throw new MemberError("noTransfer");
    await this.#until(({ leader }) => leader === to, true);
  }

  #isConnected(id: MemberId): boolean {
    return this.#options.peers.status().some(({ peer, isConnected }) => peer === id && isConnected);
  }

  /**
   * Prepares for a stop. A leader hands over. A removed member stays until the configuration has changed, since a quorum may need
   * its vote for that.
   */
  async retire(): Promise<void> {
    await this.#handover.beforeStop();
    if (!this.#isRemoved()) return;
    const mayGo = (view: ProtocolView): boolean =>
      this.#isLeaving ||
      (view.isSettled && !takesPart(this.#self, view)) ||
      !view.voters.some((node) => node !== this.#self && this.#isConnected(node));
    await this.#until(mayGo, false).catch((error: unknown) => {
      this.#options.events.onSetback(
        "This member stops before its removal is complete. If the others have no quorum, start it again.",
        error,
      );
    });
  }

  onRefused(refusal: Refusal): void {
    if (refusal.type === "membership") {
      const { clock, electionMs } = this.#options;
      const now = clock.now();
      this.#notBefore = now + electionMs / 10;
      this.#behindSince = refusal.learnersFirst ? (this.#behindSince ?? now) : null;
      if (now - (this.#behindSince ?? now) >= SECOND_LOOK * electionMs) this.#teach();
      return;
    }
    const fault = refusal.isTargetWrong ? "badTransferee" : "leaderChanged";
    this.#waiters.failTransfers(new MemberError(fault));
  }

  onTurn(view: ProtocolView): void {
    this.#waiters.answer(view);
    this.#aloneSince = view.leader === null ? (this.#aloneSince ?? this.#options.clock.now()) : null;
    const seen = this.#seen(view);
    if (this.#atRest?.every((of, at) => of === seen[at]) ?? false) return;
    this.#atRest = null;
    this.addresses.onTurn(view);
    this.#keepMembers(view);
    if (this.#isRemoved()) this.#leaveWhenAgreed(view);
    if (!view.isSettled || view.leader !== this.#self) this.#behindSince = null;
    if (!this.#isDone(view)) return;
    this.#atRest = seen;
    this.#behindSince = null;
  }

  /** Everything on which the turn's work depends, except time and the members reported by others. */
  #seen(view: ProtocolView): readonly unknown[] {
    const { loggedAddresses } = this.#options.replication();
    const { leader, voters, learners, isSettled } = view;
    const clientUrls = this.#options.clientUrls()?.join(" ");
    const lists = [this.#members(), this.#options.replication().committedMembers];
    return [leader, voters, learners, isSettled, ...lists, loggedAddresses, clientUrls];
  }

  /** Whether this member waits for nothing and has nothing to repeat. Turns then do nothing until something changes. */
  #isDone(view: ProtocolView): boolean {
    const members = this.#members();
    const isPublished = this.#underWay.size === 0 && members.some(({ id }) => id === this.#self);
    return isPublished && view.leader !== null && this.addresses.isAtRest && isInStep(view, members);
  }

  /**
   * The member `by` reports that the first `applied` entries have removed this one. It was down then, and receives no log any
   * more. The report is wrong if this member has a leader, or has applied as much and is still in the list; it then continues.
   * An id that was removed is never used again, so the report stays true.
   */
  onToldRemoved(by: MemberId, applied: number): void {
    const replication = this.#options.replication();
    if (this.#isRemoved()) {
      this.#leave(new RemovedError(this.#self));
      return;
    }
    const details = { by, applied, ownApplied: replication.applied };
    if (applied <= replication.applied) {
      this.#options.events.onStrange("Another member reports that this one was removed, which is wrong.", details);
      return;
    }
    const alone = this.#aloneSince === null ? 0 : this.#options.clock.now() - this.#aloneSince;
    if (alone < ALONE_ELECTIONS * this.#options.electionMs) return;
    this.#leave(new RemovedError(this.#self, by));
  }

  #leave(reason: RemovedError): void {
    this.#isLeaving = true;
    this.#waiters.answer(this.#options.replication().view);
    this.#options.onFailure(reason);
  }

  stop(): void {
    this.#waiters.fail(new MemberError("stopped"));
  }

  #members(): readonly Member[] {
    return membersOf(this.#options.replication().store);
  }

  /** Made from the time. A member with these addresses may have been added and removed within the same second. */
  #newId(peerUrls: readonly string[]): MemberId {
    for (let seconds = Date.now() / 1000; ; seconds++) {
      const id = memberIdOf(peerUrls, this.#options.token, seconds);
      if (!this.#isRemoved(id)) return id;
    }
  }

  /** Whether the list shows that a member was removed. That of a joining one may be from before its addition. */
  #isRemoved(id: MemberId = this.#self): boolean {
    return isRemoved(this.#options.replication().store, id);
  }

  /** The current list, and not the possibly outdated one of this member. */
  async #latest(): Promise<readonly Member[]> {
    await this.linearize();
    return this.#members();
  }

  /** This comes first: it needs no leader, and a change that a leader has allowed would hold up the next one. */
  #demandChangeable(): void {
    if (this.#options.replication().hasFixedMembers) throw new MemberError("fixedMembers");
  }

  async #demand(change: MembershipChange): Promise<void> {
    const answer = await this.#options.mayChange(change);
    if (answer.type === "notLeader") throw new MemberError("leaderChanged");
    if (answer.type === "no") throw new MemberError(answer.fault);
  }

  /**
   * Carries out a change through the leader that has allowed it. A later leader may have allowed another one, so it is asked again.
   * `change` is null if it can't endanger the quorum.
   */
  async #ifAllowed(
    change: MembershipChange | null,
    carryOut: (leader: NodeId | null) => Promise<MembershipResult>,
  ): Promise<MembershipResult> {
    if (change === null) return await carryOut(null);
    for (;;) {
      // With some protocols, followers have no leader for a moment after the previous change.
      await this.#waiters.untilLed(this.#options.electionMs);
      const { leader } = this.#options.replication().view;
      await this.#demand(change);
      try {
        return await carryOut(leader);
      } catch (error) {
        if (!(error instanceof MemberError) || error.fault !== "notLeader") throw error;
      }
    }
  }

  /** Changes the list, and waits until the protocol's configuration has followed. */
  async #change(
    command: StoreCommand,
    id: MemberId | null,
    onlyTo: NodeId | null = null,
    isDone = (view: ProtocolView): boolean => isInStep(view, this.#members()),
  ): Promise<MembershipResult> {
    const result = await this.#options.propose(command, onlyTo);
    if (!result.ok) return { ok: false, error: result.error };
    await this.#until(isDone, false);
    const members = this.#members();
    return { ok: true, member: members.find((member) => member.id === id) ?? null, members };
  }

  #until(
    isDone: (view: ProtocolView) => boolean,
    isTransfer: boolean,
    timeoutMs: number = this.#options.requestTimeoutMs,
  ): Promise<void> {
    return this.#waiters.until(isDone, isTransfer, timeoutMs);
  }

  #keepMembers(view: ProtocolView): void {
    if (view.leader === null) return;
    const { identity, name } = this.#options;
    if (view.leader === this.#self) {
      // The configuration must not follow an older list: a new leader would otherwise remove votes that are in use.
      const members = this.#options.replication().committedMembers;
      if (members.length === 0 || this.#options.isUnmarked()) {
        if (identity.members.length > 0) this.#keepUp({ type: "membersInit", members: identity.members });
      } else if (view.isSettled && !isInStep(view, members) && !this.#handover.beforeRemoval(members)) {
        this.#follow(members);
      }
    }
    const own = this.#members().find(({ id }) => id === this.#self);
    const clientUrls = this.#options.clientUrls();
    if (own === undefined || clientUrls === null) return;
    if (own.name === name && own.clientUrls.join(" ") === clientUrls.join(" ")) return;
    this.#keepUp({ type: "memberPublish", id: this.#self, name, clientUrls });
  }

  #follow(members: readonly Member[]): void {
    const now = this.#options.clock.now();
    if (now < this.#notBefore) return;
    this.#notBefore = now + this.#options.electionMs / 10;
    const { voters, learners } = membershipOf(members);
    this.#options.replication().changeMembership(voters, learners);
  }

  /** The protocol has refused the list's configuration, since too few of its voters answer. So new voters are learners first. */
  #teach(): void {
    const replication = this.#options.replication();
    const { view, committedMembers } = replication;
    const next = learningFirst(nodeId(this.#self), view, replication.followers() ?? [], committedMembers);
    if (next !== null) replication.changeMembership(next.voters, next.learners);
    if (this.#isRemoved()) this.#handover.forNewMembers();
  }

  /** Proposes a command of this member itself, one at a time. If it fails, a later turn repeats it. */
  #keepUp(command: StoreCommand): void {
    if (this.#underWay.has(command.type)) return;
    this.#underWay.add(command.type);
    const { clock, electionMs, events } = this.#options;
    this.#options.propose(command).then(
      () => {
        this.#underWay.delete(command.type);
      },
      (error: unknown) => {
        events.onSetback(
          `The command ${command.type} of this member's own was not carried out, and will be proposed again.`,
          error,
        );
        clock.alarm(clock.now() + electionMs, () => this.#underWay.delete(command.type));
      },
    );
  }

  /**
   * A removed member stops once the protocol has committed the removal. Before, its log may be the only one that is long
   * enough, or a quorum may need it. If its log never shows the commit, another member reports it: `onToldRemoved`.
   */
  #leaveWhenAgreed(view: ProtocolView): void {
    if (view.leader === this.#self || takesPart(this.#self, view) || !view.isSettled) return;
    this.#leave(new RemovedError(this.#self));
  }
}
