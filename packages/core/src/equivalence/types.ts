/** The types of total order broadcast from consensus. */

import type { ConsensusProtocol } from "../consensus/index.ts";
import type { ChunkLimits } from "../leader-log/index.ts";
import type { Log, ReceivedChunks } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Effect, NodeId, Signature, State, Step } from "../protocol.ts";
import type { TotalOrder } from "../total-order/index.ts";

export type Index = number;

/**
 * The content of a message that nodes put into an order.
 *
 * - command: a client's, which all nodes deliver
 * - read: once it has its place, the node that sent it has delivered everything from before
 * - coordinate: from the next round on its sender proposes first, in place of the coordinator since the round `replaces`. If that
 *   has been replaced already, nothing changes
 */
export type Content =
  | { readonly type: "command"; readonly command: Plain }
  | { readonly type: "read"; readonly id: Plain }
  | { readonly type: "coordinate"; readonly replaces: number };

/** Messages of the node `from`, which numbers them from 1 on in each of its lives. `first` is the number of the first one. */
export type Messages = {
  readonly from: NodeId;
  readonly life: number;
  readonly first: number;
  readonly contents: readonly Content[];
};

/** A message with its place in the order, which the round's decision has determined. */
export type Entry = {
  readonly round: number;
  readonly from: NodeId;
  readonly life: number;
  readonly number: number;
  readonly content: Content;
};

/** The last message of `node` that was delivered. All earlier ones count as delivered too. */
export type Delivered = { readonly node: NodeId; readonly life: number; readonly number: number };

/** The node that proposes first, with its life when it asked for that. `since` is the round that decided it. */
export type Coordinator = { readonly node: NodeId; readonly life: number; readonly since: number };

/** The result of all messages up to a place in the order, the same at every node. `delivered` is ordered by node. */
export type Position = { readonly delivered: readonly Delivered[]; readonly coordinator: Coordinator };

/** The state machine's state after the message at `index`, which `round` has decided. */
export type Snapshot = {
  readonly index: Index;
  readonly round: number;
  readonly position: Position;
  readonly chunks: readonly Plain[];
};

/** The consensus of the current round. */
export type Instance<C extends Signature> = { readonly round: number; readonly state: C["durable"] };

export type RoundsDurable<C extends Signature> = {
  /** The number of times that this node has started. */
  readonly lives: number;
  readonly instance: Instance<C>;
  /** The messages that earlier rounds have decided. */
  readonly log: Log<Entry>;
  readonly snapshot: Snapshot | null;
};

/** The knowledge of this node about another one: the last index of its log, and the heartbeats since its last one. */
export type Peer = {
  readonly node: NodeId;
  readonly index: Index;
  readonly silent: number;
  /** Only with the option `underWay`, and for a while after the node has asked for what it lacks. */
  readonly transfer?: Transfer;
};

/** The last question of a node that showed progress, the heartbeats since then, and the answers that are under way to it. */
export type Transfer = { readonly asked: Behind; readonly waited: number; readonly sent: Sent };

/** A round, and the index of the last message before it. */
export type RoundStart = { readonly round: number; readonly index: Index };

/**
 * - decisions: a message from each of `starts` to the next
 * - snapshot: the chunks from `wanted` up to `end`, which is not among them, of the snapshot at `index`
 */
export type Sent =
  | { readonly type: "decisions"; readonly starts: readonly RoundStart[] }
  | { readonly type: "snapshot"; readonly index: Index; readonly wanted: number; readonly end: number };

/** The limits for unanswered messages with decisions, and for unanswered chunks: see `FlowOptions`. */
export type UnderWay = ChunkLimits & { readonly inflightMax: number };

/**
 * This node lacks decisions, and has asked `node` for them. `silent` counts the heartbeats since its last answer. `snapshot` is
 * the part of a snapshot that has arrived.
 */
export type CatchUp = {
  readonly node: NodeId;
  readonly silent: number;
  readonly snapshot: (ReceivedChunks & { readonly index: Index }) | null;
  /** Only with the option `underWay`: `node` has begun to answer. */
  readonly isAnswering?: true;
};

export type RoundsVolatile<C extends Signature> = {
  /** After the whole log. */
  readonly position: Position;
  readonly consensus: C["volatile"];
  /** The running timers of the current round's consensus. */
  readonly timers: readonly C["timer"][];
  readonly hasProposed: boolean;
  /** The messages that are not delivered yet, this node's own and those of others, ordered by node. */
  readonly undelivered: readonly Messages[];
  readonly peers: readonly Peer[];
  /** The heartbeats since this node has repeated its undelivered messages, or, with `resendsAll`, has seen one of them delivered. */
  readonly sinceSpread: number;
  /** The heartbeats since the last round, or, if nothing waits for delivery, since the last one of the coordinator. */
  readonly waited: number;
  readonly catchUp: CatchUp | null;
  /** The durable state, if it is ahead of the one that was written last: see writes.ts. */
  readonly ahead: RoundsDurable<C> | null;
};

/** A message of the consensus of one round. */
export type ConsensusMessage<C extends Signature> = {
  readonly type: "consensus";
  readonly round: number;
  readonly message: C["message"];
};

/** Messages of the sender that it has not delivered yet. */
export type Spread = { readonly type: "messages" } & Omit<Messages, "from">;

/** Each node sends its current round and its last index to all others with each heartbeat. */
export type Alive = { readonly type: "alive"; readonly round: number; readonly index: Index };

/** The sender lacks the decisions from `round` on. `snapshot` tells how many chunks of one it has. */
export type Behind = {
  readonly type: "behind";
  readonly round: number;
  readonly index: Index;
  readonly snapshot: { readonly index: Index; readonly chunks: number } | null;
};

/** The messages that the rounds from `round` up to `next` have decided. The sender is in the round `latest`. */
export type Decisions = {
  readonly type: "decisions";
  readonly round: number;
  readonly next: number;
  readonly latest: number;
  readonly entries: readonly Entry[];
};

/**
 * A chunk of a snapshot, in place of decisions that the sender no longer has. `at` counts from 0. With the last one come the
 * other messages of the snapshot's round, so that the receiver can begin the round `next`.
 */
export type SnapshotChunk = {
  readonly type: "snapshot";
  readonly snapshot: Omit<Snapshot, "chunks">;
  readonly at: number;
  readonly count: number;
  readonly chunk: Plain;
  readonly next: number;
  readonly latest: number;
  readonly entries: readonly Entry[];
};

export type RoundsMessage<C extends Signature> =
  | ConsensusMessage<C>
  | Spread
  | Alive
  | Behind
  | Decisions
  | SnapshotChunk;

/** The transport reports that messages to `node` may have been lost, as soon as messages can arrive again. No answer. */
export type ReportLoss = { readonly type: "reportLoss"; readonly node: NodeId };

/**
 * Why a request was refused.
 *
 * - tooManyUndelivered: too many messages of this node wait for delivery; retry
 * - notDelivered: only delivered messages can be compacted
 * - alreadyCompacted: the log begins after that index
 * - emptySnapshot: a snapshot has at least one chunk
 */
export type RoundsRefusal = "tooManyUndelivered" | "notDelivered" | "alreadyCompacted" | "emptySnapshot";

/** The configuration of a node. Created by `roundsConfig`, whose options explain the fields. K is that of the consensus. */
export type RoundsConfig<K> = {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly consensus: K;
  readonly messagesPerRoundMax: number;
  readonly bytesPerRoundMax: number | null;
  readonly undeliveredMax: number;
  readonly silentHeartbeats: number;
  readonly resendAfterHeartbeats: number;
  readonly goneAfterHeartbeats?: number;
  readonly resendsAll?: boolean;
  readonly underWay?: UnderWay;
  readonly claimsIfCurrent?: boolean;
};

/**
 * Total order broadcast by rounds of the consensus C. The timer `heartbeat` always runs; the others are those of the consensus.
 * `totalOrderWithLossReports` has the type `Rounds<C, ReportLoss>`.
 */
export interface Rounds<C extends Signature, MoreRequests extends ReportLoss = never> extends TotalOrder<MoreRequests> {
  readonly config: RoundsConfig<C["config"]>;
  readonly durable: RoundsDurable<C>;
  readonly volatile: RoundsVolatile<C>;
  readonly message: RoundsMessage<C>;
  readonly timer: "heartbeat" | `consensus ${C["timer"]}`;
}

export type RoundsState<C extends Signature> = State<Rounds<C>>;
export type RoundsStep<C extends Signature> = Step<Rounds<C>>;
export type RoundsEffect<C extends Signature> = Effect<Rounds<C>>;

/** The consensus, this node's configuration, and the durable state that the last step has returned. */
export type Context<C extends Signature> = {
  readonly consensus: ConsensusProtocol<C>;
  readonly config: RoundsConfig<C["config"]>;
  readonly written: RoundsDurable<C>;
};
