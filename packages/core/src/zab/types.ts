import type {
  FlowLimits,
  SilenceLimits,
  KnownRead,
  LeaderReads,
  LogSnapshot,
  Progress as AnyProgress,
} from "../leader-log/index.ts";
import type { Log, ReceivedChunks } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Effect, Input, NodeId, Signature, State, Step } from "../protocol.ts";
import type { Broadcast, Compact, Deliver, Read, Readable, Refused, Restore } from "../total-order/index.ts";
import type { Message } from "./messages.ts";

export type { LeaderReads, ProgressBase, WaitingRead } from "../leader-log/index.ts";

/** A number that increases with each leader. Each epoch belongs to one node, and 0 is before the first one. */
export type Epoch = number;

/** The index of a transaction in the history. The first one has the index 1. */
export type Index = number;

/**
 * The members, in alphabetical order. Observers get all transactions, and have no vote. While the voters change, `oldVoters` are those
 * before, whose majority is needed too.
 */
export type Configuration = {
  readonly voters: readonly NodeId[];
  readonly observers: readonly NodeId[];
  readonly oldVoters: readonly NodeId[];
};

/** A transaction. Its epoch and index together are its zxid. */
export type Entry =
  | { readonly type: "command"; readonly epoch: Epoch; readonly command: Plain }
  | { readonly type: "configuration"; readonly epoch: Epoch; readonly configuration: Configuration };

/** A configuration in the history, with its index. */
export type ConfigurationAt = { readonly index: Index; readonly configuration: Configuration };

/** Replaces the history up to `index`. The configuration is that at its end, and absent as long as the members have never changed. */
export type Snapshot = LogSnapshot & { readonly configuration?: Configuration };

/** The leader's data about a follower. */
export type Progress = AnyProgress<Snapshot>;

export type Durable = {
  /** The last epoch whose NEWEPOCH this node has accepted: it takes nothing from leaders of earlier ones. The paper's f.p. */
  readonly acceptedEpoch: Epoch;
  /** The node from which it has accepted that epoch. Absent if the epoch is that node's turn among the first nodes, or was only heard of. */
  readonly acceptedFrom?: NodeId;
  /** The last epoch whose NEWLEADER it has accepted: its history begins with that of this epoch's leader. The paper's f.a. */
  readonly currentEpoch: Epoch;
  /** The history, the paper's h. */
  readonly log: Log<Entry>;
  readonly snapshot: Snapshot | null;
};

/** How late a history is: the node's current epoch, and the zxid of its last transaction. */
export type HistoryEnd = { readonly currentEpoch: Epoch; readonly index: Index; readonly indexEpoch: Epoch };

/** Phase 0: this node looks for a leader. `supporters` are the others that would follow it. */
export type Looking = {
  readonly type: "looking";
  readonly supporters: readonly NodeId[];
  /** Whether this node may have acknowledged its accepted epoch to a leader already. It does so to one at most. */
  readonly hasPromised: boolean;
  /** The chunks from the leader of the accepted epoch, which may only be cut off for a while. */
  readonly incoming?: IncomingSnapshot;
};

/** The received part of a snapshot from the leader. */
export type IncomingSnapshot = ReceivedChunks & { readonly index: Index };

/** This node follows `leader` in its accepted epoch, and has heard from it lately. */
export type Follower = {
  readonly type: "follower";
  readonly leader: NodeId;
  readonly incoming: IncomingSnapshot | null;
};

/** A node that has accepted the epoch, with the end of its history. */
export type Acknowledged = HistoryEnd & { readonly node: NodeId };

/** Phase 1: this node is to lead its accepted epoch, and learns how late the others' histories are. */
export type Discovering = {
  readonly type: "discovering";
  readonly acknowledged: readonly Acknowledged[];
  /** The heartbeats since the beginning. After `silentHeartbeats` it gives up. */
  readonly heartbeats: number;
};

/** Phases 2 and 3: this node leads its accepted epoch, which is its current one too. */
export type Leader = {
  readonly type: "leader";
  /** The last index of the history with which the epoch begins. */
  readonly beginning: Index;
  /** The nodes that have accepted that history, this one included. Once they are a quorum, phase 3 begins. */
  readonly synchronised: readonly NodeId[];
  /** The last transaction on its own disk. */
  readonly persisted: Index;
  /** One for each other member that has accepted the epoch, in alphabetical order. */
  readonly progress: readonly Progress[];
  /** The number of rounds of heartbeats that confirm reads. */
  readonly round: number;
  readonly reads: LeaderReads;
  /** The node that is to take over, or null. */
  readonly transfer: NodeId | null;
};

export type Role = Looking | Follower | Discovering | Leader;

/** Everything up to `commitIndex` has been delivered. */
export type Volatile = {
  readonly commitIndex: Index;
  /** The configurations in the history, the newest last. They follow from it, so that steps need not search it. */
  readonly configurations: readonly ConfigurationAt[];
  readonly role: Role;
  /** Reads with a known index that has not been delivered here yet. */
  readonly reads: readonly KnownRead[];
};

/** Asks the leader for other members. The lists can have any order. */
export type Reconfigure = {
  readonly type: "reconfigure";
  readonly voters: readonly NodeId[];
  readonly observers: readonly NodeId[];
};
/** Asks the leader to let the node `to` take over. */
export type TransferLeadership = { readonly type: "transferLeadership"; readonly to: NodeId };
/** The transport reports that messages to `node` may have been lost, as soon as messages can arrive again. No answer. */
export type ReportLoss = { readonly type: "reportLoss"; readonly node: NodeId };

export type Request = Broadcast | Read | Compact | Reconfigure | TransferLeadership | ReportLoss;

/**
 * Why a request was refused.
 *
 * - notLeader: ask the leader, if one is named
 * - leadershipLost: another node leads now, or will
 * - transferring: another node is about to take over; retry
 * - tooManyUncommitted: too many transactions are not committed; retry
 * - targetIsLeader: the node leads already
 * - targetNotMember: the node has no vote
 * - changeUnderWay: another change of the members is in progress; retry
 * - invalidConfiguration: no voters, or a name occurs twice
 * - sameConfiguration: the members would not change
 * - quorumBehind: no quorum of the voters asked for has almost the whole history. New ones should be observers first; retry later
 * - notDelivered: only delivered transactions can be compacted
 * - alreadyCompacted: the history begins after that index
 * - emptySnapshot: a snapshot has at least one chunk
 */
export type RefusalReason =
  | "notLeader"
  | "leadershipLost"
  | "transferring"
  | "tooManyUncommitted"
  | "targetIsLeader"
  | "targetNotMember"
  | "changeUnderWay"
  | "invalidConfiguration"
  | "sameConfiguration"
  | "quorumBehind"
  | "notDelivered"
  | "alreadyCompacted"
  | "emptySnapshot";

export type Output = Deliver | Restore | Readable | (Refused<Request> & { readonly reason: RefusalReason });

/**
 * The timers.
 *
 * - heartbeat: runs at all nodes but followers, and repeats what may have been lost
 * - silence: runs while a node hears from its leader, and is several heartbeats long
 * - transfer: runs until another node has taken over, and limits how long the leader waits for it
 */
export type Timer = "heartbeat" | "silence" | "transfer";

/** The configuration of a node. Created by `zabConfig`, whose options explain the fields. */
export type Config = FlowLimits &
  SilenceLimits & {
    readonly self: NodeId;
    readonly cluster: string;
    /** The first voters. Empty at a node that joins. */
    readonly nodes: readonly NodeId[];
    readonly repeatsEpoch?: true;
    readonly sendsPings?: true;
  };

/** Zab: total order broadcast that also keeps the order of each primary. */
export interface Zab extends Signature {
  readonly config: Config;
  readonly durable: Durable;
  readonly volatile: Volatile;
  readonly message: Message;
  readonly timer: Timer;
  readonly request: Request;
  readonly output: Output;
}

export type ZabState = State<Zab>;
export type ZabStep = Step<Zab>;
export type ZabInput = Input<Zab>;
export type ZabEffect = Effect<Zab>;
