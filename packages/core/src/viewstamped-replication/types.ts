import type { FlowLimits, KnownRead, LeaderReads } from "../leader-log/index.ts";
import type { Log, ReceivedChunks } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Effect, Input, NodeId, Send, Signature, State, Step } from "../protocol.ts";
import type { Broadcast, Compact, Deliver, Read, Readable, Refused, Restore } from "../total-order/index.ts";
import type { Message } from "./messages.ts";

/** Each view has one primary, which follows from its number. A new cluster is in view 0, which has none. */
export type View = number;

/** The position of an operation in the order. The first one has the number 1. */
export type OpNumber = number;

/** An operation, with the view whose primary has given it its number. Both numbers together are its viewstamp. */
export type Entry = Command | Reconfiguration;
export type Command = { readonly type: "command"; readonly view: View; readonly command: Plain };
/** The last operation of an epoch. `nodes` are the group of the next one. */
export type Reconfiguration = {
  readonly type: "configuration";
  readonly view: View;
  readonly nodes: readonly NodeId[];
};

/** The nodes of an epoch in alphabetical order. It begins after the operation `start`. */
export type Group = { readonly epoch: number; readonly start: OpNumber; readonly nodes: readonly NodeId[] };

/** Replaces the log up to `index`, whose entry is of the view `view`. `group` is that of the epoch there. The chunks are not interpreted. */
export type Snapshot = {
  readonly index: OpNumber;
  readonly view: View;
  readonly group: Group;
  readonly chunks: readonly Plain[];
};

export type Durable = {
  /** The latest view that this node has entered. It takes nothing from earlier ones. */
  readonly view: View;
  /** The latest view in which its status was normal. If that is `view`, it is normal now. */
  readonly lastNormal: View;
  /** Everything up to here is committed. More may be known in memory. */
  readonly commitNumber: OpNumber;
  readonly log: Log<Entry>;
  readonly snapshot: Snapshot | null;
  /** The groups since the snapshot. The last one is that of the present epoch. */
  readonly groups: readonly Group[];
  /** The number of each node's disk, as far as this node knows, in the order of the present group. See `VrOptions`. */
  readonly disks: readonly number[];
  /** Whether an earlier disk was lost, and this node has not got its state back yet. */
  readonly isRecovering: boolean;
};

/** This node follows the primary of its view. */
export type Backup = {
  readonly type: "backup";
  /** Whether that primary has been heard from lately. */
  readonly isLed: boolean;
  /** The heartbeats since this node has got anything, though it lacks operations. */
  readonly waited: number;
};

/** This node misses its primary, and asks the others whether they do too. `highest` is the latest view that they name. */
export type Polling = { readonly type: "polling"; readonly agreed: readonly NodeId[]; readonly highest: View };

/** The log of one node, as its `doViewChange` describes it: the view in which it was last normal, and the last entry. */
export type Candidate = {
  readonly node: NodeId;
  readonly lastNormal: View;
  readonly opNumber: OpNumber;
  readonly opView: View;
  readonly disks: readonly number[];
};

/** The view has no primary yet. The node that will be it collects the others' logs. */
export type Changing = { readonly type: "changing"; readonly received: readonly Candidate[] };

/** This node has the log with which its view begins, and leads as soon as that is on its disk. */
export type Starting = { readonly type: "starting" };

/** The primary's data about one backup. */
export type Progress = {
  readonly node: NodeId;
  /** The backup has everything up to here on its disk, and is normal in this view. 0 if it is not. */
  readonly match: OpNumber;
  /** The last operation that was sent to it. */
  readonly sent: OpNumber;
  /** The last operation of each `prepare` without an answer. */
  readonly inflight: readonly OpNumber[];
  /** The latest round that it has answered, see `Primary`. */
  readonly round: number;
  /** The heartbeats since its last answer, up to `silentHeartbeats`. */
  readonly silent: number;
  /** The snapshot that it is getting. It stays the same, even if the primary compacts its log again. */
  readonly snapshot: Snapshot | null;
  /** Only with `partsInflightMax`, once it has asked for operations. */
  readonly parts?: Parts;
};

/**
 * The `newState` messages under way to a backup. The phases:
 *
 * - first: one part, since after a broken connection the same question comes several times
 * - more: a part has arrived. Several are under way, and `prepare` waits
 * - last: the last part has reached the end of the log, and `prepare` goes on
 */
export type Parts = {
  readonly phase: "first" | "more" | "last";
  /** The operation after which the backup has last asked. */
  readonly after: OpNumber;
  /** The last operation of each part. */
  readonly ends: readonly OpNumber[];
  /** The heartbeats since a part has arrived, up to `silentHeartbeats`. */
  readonly waited: number;
};

/** The next messages to a backup, and the primary's data about it afterwards. */
export type Sending = { readonly progress: Progress; readonly messages: readonly Send<ViewstampedReplication>[] };

export type Primary = {
  readonly type: "primary";
  /** The last operation of the log with which the view began. Once that is committed, the primary knows all that was before. */
  readonly beginning: OpNumber;
  /** The last operation on its own disk. */
  readonly persisted: OpNumber;
  /** One for each other node, in the order of the configuration. */
  readonly progress: readonly Progress[];
  /** The number of rounds of heartbeats. */
  readonly round: number;
  readonly reads: LeaderReads;
  /** The node that is to take over, or null. */
  readonly transfer: NodeId | null;
};

/** This node has lost its disk, and takes part in nothing. `responses` has the view of each node that has answered. */
export type Recovering = {
  readonly type: "recovering";
  readonly responses: readonly { readonly node: NodeId; readonly view: View }[];
};

/**
 * This node is not in the group of the present epoch: it joins, or was replaced. `started` are the nodes of the group that have the log
 * with which the epoch began. Until they are a majority, they need this node.
 */
export type Outside = { readonly type: "outside"; readonly started: readonly NodeId[]; readonly isNeeded: boolean };

export type Role = Backup | Polling | Changing | Starting | Primary | Recovering | Outside;

/** This node has asked `from` for its log. */
export type Transfer = {
  readonly from: NodeId;
  /** Both logs are equal up to here. */
  readonly agreed: OpNumber;
  /** The received part of a snapshot. `disk` is that of its messages. */
  readonly incoming: (ReceivedChunks & { readonly index: OpNumber; readonly disk?: number }) | null;
  /** In a recovery: the heartbeats since this node has asked, or got a part. Missing for 0. */
  readonly waited?: number;
};

/** Others are in a later epoch, and this node has asked `from` for what was committed since. */
export type Behind = {
  readonly from: NodeId;
  /** The heartbeats since this node has asked. */
  readonly waited: number;
  /** The polls of other nodes since the last message of `from`. Missing for 0. */
  readonly polls?: number;
  readonly incoming: Transfer["incoming"];
};

export type Volatile = {
  /** Everything up to here is committed, and has been delivered. */
  readonly commitNumber: OpNumber;
  readonly role: Role;
  readonly transfer: Transfer | null;
  readonly behind: Behind | null;
  /** Reads with a known index that has not been delivered here yet. */
  readonly reads: readonly KnownRead[];
};

/** Asks the primary to let the node `to` take over. */
export type TransferLeadership = { readonly type: "transferLeadership"; readonly to: NodeId };
/** Replaces the group by `nodes`. New ones start with an empty disk and no nodes in their configuration. */
export type Reconfigure = { readonly type: "reconfigure"; readonly nodes: readonly NodeId[] };
/** The transport reports that messages to `node` may have been lost, as soon as messages can arrive again. No answer. */
export type ReportLoss = { readonly type: "reportLoss"; readonly node: NodeId };

export type Request = Broadcast | Read | Compact | TransferLeadership | Reconfigure | ReportLoss;

/**
 * Why a request was refused.
 *
 * - notLeader: ask the primary, if one is named
 * - leadershipLost: there is a later view, or will be
 * - transferring: another node is about to take over; retry
 * - reconfiguring: the group is about to change; retry
 * - emptyGroup: a group has at least one node
 * - quorumBehind: at least half of the next group does not answer; retry, or name other nodes
 * - tooManyUncommitted: too many operations are not committed yet; retry
 * - targetIsLeader: the node is the primary already
 * - targetNotMember: the node is not in the cluster
 * - notDelivered: only delivered operations can be compacted
 * - alreadyCompacted: the log begins after that index
 * - emptySnapshot: a snapshot has at least one chunk
 */
export type RefusalReason =
  | "notLeader"
  | "leadershipLost"
  | "transferring"
  | "reconfiguring"
  | "emptyGroup"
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
 * - silence: runs at all nodes but the primary, and is several heartbeats long. It limits how long a node waits for its primary,
 *   and how long a view change may take
 * - heartbeat: runs at the primary, in a view change, in a recovery, and at a replaced node that is still needed. It repeats what may
 *   have been lost
 * - transfer: runs until another node has taken over, and limits how long the primary waits for it
 */
export type Timer = "silence" | "heartbeat" | "transfer";

/** The configuration of a node. Created by `vrConfig`, whose options explain the fields. */
export type Config = FlowLimits & {
  readonly self: NodeId;
  readonly cluster: string;
  readonly nodes: readonly NodeId[];
  readonly polls: boolean;
  readonly resendAfterHeartbeats: number;
  readonly silentHeartbeats: number;
  readonly disk: number;
  readonly partsInflightMax?: number;
};

/** Total order broadcast by Viewstamped Replication Revisited. */
export interface ViewstampedReplication extends Signature {
  readonly config: Config;
  readonly durable: Durable;
  readonly volatile: Volatile;
  readonly message: Message;
  readonly timer: Timer;
  readonly request: Request;
  readonly output: Output;
}

export type VrState = State<ViewstampedReplication>;
export type VrStep = Step<ViewstampedReplication>;
export type VrInput = Input<ViewstampedReplication>;
export type VrEffect = Effect<ViewstampedReplication>;
