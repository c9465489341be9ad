import type { Plain } from "../plain/plain.ts";
import type { Ballot } from "./ballot.ts";
import type { Entry, Group, Proposal, Slot } from "./types.ts";

/** Each message contains the name of its cluster and a ballot: that of the leader or candidate which it comes from or goes to. */
export type Header = { readonly cluster: string; readonly ballot: Ballot };

/** Asks whether the receiver misses its leader too. The ballot is the highest that the sender has promised. */
export type Poll = Header & { readonly type: "poll" };
/** The sender does. The ballot is the highest that it has promised. */
export type Agree = Header & { readonly type: "agree" };

/**
 * Phase 1a, for all slots after `after`: asks for a promise to accept nothing below the ballot, and for the accepted proposals. With
 * `GOES_ON` of `long-phase.ts` as `after`, it only asks the acceptor to wait.
 */
export type Prepare = Header & { readonly type: "prepare"; readonly after: Slot };
/**
 * Phase 1b: the promise, with the first accepted proposals after `after`. The sender's last one is in the slot `last`; the
 * candidate asks for those that are missing. Everything up to `chosen` is known there as chosen.
 */
export type PromiseMessage = Header & {
  readonly type: "promise";
  readonly after: Slot;
  readonly entries: readonly Entry[];
  readonly last: Slot;
  readonly chosen: Slot;
};

/** Phase 2a, for the slots after `after`. Everything up to `chosen` is chosen, as in `learn`. */
export type Accept = Header & {
  readonly type: "accept";
  readonly after: Slot;
  readonly proposals: readonly Proposal[];
  readonly chosen: Slot;
};
/**
 * Phase 2b: the proposals after the slot `after` up to `last` are on the sender's disk. If nothing before is missing, `after` is 0, so
 * that this also stands for earlier answers, which may be lost.
 */
export type Accepted = Header & { readonly type: "accepted"; readonly after: Slot; readonly last: Slot };
/** Everything up to `chosen` is chosen. So a proposal of this ballot in such a slot has the chosen value. */
export type Learn = Header & { readonly type: "learn"; readonly chosen: Slot };

/** The same, to be answered. */
export type Heartbeat = Header & { readonly type: "heartbeat"; readonly chosen: Slot; readonly round: number };
/** The sender still follows the leader. Everything up to `held` is on its disk, accepted at this ballot or chosen. */
export type HeartbeatReply = Header & {
  readonly type: "heartbeatReply";
  readonly held: Slot;
  readonly round: number;
};

/** The chunk number `chunk` of `count` of the leader's snapshot, which replaces the slots up to `index`. */
export type Install = Header & {
  readonly type: "install";
  readonly index: Slot;
  readonly chunk: number;
  readonly count: number;
  readonly data: Plain;
};
/** The next chunk that the sender needs of this snapshot. If that is the number of chunks, it needs no more. */
export type Wanted = Header & { readonly type: "wanted"; readonly index: Slot; readonly chunk: number };

/** The leader asks the receiver to take over. */
export type TakeOver = Header & { readonly type: "takeOver" };
/** The sender has promised the message's ballot, and so has refused a message of the receiver. */
export type Superseded = Header & { readonly type: "superseded" };

/** The sender is in this epoch. A receiver in an earlier one asks it for what it lacks. */
export type StartEpoch = Header & { readonly type: "startEpoch" };
/**
 * The sender is in an earlier epoch, or lacks compacted slots, and asks for the chosen slots after `after`. It has the first `chunks` chunks
 * of the snapshot that ends at `snapshot`, 0 if of none.
 */
export type GetChosen = Header & {
  readonly type: "getChosen";
  readonly after: Slot;
  readonly snapshot: Slot;
  readonly chunks: number;
};
/** The first chosen slots after `after`. */
export type ChosenSlots = Header & {
  readonly type: "chosenSlots";
  readonly after: Slot;
  readonly entries: readonly Proposal[];
};
/**
 * The chunk number `chunk` of `count` of a snapshot, which replaces the slots up to `index`. `group` has the members there. The receiver
 * asks for more after the one that `isLast` of those sent together.
 */
export type ChosenSnapshot = Header & {
  readonly type: "chosenSnapshot";
  readonly index: Slot;
  readonly group: Group;
  readonly chunk: number;
  readonly count: number;
  readonly data: Plain;
  readonly isLast: boolean;
};

/** A follower asks its leader for the index of a read. */
export type ReadIndex = Header & { readonly type: "readIndex"; readonly id: Plain };
export type ReadIndexReply = Header & { readonly type: "readIndexReply"; readonly id: Plain; readonly index: Slot };

export type Message =
  | Poll
  | Agree
  | Prepare
  | PromiseMessage
  | Accept
  | Accepted
  | Learn
  | Heartbeat
  | HeartbeatReply
  | Install
  | Wanted
  | TakeOver
  | Superseded
  | StartEpoch
  | GetChosen
  | ChosenSlots
  | ChosenSnapshot
  | ReadIndex
  | ReadIndexReply;

type WithoutHeader<M> = M extends Message ? Omit<M, keyof Header> : never;

/** A message without the header. */
export type MessageBody = WithoutHeader<Message>;
