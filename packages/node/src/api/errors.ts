/**
 * The errors of calls, with etcd's texts, since clients compare these byte by byte.
 *
 * Source: etcd, `api/v3rpc/rpctypes/error.go`.
 */

import { MemberError } from "../server/backend.ts";
import type { MemberFault } from "../server/backend.ts";
import { UNDER_WAY_MAX } from "../server/session-machine.ts";
import { TXN_NESTING_MAX } from "../store/index.ts";
import type { StoreError } from "../store/types.ts";
import { CODE, StatusError } from "./status.ts";
import type { Code, Status } from "./status.ts";

function etcd(code: Code, text: string): Status {
  return { code, message: `etcdserver: ${text}` };
}

/** An error that etcd does not have. */
function own(code: Code, text: string): Status {
  return { code, message: `quorate: ${text}` };
}

export const STORE_ERRORS: Readonly<Record<StoreError, Status>> = {
  compacted: etcd(CODE.outOfRange, "mvcc: required revision has been compacted"),
  futureRevision: etcd(CODE.outOfRange, "mvcc: required revision is a future revision"),
  keyNotFound: etcd(CODE.invalidArgument, "key not found"),
  duplicateKey: etcd(CODE.invalidArgument, "duplicate key given in txn request"),
  leaseNotFound: etcd(CODE.notFound, "requested lease not found"),
  leaseExists: etcd(CODE.failedPrecondition, "lease already exists"),
  noSpace: etcd(CODE.resourceExhausted, "mvcc: database space exceeded"),
  corrupt: etcd(CODE.dataLoss, "corrupt cluster"),
  memberNotFound: etcd(CODE.notFound, "member not found"),
  memberExists: etcd(CODE.failedPrecondition, "member ID already exist"),
  peerUrlExists: etcd(CODE.failedPrecondition, "Peer URLs already exists"),
  memberNotLearner: etcd(CODE.failedPrecondition, "can only promote a learner member"),
  tooManyLearners: etcd(CODE.failedPrecondition, "too many learner members in cluster"),
  lastVoter: etcd(CODE.unavailable, "unhealthy cluster"),
  sessionExpired: own(
    CODE.failedPrecondition,
    "there is no such session, or it has expired: this request was not carried out now, and may have been before",
  ),
  answerAcknowledged: own(
    CODE.failedPrecondition,
    "the client has acknowledged the answer to this sequence number: it was deleted, and the request is not carried out again",
  ),
  answerTooLong: own(
    CODE.failedPrecondition,
    "this request was carried out before, and its answer is too long to have been kept",
  ),
  sequenceReused: own(
    CODE.failedPrecondition,
    "another request of this session had this sequence number before: this one was not carried out",
  ),
  tooManySessions: own(
    CODE.resourceExhausted,
    "all sessions are in use, and no more are allowed: raise --max-sessions at all members, or use fewer clients",
  ),
  applyFailed: own(CODE.internal, "the request failed at all members, and has changed nothing: their logs say why"),
};

export const MEMBER_FAULTS: Readonly<Record<MemberFault, Status>> = {
  noLeader: etcd(CODE.unavailable, "no leader"),
  leaderChanged: etcd(CODE.unavailable, "leader changed"),
  timeout: etcd(CODE.unavailable, "request timed out"),
  notLeader: etcd(CODE.failedPrecondition, "not leader"),
  badTransferee: etcd(CODE.failedPrecondition, "bad leader transferee"),
  // etcd answers with the same status, but only after a timeout.
  transfereeAway: own(CODE.unavailable, "that member is not connected to the leader, and can't take over before it is"),
  tooManyRequests: etcd(CODE.resourceExhausted, "too many requests"),
  tooLarge: etcd(CODE.invalidArgument, "request is too large"),
  tooMuchData: own(
    CODE.resourceExhausted,
    "the request changes keys, and reads too much at once for the members' memory: use smaller ranges, ask for no previous values, or read in a transaction without changes",
  ),
  tooMuchWork: own(
    CODE.resourceExhausted,
    "the request changes keys, and goes through the same ranges so often that it would hold up all other writes: use fewer conditions and reads on wide ranges",
  ),
  stopped: etcd(CODE.unavailable, "server stopped"),
  unhealthyCluster: etcd(CODE.unavailable, "unhealthy cluster"),
  learnerNotReady: etcd(CODE.failedPrecondition, "can only promote a learner member which is in sync with leader"),
  // etcd has no error for this: it drops the second change, and the client never gets an answer.
  memberChanging: etcd(CODE.failedPrecondition, "another change of the membership is in progress"),
  fixedMembers: own(
    CODE.failedPrecondition,
    "the protocol of this cluster does not change its members: save a snapshot, and restore it as a new cluster with other members (quorate snapshot restore --help)",
  ),
  noLearners: own(
    CODE.failedPrecondition,
    "the protocol of this cluster has no learners: add the member without --learner, and start it soon, since it counts for the majority at once",
  ),
  noTransfer: own(CODE.failedPrecondition, "the protocol of this cluster can't hand leadership over"),
  electsItself: own(CODE.failedPrecondition, "the protocol of this cluster replaces a lost leader by itself"),
  leaderAsked: own(CODE.failedPrecondition, "this member leads: ask another one to replace it"),
  notAdmitted: own(CODE.unavailable, "this member does not take part yet: its log says which members it waits for"),
  noMajority: own(CODE.unavailable, "this member can't reach a majority of the members, which has to agree"),
};

/** For streams. etcd's clients give up at "no leader", and open a stream again after any other text with this code. */
export const NO_LEADER_YET: Status = own(CODE.unavailable, "this member is still waiting for its first leader");

/** As gRPC's error, since clients accept nothing larger. */
export function messageTooLarge(bytes: number, bytesMax: number): StatusError {
  const message = `grpc: trying to send message larger than max (${bytes} vs. ${bytesMax})`;
  return new StatusError({ code: CODE.resourceExhausted, message });
}

type RequestError =
  | "emptyKey"
  | "emptyOp"
  | "valueProvided"
  | "leaseProvided"
  | "tooManyOps"
  | "nestedTooDeep"
  | "tooLarge"
  | "ttlTooLarge"
  | "negativeLeaseId"
  | "badMemberUrls"
  | "badAlarmAction"
  | "learner"
  | "authNotEnabled"
  | "snapshotUnread"
  | "badSession"
  | "badSequence"
  | "sequenceWithoutSession";

/** Errors in a request itself. */
export const REQUEST_ERRORS: Readonly<Record<RequestError, Status>> = {
  emptyKey: etcd(CODE.invalidArgument, "key is not provided"),
  emptyOp: etcd(CODE.invalidArgument, "key not found"),
  valueProvided: etcd(CODE.invalidArgument, "value is provided"),
  leaseProvided: etcd(CODE.invalidArgument, "lease is provided"),
  tooManyOps: etcd(CODE.invalidArgument, "too many operations in txn request"),
  // etcd itself has no such limit.
  nestedTooDeep: etcd(CODE.invalidArgument, `more than ${TXN_NESTING_MAX} transactions nested in one another`),
  tooLarge: etcd(CODE.invalidArgument, "request is too large"),
  ttlTooLarge: etcd(CODE.outOfRange, "too large lease TTL"),
  // etcd accepts negative ids. Here ids are positive, as all that etcd itself chooses.
  negativeLeaseId: etcd(CODE.invalidArgument, "lease ID must be positive"),
  badMemberUrls: etcd(CODE.invalidArgument, "given member URLs are invalid"),
  badAlarmAction: own(CODE.invalidArgument, "the action for an alarm has to be GET, ACTIVATE or DEACTIVATE"),
  learner: etcd(CODE.unavailable, "rpc not supported for learner"),
  authNotEnabled: etcd(CODE.failedPrecondition, "authentication is not enabled"),
  snapshotUnread: own(CODE.unavailable, "the client has taken nothing of the snapshot for too long: ask for it again"),
  badSession: own(CODE.invalidArgument, "quorate-client-id is not the id of a session"),
  badSequence: own(
    CODE.invalidArgument,
    `quorate-sequence is a number from 0 on, and quorate-acknowledged one that is at most ${UNDER_WAY_MAX - 1} below it`,
  ),
  sequenceWithoutSession: own(CODE.invalidArgument, "there is a sequence number, and no quorate-client-id"),
};

/** Reasons why a watcher is cancelled or rejected; these have no code. */
export const WATCH_ERRORS: Readonly<
  Record<"compacted" | "duplicateId" | "emptyRange" | "tooMany" | "noMemory", string>
> = {
  compacted: STORE_ERRORS.compacted.message,
  duplicateId: "mvcc: duplicate watch ID provided on the WatchStream",
  emptyRange: "mvcc: watcher range is empty",
  // etcd itself has no such limit.
  tooMany: "etcdserver: too many watchers on one stream",
  noMemory: "quorate: this member has no memory for more watchers",
};

/** The same for a watcher that wants all events of a revision in one response. */
export function tooManyEvents(revision: number): string {
  return `quorate: revision ${revision} has more events than a message can have: watch again from ${revision + 1}, or with fragments`;
}

/** Whether `error` is a documented failure of calls. */
export function isExpected(error: unknown): boolean {
  return error instanceof StatusError || error instanceof MemberError;
}

/**
 * The status of a call whose handler threw `error`. Clients get no details of unexpected errors, since these might contain
 * internal data.
 */
export function statusOf(error: unknown): Status {
  if (error instanceof StatusError) return error.status;
  if (error instanceof MemberError) return MEMBER_FAULTS[error.fault];
  return { code: CODE.internal, message: "internal error" };
}

export function fail(status: Status): never {
  throw new StatusError(status);
}
