import type { FlowLimits, FlowOptions, KnownRead, LeaderReads } from "../leader-log/index.ts";
import type { Log, ReceivedChunks } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Effect, Input, NodeId, Signature, State, Step } from "../protocol.ts";
import type { Broadcast, Compact, Deliver, Read, Readable, Refused, Restore } from "../total-order/index.ts";
import type { RaftMessage } from "./messages.ts";

export type { LeaderReads, WaitingRead } from "../leader-log/index.ts";

/** A term as in the paper, section 5.1: a positive integer, or 0 before the first. */
export type Term = number;

/** The index of an entry in the log. The first entry has the index 1. */
export type Index = number;

/**
 * The voters and learners: lists of distinct names in the order of their code units. If `outgoing` is not empty, the
 * configuration is joint: dissertation, section 4.3, C_old,new, with C_new in `voters` and C_old in `outgoing`.
 */
export type RaftConfiguration = {
  readonly voters: readonly NodeId[];
  readonly outgoing: readonly NodeId[];
  /** Nodes that receive entries but have no vote: dissertation, section 4.2.1. */
  readonly learners: readonly NodeId[];
  /** The nodes of `outgoing` that become learners when the joint configuration is left. */
  readonly learnersNext: readonly NodeId[];
};

/** An entry of the log. A leader starts its term with a no-op: dissertation, section 6.4. */
export type RaftEntry =
  | { readonly type: "noop"; readonly term: Term }
  | { readonly type: "command"; readonly term: Term; readonly command: Plain }
  | { readonly type: "configuration"; readonly term: Term; readonly configuration: RaftConfiguration };

/** Replaces the log up to `index`: the paper, section 7. Raft does not interpret the chunks. */
export type RaftSnapshot = {
  readonly index: Index;
  readonly term: Term;
  /** The latest configuration up to `index`. Null if it is still the first one, which is not in the log. */
  readonly configuration: RaftConfiguration | null;
  /** The state machine's snapshot, in chunks that each fit into a message. There is at least one. */
  readonly chunks: readonly Plain[];
};

/** "Persistent state on all servers" of Figure 2. The log begins after the snapshot. */
export type RaftDurable = {
  readonly term: Term;
  readonly votedFor: NodeId | null;
  readonly log: Log<RaftEntry>;
  readonly snapshot: RaftSnapshot | null;
};

/** A configuration of the log, with the index of its entry. */
export type ConfigurationAt = { readonly index: Index; readonly configuration: RaftConfiguration };

/** The received part of a snapshot from the leader. */
export type IncomingSnapshot = ReceivedChunks & { readonly index: Index; readonly term: Term };

/**
 * The leader's data about one follower or learner: "volatile state on leaders" of Figure 2, and the flow of messages.
 *
 * - probe: the leader searches for the last index at which the logs agree, one message at a time. `sent` is the last index of
 *   the unanswered message, or null if there is none.
 * - replicate: the logs agree up to `match`, and entries are sent without waiting for answers. `inflight` has the last index of
 *   each unanswered message. `isOneAtATime` is set after messages were lost or have overtaken each other, until all messages in
 *   flight are answered.
 * - snapshot: the follower lacks entries that the leader has compacted. The leader sends `snapshot` to the end, even if it has
 *   a newer one in the meantime. `chunk` is the next one that the follower needs, and `ahead` is the number of later ones in
 *   flight.
 */
export type Progress = ProgressBase &
  (
    | { readonly type: "probe"; readonly next: Index; readonly sent: Index | null }
    | {
        readonly type: "replicate";
        readonly next: Index;
        readonly inflight: readonly Index[];
        readonly isOneAtATime: boolean;
      }
    | { readonly type: "snapshot"; readonly snapshot: RaftSnapshot; readonly chunk: number; readonly ahead: number }
  );

type ProgressBase = {
  readonly node: NodeId;
  /** The highest index up to which the follower's disk is known to have the same entries as the leader's log. */
  readonly match: Index;
  /** The latest round that it has acknowledged in this term, see `Leader`. */
  readonly round: number;
  /** Whether it has answered since the leader last checked its quorum. Always true if the leader does not check. */
  readonly isActive: boolean;
  /** The number of heartbeats since the oldest unanswered message was sent, or since the last answer. */
  readonly unansweredHeartbeats: number;
};

/**
 * The leader's lease: dissertation, section 6.4.1. Times are in ticks.
 *
 * `left` is the remaining time of the lease. `measuring` is the round that is to renew it, with the ticks since it was sent.
 */
export type Lease = {
  readonly left: number;
  readonly measuring: { readonly round: number; readonly age: number } | null;
};

export type Follower = {
  readonly type: "follower";
  /** The leader of this term, once it has sent a message, until the election timer fires. */
  readonly leader: NodeId | null;
  readonly incoming: IncomingSnapshot | null;
  /** The index up to which the log is known to equal that of this term's leader. */
  readonly verified: Index;
  /** The highest commit index received from this term's leader. Entries up to it may still be missing here. */
  readonly leaderCommit: Index;
};
/** A node that asks whether it would be elected: dissertation, section 9.6. */
export type PreCandidate = { readonly type: "preCandidate"; readonly granted: readonly NodeId[] };
export type Candidate = { readonly type: "candidate"; readonly granted: readonly NodeId[] };
export type Leader = {
  readonly type: "leader";
  /** The leader's own match index: the last entry of its log on its own disk. */
  readonly persisted: Index;
  /** One for each other member of the configuration, ordered by name. */
  readonly progress: readonly Progress[];
  /** The number of rounds of heartbeats. Reads and leases rely on their acknowledgements. */
  readonly round: number;
  readonly reads: LeaderReads;
  /** Null if leases are off, or have ended for this term. */
  readonly lease: Lease | null;
  /** The ticks since the leader last checked its quorum. */
  readonly ticks: number;
  /** The target of the current transfer of leadership, or null. */
  readonly transfer: NodeId | null;
};
export type RaftRole = Follower | PreCandidate | Candidate | Leader;

/** "Volatile state on all servers" of Figure 2. Everything up to `commitIndex` has been delivered. */
export type RaftVolatile = {
  readonly commitIndex: Index;
  /** The configurations in the log, the newest last. They are derived from the log, so that steps need not search it. */
  readonly configurations: readonly ConfigurationAt[];
  readonly role: RaftRole;
  /** Reads with a known index that has not been delivered here yet, in the order of arrival. */
  readonly reads: readonly KnownRead[];
  /** The ticks since the last message from a leader, up to the length of an election. Always 0 if `checkQuorum` is off. */
  readonly quietTicks: number;
};

/** Asks for a change to these voters and learners: dissertation, chapter 4. The lists can have any order. */
export type ChangeMembership = {
  readonly type: "changeMembership";
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
};
/** Asks for a transfer of leadership to the node `to`: dissertation, section 3.10. */
export type TransferLeadership = { readonly type: "transferLeadership"; readonly to: NodeId };
/**
 * The transport reports that messages to `node` may have been lost, because a connection broke or its queue was full. It does
 * so as soon as messages can arrive again. There is no answer.
 */
export type ReportLoss = { readonly type: "reportLoss"; readonly node: NodeId };

export type RaftRequest = Broadcast | Read | Compact | ChangeMembership | TransferLeadership | ReportLoss;

/**
 * Why a request was refused.
 *
 * - notLeader: ask the leader, if one is named
 * - leadershipLost: the leader stepped down before the read was confirmed
 * - transferring: leadership is being transferred; retry
 * - tooManyUncommitted: too many entries are not committed; retry
 * - termNotCommitted: the leader has not committed an entry of its own term yet; retry
 * - changeUnderWay: another change of the membership is in progress; retry
 * - invalidMembership: no voters, or a name occurs twice
 * - sameMembership: the membership would not change
 * - learnerBehind: a learner that would become a voter lacks too many committed entries, or does not answer
 * - quorumBehind: no quorum of the requested voters follows the leader's log, according to their answers; retry later
 * - targetNotVoter: leadership can only be transferred to a voter
 * - targetIsLeader: the node already leads
 * - notDelivered: only delivered entries can be compacted
 * - alreadyCompacted: the log begins after that index
 * - emptySnapshot: a snapshot has at least one chunk
 */
export type RaftRefusalReason =
  | "notLeader"
  | "leadershipLost"
  | "transferring"
  | "tooManyUncommitted"
  | "termNotCommitted"
  | "changeUnderWay"
  | "invalidMembership"
  | "sameMembership"
  | "learnerBehind"
  | "quorumBehind"
  | "targetNotVoter"
  | "targetIsLeader"
  | "notDelivered"
  | "alreadyCompacted"
  | "emptySnapshot";

/** `request` was not carried out, and will not be. */
export type RaftRefused = Refused<RaftRequest> & { readonly reason: RaftRefusalReason };

export type RaftOutput = Deliver | Restore | Readable | RaftRefused;

/**
 * The timers.
 *
 * - election: runs unless the node leads. Its length is random, so that simultaneous candidates are rare: section 5.2.
 * - heartbeat: runs while the node leads, and is much shorter.
 * - transfer: runs during a transfer of leadership, and is about as long as an election.
 * - tick: always runs if `checkQuorum` is configured, with the same length on all nodes.
 */
export type RaftTimer = "election" | "heartbeat" | "transfer" | "tick";

/**
 * The configuration of a node. Created by `raftConfig`, whose options explain the fields. The first release's configurations,
 * which programs may have stored, lack the optional fields: these have the defaults of the options.
 */
export type RaftConfig = Omit<FlowLimits, LaterLimit> & {
  readonly self: NodeId;
  readonly cluster: string;
  readonly bootstrap: RaftConfiguration;
  readonly preVote: boolean;
  readonly checkQuorum: { readonly electionTicks: number } | null;
  readonly reads: { readonly type: "index" } | { readonly type: "lease"; readonly leaseTicks: number };
  readonly resendAfterHeartbeats?: number;
} & Pick<FlowOptions, LaterLimit>;

type LaterLimit = "bytesPerMessageMax" | "chunksInflightMax" | "chunkBytesInflightMax";

/** Raft. Ongaro, "Consensus: Bridging Theory and Practice" (2014). */
export interface Raft extends Signature {
  readonly config: RaftConfig;
  readonly durable: RaftDurable;
  readonly volatile: RaftVolatile;
  readonly message: RaftMessage;
  readonly timer: RaftTimer;
  readonly request: RaftRequest;
  readonly output: RaftOutput;
}

export type RaftState = State<Raft>;
export type RaftStep = Step<Raft>;
export type RaftInput = Input<Raft>;
export type RaftEffect = Effect<Raft>;
