/**
 * The types of the replicated store's commands, results and state.
 *
 * The data model is etcd's: keys are ordered by their bytes, each change creates a new revision, and old revisions are kept
 * until they are compacted. Names are those of etcd's `rpc.proto` and `kv.proto` (github etcd-io/etcd), in lower camel case.
 */

/** A byte string: one code unit from 0 to 255 for each byte ("latin1"), so that `<` compares bytes. */
export type Bytes = string;

/** A lease's id, a positive 63-bit integer in decimal digits, or `"0"` for none. */
export type LeaseId = string;

/** A member's id, 64 bits in 16 hexadecimal digits; also its name as a node of the protocol. */
export type MemberId = string;

/** A key at one revision. */
export type KeyValue = {
  readonly key: Bytes;
  readonly value: Bytes;
  /** The revision of the last creation. */
  readonly createRevision: number;
  /** The revision of the last change. */
  readonly modRevision: number;
  /** The number of changes since its creation, including that. It starts again after a deletion. */
  readonly version: number;
  readonly lease: LeaseId;
};

/**
 * The keys from `key` up to, but not including, `rangeEnd`. As in etcd, an empty `rangeEnd` means only `key`, and `"\0"` means
 * all keys from `key` on.
 */
export type KeyRange = { readonly key: Bytes; readonly rangeEnd: Bytes };

export type SortTarget = "key" | "version" | "create" | "mod" | "value";

export type RangeOp = KeyRange & {
  readonly type: "range";
  /** The maximal number of keys to return, 0 for all. It does not affect `count`. */
  readonly limit: number;
  /** The revision to read at, 0 for the newest. */
  readonly revision: number;
  readonly sortOrder: "none" | "ascend" | "descend";
  readonly sortTarget: SortTarget;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  /** Bounds of revisions, 0 for none. They affect the returned keys, but not `count`. */
  readonly minModRevision: number;
  readonly maxModRevision: number;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
};
export type PutOp = {
  readonly type: "put";
  readonly key: Bytes;
  readonly value: Bytes;
  readonly lease: LeaseId;
  readonly prevKv: boolean;
  /** Keep the key's current value. The key must exist. */
  readonly ignoreValue: boolean;
  /** Keep the key's current lease. The key must exist. */
  readonly ignoreLease: boolean;
};
export type DeleteRangeOp = KeyRange & { readonly type: "deleteRange"; readonly prevKv: boolean };
export type TxnOp = {
  readonly type: "txn";
  readonly compare: readonly Compare[];
  readonly success: readonly StoreOp[];
  readonly failure: readonly StoreOp[];
};
export type StoreOp = RangeOp | PutOp | DeleteRangeOp | TxnOp;

/** True if it is true for every key of the range. For a missing key, numbers are 0 and no comparison with a value is true. */
export type Compare = KeyRange & {
  readonly result: "equal" | "greater" | "less" | "notEqual";
} & (
    | { readonly target: "version" | "create" | "mod"; readonly revision: number }
    | { readonly target: "value"; readonly value: Bytes }
    | { readonly target: "lease"; readonly lease: LeaseId }
  );

/** A member of the cluster, as clients see it. It has no name until it has started. */
export type Member = {
  readonly id: MemberId;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
};

export type AlarmType = "noSpace" | "corrupt";

/** The commands of the replicated log. The first three are unchanged requests of clients. */
export type StoreCommand =
  | PutOp
  | DeleteRangeOp
  | TxnOp
  | { readonly type: "compact"; readonly revision: number }
  /** `ttl` is in seconds. */
  | { readonly type: "leaseGrant"; readonly id: LeaseId; readonly ttl: number }
  | { readonly type: "leaseRevoke"; readonly id: LeaseId }
  /** The leader of `term` takes over the leases. Reports of earlier leaders about expired ones no longer count. */
  | { readonly type: "lessor"; readonly term: number }
  /** The leader of `term` reports that the lease with the grant number `grant` has expired. */
  | { readonly type: "leaseExpire"; readonly id: LeaseId; readonly term: number; readonly grant: number }
  /** The members at the beginning; later changes are `members...`. No effect if there are members already. */
  | { readonly type: "membersInit"; readonly members: readonly Member[] }
  | { readonly type: "memberAdd"; readonly member: Member }
  | { readonly type: "memberRemove"; readonly id: MemberId }
  | { readonly type: "memberUpdate"; readonly id: MemberId; readonly peerUrls: readonly string[] }
  | { readonly type: "memberPromote"; readonly id: MemberId }
  /** A member that has started publishes its name and its client URLs. */
  | {
      readonly type: "memberPublish";
      readonly id: MemberId;
      readonly name: string;
      readonly clientUrls: readonly string[];
    }
  | { readonly type: "alarmRaise"; readonly member: MemberId; readonly alarm: AlarmType }
  | { readonly type: "alarmClear"; readonly member: MemberId; readonly alarm: AlarmType };

/**
 * A request through a session: see `server/session-machine.ts`.
 *
 * `client` is the result of opening the session. The client gives each request a `sequence` of its own, in any order. It has
 * received the answers to all requests below `acknowledged`, and will not send these again.
 */
export type SessionRequest = {
  readonly type: "sessionRequest";
  readonly client: string;
  readonly sequence: number;
  readonly acknowledged: number;
  readonly command: StoreCommand;
};

/** The limits by the flags of the member that opens a session, and its time in milliseconds: see `server/session-room.ts`. */
export type SessionLimits = { readonly now: number; readonly sessionsMax: number; readonly bytesMax: number };

/** `nonce` is different each time. Commands of earlier versions have no limits. */
export type SessionOpen = {
  readonly type: "sessionOpen";
  readonly nonce: string;
  readonly limits: SessionLimits | null;
};

/** The commands that members propose. */
export type ClientCommand = StoreCommand | SessionOpen | SessionRequest;

/**
 * Why a command or a read was not carried out. It had no effect then.
 *
 * Requests through a session may have been carried out before. Any command whose answer is too long to be kept certainly was.
 */
export type StoreError =
  | "sessionExpired"
  | "answerAcknowledged"
  | "answerTooLong"
  | "sequenceReused"
  | "tooManySessions"
  | "applyFailed"
  | "compacted"
  | "futureRevision"
  | "keyNotFound"
  | "duplicateKey"
  | "leaseNotFound"
  | "leaseExists"
  | "noSpace"
  | "corrupt"
  | "memberNotFound"
  | "memberExists"
  | "peerUrlExists"
  | "memberNotLearner"
  | "tooManyLearners"
  | "lastVoter";

export type RangeResult = {
  readonly type: "range";
  readonly kvs: readonly KeyValue[];
  /** Whether there are more keys than `limit`. */
  readonly more: boolean;
  readonly count: number;
};
type PutResult = { readonly type: "put"; readonly prevKv: KeyValue | null };
type DeleteRangeResult = {
  readonly type: "deleteRange";
  readonly deleted: number;
  readonly prevKvs: readonly KeyValue[];
};
type TxnResult = { readonly type: "txn"; readonly succeeded: boolean; readonly responses: readonly OpResult[] };
export type OpResult = RangeResult | PutResult | DeleteRangeResult | TxnResult;

/** The result of a command. `revision` is the store's after it. */
export type StoreResult = { readonly revision: number } & (
  | {
      readonly ok: true;
      readonly value:
        | OpResult
        | { readonly type: "done" }
        | { readonly type: "grantedBefore" }
        | { readonly type: "sessionOpened"; readonly client: string };
    }
  | { readonly ok: false; readonly error: StoreError }
);

/**
 * A change of one key. `prevKv` is the key's previous version unless that is compacted. A deletion's `kv` has only the key and
 * `modRevision`.
 */
export type StoreEvent = {
  readonly type: "put" | "delete";
  readonly kv: KeyValue;
  readonly prevKv: KeyValue | null;
};
