import type { FlowLimits, SilenceLimits, KnownRead, LeaderReads, LogEnd, Progress } from "../leader-log/index.ts";
import type { Log, ReceivedChunks } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Effect, Input, NodeId, Signature, State, Step } from "../protocol.ts";
import type { Broadcast, Compact, Deliver, Read, Readable, Refused, Restore } from "../total-order/index.ts";
import type { Epoch } from "./epoch.ts";
import type { Message } from "./messages.ts";

export type { LeaderReads, LogEnd, Progress, ProgressBase, WaitingRead } from "../leader-log/index.ts";

/** The index of an entry in the log. The first entry has the index 1. */
export type Index = number;

/** An entry of the log, with the epoch of the leader that added it. A leader begins its epoch with a no-op. */
export type Entry =
  | { readonly type: "noop"; readonly epoch: Epoch }
  | { readonly type: "command"; readonly epoch: Epoch; readonly command: Plain };

/** Replaces the log up to `index`. The chunks are not interpreted. */
export type Snapshot = { readonly index: Index; readonly epoch: Epoch; readonly chunks: readonly Plain[] };

export type Durable = {
  /** The highest epoch that this node has heard of. It takes no entries from earlier ones. */
  readonly epoch: Epoch;
  /** The leader of `epoch`, or null if this node does not know it. */
  readonly leader: NodeId | null;
  /** The node that may appoint the leader of `epoch`. Null if it is unknown, or once the leader has been heard from. */
  readonly appointer: NodeId | null;
  readonly log: Log<Entry>;
  readonly snapshot: Snapshot | null;
};

/** The received part of a snapshot from the leader. */
export type IncomingSnapshot = ReceivedChunks & { readonly index: Index };

export type Follower = {
  readonly type: "follower";
  /** Whether nothing has arrived from the leader for long. The operator has to find out why: no other node takes over. */
  readonly isLeaderSilent: boolean;
  readonly incoming: IncomingSnapshot | null;
};

/** The operator has asked this node for a failover. `fenced` are the nodes that take nothing from the old leader any more. */
export type Fencing = { readonly type: "fencing"; readonly fenced: readonly (LogEnd & { readonly node: NodeId })[] };

/** This node has appointed `leader` of its durable state, and tells it so until it hears from it. */
export type Appointing = { readonly type: "appointing" };

/** This node is the leader of the epoch, and begins as soon as its disk has that. */
export type Starting = { readonly type: "starting" };

export type Leader = {
  readonly type: "leader";
  /** The index of the no-op with which its epoch begins. Once that is committed, the leader knows what else is. */
  readonly beginning: Index;
  /** The last entry on its own disk. */
  readonly persisted: Index;
  /** One for each other node, in the order of the configuration. */
  readonly progress: readonly Progress[];
  /** The number of rounds of heartbeats that confirm reads. */
  readonly round: number;
  readonly reads: LeaderReads;
  /** The node that is to take over the role, or null. */
  readonly transfer: NodeId | null;
};

export type Role = Follower | Fencing | Appointing | Starting | Leader;

/** Everything up to `commitIndex` has been delivered. */
export type Volatile = {
  readonly commitIndex: Index;
  readonly role: Role;
  /** Reads with a known index that has not been delivered here yet. */
  readonly reads: readonly KnownRead[];
};

/** Planned: asks the leader to hand its role over to the node `to`. */
export type TransferLeadership = { readonly type: "transferLeadership"; readonly to: NodeId };
/** Unplanned: asks any other node to replace the leader, which may be down. */
export type Failover = { readonly type: "failover" };
/** The transport reports that messages to `node` may have been lost, as soon as messages can arrive again. No answer. */
export type ReportLoss = { readonly type: "reportLoss"; readonly node: NodeId };

export type Request = Broadcast | Read | Compact | TransferLeadership | Failover | ReportLoss;

/**
 * Why a request was refused.
 *
 * - notLeader: ask the leader, if one is named
 * - leadershipLost: another node leads now, or will
 * - transferring: the role is being handed over; retry
 * - tooManyUncommitted: too many entries are not committed; retry
 * - targetIsLeader: the node leads already
 * - targetNotMember: the node is not in the cluster
 * - leaderAsked: this node leads, so it can hand the role over: `transferLeadership`
 * - handoversUsedUp: see `HANDOVERS_MAX`; only a failover is possible now
 * - notDelivered: only delivered entries can be compacted
 * - alreadyCompacted: the log begins after that index
 * - emptySnapshot: a snapshot has at least one chunk
 */
export type RefusalReason =
  | "notLeader"
  | "leadershipLost"
  | "transferring"
  | "tooManyUncommitted"
  | "targetIsLeader"
  | "targetNotMember"
  | "leaderAsked"
  | "handoversUsedUp"
  | "notDelivered"
  | "alreadyCompacted"
  | "emptySnapshot";

export type Output = Deliver | Restore | Readable | (Refused<Request> & { readonly reason: RefusalReason });

/**
 * The timers.
 *
 * - heartbeat: runs while the node leads, fences or appoints, and repeats what may have been lost
 * - silence: runs while a follower hears from its leader, and is several heartbeats long
 * - transfer: runs while the role is being handed over, until the new leader has the whole log
 */
export type Timer = "heartbeat" | "silence" | "transfer";

/** The configuration of a node. Created by `fixedLeaderConfig`, whose options explain the fields. */
export type Config = FlowLimits &
  SilenceLimits & {
    readonly self: NodeId;
    readonly cluster: string;
    readonly nodes: readonly NodeId[];
    readonly sendsPings?: true;
  };

/** Total order broadcast through a fixed leader, which an operator can replace. */
export interface FixedLeader extends Signature {
  readonly config: Config;
  readonly durable: Durable;
  readonly volatile: Volatile;
  readonly message: Message;
  readonly timer: Timer;
  readonly request: Request;
  readonly output: Output;
}

export type FixedLeaderState = State<FixedLeader>;
export type FixedLeaderStep = Step<FixedLeader>;
export type FixedLeaderInput = Input<FixedLeader>;
export type FixedLeaderEffect = Effect<FixedLeader>;
