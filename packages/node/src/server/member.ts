/**
 * A running member: the replicated store, with the requests of clients, operators and other members. `Backend` is the interface
 * for the API; `answer` is for other members.
 */
// Long for a reason: the API, other members and the node itself reach a member through this one class.

import { nodeId, sizeOf as bytesOf } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import type { ProtocolView } from "../protocols/index.ts";
import {
  alarmsOf,
  compactedOf,
  isFull,
  isRemoved,
  leaseGrantOf,
  leaseTtlOf,
  leasesOf,
  membersOf,
  revisionOf,
  sizeInUseOf,
  sizeOf,
} from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type {
  ClientCommand,
  LeaseId,
  Member as StoreMember,
  MemberId,
  StoreCommand,
  StoreResult,
} from "../store/types.ts";
import { MemberError } from "./backend.ts";
import type { Backend, Backup, LeaseLife, MembershipResult, MemberStatus } from "./backend.ts";
import { AutoCompactor } from "./auto-compactor.ts";
import { ChangeJudge } from "./change-judge.ts";
import { failover } from "./failover.ts";
import { FirstElection } from "./first-election.ts";
import { untilOthersKnow } from "./former-leader.ts";
import { forwardTo } from "./forwarding.ts";
import { memoryShares } from "../memory.ts";
import { demandFitting, isSendable, mayBeUnbearable } from "./command-limits.ts";
import { LeaseCalls } from "./lease-calls.ts";
import { Lessor } from "./lessor.ts";
import { answers, readQuestion } from "./member-words.ts";
import type { Question } from "./member-words.ts";
import type { MemberOptions } from "./member-options.ts";
import { Membership } from "./membership.ts";
import { takesPart } from "./reconfiguration.ts";
import { OlderCopyCheck } from "./older-copy.ts";
import type { ReplicationListener } from "./replication-listener.ts";
import type { Replication } from "./replication-types.ts";
import { commandOf, withFormerFields, withFormerNames } from "./former-calls.ts";
import type { FormerBackup, FormerCommand, FormerStatus } from "./former-calls.ts";
import { snapshotFile } from "./snapshot-file.ts";
import { PendingBytes } from "./pending-bytes.ts";
import { SpaceAlarm } from "./quota.ts";
import type { LimitUse } from "./quota.ts";
import { tellDropped, tellSlowBallot } from "./notices.ts";

export class Member implements Backend {
  readonly clusterId: string;
  readonly memberId: MemberId;
  readonly #options: MemberOptions;
  readonly #self: NodeId;
  readonly #replication: Replication;
  readonly #lessor: Lessor;
  readonly #leases: LeaseCalls;
  readonly #membership: Membership;
  readonly #compactor: AutoCompactor | null;
  readonly #space: SpaceAlarm;
  /** The commands that wait until this member has caught up. Without a quorum that takes long. */
  readonly #catchingUp = new PendingBytes(memoryShares().catchUpBytes);
  readonly #changes: ChangeJudge;
  readonly #olderCopy: OlderCopyCheck;
  readonly #firstElection: FirstElection;
  readonly #appliedListeners = new Set<(store: StoreState) => void>();
  readonly #leaderListeners = new Set<(leader: MemberId | null) => void>();
  #leadership: { readonly leader: NodeId | null; readonly term: number } = { leader: null, term: 0 };
  #hasLed = false;

  constructor(options: MemberOptions) {
    this.#options = options;
    this.clusterId = options.identity.clusterId;
    this.memberId = options.identity.memberId;
    this.#self = nodeId(this.memberId);
    this.#lessor = new Lessor({
      clock: options.clock,
      propose: (command) => {
        this.#proposeAgain(command);
      },
      ttlOf: (id) => leaseTtlOf(this.store(), id),
      grantOf: (id) => leaseGrantOf(this.store(), id),
      leases: () => leasesOf(this.store()),
      pauseMs: options.electionMs,
    });
    this.#leases = new LeaseCalls({
      ...options,
      self: this.memberId,
      lessor: this.#lessor,
      leader: () => this.leader,
      onLeaderChange: (listener) => this.onLeaderChange(listener),
      linearize: () => this.linearize(),
      retryMs: options.electionMs / 10,
      onSetback: (what, error) => {
        options.events.onSetback(what, error);
      },
    });
    this.#compactor =
      options.autoCompaction === null
        ? null
        : new AutoCompactor({
            mode: options.autoCompaction,
            clock: options.clock,
            revision: () => revisionOf(this.store()),
            compacted: () => compactedOf(this.store()),
            compact: (revision) => {
              if (this.#isLeader()) this.#proposeAgain({ type: "compact", revision });
            },
          });
    this.#space = new SpaceAlarm({
      ...options,
      memberId: this.memberId,
      store: () => this.store(),
      propose: (command) => this.#replication.propose(command),
    });
    this.#changes = new ChangeJudge({
      ...options,
      self: this.#self,
      leader: () => this.leader,
      replication: () => this.#replication,
    });
    this.#olderCopy = new OlderCopyCheck({
      self: this.memberId,
      peers: options.peers,
      clock: options.clock,
      timeoutMs: options.requestTimeoutMs,
      retryMs: options.electionMs / 2,
      replication: () => this.#replication,
      onFound: (error) => {
        options.onFailure(error);
      },
    });
    this.#membership = new Membership({
      ...options,
      replication: () => this.#replication,
      propose: (command, onlyTo) => this.propose(command, onlyTo),
      askMembers: (of) => this.#askMembers(of),
      tellUrls: (to, peerUrls) => {
        return options.peers.ask(to, { type: "addresses", peerUrls } satisfies Question, options.requestTimeoutMs);
      },
      mayChange: (change) => this.#changes.ask(change),
    });
    this.#replication = options.replicate(this.#listener(), (leader, commands) => {
      return forwardTo(options.peers, leader, commands, options.requestTimeoutMs);
    });
    this.#firstElection = new FirstElection({
      self: this.#self,
      peers: options.peers,
      replication: this.#replication,
      clock: options.clock,
      timeoutMs: options.electionMs,
    });
    this.#membership.onTurn(this.#replication.view);
    this.#replication.begin();
  }

  // --- requests of the API

  async propose(
    given: ClientCommand | FormerCommand,
    onlyTo: NodeId | null = null,
    takeRoom?: (bytes: number) => boolean,
  ): Promise<StoreResult> {
    const command = commandOf(given);
    const answerBytes = this.#options.commonShares?.().answerBytes;
    if (mayBeUnbearable(command, answerBytes) || this.#space.wouldRaise(command)) {
      await this.#catchingUp.during(bytesOf(command), () => this.#replication.linearize());
    }
    let resultBytes: number;
    try {
      resultBytes = demandFitting(this.store(), command, answerBytes);
      if (resultBytes > 0 && takeRoom?.(resultBytes) === false) throw new MemberError("tooManyRequests");
    } catch (error) {
      // It may have been carried out while the store was smaller, or through a member with more memory.
      return this.#firstAnswerOr(error, command);
    }
    const refusal = this.#space.refusalOf(command);
    if (refusal !== null) {
      const refused = await refusal;
      if (command.type !== "sessionRequest") return refused;
      // It may have been carried out while there was space: its session then has the answer. If not, the store refuses it.
      // Without the alarm the store would take it, so the client has to ask again later, unless this member has the answer.
      if (!isFull(this.store())) return this.#firstAnswerOr(new MemberError("tooManyRequests"), command);
    }
    try {
      const { spans } = this.#options;
      const proposed = () =>
        this.#space.whilePending(command, () => this.#replication.propose(command, onlyTo, resultBytes));
      const result = await (spans?.run("propose", { "quorate.command": command.type }, proposed) ?? proposed());
      // Its client may write at once what there is room for now.
      const { type } = command.type === "sessionRequest" ? command.command : command;
      if (type === "compact") await this.#replication.swept();
      this.#options.events.onProposal("ok", command);
      return result;
    } catch (error) {
      this.#options.events.onProposal("failed", command);
      throw error;
    }
  }

  /** The answer that a session has kept for this command. @throws `error` if there is none */
  #firstAnswerOr(error: unknown, command: ClientCommand): StoreResult {
    const answer = isSendable(command) ? (this.#replication.repeatedAnswerTo?.(command) ?? null) : null;
    if (answer === null) throw error;
    return answer;
  }

  holdResults(): () => void {
    return this.#replication.holdResults?.() ?? (() => undefined);
  }

  linearize(): Promise<void> {
    const passed = this.#membership.linearize();
    // The caller gets the error by the same promise.
    passed.catch(() => {
      this.#options.events.onReadFailed();
    });
    return passed;
  }

  store(): StoreState {
    return this.#replication.store;
  }

  onApplied(listener: (store: StoreState) => void): () => void {
    this.#appliedListeners.add(listener);
    return () => this.#appliedListeners.delete(listener);
  }

  get term(): number {
    return this.#replication.view.term;
  }

  get leader(): MemberId | null {
    return this.#replication.isHung ? null : this.#replication.view.leader;
  }

  onLeaderChange(listener: (leader: MemberId | null) => void): () => void {
    this.#leaderListeners.add(listener);
    return () => this.#leaderListeners.delete(listener);
  }

  keepLeaseAlive(id: LeaseId): Promise<LeaseLife | null> {
    return this.#leases.ask({ type: "renewLease", id });
  }

  leaseLife(id: LeaseId): Promise<LeaseLife | null> {
    return this.#leases.ask({ type: "leaseLife", id });
  }

  addMember(peerUrls: readonly string[], isLearner: boolean): Promise<MembershipResult> {
    return this.#membership.add(peerUrls, isLearner);
  }

  removeMember(id: MemberId): Promise<MembershipResult> {
    return this.#membership.remove(id);
  }

  updateMember(id: MemberId, peerUrls: readonly string[]): Promise<MembershipResult> {
    return this.#membership.update(id, peerUrls);
  }

  promoteMember(id: MemberId): Promise<MembershipResult> {
    return this.#membership.promote(id);
  }

  moveLeader(to: MemberId): Promise<void> {
    return this.#membership.moveLeader(to);
  }

  failover(): Promise<void> {
    const { peers, clock, requestTimeoutMs: timeoutMs } = this.#options;
    const onLeaderChange: Backend["onLeaderChange"] = (listener) => this.onLeaderChange(listener);
    const own = { replication: this.#replication, isAdmitted: this.#options.isAdmitted() };
    return failover({ ...own, onLeaderChange, peers: peers.status(), clock, timeoutMs });
  }

  get limitUse(): LimitUse {
    return this.#space.limitUse;
  }

  status(): MemberStatus & FormerStatus {
    const { view, appliedThrough, store } = this.#replication;
    return withFormerNames({
      version: this.#options.version,
      dbSize: Math.max(this.#options.diskSize(), sizeOf(store)),
      dbSizeInUse: sizeInUseOf(store),
      leader: this.leader,
      term: view.term,
      index: Math.max(view.commitIndex, appliedThrough),
      appliedIndex: appliedThrough,
      isLearner: view.learners.includes(this.#self),
      errors: alarmsOf(store).map(
        ({ member, alarm }) => `memberID:${member} alarm:${alarm === "noSpace" ? "NOSPACE" : "CORRUPT"}`,
      ),
    });
  }

  snapshot(): Promise<Backup> & FormerBackup {
    const { store, applied } = this.#replication;
    return withFormerFields(this.#backup(), store, { clusterId: this.clusterId, index: applied });
  }

  async #backup(): Promise<Backup> {
    // A store without members has not begun yet. Its snapshot would be an empty backup.
    await this.#membership.founded();
    const { store, applied } = await this.#replication.stored();
    return snapshotFile(store, { clusterId: this.clusterId, index: applied });
  }

  /** Resolves once this member has applied all entries known to be committed. It should not answer before. */
  get ready(): Promise<void> {
    return this.#replication.ready;
  }

  // --- requests of other members

  /** The transport may have lost messages to that member. */
  onLoss(to: NodeId): void {
    this.#replication.reportLoss(to);
  }

  /** Called for each new connection to another member. A member that is not admitted yet needs its list. */
  onConnected(to: NodeId, isAdmitted: boolean): void {
    this.#membership.addresses.tell(to);
    if (isAdmitted) void this.#firstElection.consider();
    else this.#membership.addresses.ask(to);
  }

  /** Called when this member begins to take part. */
  onAdmitted(): void {
    void this.#firstElection.consider();
  }

  /** Accepts a message of the protocol. */
  receive(from: NodeId, message: Plain): void {
    if (!this.#replication.receive(from, message)) {
      this.#options.events.onStrange("An invalid message was dropped.", { from });
    }
  }

  /** The number of applied entries if they removed `id` and the protocol no longer needs it; otherwise null. */
  removedBy(id: MemberId): number | null {
    const { view, applied } = this.#replication;
    const isOver = isRemoved(this.store(), id) && view.isSettled && !takesPart(id, view);
    return isOver ? applied : null;
  }

  /** The member `by` reports that the first `applied` entries have removed this one. */
  onToldRemoved(by: MemberId, applied: number): void {
    this.#membership.onToldRemoved(by, applied);
  }

  /**
   * The answer to a question of another member, or of a joining one, which has no name yet.
   *
   * @throws MemberError, or Error if the question is invalid
   */
  async answer(from: NodeId | null, asked: Plain): Promise<Plain> {
    const question = readQuestion(asked);
    if (question === null) throw new Error("This version does not know the question.");
    if (question.type === "cluster") return this.#cluster();
    if (question.type === "committed") return { term: this.term, index: this.status().index };
    if (from === null) throw new Error(`Only a member of the cluster may ask for ${question.type}.`);
    switch (question.type) {
      case "propose": {
        const verdict = this.#replication.takeForwarded(question.commands);
        if (verdict === null) throw new Error("This version does not know a command.");
        return await verdict;
      }
      case "renewLease":
      case "leaseLife":
        return await this.#leases.answer(question);
      case "leases":
        return await this.#leases.answerAll(question.questions);
      case "mayChange":
        return await this.#changes.judge(question.change);
      case "addresses":
        this.#membership.addresses.onTold(from, question.peerUrls);
        return null;
      case "dropped":
        this.onLoss(from);
        return null;
      case "slowBallot":
        this.#replication.onToldSlowBallot();
        return null;
      case "leader":
        return this.#replication.awaitsVerdictOf(from) ? from : this.view.leader;
      case "acknowledged":
        return this.#replication.acknowledgedBy(from);
    }
  }

  /** Prepares for a stop: transfers leadership, and completes its own removal. Resolves when that has succeeded or failed. */
  async retire(): Promise<void> {
    const wasLeader = this.#isLeader();
    await this.#membership.retire();
    if (wasLeader && !this.#isLeader()) await this.#untilOthersKnow();
  }

  /** Call it before a removed member stops. A quorum can remove a leader before a distant member has heard of its successor. */
  async afterRemoval(): Promise<void> {
    if (this.#hasLed) await this.#untilOthersKnow();
  }

  cutBeforeStop(): Promise<void> {
    return this.#replication.cutBeforeStop();
  }

  stop(): void {
    this.#lessor.stop();
    this.#leases.stop();
    this.#compactor?.stop();
    this.#membership.stop();
    this.#replication.stop();
  }

  saveAtStop(): Promise<void> {
    return this.#replication.saveAtStop();
  }

  get pending(): number {
    return this.#replication.pending;
  }

  get writeBytes(): number {
    return this.#replication.writeBytes ?? 0;
  }

  /** Whether the disk does not answer. */
  get isHung(): boolean {
    return this.#replication.isHung;
  }

  get view(): ProtocolView {
    return this.#replication.view;
  }

  // --- implementation

  #listener(): ReplicationListener {
    const { events } = this.#options;
    return {
      ...events,
      mayLog: (command) => this.#changes.mayLog(command),
      onApplied: (index, command, isOk) => {
        events.onApplied(index, command);
        this.#changes.onApplied(command);
        if (this.#isLeader()) this.#lessor.onApplied(command, this.term, isOk);
      },
      onRestored: () => this.#lessor.onRestored(),
      onApplyFailed: (index, command, error) => events.onApplyFailed?.(index, command, error),
      onMessageHeld: () => events.onMessageHeld?.(),
      onStretch: (stretch) => events.onStretch?.(stretch),
      onDropped: (from) => tellDropped(this.#options.peers, from),
      onSlowBallot: (voter) => tellSlowBallot(this.#options.peers, voter),
      onCompacted: (before) => {
        for (const listener of this.#appliedListeners) listener(before);
      },
      onFounded: (origin, isFirst) => {
        this.#options.onFounded(origin, isFirst);
      },
      onRefused: (refusal) => {
        this.#membership.onRefused(refusal);
      },
      onTurn: (view, hasNews) => {
        this.#noticeLeader(view);
        this.#olderCopy.onTurn(view);
        this.#membership.onTurn(view);
        this.#changes.onTurn(view);
        if (!hasNews) return;
        for (const listener of this.#appliedListeners) listener(this.store());
      },
      onUnknown: (index) => {
        events.onStrange("An entry without a command of this version was skipped.", { index });
      },
      onHung: (isHung) => {
        events.onHung(isHung);
        for (const listener of this.#leaderListeners) listener(this.leader);
      },
      onFailure: (error) => {
        this.#options.onFailure(error);
      },
    };
  }

  #untilOthersKnow(): Promise<void> {
    const { peers, clock } = this.#options;
    return untilOthersKnow({ self: this.#self, peers, clock, timeoutMs: this.#options.electionMs });
  }

  #isLeader(): boolean {
    return this.#replication.view.leader === this.#self;
  }

  #noticeLeader({ leader, term }: ProtocolView): void {
    const before = this.#leadership;
    if (before.leader === leader && before.term === term) return;
    this.#leadership = { leader, term };
    this.#hasLed ||= leader === this.#self;
    if (leader === this.#self) this.#lessor.onElected(term);
    else this.#lessor.onDeposed();
    if (before.leader === leader) return;
    this.#options.events.onLeader(leader, term);
    for (const listener of this.#leaderListeners) listener(leader);
  }

  /** Proposes a command of the member itself. If it fails, the code that needs it proposes it again. */
  #proposeAgain(command: StoreCommand): void {
    this.#replication.propose(command).catch((error: unknown) => {
      this.#options.events.onSetback(`The command ${command.type} of this member's own was not carried out.`, error);
    });
  }

  async #askMembers(of: NodeId | { readonly urls: readonly string[] }): Promise<readonly StoreMember[]> {
    const question: Question = { type: "cluster" };
    const told = answers.cluster(await this.#options.peers.ask(of, question, this.#options.requestTimeoutMs));
    if (told.clusterId !== this.clusterId) return [];
    // Only a member has shown that it has the same history.
    if (typeof of === "string") this.#options.onListed?.(told.members, of);
    return told.members;
  }

  #cluster(): Plain {
    const { protocol, members: first } = this.#options.identity;
    const listed: readonly StoreMember[] = membersOf(this.store());
    // A member that has just started has not applied its log yet.
    return { clusterId: this.clusterId, protocol, members: listed.length === 0 ? first : listed };
  }
}
