import type { Plain } from "../plain/plain.ts";
import type { Candidate, Entry, Group, OpNumber, View } from "./types.ts";

/** Each message contains the name of its cluster and the sender's view. */
export type Header = { readonly cluster: string; readonly view: View };

/** New operations, numbered from `after` + 1 on. Everything up to `commitNumber` is committed. */
export type Prepare = Header & {
  readonly type: "prepare";
  readonly after: OpNumber;
  readonly commands: readonly Plain[];
  readonly commitNumber: OpNumber;
};
/**
 * The sender has everything up to `opNumber` on its disk; 0 if it is not normal in this view yet. `round` is that of the `commit`
 * that it answers, or 0.
 */
export type PrepareOk = Header & { readonly type: "prepareOk"; readonly opNumber: OpNumber; readonly round: number };
/**
 * Everything up to `commitNumber` is committed, and the primary's log ends with `opNumber`. The receiver answers, unless `round`
 * is 0. Rounds for reads are not heartbeats, since there can be thousands a second. If `isLost`, earlier messages may have been lost, so
 * the receiver asks for what it lacks at once.
 */
export type Commit = Header & {
  readonly type: "commit";
  readonly opNumber: OpNumber;
  readonly commitNumber: OpNumber;
  readonly round: number;
  readonly isHeartbeat: boolean;
  readonly isLost: boolean;
};

/** Asks whether the receiver misses its primary too. Binds no node. */
export type Poll = Header & { readonly type: "poll" };
/** The sender does. */
export type Agree = Header & { readonly type: "agree" };

/** The sender has left all earlier views for this one, and the receiver does so too. */
export type StartViewChange = Header & { readonly type: "startViewChange" };
/** The same, to the primary of the new view, with what it has to know about the sender's log. */
export type DoViewChange = Header & { readonly type: "doViewChange" } & Omit<Candidate, "node">;
/** The view begins with the log that ends with `opNumber`, an entry of the view `opView`. */
export type StartView = Header & {
  readonly type: "startView";
  readonly opNumber: OpNumber;
  readonly opView: View;
  readonly commitNumber: OpNumber;
};

/** Asks for the log after `after`. The sender has the first `chunks` chunks of the snapshot that ends at `snapshot`, 0 if of none. */
export type GetState = Header & {
  readonly type: "getState";
  readonly after: OpNumber;
  readonly snapshot: OpNumber;
  readonly chunks: number;
};
/** The log after `after`, or its beginning: the sender's log ends with `opNumber`. For an earlier epoch, see `asPartOfLog`. */
export type NewState = Header & {
  readonly type: "newState";
  readonly after: OpNumber;
  readonly entries: readonly Entry[];
  readonly opNumber: OpNumber;
  readonly commitNumber: OpNumber;
};
/**
 * The chunk number `chunk` of `count` of a snapshot, which replaces the log up to `index`, an entry of the view `indexView`. The
 * receiver asks for more after the one that `isLast` of those sent together.
 */
export type NewSnapshot = Header & {
  readonly type: "newSnapshot";
  readonly index: OpNumber;
  readonly indexView: View;
  readonly group: Group;
  readonly chunk: number;
  readonly count: number;
  readonly data: Plain;
  readonly isLast: boolean;
  /** The number of the sender's disk. Missing for 0. */
  readonly disk?: number;
};

/** The sender has lost its disk. The number of its new one is the nonce. */
export type Recovery = Header & { readonly type: "recovery"; readonly disk: number };
/** The sender is normal in this view, and knows these disks. */
export type RecoveryResponse = Header & {
  readonly type: "recoveryResponse";
  readonly disk: number;
  readonly disks: readonly number[];
};

/** The sender has the log with which this epoch began. A receiver in an earlier one asks it for that. */
export type StartEpoch = Header & { readonly type: "startEpoch" };

/** A backup asks its primary for the index of a read. */
export type ReadIndex = Header & { readonly type: "readIndex"; readonly id: Plain };
export type ReadIndexReply = Header & { readonly type: "readIndexReply"; readonly id: Plain; readonly index: OpNumber };

export type Message =
  | Prepare
  | PrepareOk
  | Commit
  | Poll
  | Agree
  | StartViewChange
  | DoViewChange
  | StartView
  | GetState
  | NewState
  | NewSnapshot
  | Recovery
  | RecoveryResponse
  | StartEpoch
  | ReadIndex
  | ReadIndexReply;

type WithoutHeader<M> = M extends Message ? Omit<M, keyof Header> : never;

/** A message without the header. */
export type MessageBody = WithoutHeader<Message>;
