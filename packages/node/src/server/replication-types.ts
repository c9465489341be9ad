/** The types of the replicated store: its parts, and its interface for the rest of the node, whatever the protocol. */

import type { NodeId, Plain, Signature, TotalOrderProtocol, TotalOrderView } from "@quorate/core";
import type { MemoryShares } from "../memory.ts";
import type { SpareMemory } from "../spare-memory.ts";
import type { Follower, ProtocolSetup, ProtocolView, Runnable } from "../protocols/index.ts";
import type { Clock } from "../shell/clock.ts";
import type { ShellObserver } from "../shell/observer.ts";
import type { Storage } from "../storage/index.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, Member, MemberId, StoreResult } from "../store/types.ts";
import type { Spans } from "../telemetry/spans.ts";
import type { Addressed } from "./command-origin.ts";
import type { CompactionLimits } from "./compaction.ts";
import type { Acknowledged } from "./member-words.ts";
import type { ForwardVerdict } from "./taken-lots.ts";
import type { Lines } from "./slow-ballots.ts";
import type { ReplicationListener } from "./replication-listener.ts";

export type AddressedCommand = Addressed<ClientCommand>;

export type ReplicationOptions<S extends Signature> = {
  readonly runnable: Runnable<S>;
  /** The runnable's protocol, or a wrapper that records its steps. */
  readonly protocol: TotalOrderProtocol<S>;
  readonly observer: ShellObserver<TotalOrderView<S>> | null;
  readonly setup: ProtocolSetup;
  readonly origin: string;
  /** The disk's content. */
  readonly durable: S["durable"];
  readonly write: (durable: S["durable"], committed: number) => Promise<void>;
  readonly storage: Pick<
    Storage<S["durable"]>,
    "committed" | "checkpoint" | "settle" | "save" | "storeChunks" | "changedBytes" | "room"
  >;
  readonly send: (to: NodeId, message: S["message"]) => void;
  /** Whether that member reads pages of a snapshot in encoded form. Earlier versions don't. */
  readonly readsEncodedPages: (of: NodeId) => boolean;
  /** Whether that member is known to finish the compaction in a snapshot. Earlier versions would keep what it has hidden. */
  readonly finishesCompactions: (of: NodeId) => boolean;
  /** Whether that member is known to read a snapshot whose history has segments. */
  readonly readsSegments: (of: NodeId) => boolean;
  /** The shares of the smallest heap among the members, by default those of this process. */
  readonly commonShares?: () => MemoryShares;
  /** By default only the state of this member counts there. */
  readonly spare?: SpareMemory;
  readonly lines: Lines;
  readonly forward: (
    leader: NodeId,
    commands: readonly AddressedCommand[],
  ) => Promise<ForwardVerdict | { readonly type: "unsent" }>;
  readonly requestTimeoutMs: number;
  readonly pendingMax: number;
  readonly compaction: CompactionLimits;
  readonly clock: Clock;
  readonly random: () => number;
  readonly listener: ReplicationListener;
  readonly spans: Spans | null;
};

/** The interface for the rest of the node, whatever the protocol. */
export type Replication = {
  /** Starts the protocol. Before this, nothing is accepted or reported. */
  begin(): void;
  /** Resolves once all entries that were known to be committed at the start are applied. */
  readonly ready: Promise<void>;
  /** See `Proposals`. */
  propose(command: ClientCommand, onlyTo?: NodeId | null, resultBytes?: number): Promise<StoreResult>;
  /** See `Backend`. */
  holdResults?(): () => void;
  /** The answer to a session's request that this member has applied before, or null. */
  repeatedAnswerTo?(command: ClientCommand): StoreResult | null;
  linearize(): Promise<void>;
  /** Accepts another member's commands. Returns null if they are invalid. */
  takeForwarded(commands: readonly Plain[]): Promise<ForwardVerdict> | null;
  /** Whether `member` was sent commands, and may still answer that it has applied or refused them. */
  awaitsVerdictOf(member: NodeId): boolean;
  /** Gives a peer's message to the protocol. Returns false if it is invalid. */
  receive(from: NodeId, message: Plain): boolean;
  /** Returns false if the protocol does not support it. */
  transferLeadership(to: NodeId): boolean;
  /** Replaces a lost leader. Returns false if the protocol does so by itself. */
  failover(): boolean;
  readonly hasFixedMembers: boolean;
  readonly hasNoLearners: boolean;
  changeMembership(voters: readonly NodeId[], learners: readonly NodeId[]): boolean;
  /**
   * Lets the wait for a leader end within a few heartbeats, or round trips if these are long. Only a member that asks the others
   * before an election does so.
   */
  shortenFirstWait(roundTripMs: number): void;
  /** Messages to that member may have been lost. */
  reportLoss(to: NodeId): void;
  /** A ballot waits for a long message at another member. */
  onToldSlowBallot(): void;
  followers(): readonly Follower[] | null;
  /** See `Runnable`. */
  readonly keepsAcknowledged: boolean;
  /** The last entry that `member` has acknowledged to this leader. Null if this one does not lead, or does not know it. */
  acknowledgedBy(member: NodeId): Acknowledged | null;
  readonly store: StoreState;
  /** The members after everything committed in `view`. `store` may be older while this member's disk lags behind. */
  readonly committedMembers: readonly Member[];
  /** Whether the log has an addition or removal of a member that is not committed yet. */
  readonly hasUncommittedChange: boolean;
  readonly applied: number;
  /** The index up to which everything is applied. The last entries may be the protocol's own, with nothing in them to apply. */
  readonly appliedThrough: number;
  /** Resolves when nothing is left of what compactions have hidden. */
  swept(): Promise<void>;
  /** The current store, once all of it is on the disk, and the last index that was applied to it. */
  stored(): Promise<{ readonly store: StoreState; readonly applied: number }>;
  /** The members' addresses in the log at the start, until all of it is applied. */
  readonly loggedAddresses: ReadonlyMap<MemberId, readonly string[]>;
  readonly view: ProtocolView;
  readonly pending: number;
  /** See `Backend`. */
  readonly writeBytes?: number;
  readonly isHung: boolean;
  /** A member without others saves its state and cuts its log there, so that its next start need not read the log. */
  cutBeforeStop(): Promise<void>;
  stop(): void;
  /** Saves the state if that makes the next start shorter. Call it after `stop`, so that no command follows. */
  saveAtStop(): Promise<void>;
};
