/**
 * The replicated store: a protocol in its shell, with its pending requests and outputs.
 *
 * The flow of a write: `propose` -> `Proposals` -> `#gather` -> the protocol's broadcast -> the disk and the peers -> output
 * `deliver` -> `Applier` -> `#onOutput` -> the promise returned by `propose`. The flow of a linearizable read: `linearize` ->
 * `LinearizableReads` -> `#gather` -> the protocol's read -> output `readable` -> `Applier` -> the promise; then the caller
 * reads `store`.
 *
 * `store` is the applied state, which may lag behind the protocol's deliveries. It is saved from time to time, so that a start
 * has little to apply, and the log can be cut.
 */
// Long for a reason: what the rest of the node asks of the protocol goes through this one class.

import { setImmediate as nextTurn } from "node:timers/promises";
import { isTotalOrderOutput, replica } from "@quorate/core";
import type { Applied, NodeId, Plain, Protocol, Replica, Signature, State } from "@quorate/core";
import type { TotalOrderProtocol, TotalOrderView } from "@quorate/core";
import type { Follower, ProtocolView } from "../protocols/index.ts";
import { chunksIn } from "../protocols/runnable.ts";
import { memoryShares, onReleased } from "../memory.ts";
import type { MemoryShares } from "../memory.ts";
import { Shell } from "../shell/shell.ts";
import { SpareMemory } from "../spare-memory.ts";
import type { Checkpoint } from "../storage/index.ts";
import {
  archivedBetween,
  canBeSaved,
  changesBetween,
  diskSizeOf,
  isCrowdedFor,
  isSwept,
  KEPT_BYTES_MAX,
  KEPT_BYTES_MIN,
  membersIn,
  membersOf,
  pagesOf,
  pilesUp,
  sentChunk,
  Sweeper,
} from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, Member, MemberId, StoreResult } from "../store/types.ts";
import { Applier } from "./applier.ts";
import type { ReplicaOutput } from "./applier.ts";
import { addressed, commandIn } from "./command-origin.ts";
import { bytesAheadMax, isTooMuchWork } from "./command-limits.ts";
import { LinearizableReads } from "./linearizable-reads.ts";
import { relievedWork } from "./relieved-work.ts";
import { segmenterOf } from "./segmenting.ts";
import { addsOrRemoves, CommittedMembers } from "./committed-members.ts";
import { HeldTimers } from "./held-timers.ts";
import { Inbox } from "./inbox.ts";
import { IndexGauge } from "./index-gauge.ts";
import { LEASE_BYTES } from "./lessor.ts";
import { machine, otherThanPut } from "./logged-commands.ts";
import type { AddressedStore } from "./logged-commands.ts";
import { addressesIn } from "./logged-members.ts";
import { Outbox } from "./outbox.ts";
import { isUpkeep, Overload } from "./overload.ts";
import { once, repeatedAnswerTo, withStore } from "./session-machine.ts";
import { withOwnTime } from "./session-room.ts";
import type { Replication, ReplicationOptions } from "./replication-types.ts";
import { RepeatedAnswers } from "./repeated-answers.ts";
import { StateSaver } from "./state-saver.ts";
import { withSlowApplyWarning } from "./slow-applies.ts";
import { withApplyFailures } from "./apply-failures.ts";
import type { Acknowledged } from "./member-words.ts";
import { Proposals } from "./proposals.ts";
import type { ForwardVerdict } from "./taken-lots.ts";
import { WriteRoom } from "./write-room.ts";

/** The maximum size of commands that are sent to the leader, or handed to the protocol, at once. */
const LOT_BYTES = 2 * 1024 * 1024;

/** So much may be sent to a leader before it has answered. More would only wait in its memory. */
const UNANSWERED_BYTES = 4 * LOT_BYTES;

/** A protocol writes hardly any entries of its own in a row. */
const OWN_ENTRIES_MAX = 64;

/** A write takes several turns. One that commits and applies nothing only looks at the state if the last look is this old. */
const LOOK_MS = 10;

export class ReplicatedStore<S extends Signature> implements Replication {
  readonly ready: Promise<void>;
  readonly #options: Omit<ReplicationOptions<S>, "durable">;
  readonly #config: S["config"];
  readonly #proposals: Proposals<ClientCommand, StoreResult>;
  readonly #room: WriteRoom;
  readonly #shares: () => MemoryShares;
  readonly #spare: SpareMemory;
  readonly #index = new IndexGauge();
  readonly #reads: LinearizableReads;
  readonly #applier: Applier<AddressedStore>;
  readonly #saver: StateSaver;
  readonly #repeated: RepeatedAnswers<S["message"]>;
  readonly #held: HeldTimers<S>;
  readonly #inbox: Inbox<S>;
  readonly #overload: Overload<S>;
  readonly #outbox: Outbox<S["message"]>;
  #sweeper = new Sweeper();
  readonly #committedMembers = new CommittedMembers();
  readonly #shell: Shell<TotalOrderView<S>>;
  /** The number of callers of `holdResults` that are not done yet. */
  #holds = 0;
  /** Requests of operators and of this node itself, for the next turn. */
  #requests: RequestOf<S>[] = [];
  readonly #logged: { readonly end: number; readonly addresses: ReadonlyMap<MemberId, readonly string[]> };
  /** Whether applied commands have set the members. */
  #hasMembers: boolean;
  /** The last store that the listener was told of. */
  #told: StoreState;
  /** The last call of `#lookAtState`. */
  #looked = { applied: 0, committed: 0, at: -Infinity };
  #view: ProtocolView;
  /** Of the last view that had a leader. */
  #lastLed: Pick<ProtocolView, "leader" | "term"> | null = null;
  /** Null once it was called: Node is slow to resolve a promise a second time. */
  #onReady: (() => void) | null = null;

  constructor({ durable, ...options }: ReplicationOptions<S>) {
    this.#options = options;
    const { runnable, setup, clock, requestTimeoutMs, pendingMax, listener, storage } = options;
    this.#config = runnable.config(setup);
    const wake = (): void => {
      this.#shell.wake();
    };
    const retryMs = setup.heartbeatMs / 4;
    const common = { origin: options.origin, clock, timeoutMs: requestTimeoutMs, pendingMax, retryMs, wake };
    this.#overload = new Overload(runnable, this.#config, requestTimeoutMs);
    const shares = options.commonShares ?? memoryShares;
    this.#shares = shares;
    this.#spare = options.spare ?? new SpareMemory();
    this.#room = new WriteRoom({
      spare: this.#spare,
      shareBytes: () => shares().pendingBytes,
      own: () => this.#proposals,
      logBytes: () => this.#saver.loggedBytes + this.#applier.waitingBytes,
      usualLogBytes: () => options.compaction.bytes,
    });
    this.#proposals = new Proposals({
      ...common,
      pendingBytesMax: (bytes) => this.#room.pendingBytesMax(bytes),
      unappliedBytesMax: () => this.#spare.of(shares().unappliedBytes),
      lotBytes: LOT_BYTES,
      unansweredBytesMax: () => Math.min(UNANSWERED_BYTES, shares().forwardedBytes / this.#othersCount),
      // Senders exceed their part by up to a lot, and know nothing of this member's spare memory.
      waitingBytesMax: () => this.#spare.of(2 * shares().forwardedBytes),
      verdictMs: setup.electionMs / 2,
      forward: options.forward,
      leader: () => this.#knownLeader(),
      linearize: () => this.linearize(),
      admits: (count) => !this.#isAccepting || this.#overload.admits(count),
      isUpkeep,
      mayLog: (command) => listener.mayLog?.(command) ?? true,
      isTooMuchWork: (command) => isTooMuchWork(this.store, command),
      bytesAheadMax,
    });
    const waits = { slowMs: setup.heartbeatMs / 2, lostMs: setup.electionMs / 2 };
    this.#reads = new LinearizableReads({ ...common, ...waits, hasLeader: () => this.#knownLeader() !== null });
    const onFailure = (error: unknown): void => {
      this.#fail(error);
    };
    const repeats = (message: S["message"], earlier: S["message"]): boolean =>
      runnable.repeats?.(message, earlier) ?? false;
    // So every other heartbeat is answered at least.
    this.#repeated = new RepeatedAnswers(repeats, setup.heartbeatMs / 2, clock);
    const { electionMs } = setup;
    const tellSlow = (): void => {
      for (const voter of this.#view.voters) if (voter !== setup.self) listener.onSlowBallot(voter);
    };
    this.#held = new HeldTimers({ runnable, setup, clock, lines: options.lines, tellSlow });
    this.#saver = new StateSaver({
      storage,
      limits: options.compaction,
      electionMs,
      clock,
      onFailure,
      onReleased,
    });
    const now = (): number => clock.now();
    const onSlowApply = (command: ClientCommand, ms: number): void => {
      listener.onSlowApply(command, ms);
    };
    const applying = withApplyFailures(once, (index, command, error) => {
      listener.onApplyFailed(index, command, error);
    });
    const found = this.#found(durable);
    const segmenter = segmenterOf(options, () => this.#view);
    this.#applier = new Applier({
      machine: addressed(withSlowApplyWarning(applying, now, options.spans, onSlowApply)),
      replica: found,
      hasWorkLeft: !isSwept(found.state.machine),
      now,
      workOut: ({ machine: store }, delivered) => {
        const next = otherThanPut(delivered);
        if (next === null) return null;
        const keptBytes = this.#proposals.awaits(next) ? KEPT_BYTES_MAX : KEPT_BYTES_MIN;
        return relievedWork(store, next.command, this.#saver, storage, keptBytes);
      },
      tidy: (state) => {
        const { changedBytes } = storage;
        const store = segmenter.step(state.machine) ?? this.#sweeper.step(state.machine);
        if (store === null) return null;
        const archived = archivedBetween(state.machine, store);
        this.#saver.onSwept(changesBetween(state.machine, store), archived, storage.changedBytes - changedBytes);
        return withStore(state, store);
      },
      isAwaited: () => this.#proposals.size > 0,
      pilesUp: (before, after) => pilesUp(before.machine, after.machine),
      logBytes: () => options.compaction.bytes,
      isStarting: () => this.#onReady !== null,
      hasToWait: ({ machine: store }, delivered) => {
        const next = isSwept(store) && this.#holds === 0 ? null : otherThanPut(delivered);
        if (next === null) return false;
        return (this.#holds > 0 && this.#proposals.awaits(next)) || isCrowdedFor(store, next.command);
      },
      room: () => this.#saver.room(),
      relieve: ({ machine: store }) => (isSwept(store) ? null : this.#saver.relieve(() => pagesOf(store))),
      onOutput: (output, before) => {
        this.#onOutput(output, before);
      },
      onSlice: () => {
        this.#onSlice();
      },
      onFailure,
    });
    this.#inbox = new Inbox({
      runnable,
      state: () => stateOf(this.#shell.state),
      commands: this.#applier,
      logBytes: () => options.compaction.bytes,
      storeChunks: (chunks) => storage.storeChunks(chunks),
      electionMs,
      clock,
      leader: () => this.#view.leader,
      deliver: (from, message) => this.#shell.receive(from, message),
      onHeld: () => listener.onMessageHeld(),
      onDropped: (from) => listener.onDropped(from),
      onFailure,
    });
    const { applied } = this.#applier.replica;
    for (const delivery of runnable.deliveries(durable, applied, storage.committed)) this.#applier.add(delivery);
    this.ready = new Promise((resolve) => {
      this.#onReady = resolve;
    });
    const isChunk = (message: S["message"]): boolean => chunksIn(runnable, message).length > 0;
    this.#outbox = new Outbox({ send: (to, message) => this.#send(to, message), isChunk, now, onFailure });
    this.#shell = new Shell<TotalOrderView<S>>({
      protocol: viewed(options.protocol),
      config: this.#config,
      durable,
      write: (state) => options.write(state, this.#view.commitIndex),
      send: (to, message) => this.#route(to, message),
      gather: (isWriting) => this.#gather(isWriting),
      onOutput: (output) => {
        if (isTotalOrderOutput(output)) this.#applier.add(output);
      },
      onTurn: (state) => {
        this.#onTurn(state);
      },
      onHung: (isHung) => {
        listener.onHung(isHung);
      },
      onPause: (ms) => {
        listener.onPause(ms);
      },
      onFlush: (ms) => {
        this.#saver.onFlush(ms);
        listener.onFlush(ms);
      },
      onFailure,
      timers: runnable.timers(setup),
      holds: (timer) => this.#held.holds(timer, stateOf(this.#shell.state)),
      hungAfterMs: setup.electionMs,
      pauseMs: setup.electionMs / 2,
      clock,
      random: options.random,
      observer: options.observer,
    });
    this.#view = runnable.view(this.#config, stateOf(this.#shell.state));
    this.#told = this.store;
    this.#hasMembers = membersOf(this.store).length > 0;
    this.#logged = { end: this.#view.lastIndex, addresses: this.#addressesIn(durable) };
  }

  /** Not in the constructor: a closure there would keep `durable` for good, with its log and the pages of its snapshot. */
  #addressesIn(durable: S["durable"]): ReadonlyMap<MemberId, readonly string[]> {
    const logged = (after: number, through: number): readonly Plain[] =>
      this.#options.runnable.deliveries(durable, after, through).flatMap(({ command }) => commandIn(command));
    return addressesIn(logged(0, this.applied), logged(this.applied, this.#view.lastIndex), membersOf(this.store));
  }

  /** The latest state on the disk. */
  #found(durable: S["durable"]): Replica<AddressedStore> {
    const { runnable, storage } = this.#options;
    const snapshot = runnable.snapshot(durable);
    const { checkpoint } = storage;
    const latest = checkpoint !== null && checkpoint.applied > (snapshot?.applied ?? 0) ? checkpoint : snapshot;
    if (latest === null) return { applied: 0, state: machine.initial };
    for (const { command } of runnable.deliveries(durable, 0, latest.applied)) this.#saver.onApplied(command);
    if (latest === checkpoint) this.#saver.onFound(latest);
    else if (checkpoint !== null && checkpoint.applied < latest.applied) this.#saver.onRestored(true);
    return { applied: latest.applied, state: machine.fromChunks(latest.chunks) };
  }

  begin(): void {
    const { voters } = this.#view;
    this.#shell.begin(voters.length === 1 && voters[0] === this.#options.setup.self);
    if (!isSwept(this.store)) this.#applier.run();
  }

  propose(command: ClientCommand, onlyTo: NodeId | null = null, resultBytes = 0): Promise<StoreResult> {
    return this.#proposals.propose(command, onlyTo, resultBytes);
  }

  holdResults(): () => void {
    this.#holds += 1;
    return () => {
      this.#holds -= 1;
      this.#applier.run();
    };
  }

  repeatedAnswerTo(command: ClientCommand): StoreResult | null {
    return repeatedAnswerTo(this.#applier.replica.state, command);
  }

  linearize(): Promise<void> {
    return this.#reads.pass();
  }

  takeForwarded(commands: readonly Plain[]): Promise<ForwardVerdict> | null {
    const read = commands.filter((command) => machine.isCommand(command));
    return read.length === commands.length ? this.#proposals.takeForwarded(read) : null;
  }

  awaitsVerdictOf(member: NodeId): boolean {
    return this.#proposals.awaitsVerdictOf(member);
  }

  receive(from: NodeId, message: Plain): boolean {
    this.#held.onHeard(from, this.#view.leader);
    return this.#inbox.receive(from, message);
  }

  #route(to: NodeId, message: S["message"]): void {
    const { runnable, setup } = this.#options;
    // Some protocols send messages to their own node, and rely on them like on all others.
    if (to === setup.self) return this.#shell.receive(to, message);
    if (this.#repeated.includes(to, message)) return;
    if (runnable.isInOrder(message)) this.#outbox.send(to, message);
    else this.#send(to, message);
  }

  #send(to: NodeId, message: S["message"]): void {
    const { runnable, send, readsEncodedPages } = this.#options;
    const sent = runnable.withChunk(message, (chunk) => {
      this.#saver.onChunkSent();
      return sentChunk(chunk, readsEncodedPages(to));
    });
    this.#held.pass(to, sent, () => send(to, sent));
  }

  transferLeadership(to: NodeId): boolean {
    return this.#request(this.#options.runnable.transferLeadership?.(to));
  }

  failover(): boolean {
    return this.#request(this.#options.runnable.failover ?? undefined);
  }

  get hasFixedMembers(): boolean {
    return this.#options.runnable.changeMembership === null;
  }

  get hasNoLearners(): boolean {
    return this.#options.runnable.hasNoLearners ?? false;
  }

  changeMembership(voters: readonly NodeId[], learners: readonly NodeId[]): boolean {
    return this.#request(this.#options.runnable.changeMembership?.(voters, learners));
  }

  shortenFirstWait(roundTripMs: number): void {
    const { runnable, setup, random } = this.#options;
    if (runnable.firstWait === undefined || !setup.asksBeforeElection) return;
    // An election takes two round trips, and votes may be split if another member begins in that time.
    const leastMs = Math.max(setup.heartbeatMs, 2 * roundTripMs);
    this.#shell.shorten(runnable.firstWait, leastMs * (1 + 2 * random()));
  }

  onToldSlowBallot(): void {
    this.#held.ballots?.onToldSlow();
  }

  reportLoss(to: NodeId): void {
    this.#repeated.forget();
    this.#request(this.#options.runnable.reportLoss(to));
  }

  followers(): readonly Follower[] | null {
    return this.#options.runnable.followers(this.#config, stateOf(this.#shell.state));
  }

  get keepsAcknowledged(): boolean {
    return this.#options.runnable.keepsAcknowledged ?? false;
  }

  acknowledgedBy(member: NodeId): Acknowledged | null {
    const match = this.followers()?.find(({ node }) => node === member)?.match;
    return match === undefined ? null : { term: this.#view.term, index: match };
  }

  get store(): StoreState {
    return this.#applier.replica.state.machine;
  }

  get committedMembers(): readonly Member[] {
    const { runnable } = this.#options;
    const { durable } = this.#shell.state;
    // A received snapshot may wait behind earlier commands. The log then lacks the changes that it contains.
    const snapshot = runnable.snapshot(durable);
    const isAhead = snapshot !== null && snapshot.applied > this.applied;
    const store = isAhead ? { ...this.store, ...membersIn(snapshot.chunks) } : this.store;
    const applied = isAhead ? snapshot.applied : this.applied;
    return this.#committedMembers.of(store, applied, this.#view.commitIndex, (after, through) =>
      runnable.deliveries(durable, after, through),
    );
  }

  get hasUncommittedChange(): boolean {
    const { commitIndex, lastIndex } = this.#view;
    return this.#options.runnable.deliveries(this.#shell.state.durable, commitIndex, lastIndex).some(addsOrRemoves);
  }

  get applied(): number {
    return this.#applier.replica.applied;
  }

  get appliedThrough(): number {
    const { applied } = this;
    const { runnable } = this.#options;
    const { durable } = this.#shell.state;
    const through = Math.min(this.#view.commitIndex, applied + OWN_ENTRIES_MAX);
    // In place of the next entries, the log may begin with a snapshot that has just arrived.
    if (through <= applied || (runnable.snapshot(durable)?.applied ?? 0) > applied) return applied;
    const [next] = runnable.deliveries(durable, applied, through);
    return next === undefined ? through : next.index - 1;
  }

  async swept(): Promise<void> {
    await this.#applier.tidied();
  }

  async stored(): Promise<{ readonly store: StoreState; readonly applied: number }> {
    const { state, applied } = await this.#applier.tidied(({ machine: store }) => this.#maySave(store));
    const store = state.machine;
    await this.#options.storage.storeChunks(pagesOf(store));
    return { store, applied };
  }

  get loggedAddresses(): ReadonlyMap<MemberId, readonly string[]> {
    const { end, addresses } = this.#logged;
    // The log may end with entries that have no command, and so don't count as applied.
    const isApplied = this.#view.commitIndex >= end && (this.applied >= end || !this.#applier.isBehind);
    return isApplied ? NO_ADDRESSES : addresses;
  }

  get view(): ProtocolView {
    return this.#view;
  }

  get pending(): number {
    return this.#proposals.size;
  }

  get writeBytes(): number {
    return this.#room.takenBytes;
  }

  get isHung(): boolean {
    return this.#shell.isHung;
  }

  /** Otherwise callers that wait for this member to be ready would wait forever. */
  #fail(error: unknown): void {
    this.#options.listener.onFailure(error);
    this.#becomeReady();
  }

  stop(): void {
    this.#becomeReady();
    if (!this.#shell.isHung) {
      const { commitIndex } = this.#view;
      // A write in progress has an earlier commit index, and this one follows it. Otherwise only the index is written.
      this.#options.write(this.#shell.state.durable, commitIndex).catch((error: unknown) => {
        this.#options.listener.onFailure(error);
      });
      this.#saver.settle(commitIndex);
    }
    this.#shell.stop();
    this.#outbox.stop();
    this.#applier.stop();
    this.#proposals.stop();
    this.#reads.stop();
  }

  async saveAtStop(): Promise<void> {
    if (!this.#shell.isHung) await this.#saver.saveAtStop(() => (isSwept(this.store) ? this.#checkpoint() : null));
  }

  async cutBeforeStop(): Promise<void> {
    if (this.followers()?.length !== 0) return;
    await this.saveAtStop();
    this.#cutIfDue(this.followers());
    // The protocol gets the request in the next turn, and `stop` writes the result.
    await nextTurn();
  }

  /** Null if the disk hangs, since another member may lead by now. */
  #knownLeader(): NodeId | null {
    return this.#shell.isHung ? null : this.#view.leader;
  }

  get #othersCount(): number {
    return Math.max(1, this.#view.voters.length + this.#view.learners.length - 1);
  }

  /** Whether this member gives commands to the protocol itself. */
  get #isAccepting(): boolean {
    const { runnable, setup } = this.#options;
    return runnable.acceptsAnywhere === true || this.#view.leader === setup.self;
  }

  #request(request: RequestOf<S> | undefined): boolean {
    if (request === undefined) return false;
    this.#requests.push(request);
    this.#shell.wake();
    return true;
  }

  /**
   * While the disk writes, a member that accepts commands lets them wait: their answers have to wait for its disk anyway, and a
   * single message with all of them costs less than many small ones.
   */
  #gather(isWriting: boolean): readonly RequestOf<S>[] {
    const gathered = this.#requests;
    this.#requests = [];
    const isAccepting = this.#isAccepting;
    const commands = isAccepting && isWriting ? [] : this.#proposals.gather(isAccepting);
    if (commands.length > 0) gathered.push({ type: "broadcast", commands: commands.map(withOwnTime) });
    const read = this.#reads.gather();
    if (read !== null) gathered.push(replica.readOf({ type: "read", id: read, query: null }));
    return gathered;
  }

  #onOutput(output: ReplicaOutput<AddressedStore>, before: Replica<AddressedStore>): void {
    switch (output.type) {
      case "applied":
        this.#onApplied(output, before);
        break;
      case "unknown":
        this.#options.listener.onUnknown(output.index);
        break;
      case "restored":
        this.#hasMembers = membersOf(this.store).length > 0;
        this.#sweeper = new Sweeper();
        this.#saver.onRestored(this.#options.storage.checkpoint !== null);
        this.#options.listener.onRestored?.();
        break;
      case "answer":
        this.#reads.onAnswer(output.id);
        break;
      case "refused":
        this.#onRefused(output.request, output.reason);
        break;
    }
  }

  /** A repeated answer for a session did not change the store, and only matters to the waiting client. */
  #onApplied(
    { index, command, result: { applied, result } }: Applied<AddressedStore>,
    before: Replica<AddressedStore>,
  ): void {
    const { listener } = this.#options;
    if (applied?.type === "membersInit") {
      listener.onFounded(command.origin, !this.#hasMembers);
      this.#hasMembers = true;
    }
    if (applied?.type === "compact" && result.ok) listener.onCompacted(before.state.machine);
    this.#saver.onApplied(command, changesBetween(before.state.machine, this.store));
    if (applied?.type !== "put") this.#saver.onArchived(archivedBetween(before.state.machine, this.store));
    if (applied !== null) listener.onApplied(index, applied, result.ok);
    this.#proposals.onApplied(command, result);
  }

  #onRefused(request: Plain & { readonly type: string }, reason: string): void {
    if (request.type === "broadcast" && "commands" in request) {
      const { commands } = request;
      if (Array.isArray(commands))
        this.#proposals.onRefused(
          commands.filter((of) => machine.isCommand(of)),
          reason,
        );
    } else if (request.type === "read" && "id" in request) {
      this.#reads.onRefused(request.id);
    } else if (request.type !== "snapshot") {
      // The other requests are the protocol's own. A cut is only refused if a received snapshot has shortened the log already.
      const refusal = this.#options.runnable.refusal(request.type, reason);
      if (refusal !== null) this.#options.listener.onRefused(refusal);
    }
  }

  #saveIfDue(): void {
    const followers = this.followers();
    this.#cutIfDue(followers);
    if (isSwept(this.store)) this.#saver.saveIfDue(() => this.#checkpoint(), followers, diskSizeOf(this.store));
    else if (this.#maySave(this.store)) this.#saver.saveIfLogNeeds(() => this.#checkpoint());
  }

  /** Whether a store with work left may be saved. Any member may get that snapshot later. */
  #maySave(store: StoreState): boolean {
    const { setup, finishesCompactions } = this.#options;
    const { voters, learners } = this.#view;
    return canBeSaved(store) && [...voters, ...learners].every((of) => of === setup.self || finishesCompactions(of));
  }

  #cutIfDue(followers: readonly Follower[] | null): void {
    // After a start, the protocol refuses a cut until it knows what is committed, and no cut is requested twice.
    if (this.#view.commitIndex < this.applied) return;
    // A cut makes the transfer of a snapshot begin again, so whoever may be sending one has to look at the others.
    const peers = this.#options.runnable.peers?.(this.#config, stateOf(this.#shell.state));
    const cut = this.#saver.cut(peers ?? followers);
    if (cut !== null) this.#request({ type: "compact", index: cut.applied, chunks: cut.chunks });
  }

  #checkpoint(): Checkpoint {
    const { applied, state } = this.#applier.replica;
    return { applied, chunks: machine.toChunks(state) };
  }

  #onTurn(state: State<TotalOrderView<S>>): void {
    const before = this.#view;
    this.#view = this.#options.runnable.view(this.#config, stateOf(state));
    if (before.leader !== this.#view.leader || before.term !== this.#view.term) {
      this.#proposals.onLeaderChange();
      this.#reads.onLeaderChange();
      this.#inbox.onLeaderChange();
      if (this.#view.leader !== null) this.#onLed(this.#view);
    }
    if (before.commitIndex !== this.#view.commitIndex) this.#held.ballots?.onProgress();
    this.#inbox.release();
    this.#saver.onTurn(this.#view.commitIndex);
    if (this.#applier.isBehind) this.#applier.run();
    else this.#onSlice();
  }

  #onLed({ leader, term }: ProtocolView): void {
    this.#shell.wake();
    // A leader that was silent for a while has not lost any commands.
    const isNew = this.#lastLed?.leader !== leader || this.#lastLed.term !== term;
    this.#lastLed = { leader, term };
    if (!isNew) return;
    this.#proposals.onNewLeader();
    this.#held.ballots?.onProgress();
  }

  /** Called after each slice of applied outputs. */
  #onSlice(): void {
    const hasNews = this.store !== this.#told;
    this.#told = this.store;
    const now = this.#options.clock.now();
    const { applied, committed, at } = this.#looked;
    const hasProgress = hasNews || this.applied !== applied || this.#view.commitIndex !== committed;
    if (hasProgress || now - at >= LOOK_MS) this.#lookAtState(now);
    this.#inbox.release();
    // The last entries may be the protocol's own, which never count as applied.
    const done = this.#applier.isBehind ? this.applied : this.#view.commitIndex;
    const [state, last] = [stateOf(this.#shell.state), this.#view.lastIndex];
    // Committed entries are delivered after the running write.
    const logged = { done: this.#shell.isWriting ? this.applied : done, last };
    this.#proposals.onTurn(logged, this.#options.runnable.unlogged?.(this.#config, state));
    this.#overload.look(now, state, done, last);
    if (this.applied >= this.#options.storage.committed || !this.#applier.isBehind) this.#becomeReady();
    this.#options.listener.onTurn(this.#view, hasNews);
  }

  #lookAtState(now: number): void {
    this.#looked = { applied: this.applied, committed: this.#view.commitIndex, at: now };
    const indexBytes = this.#index.bytesIn(this.store, this.#shares().indexBytes);
    // Leases count at every member, since a new leader needs that memory at once.
    this.#spare.note("state", indexBytes + this.store.leases.count * LEASE_BYTES + this.#applier.replica.state.bytes);
    this.#saveIfDue();
  }

  #becomeReady(): void {
    this.#onReady?.();
    this.#onReady = null;
  }
}

const NO_ADDRESSES: ReadonlyMap<MemberId, readonly string[]> = new Map();

type RequestOf<S extends Signature> = TotalOrderView<S>["request"];

/** The protocol's own state. */
function stateOf<S extends Signature>({ durable, volatile }: State<TotalOrderView<S>>): State<S> {
  return { durable, volatile };
}

/** The protocol reduced to its interface for total order broadcast. */
function viewed<S extends Signature>(protocol: TotalOrderProtocol<S>): Protocol<TotalOrderView<S>> {
  return {
    name: protocol.name,
    initial: (config) => protocol.initial(config),
    start: (config, durable) => protocol.start(config, durable),
    step: (config, state, input) => protocol.step(config, stateOf<S>(state), input),
  };
}
