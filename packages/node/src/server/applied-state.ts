/**
 * The store after the commands that a member has applied. It may lag behind the protocol's deliveries. Between commands it is swept,
 * and from time to time it is saved, so that a start has little to apply, and the log can be cut.
 */

import type { Applied, Plain, Replica, Signature } from "@quorate/core";
import { onReleased } from "../memory.ts";
import type { MemoryShares } from "../memory.ts";
import type { Follower, ProtocolView } from "../protocols/index.ts";
import type { SpareMemory } from "../spare-memory.ts";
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
  membersOf,
  pagesOf,
  pilesUp,
  Sweeper,
} from "../store/index.ts";
import type { Segmenter } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, StoreResult } from "../store/types.ts";
import { Applier } from "./applier.ts";
import type { ReplicaOutput } from "./applier.ts";
import { withApplyFailures } from "./apply-failures.ts";
import { addressed } from "./command-origin.ts";
import { IndexGauge } from "./index-gauge.ts";
import { LEASE_BYTES } from "./lessor.ts";
import { machine, otherThanPut } from "./logged-commands.ts";
import type { AddressedStore } from "./logged-commands.ts";
import type { Proposals } from "./proposals.ts";
import { relievedWork } from "./relieved-work.ts";
import type { ReplicationOptions } from "./replication-types.ts";
import { segmenterOf } from "./segmenting.ts";
import { once, repeatedAnswerTo, withStore } from "./session-machine.ts";
import { withSlowApplyWarning } from "./slow-applies.ts";
import { StateSaver } from "./state-saver.ts";

/** What the applied state needs of the rest of the replicated store. */
export type AppliedStateParts = {
  readonly proposals: Pick<Proposals<ClientCommand, StoreResult>, "awaits" | "size" | "onApplied">;
  readonly spare: SpareMemory;
  readonly shares: () => MemoryShares;
  readonly view: () => ProtocolView;
  /** Null if this member does not lead. */
  readonly followers: () => readonly Follower[] | null;
  /** The members that may ask this one for entries, if the protocol has others than its followers. */
  readonly peers: () => readonly Follower[] | null | undefined;
  /** Asks the protocol to replace the beginning of its log by this state. */
  readonly cut: (saved: Checkpoint) => void;
  /** Whether the commands are those that a start has found. */
  readonly isStarting: () => boolean;
  /** All that was delivered before this read is applied. */
  readonly onReadable: (id: Plain) => void;
  readonly onRefused: (request: Plain & { readonly type: string }, reason: string) => void;
  /** Called after each slice of applied outputs. */
  readonly onSlice: () => void;
  readonly onFailure: (error: unknown) => void;
};

type Options<S extends Signature> = Omit<ReplicationOptions<S>, "durable">;
type MachineState = AddressedStore["state"];

/** A write takes several turns. One that commits and applies nothing only looks at the state if the last look is this old. */
const LOOK_MS = 10;

export class AppliedState<S extends Signature> {
  readonly applier: Applier<AddressedStore>;
  readonly saver: StateSaver;
  readonly #options: Options<S>;
  readonly #parts: AppliedStateParts;
  readonly #segmenter: Segmenter;
  readonly #index = new IndexGauge();
  #sweeper = new Sweeper();
  /** The number of callers of `holdResults` that are not done yet. */
  #holds = 0;
  /** Whether applied commands have set the members. */
  #hasMembers: boolean;
  /** The last time that `look` did its work. */
  #looked = { applied: 0, committed: 0, at: -Infinity };

  /** No closure here may use `durable`: it would keep it for good, with its log and the pages of its snapshot. */
  constructor(options: Options<S>, durable: S["durable"], parts: AppliedStateParts) {
    this.#options = options;
    this.#parts = parts;
    const { runnable, storage, compaction, setup, clock, spans, listener } = options;
    const { proposals, onFailure } = parts;
    const { electionMs } = setup;
    this.saver = new StateSaver({ storage, limits: compaction, electionMs, clock, onFailure, onReleased });
    this.#segmenter = segmenterOf(options, parts.view);
    const now = (): number => clock.now();
    const applying = withApplyFailures(once, (index, command, error) => listener.onApplyFailed(index, command, error));
    const timed = withSlowApplyWarning(applying, now, spans, (command, ms) => listener.onSlowApply(command, ms));
    const found = this.#found(durable);
    this.applier = new Applier({
      machine: addressed(timed),
      replica: found,
      hasWorkLeft: !isSwept(found.state.machine),
      now,
      workOut: (state, delivered) => this.#workOut(state.machine, delivered),
      tidy: (state) => this.#tidy(state),
      isAwaited: () => proposals.size > 0,
      pilesUp: (before, after) => pilesUp(before.machine, after.machine),
      logBytes: () => compaction.bytes,
      isStarting: parts.isStarting,
      hasToWait: (state, delivered) => this.#hasToWait(state.machine, delivered),
      room: () => this.saver.room(),
      relieve: ({ machine: store }) => (isSwept(store) ? null : this.saver.relieve(() => pagesOf(store))),
      onOutput: (output, before) => this.#onOutput(output, before),
      onSlice: parts.onSlice,
      onFailure,
    });
    for (const delivery of runnable.deliveries(durable, found.applied, storage.committed)) this.applier.add(delivery);
    this.#hasMembers = membersOf(this.store).length > 0;
  }

  get store(): StoreState {
    return this.applier.replica.state.machine;
  }

  get applied(): number {
    return this.applier.replica.applied;
  }

  /** The size of the commands that the log keeps in memory. */
  get logBytes(): number {
    return this.saver.loggedBytes + this.applier.waitingBytes;
  }

  /** Continues the work that the state on the disk had left. */
  begin(): void {
    if (!isSwept(this.store)) this.applier.run();
  }

  /** See `Backend`. */
  holdResults(): () => void {
    this.#holds += 1;
    return () => {
      this.#holds -= 1;
      this.applier.run();
    };
  }

  repeatedAnswerTo(command: ClientCommand): StoreResult | null {
    return repeatedAnswerTo(this.applier.replica.state, command);
  }

  /** See `Replication`. */
  async stored(): Promise<{ readonly store: StoreState; readonly applied: number }> {
    const { state, applied } = await this.applier.tidied(({ machine: store }) => this.#maySave(store));
    const store = state.machine;
    await this.#options.storage.storeChunks(pagesOf(store));
    return { store, applied };
  }

  /** Measures the state's memory, and cuts the log and saves the state if that is due. `hasNews` if the store has changed. */
  look(now: number, hasNews: boolean): void {
    const { view, shares, spare, followers } = this.#parts;
    const { store, applied } = this;
    const committed = view().commitIndex;
    const last = this.#looked;
    if (!hasNews && applied === last.applied && committed === last.committed && now - last.at < LOOK_MS) return;
    this.#looked = { applied, committed, at: now };
    const indexBytes = this.#index.bytesIn(store, shares().indexBytes);
    // Leases count at every member, since a new leader needs that memory at once.
    spare.note("state", indexBytes + store.leases.count * LEASE_BYTES + this.applier.replica.state.bytes);
    this.#saveIfDue(followers());
  }

  cutIfDue(followers: readonly Follower[] | null): void {
    const { view, peers, cut } = this.#parts;
    // After a start, the protocol refuses a cut until it knows what is committed, and no cut is requested twice.
    if (view().commitIndex < this.applied) return;
    // A cut makes the transfer of a snapshot begin again, so whoever may be sending one has to look at the others.
    const saved = this.saver.cut(peers() ?? followers);
    if (saved !== null) cut(saved);
  }

  saveAtStop(): Promise<void> {
    return this.saver.saveAtStop(() => (isSwept(this.store) ? this.#checkpoint() : null));
  }

  /** The latest state on the disk. */
  #found(durable: S["durable"]): Replica<AddressedStore> {
    const { runnable, storage } = this.#options;
    const snapshot = runnable.snapshot(durable);
    const { checkpoint } = storage;
    const latest = checkpoint !== null && checkpoint.applied > (snapshot?.applied ?? 0) ? checkpoint : snapshot;
    if (latest === null) return { applied: 0, state: machine.initial };
    const included = runnable.deliveries(durable, 0, latest.applied);
    for (const { command } of included) this.saver.onApplied(command);
    if (runnable.logsReads) this.saver.onLoggedReads(latest.applied - (snapshot?.applied ?? 0) - included.length);
    if (latest === checkpoint) this.saver.onFound(latest);
    else if (checkpoint !== null && checkpoint.applied < latest.applied) this.saver.onRestored(true);
    return { applied: latest.applied, state: machine.fromChunks(latest.chunks) };
  }

  #workOut(store: StoreState, delivered: Plain): Generator<unknown, void> | null {
    const next = otherThanPut(delivered);
    if (next === null) return null;
    const keptBytes = this.#parts.proposals.awaits(next) ? KEPT_BYTES_MAX : KEPT_BYTES_MIN;
    return relievedWork(store, next.command, this.saver, this.#options.storage, keptBytes);
  }

  #tidy(state: MachineState): MachineState | null {
    const { storage } = this.#options;
    const { changedBytes } = storage;
    const store = this.#segmenter.step(state.machine) ?? this.#sweeper.step(state.machine);
    if (store === null) return null;
    const archived = archivedBetween(state.machine, store);
    this.saver.onSwept(changesBetween(state.machine, store), archived, storage.changedBytes - changedBytes);
    return withStore(state, store);
  }

  #hasToWait(store: StoreState, delivered: Plain): boolean {
    const next = isSwept(store) && this.#holds === 0 ? null : otherThanPut(delivered);
    if (next === null) return false;
    return (this.#holds > 0 && this.#parts.proposals.awaits(next)) || isCrowdedFor(store, next.command);
  }

  #onOutput(output: ReplicaOutput<AddressedStore>, before: Replica<AddressedStore>): void {
    switch (output.type) {
      case "applied":
        if (this.#options.runnable.logsReads) this.saver.onLoggedReads(output.index - before.applied - 1);
        this.#onApplied(output, before.state.machine);
        break;
      case "unknown":
        this.#options.listener.onUnknown(output.index);
        break;
      case "restored":
        this.#hasMembers = membersOf(this.store).length > 0;
        this.#sweeper = new Sweeper();
        this.saver.onRestored(this.#options.storage.checkpoint !== null);
        this.#options.listener.onRestored?.();
        break;
      case "answer":
        this.#parts.onReadable(output.id);
        break;
      case "refused":
        this.#parts.onRefused(output.request, output.reason);
        break;
    }
  }

  /** A repeated answer for a session did not change the store, and only matters to the waiting client. */
  #onApplied({ index, command, result: { applied, result } }: Applied<AddressedStore>, before: StoreState): void {
    const { listener } = this.#options;
    if (applied?.type === "membersInit") {
      listener.onFounded(command.origin, !this.#hasMembers);
      this.#hasMembers = true;
    }
    if (applied?.type === "compact" && result.ok) listener.onCompacted(before);
    this.saver.onApplied(command, changesBetween(before, this.store));
    if (applied?.type !== "put") this.saver.onArchived(archivedBetween(before, this.store));
    if (applied !== null) listener.onApplied(index, applied, result.ok);
    this.#parts.proposals.onApplied(command, result);
  }

  #saveIfDue(followers: readonly Follower[] | null): void {
    this.cutIfDue(followers);
    if (isSwept(this.store)) this.saver.saveIfDue(() => this.#checkpoint(), followers, diskSizeOf(this.store));
    else if (this.#maySave(this.store)) this.saver.saveIfLogNeeds(() => this.#checkpoint());
  }

  /** Whether a store with work left may be saved. Any member may get that snapshot later. */
  #maySave(store: StoreState): boolean {
    const { setup, finishesCompactions } = this.#options;
    const { voters, learners } = this.#parts.view();
    return canBeSaved(store) && [...voters, ...learners].every((of) => of === setup.self || finishesCompactions(of));
  }

  #checkpoint(): Checkpoint {
    const { applied, state } = this.applier.replica;
    return { applied, chunks: machine.toChunks(state) };
  }
}
