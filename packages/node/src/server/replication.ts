/**
 * The replicated store: a protocol in its shell, with its pending requests and outputs.
 *
 * The flow of a write: `propose` -> `Proposals` -> `#gather` -> the protocol's broadcast -> the disk and the peers -> output
 * `deliver` -> `AppliedState` -> the promise returned by `propose`. The flow of a linearizable read: `linearize` ->
 * `LinearizableReads` -> `#gather` -> the protocol's read -> output `readable` -> `AppliedState` -> the promise; then the caller
 * reads `store`.
 */
// Long for a reason: what the rest of the node asks of the protocol goes through this one class.

import { setImmediate as nextTurn } from "node:timers/promises";
import { isTotalOrderOutput, replica } from "@quorate/core";
import type { NodeId, Plain, Protocol, Signature, State, TotalOrderProtocol, TotalOrderView } from "@quorate/core";
import type { Follower, ProtocolView } from "../protocols/index.ts";
import { memoryShares } from "../memory.ts";
import { Shell } from "../shell/shell.ts";
import { SpareMemory } from "../spare-memory.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, Member, MemberId, StoreResult } from "../store/types.ts";
import { AppliedState } from "./applied-state.ts";
import { bytesAheadMax, isTooMuchWork } from "./command-limits.ts";
import { HeldTimers } from "./held-timers.ts";
import { Inbox } from "./inbox.ts";
import { LinearizableReads } from "./linearizable-reads.ts";
import { machine } from "./logged-commands.ts";
import { EMPTY_COMMAND, needsCommand } from "./logged-reads.ts";
import type { Acknowledged } from "./member-words.ts";
import { isUpkeep, Overload } from "./overload.ts";
import { Proposals } from "./proposals.ts";
import type { Replication, ReplicationOptions } from "./replication-types.ts";
import { Sender } from "./sender.ts";
import { withOwnTime } from "./session-room.ts";
import type { ForwardVerdict } from "./taken-lots.ts";
import { UnappliedLog } from "./unapplied-log.ts";
import { WriteRoom } from "./write-room.ts";

/** The maximum size of commands that are sent to the leader, or handed to the protocol, at once. */
const LOT_BYTES = 2 * 1024 * 1024;

/** So much may be sent to a leader before it has answered. More would only wait in its memory. */
const UNANSWERED_BYTES = 4 * LOT_BYTES;

export class ReplicatedStore<S extends Signature> implements Replication {
  readonly ready: Promise<void>;
  readonly #options: Omit<ReplicationOptions<S>, "durable">;
  readonly #config: S["config"];
  readonly #proposals: Proposals<ClientCommand, StoreResult>;
  readonly #room: WriteRoom;
  readonly #reads: LinearizableReads;
  readonly #state: AppliedState<S>;
  readonly #log: UnappliedLog<S>;
  readonly #held: HeldTimers<S>;
  readonly #inbox: Inbox<S>;
  readonly #overload: Overload<S>;
  readonly #sender: Sender<S>;
  readonly #shell: Shell<TotalOrderView<S>>;
  /** Requests of operators and of this node itself, for the next turn. */
  #requests: RequestOf<S>[] = [];
  /** The last store that the listener was told of. */
  #told: StoreState;
  #view: ProtocolView;
  /** Of the last view that had a leader. */
  #lastLed: Pick<ProtocolView, "leader" | "term"> | null = null;
  /** Null once it was called: Node is slow to resolve a promise a second time. */
  #onReady: (() => void) | null = null;

  /** No closure here may use `durable`: it would keep it for good, with its log and the pages of its snapshot. */
  constructor({ durable, ...options }: ReplicationOptions<S>) {
    this.#options = options;
    const { runnable, setup, clock, requestTimeoutMs, pendingMax, listener, storage } = options;
    this.#config = runnable.config(setup);
    const wake = (): void => this.#shell.wake();
    const retryMs = setup.heartbeatMs / 4;
    const common = { origin: options.origin, clock, timeoutMs: requestTimeoutMs, pendingMax, retryMs, wake };
    this.#overload = new Overload(runnable, this.#config, requestTimeoutMs);
    const shares = options.commonShares ?? memoryShares;
    const spare = options.spare ?? new SpareMemory();
    this.#room = new WriteRoom({
      spare,
      shareBytes: () => shares().pendingBytes,
      own: () => this.#proposals,
      logBytes: () => this.#state.logBytes,
      usualLogBytes: () => options.compaction.bytes,
    });
    this.#proposals = new Proposals({
      ...common,
      pendingBytesMax: (bytes) => this.#room.pendingBytesMax(bytes),
      unappliedBytesMax: () => spare.of(shares().unappliedBytes),
      lotBytes: LOT_BYTES,
      unansweredBytesMax: () => Math.min(UNANSWERED_BYTES, shares().forwardedBytes / this.#othersCount),
      // Senders exceed their part by up to a lot, and know nothing of this member's spare memory.
      waitingBytesMax: () => spare.of(2 * shares().forwardedBytes),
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
    const onFailure = (error: unknown): void => this.#fail(error);
    const { electionMs } = setup;
    const tellSlow = (): void => {
      for (const voter of this.#view.voters) if (voter !== setup.self) listener.onSlowBallot(voter);
    };
    const onStretch = (stretch: number): void => listener.onStretch(stretch);
    this.#held = new HeldTimers({ runnable, setup, clock, lines: options.lines, tellSlow, onStretch });
    const view = (): ProtocolView => this.#view;
    this.#state = new AppliedState(options, durable, {
      proposals: this.#proposals,
      spare,
      shares,
      view,
      followers: () => this.followers(),
      peers: () => runnable.peers?.(this.#config, stateOf(this.#shell.state)),
      cut: ({ applied, chunks }) => this.#request({ type: "compact", index: applied, chunks }),
      isStarting: () => this.#onReady !== null,
      onReadable: (id) => this.#reads.onAnswer(id),
      onRefused: (request, reason) => this.#onRefused(request, reason),
      onSlice: () => this.#onSlice(),
      onFailure,
    });
    this.#inbox = new Inbox({
      runnable,
      state: () => stateOf(this.#shell.state),
      commands: this.#state.applier,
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
    this.ready = new Promise((resolve) => {
      this.#onReady = resolve;
    });
    const onChunkSent = (): void => this.#state.saver.onChunkSent();
    this.#sender = new Sender(options, { held: this.#held, onChunkSent, onFailure });
    this.#shell = new Shell<TotalOrderView<S>>({
      protocol: viewed(options.protocol),
      config: this.#config,
      durable,
      write: (state) => options.write(state, this.#view.commitIndex),
      // Some protocols send messages to their own node, and rely on them like on all others.
      send: (to, message) => (to === setup.self ? this.#shell.receive(to, message) : this.#sender.send(to, message)),
      gather: (isWriting) => this.#gather(isWriting),
      onOutput: (output) => {
        if (isTotalOrderOutput(output)) this.#state.applier.add(output);
      },
      onTurn: (state) => this.#onTurn(state),
      onHung: (isHung) => listener.onHung(isHung),
      onPause: (ms) => listener.onPause(ms),
      onFlush: (ms) => {
        this.#state.saver.onFlush(ms);
        listener.onFlush(ms);
      },
      onFailure,
      timers: runnable.timers(setup),
      holds: (timer) => this.#held.holds(timer, stateOf(this.#shell.state)),
      stretch: () => this.#held.elections?.stretch ?? 1,
      hungAfterMs: setup.electionMs,
      pauseMs: setup.electionMs / 2,
      clock,
      random: options.random,
      observer: options.observer,
    });
    this.#view = runnable.view(this.#config, stateOf(this.#shell.state));
    this.#told = this.store;
    this.#log = new UnappliedLog(durable, {
      runnable,
      state: this.#state,
      durable: () => this.#shell.state.durable,
      view,
    });
  }

  begin(): void {
    const { voters } = this.#view;
    this.#shell.begin(voters.length === 1 && voters[0] === this.#options.setup.self);
    this.#state.begin();
  }

  propose(command: ClientCommand, onlyTo: NodeId | null = null, resultBytes = 0): Promise<StoreResult> {
    return this.#proposals.propose(command, onlyTo, resultBytes);
  }

  holdResults(): () => void {
    return this.#state.holdResults();
  }

  repeatedAnswerTo(command: ClientCommand): StoreResult | null {
    return this.#state.repeatedAnswerTo(command);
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
    this.#sender.onLoss();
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
    return this.#state.store;
  }

  get applied(): number {
    return this.#state.applied;
  }

  get appliedThrough(): number {
    return this.#log.appliedThrough;
  }

  get committedMembers(): readonly Member[] {
    return this.#log.committedMembers;
  }

  get hasUncommittedChange(): boolean {
    return this.#log.hasUncommittedChange;
  }

  get loggedAddresses(): ReadonlyMap<MemberId, readonly string[]> {
    return this.#log.loggedAddresses;
  }

  async swept(): Promise<void> {
    await this.#state.applier.tidied();
  }

  stored(): Promise<{ readonly store: StoreState; readonly applied: number }> {
    return this.#state.stored();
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
      void this.#state.saver.settle(commitIndex);
    }
    this.#shell.stop();
    this.#sender.stop();
    this.#state.applier.stop();
    this.#proposals.stop();
    this.#reads.stop();
  }

  async saveAtStop(): Promise<void> {
    if (!this.#shell.isHung) await this.#state.saveAtStop();
  }

  async cutBeforeStop(): Promise<void> {
    if (this.followers()?.length !== 0) return;
    await this.saveAtStop();
    this.#state.cutIfDue(this.followers());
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

  #onTurn(state: State<TotalOrderView<S>>): void {
    const before = this.#view;
    this.#view = this.#options.runnable.view(this.#config, stateOf(state));
    this.#held.elections?.onTurn(before, this.#view);
    if (before.leader !== this.#view.leader || before.term !== this.#view.term) {
      this.#proposals.onLeaderChange();
      this.#reads.onLeaderChange();
      this.#inbox.onLeaderChange();
      if (this.#view.leader !== null) this.#onLed(this.#view);
    }
    if (before.commitIndex !== this.#view.commitIndex) this.#held.ballots?.onProgress();
    this.#inbox.release();
    this.#state.saver.onTurn(this.#view.commitIndex, (written) => this.#shell.onOtherWrite(written));
    if (this.#state.applier.isBehind) this.#state.applier.run();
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
    this.#state.look(now, hasNews);
    this.#inbox.release();
    // The last entries may be the protocol's own, which never count as applied.
    const done = this.#state.applier.isBehind ? this.applied : this.#view.commitIndex;
    const [state, last] = [stateOf(this.#shell.state), this.#view.lastIndex];
    // Committed entries are delivered after the running write.
    const logged = { done: this.#shell.isWriting ? this.applied : done, last };
    this.#proposals.onTurn(logged, this.#options.runnable.unlogged?.(this.#config, state));
    this.#overload.look(now, state, done, last);
    if (this.#options.runnable.logsReads) this.#endReads(done - this.applied);
    if (this.applied >= this.#options.storage.committed || !this.#state.applier.isBehind) this.#becomeReady();
    this.#options.listener.onTurn(this.#view, hasNews);
  }

  /** See `logged-reads.ts`. If the command fails, a later turn tries again. */
  #endReads(reads: number): void {
    const { setup, compaction } = this.#options;
    if (this.#view.leader !== setup.self || this.#proposals.size > 0 || !needsCommand(reads, compaction)) return;
    this.propose(EMPTY_COMMAND).catch(() => undefined);
  }

  #becomeReady(): void {
    this.#onReady?.();
    this.#onReady = null;
  }
}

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
