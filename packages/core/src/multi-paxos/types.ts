import type { FlowLimits, KnownRead, LeaderReads } from "../leader-log/index.ts";
import type { Log, ReceivedChunks } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Effect, Input, NodeId, Signature, State, Step } from "../protocol.ts";
import type { Broadcast, Compact, Deliver, Read, Readable, Refused, Restore } from "../total-order/index.ts";
import type { Ballot } from "./ballot.ts";
import type { Message } from "./messages.ts";

/** The number of an instance of Paxos, which chooses one command. The first slot has the number 1. */
export type Slot = number;

/**
 * A proposal for a slot. A no-op fills a slot for which a new leader has found no command. A configuration ends its epoch, and has the
 * nodes of the next one.
 */
export type Proposal =
  | { readonly type: "noop"; readonly ballot: Ballot }
  | { readonly type: "command"; readonly ballot: Ballot; readonly command: Plain }
  | ({ readonly type: "configuration"; readonly ballot: Ballot } & Members);

/** The nodes of an epoch, each list in alphabetical order. `nodes` are its proposers and acceptors. Learners have no vote. */
export type Members = { readonly nodes: readonly NodeId[]; readonly learners: readonly NodeId[] };

/** The nodes that decide the slots after `start`, until their epoch ends. */
export type Group = Members & { readonly epoch: number; readonly start: Slot };

/** An acceptor's data for a slot: the accepted proposal with the highest ballot, or a hole if there is none. */
export type Entry = Proposal | { readonly type: "hole" };

/** Replaces the slots up to `index`. Without a `group`, the members are still the first ones. The chunks are not interpreted. */
export type Snapshot = { readonly index: Slot; readonly chunks: readonly Plain[]; readonly group?: Group };

export type Durable = {
  /** The highest ballot promised: this node accepts nothing below it. */
  readonly promised: Ballot;
  /** Everything up to here is chosen, and the log has the chosen values. More may be known in memory. */
  readonly chosen: Slot;
  readonly log: Log<Entry>;
  readonly snapshot: Snapshot | null;
};

/** The received part of a snapshot from the leader. */
export type IncomingSnapshot = ReceivedChunks & { readonly index: Slot };

export type Follower = {
  readonly type: "follower";
  /** Whether the owner of the promised ballot leads, and has been heard from lately. */
  readonly isLed: boolean;
  /** Everything up to here is accepted at the promised ballot or chosen, as far as the leader has asked. */
  readonly held: Slot;
  readonly incoming: IncomingSnapshot | null;
  /** Set while the owner of the promised ballot receives the parts of a long phase 1. */
  readonly awaitsParts?: true;
};

/** This node misses its leader, and asks the others whether they do too. `highest` is the highest ballot that they name. */
export type Polling = {
  readonly type: "polling";
  readonly agreed: readonly NodeId[];
  readonly highest: Ballot;
  /** The chunks from the leader of the promised ballot, which may only be cut off for a while. */
  readonly incoming?: IncomingSnapshot;
};

/** One acceptor's promise. Its proposals up to the slot `reached` have arrived, which are all if it `isWhole`. */
export type PromiseFrom = {
  readonly node: NodeId;
  readonly reached: Slot;
  readonly isWhole: boolean;
  readonly chosen: Slot;
};

/**
 * This node is in phase 1 of the promised ballot. `found` has the proposal with the highest ballot for each slot that is not known
 * as chosen, of all that have been reported.
 */
export type Preparing = {
  readonly type: "preparing";
  readonly found: readonly Entry[];
  readonly promises: readonly PromiseFrom[];
  /** Set while the parts of a long phase 1 arrive. */
  readonly awaitsParts?: true;
};

/**
 * A message with the proposals after the slot `after` up to `last`, which is not answered yet. If it still is not when the acceptor
 * answers the round `overdue`, it was lost.
 */
export type Batch = { readonly after: Slot; readonly last: Slot; readonly overdue: number };

/**
 * The leader's data about one other node.
 *
 * - unknown: it has not told yet what it has. If it is in an earlier epoch, it may get `snapshot`
 * - stream: it has everything up to `sent`, except for the slots in flight, which are in order
 * - snapshot: it lacks compacted slots. `chunk` is the next chunk that it needs, and `sent` the next one to send. `overdue` is as in
 *   `Batch`
 */
export type Progress = ProgressBase &
  (
    | { readonly type: "unknown"; readonly snapshot: Required<Snapshot> | null }
    | { readonly type: "stream"; readonly sent: Slot; readonly inflight: readonly Batch[] }
    | {
        readonly type: "snapshot";
        readonly snapshot: Snapshot;
        readonly chunk: number;
        readonly sent: number;
        readonly overdue: number;
      }
  );

export type ProgressBase = {
  readonly node: NodeId;
  /** The latest round that it has answered, see `Leader`. */
  readonly round: number;
  /** The heartbeats since its last answer, up to `silentHeartbeats`. */
  readonly silent: number;
};

/** This node has finished phase 1 of the promised ballot, and proposes in phase 2. */
export type Leader = {
  readonly type: "leader";
  /** The last slot for which phase 1 has found a proposal. Once that is chosen, the leader knows all that was before. */
  readonly beginning: Slot;
  /** The last slot of its own log that is on its disk. */
  readonly persisted: Slot;
  /** One for each other node: the acceptors and then the learners, in the order of the configuration. */
  readonly progress: readonly Progress[];
  /** The number of rounds of heartbeats. */
  readonly round: number;
  readonly reads: LeaderReads;
  /** The node that is to take over, or null. */
  readonly transfer: NodeId | null;
};

/**
 * This node is not a member any more. `begun` are the acceptors of the present epoch that have everything of the earlier ones. Until
 * they are a majority, they need this node.
 */
export type Outside = { readonly type: "outside"; readonly begun: readonly NodeId[]; readonly isNeeded: boolean };

export type Role = Follower | Polling | Preparing | Leader | Outside;

/**
 * This node has asked `from` for the slots that were chosen after `after`, since that is in a later epoch, or has offered its snapshot while
 * there is no leader.
 */
export type Behind = {
  readonly from: NodeId;
  readonly after: Slot;
  /** How many timers have fired since anything has arrived. */
  readonly waited: number;
  readonly incoming: IncomingSnapshot | null;
};

export type Volatile = {
  /** Everything up to here is chosen, and has been delivered. */
  readonly delivered: Slot;
  readonly role: Role;
  /** The groups since the snapshot. The last one is that of the present epoch. */
  readonly groups: readonly Group[];
  readonly behind: Behind | null;
  /** Reads with a known index that has not been delivered here yet. */
  readonly reads: readonly KnownRead[];
};

/** Asks the leader to let the node `to` take over. */
export type TransferLeadership = { readonly type: "transferLeadership"; readonly to: NodeId };
/**
 * Replaces the members. New nodes start with an empty disk and no nodes in their configuration. They have to be learners first, unless
 * they are fewer than half of `nodes`.
 */
export type Reconfigure = { readonly type: "reconfigure" } & Members;
/** The transport reports that messages to `node` may have been lost, as soon as messages can arrive again. No answer. */
export type ReportLoss = { readonly type: "reportLoss"; readonly node: NodeId };

export type Request = Broadcast | Read | Compact | TransferLeadership | Reconfigure | ReportLoss;

/**
 * Why a request was refused.
 *
 * - notLeader: ask the leader, if one is named
 * - leadershipLost: another node leads now, or will
 * - transferring: another node is about to take over; retry
 * - reconfiguring: the members are about to change; retry
 * - invalidMembers: there is no acceptor, or a node is named twice
 * - sameMembers: these are the members already
 * - quorumBehind: a majority of the new acceptors does not follow the leader yet; retry, or add them as learners first
 * - tooManyUncommitted: too many slots are not chosen yet; retry
 * - targetIsLeader: the node leads already
 * - targetNotMember: the node is not in the cluster
 * - notDelivered: only delivered slots can be compacted
 * - alreadyCompacted: the log begins after that index
 * - emptySnapshot: a snapshot has at least one chunk
 */
export type RefusalReason =
  | "notLeader"
  | "leadershipLost"
  | "transferring"
  | "reconfiguring"
  | "invalidMembers"
  | "sameMembers"
  | "quorumBehind"
  | "tooManyUncommitted"
  | "targetIsLeader"
  | "targetNotMember"
  | "notDelivered"
  | "alreadyCompacted"
  | "emptySnapshot";

export type Output = Deliver | Restore | Readable | (Refused<Request> & { readonly reason: RefusalReason });

/**
 * The timers.
 *
 * - election: runs while a node has no leader. Its length is random, so that rivals do not interrupt each other again and again.
 *   A learner can't lead, and tells the acceptors its epoch
 * - silence: runs while a node hears from its leader, or in place of `election` during a long phase 1. It is several heartbeats long
 * - heartbeat: runs at leaders, candidates and removed nodes, and repeats what may have been lost
 * - transfer: runs until another node has taken over, and limits how long the leader waits for it
 */
export type Timer = "election" | "silence" | "heartbeat" | "transfer";

/** The configuration of a node. Created by `multiPaxosConfig`, whose options explain the fields. */
export type Config = FlowLimits & {
  readonly self: NodeId;
  readonly cluster: string;
  readonly nodes: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly polls: boolean;
  readonly fillsLeftovers?: boolean;
  readonly resendAfterHeartbeats: number;
  readonly silentHeartbeats: number;
};

/** Total order broadcast by an instance of Paxos for each command. */
export interface MultiPaxos extends Signature {
  readonly config: Config;
  readonly durable: Durable;
  readonly volatile: Volatile;
  readonly message: Message;
  readonly timer: Timer;
  readonly request: Request;
  readonly output: Output;
}

export type MultiPaxosState = State<MultiPaxos>;
export type MultiPaxosStep = Step<MultiPaxos>;
export type MultiPaxosInput = Input<MultiPaxos>;
export type MultiPaxosEffect = Effect<MultiPaxos>;
