/** The interface between the client API in `api/`, which implements etcd's gRPC, and the member in `server/`. */

import type { NodeId } from "@quorate/core";
import type { Bytes, ClientCommand, LeaseId, Member, MemberId, StoreError, StoreResult } from "../store/types.ts";
import type { StoreState } from "../store/state.ts";

/**
 * Why a member can't carry out a request. The API converts these to etcd's errors.
 *
 * - noLeader: no leader is known
 * - leaderChanged: the leader was lost in the meantime; it is unknown whether the command will be applied
 * - timeout: no answer in time; it is unknown whether the command will be applied
 * - notLeader: only the leader can do this, and this member does not lead; or a change of the members lacks this leader's permission
 * - badTransferee: leadership can't be transferred to that member
 * - transfereeAway: the same, but only until that member is connected to the leader again
 * - tooManyRequests: too many requests are in progress already, or the leader is overloaded; the command was not begun
 * - tooLarge: the command does not fit into a message between members
 * - tooMuchData: the command reads more data than members have memory for
 * - tooMuchWork: the command reads the same data so often that it would hold up all others
 * - stopped: the member is shutting down
 * - unhealthyCluster: a change of membership that would leave the cluster without a quorum, or while it has none
 * - learnerNotReady: the learner lacks too much of the log to become a voter
 * - memberChanging: another change of the membership is in progress
 * - fixedMembers: the members of this cluster never change, because of its protocol
 * - noLearners: the protocol has no members without a vote
 * - noTransfer: the protocol can't transfer leadership to any member
 * - electsItself: the protocol replaces a lost leader without an operator
 * - leaderAsked: this member leads, so it can't replace the leader
 * - notAdmitted: this member does not take part yet
 * - noMajority: this member can't reach a majority, which has to agree on the next leader
 */
export type MemberFault =
  | "noLeader"
  | "leaderChanged"
  | "timeout"
  | "notLeader"
  | "badTransferee"
  | "transfereeAway"
  | "tooManyRequests"
  | "tooLarge"
  | "tooMuchData"
  | "tooMuchWork"
  | "stopped"
  | "unhealthyCluster"
  | "learnerNotReady"
  | "memberChanging"
  | "fixedMembers"
  | "noLearners"
  | "noTransfer"
  | "electsItself"
  | "leaderAsked"
  | "notAdmitted"
  | "noMajority";

/** Thrown by a backend; the API turns it into a status. */
export class MemberError extends Error {
  readonly fault: MemberFault;

  constructor(fault: MemberFault) {
    super(fault);
    this.name = "MemberError";
    this.fault = fault;
  }
}

export type MemberStatus = {
  readonly version: string;
  /** In bytes. */
  readonly dbSize: number;
  readonly dbSizeInUse: number;
  readonly leader: MemberId | null;
  /** The term, view, ballot or epoch. */
  readonly term: number;
  /**
   * The highest index known to be committed. After a start, the store includes more entries than the protocol knows to be
   * committed.
   */
  readonly index: number;
  readonly appliedIndex: number;
  readonly isLearner: boolean;
  readonly errors: readonly string[];
};

/** The result of a change of the membership: the members after it, or the store's reason for refusing it. */
export type MembershipResult =
  | { readonly ok: true; readonly member: Member | null; readonly members: readonly Member[] }
  | { readonly ok: false; readonly error: StoreError };

/** The remaining time of a lease, in seconds. */
export type LeaseLife = { readonly ttl: number; readonly grantedTtl: number };

/** A running member. Promises are only rejected with `MemberError`. */
export interface Backend {
  readonly clusterId: string;
  readonly memberId: MemberId;
  /**
   * Proposes `command` to the cluster. Resolves with its result once this member has applied it.
   *
   * @param onlyTo the only leader that may get it, by default any
   * @param takeRoom gets the expected size of a long result. If it returns false, the error is `tooManyRequests`.
   */
  propose(command: ClientCommand, onlyTo?: NodeId | null, takeRoom?: (bytes: number) => boolean): Promise<StoreResult>;
  /** Until the returned function is called, commands of this member's clients that may have long results wait, and all behind them. */
  holdResults?(): () => void;
  /** Resolves when this member has applied everything that any member had applied before the call. */
  linearize(): Promise<void>;
  /** This member's current store, an immutable value. */
  store(): StoreState;
  /**
   * Calls `listener` after each batch of applied commands that changed the store. If the batch contains compactions, also calls
   * it with the store before each of them, so that no change is missed, except when a snapshot replaced the store. Returns a
   * function that stops this.
   */
  onApplied(listener: (store: StoreState) => void): () => void;
  /** The memory that writes take now, with their expected results, beyond the usual size of the log. */
  readonly writeBytes?: number;
  readonly term: number;
  /** Null if no leader is known. */
  readonly leader: MemberId | null;
  /** Calls `listener` whenever `leader` has changed. Returns a function that stops this. */
  onLeaderChange(listener: (leader: MemberId | null) => void): () => void;
  /** Renews a lease at the leader. Null if there is no such lease. */
  keepLeaseAlive(id: LeaseId): Promise<LeaseLife | null>;
  /** The remaining time of a lease by the leader's clock. Null if there is no such lease. */
  leaseLife(id: LeaseId): Promise<LeaseLife | null>;
  addMember(peerUrls: readonly string[], isLearner: boolean): Promise<MembershipResult>;
  removeMember(id: MemberId): Promise<MembershipResult>;
  updateMember(id: MemberId, peerUrls: readonly string[]): Promise<MembershipResult>;
  promoteMember(id: MemberId): Promise<MembershipResult>;
  /** Transfers leadership, and resolves when `to` leads. */
  moveLeader(to: MemberId): Promise<void>;
  /** Replaces a lost leader, if the protocol needs an operator for that. Resolves when there is a new one. */
  failover(): Promise<void>;
  status(): MemberStatus;
  snapshot(): Promise<Backup>;
}

/** The whole store at `revision`, as a file in pieces; `size` is the total number of bytes. */
export type Backup = { readonly revision: number; readonly size: number; readonly chunks: AsyncIterable<Uint8Array> };

/** A key or a value in gRPC's form, as text. */
export function bytesOf(buffer: Uint8Array): Bytes {
  const bytes = buffer instanceof Buffer ? buffer : Buffer.from(buffer.buffer, buffer.byteOffset, buffer.byteLength);
  return bytes.toString("latin1");
}

/** The reverse of `bytesOf`. */
export function bufferOf(bytes: Bytes): Buffer {
  return Buffer.from(bytes, "latin1");
}
