/** The information about a protocol that a node needs to run it, besides the protocol itself. */

import type { Deliver, NodeId, Plain, RequestBeyond, Signature, State, TotalOrderProtocol } from "@quorate/core";
import type { TimerLengths } from "../shell/timers.ts";
import type { Checkpoint, Layout } from "../storage/index.ts";

/** The operator's settings for the protocol. Times are in milliseconds. */
export type ProtocolSetup = {
  readonly self: NodeId;
  readonly cluster: string;
  /** The first members of a new cluster. Empty if this node joins an existing one. */
  readonly voters: readonly NodeId[];
  /**
   * Whether a member that misses its leader asks the others before it tries to replace it, so that a member with a broken link
   * does not interrupt them.
   */
  readonly asksBeforeElection: boolean;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** The maximum number of commands in a message, by the limits of the transport. */
  readonly commandsPerMessageMax: number;
  /** Their maximum total size, by core's `sizeOf`. The log may contain larger commands than are accepted today. */
  readonly bytesPerMessageMax: number;
};

/** The part of a node's state that the surroundings use. */
export type ProtocolView = {
  /** Null if no leader is known. */
  readonly leader: NodeId | null;
  /** The term, view, ballot or epoch. A leader that restarts must lead in a new one, or an expiry from before could end a renewed lease. */
  readonly term: number;
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Whether the latest membership is committed, and not in transition. */
  readonly isSettled: boolean;
};

/** A leader's knowledge about another member. `match` is the index up to which that member certainly has the order. */
export type Follower = { readonly node: NodeId; readonly match: number; readonly isActive: boolean };

/** Numbered values that wait in line: those after the number `done`, up to and including `last`. */
export type Waiting = {
  readonly done: number;
  readonly last: number;
  readonly between: (after: number, through: number) => readonly Plain[];
};

/** What a member has accepted and is not in its log yet, and the number of such values that it has from the others. */
export type Unlogged = Waiting & { readonly ofOthers: number };

/**
 * Why the protocol does not carry out a request of an operator, or of the member itself.
 *
 * - membership: the change has to be requested again. If `learnersFirst`, new voters have to follow the leader as learners
 *   before they get their votes
 * - transfer: leadership stays, or has gone elsewhere. If `isTargetWrong`, it can never go to that member
 */
export type Refusal =
  | { readonly type: "membership"; readonly learnersFirst: boolean }
  | { readonly type: "transfer"; readonly isTargetWrong: boolean };

/** Ballots that only end once whole values have arrived. They need help on a slow line: see `SlowBallots`. */
export type Ballots<S extends Signature> = {
  /** The timer that gives a ballot up, and begins the next one. */
  readonly timer: S["timer"];
  /** How often it fires although a long message is on its way. Members with fast lines may find a quorum without that message. */
  readonly triesFirst: number;
  /** Whether a message may be long, and is sent again by timers until it has had its effect. */
  readonly isRepeated: (message: S["message"]) => boolean;
  /** Whether such a message is dropped while an earlier one is on its way to the same member. */
  readonly waitsFor: (message: S["message"], earlier: S["message"]) => boolean;
  /** From this size on such a message is long. It then costs a ping, which shows when it has arrived. */
  readonly longBytes: number;
  /** Whether some members neither send nor get the long messages of a ballot, and have to be told of them. */
  readonly hasBystanders: boolean;
};

/** The timers that depose a leader, if each new one has to send all undecided values again: see `QueuedHeartbeats`. */
export type Takeover<S extends Signature> = {
  /** If this timer would now make a leader give up before these values are decided: the voters that don't answer. Otherwise none. */
  readonly givesUpFor: (
    timer: S["timer"],
    state: State<S>,
    setup: Pick<ProtocolSetup, "heartbeatMs" | "electionMs">,
  ) => readonly NodeId[];
  /** Whether this timer would now make a follower look for another leader, while it has undecided values of an earlier one. */
  readonly missesLeader: (timer: S["timer"], state: State<S>) => boolean;
};

/** A protocol that a node can run. */
export type Runnable<S extends Signature> = {
  readonly name: string;
  readonly protocol: TotalOrderProtocol<S>;
  config(setup: ProtocolSetup): S["config"];
  timers(setup: ProtocolSetup): TimerLengths<S["timer"]>;
  /** Whether this timer would now drop the received part of a snapshot: see `server/stalled-snapshot.ts`. */
  readonly dropsChunks?: (timer: S["timer"], state: State<S>) => boolean;
  /** Whether a member that misses its leader helps to elect another one even before that timer has fired. */
  readonly votesBeforeTimer?: boolean;
  /**
   * The timer with which a member waits for a leader after its start, before it asks the others for an election. Missing if the
   * protocol does not wait.
   */
  readonly firstWait?: S["timer"];
  /** Whether timers give an election up, and so have to slow down if it needs more time: see `server/failed-elections.ts`. */
  readonly stretchesTimers?: true;
  readonly layout: Layout<S["durable"]>;
  /** True if every member can give commands to the protocol. Otherwise only the leader can, and gets them from the others. */
  readonly acceptsAnywhere?: true;
  /** True if each read is an entry of the log. */
  readonly logsReads?: true;
  /** Whether a message is one of many that should arrive in the order of sending. Others may overtake each other. */
  isInOrder(message: S["message"]): boolean;
  /** Whether a message brings entries for the log. Such messages wait while this member is far behind with applying. */
  hasEntries(message: S["message"]): boolean;
  /** Missing if the protocol elects a leader by short messages alone. */
  readonly ballots?: Ballots<S>;
  /** Missing if a new leader only sends what the others lack. */
  readonly takeover?: Takeover<S>;
  /** Whether the protocol would drop a message now, but can use it soon. Without this function, none is early. */
  isEarly?(message: S["message"], state: State<S>): boolean;
  /**
   * Whether two messages are answers with the same content, so that one of them is enough. Without this function, every answer is
   * sent.
   */
  repeats?(message: S["message"], earlier: S["message"]): boolean;
  /** A peer's message in the right type, or null if it is invalid. The protocol itself refuses impossible numbers. */
  readMessage(value: Plain): S["message"] | null;
  view(config: S["config"], state: State<S>): ProtocolView;
  /** A leader's knowledge about the others, or null if this node does not lead. */
  followers(config: S["config"], state: State<S>): readonly Follower[] | null;
  /** Any node's knowledge about the others, if they may ask any node for what they lack. Otherwise they get it from the leader. */
  peers?(config: S["config"], state: State<S>): readonly Follower[];
  /**
   * Whether a member's log keeps all entries up to `match` as long as the term lasts. If it lacks some, its disk has lost them.
   */
  readonly keepsAcknowledged?: true;
  /** Null or missing unless this member leads again after a start, without an election. */
  resumption?(self: NodeId, durable: S["durable"]): Resumption | null;
  /** The commands in the log, committed or not. */
  logged(durable: S["durable"]): readonly Plain[];
  /** Missing if accepted commands enter the log at once. */
  unlogged?(config: S["config"], state: State<S>): Unlogged;
  /** The snapshot that replaces the beginning of the log. Null if there is none. */
  snapshot(durable: S["durable"]): Checkpoint | null;
  /**
   * The commands that the protocol will deliver for the entries after the index `after` up to and including `through`, once
   * these are committed.
   */
  deliveries(durable: S["durable"], after: number, through: number): readonly Deliver[];
  /** The message with its snapshot chunk replaced by `of(chunk)`; the same message if it has no chunk. */
  withChunk(message: S["message"], of: (chunk: Plain) => Plain): S["message"];
  /**
   * The durable state of a node whose cluster of `members` begins with `chunks`, a state machine's snapshot, after `term`. It is
   * the same at all members.
   */
  restored(chunks: readonly Plain[], term: number, members: readonly NodeId[]): S["durable"];
  /** The member that begins with an entry of the first term without asking the others. It could be taken for a restored snapshot. */
  readonly firstLeader?: (voters: readonly NodeId[]) => NodeId | null;
  /** The meaning of a refusal of the protocol's own requests. Null if nothing has to follow from it. */
  refusal(request: RequestBeyond<S>["type"], reason: string): Refusal | null;
  /** Null if the protocol can't transfer leadership. */
  readonly transferLeadership: ((to: NodeId) => RequestBeyond<S>) | null;
  /** An operator's request to replace a lost leader. Null if the protocol does so by itself. */
  readonly failover: RequestBeyond<S> | null;
  /** The request that reports possibly lost messages to a member. */
  readonly reportLoss: (to: NodeId) => RequestBeyond<S>;
  /** True if members can change, but none can follow the leader without a vote. */
  readonly hasNoLearners?: true;
  /** Null if the protocol's members never change. */
  readonly changeMembership: ((voters: readonly NodeId[], learners: readonly NodeId[]) => RequestBeyond<S>) | null;
};

/** The chunks of a snapshot in a message. */
export function chunksIn<S extends Signature>(runnable: Runnable<S>, message: S["message"]): readonly Plain[] {
  const chunks: Plain[] = [];
  runnable.withChunk(message, (chunk) => chunks.push(chunk));
  return chunks;
}

/** Any runnable protocol, for code that works with all of them. */
export type AnyRunnable = <R>(use: <S extends Signature>(runnable: Runnable<S>) => R) => R;

export function anyOf<S extends Signature>(runnable: Runnable<S>): AnyRunnable {
  return (use) => use(runnable);
}

/** The disk of a leader that goes on after a start. */
export type Resumption = {
  readonly lastIndex: number;
  /** The first term that others can begin without this member. Its log has all that was committed in earlier ones. */
  readonly replacedIn: number;
};
