/** The requests that change keys: put, deleteRange, txn. */

import { InvariantViolation } from "@quorate/core";
import { holds } from "./compare.ts";
import { deleteMany } from "./deletions.ts";
import { writesTwice } from "./duplicates.ts";
import { KeptReads } from "./kept-reads.ts";
import { committed, deleteAll, draftOf, keyOf, putKey } from "./keys.ts";
import type { Draft } from "./keys.ts";
import { byLease } from "./orders.ts";
import { keysNow, revisionFault } from "./range.ts";
import { bytesSearched, isMany } from "./reach.ts";
import { Pace } from "./slices.ts";
import type { Slices } from "./slices.ts";
import { failed, isFull } from "./state.ts";
import type { Applied, StoreState } from "./state.ts";
import { Steps } from "./steps.ts";
import type { OnStep } from "./steps.ts";
import { find } from "./tree/read.ts";
import type { DeleteRangeOp, KeyRange, OpResult, PutOp, RangeOp, StoreError, StoreOp, TxnOp } from "./types.ts";
import { countNow } from "./versions.ts";

export function onPut(state: StoreState, op: PutOp): Applied {
  if (isFull(state)) return failed(state, "noSpace");
  if (!isLease(state, op)) return failed(state, "leaseNotFound");
  return concluded(state, writePut(draftOf(state), op));
}

/** How a member limits the memory for a command's changes and for its answer: see `Steps` and `KeptReads`. */
export type WorkLimits = { readonly onStep?: OnStep; readonly keptBytesMax?: number | undefined };

export function* onDeleteRange(state: StoreState, op: DeleteRangeOp, { keptBytesMax }: WorkLimits): Slices<Applied> {
  const work = { pace: new Pace(), kept: new KeptReads(keptBytesMax), steps: new Steps(state) };
  return concluded(state, yield* writeDeleteRange(draftOf(state), op, work), work.kept);
}

/**
 * Evaluates all conditions, also of nested transactions, on the state before the first change, and checks all operations before
 * carrying out the first one.
 */
export function* onTxn(state: StoreState, op: TxnOp, { onStep, keptBytesMax }: WorkLimits): Slices<Applied> {
  if (writesTwice(op.success) || writesTwice(op.failure)) return failed(state, "duplicateKey");
  if (isFull(state) && mayPut(op)) return failed(state, "noSpace");
  // All parts share it, since there can be thousands that are each too short for a pause.
  const pace = new Pace();
  const path = yield* pathOf(state, op, pace);
  const error = faultOf(state, path, putFault) ?? faultOf(state, path, rangeFault);
  if (error !== null) return failed(state, error);
  // Without changes it is not in the order, and the caller limits its memory.
  const kept = new KeptReads(mayWrite(op) ? keptBytesMax : Infinity);
  const work = { pace, kept, steps: new Steps(state, onStep) };
  return concluded(state, yield* writeAll(draftOf(state), path, work), kept);
}

/** The parts of a command share these limits of time and memory. */
type Work = { readonly pace: Pace; readonly kept: KeptReads; readonly steps: Steps };

/** The result of one step of a draft, or why it failed. */
type Written =
  | { readonly ok: true; readonly draft: Draft; readonly value: OpResult }
  | { readonly ok: false; readonly error: StoreError };

function concluded(before: StoreState, written: Written, kept?: KeptReads): Applied {
  if (!written.ok) return failed(before, written.error);
  const state = committed(written.draft);
  if (kept?.isOver === true) return failed(state, "answerTooLong");
  return { state, result: { ok: true, value: written.value, revision: state.revision } };
}

function mayPut(op: StoreOp): boolean {
  return op.type === "put" || (op.type === "txn" && (op.success.some(mayPut) || op.failure.some(mayPut)));
}

/** Whether an operation is neither a read nor a transaction of reads only. */
export function mayWrite(op: StoreOp): boolean {
  return op.type === "txn" ? op.success.some(mayWrite) || op.failure.some(mayWrite) : op.type !== "range";
}

function isLease({ leases }: StoreState, { lease }: PutOp): boolean {
  return lease === "0" || find(byLease, leases, lease) !== null;
}

/** A transaction whose conditions have been evaluated. */
type Path = { readonly type: "path"; readonly succeeded: boolean; readonly ops: readonly (SingleOp | Path)[] };
type SingleOp = Exclude<StoreOp, TxnOp>;

function* pathOf(state: StoreState, { compare, success, failure }: TxnOp, pace: Pace): Slices<Path> {
  let succeeded = true;
  for (const condition of compare) {
    succeeded = yield* holds(state, condition, pace);
    if (pace.onRead(bytesSearched(state, condition), 0) !== null) yield;
    if (!succeeded) break;
  }
  const ops: (SingleOp | Path)[] = [];
  for (const op of succeeded ? success : failure) ops.push(op.type === "txn" ? yield* pathOf(state, op, pace) : op);
  return { type: "path", succeeded, ops };
}

/** The reads of a transaction without changes, after its conditions have been evaluated. */
export type Reads = {
  readonly type: "reads";
  readonly succeeded: boolean;
  readonly ops: readonly (RangeOp | Reads)[];
};

export function* readsOf(state: StoreState, op: TxnOp): Slices<Reads> {
  return readsIn(yield* pathOf(state, op, new Pace()));
}

function readsIn({ succeeded, ops }: Path): Reads {
  const reads = ops.map((op) => {
    if (op.type === "path") return readsIn(op);
    if (op.type === "range") return op;
    throw new InvariantViolation(`a transaction without changes has no ${op.type}`);
  });
  return { type: "reads", succeeded, ops: reads };
}

type Fault = (state: StoreState, op: SingleOp) => StoreError | null;

/** The first error of an operation on the path, or null. */
function faultOf(state: StoreState, { ops }: Path, fault: Fault): StoreError | null {
  for (const op of ops) {
    const error = op.type === "path" ? faultOf(state, op, fault) : fault(state, op);
    if (error !== null) return error;
  }
  return null;
}

function putFault(state: StoreState, op: SingleOp): StoreError | null {
  if (op.type !== "put") return null;
  if ((op.ignoreValue || op.ignoreLease) && countNow(state, rangeOf(op)) === 0) return "keyNotFound";
  return isLease(state, op) ? null : "leaseNotFound";
}

function rangeFault(state: StoreState, op: SingleOp): StoreError | null {
  return op.type === "range" ? revisionFault(state, op.revision) : null;
}

function* writeAll(draft: Draft, { succeeded, ops }: Path, work: Work): Slices<Written> {
  let last = draft;
  const responses: OpResult[] = [];
  for (const op of ops) {
    const written: Written = op.type === "path" ? yield* writeAll(last, op, work) : yield* write(last, op, work);
    if (!written.ok) return written;
    const sum = work.pace.onRead(op.type === "path" ? 0 : bytesSearched(last.state, rangeOf(op)), 0);
    if (sum !== null) yield sum;
    last = written.draft;
    yield* work.steps.onChanged(last.state);
    responses.push(written.value);
  }
  return { ok: true, draft: last, value: { type: "txn", succeeded, responses } };
}

function rangeOf(op: SingleOp): KeyRange {
  return op.type === "put" ? { key: op.key, rangeEnd: "" } : op;
}

/** Stands for a read that was left out. No client gets it. */
const LEFT_OUT: OpResult = { type: "range", kvs: [], more: false, count: 0 };

function* write(draft: Draft, op: SingleOp, work: Work): Slices<Written> {
  switch (op.type) {
    case "range":
      return { ok: true, draft, value: (yield* work.kept.range(draft, op, work.pace)) ?? LEFT_OUT };
    case "put": {
      const before = op.prevKv ? keyOf(draft.state, op.key) : null;
      return writePut(draft, before === null || work.kept.takes([before]) ? op : { ...op, prevKv: false });
    }
    case "deleteRange":
      return yield* writeDeleteRange(draft, op, work);
  }
}

/** The key can be missing even though it existed before the transaction, if that began with a deletion of all keys. */
function writePut(draft: Draft, { key, value, lease, prevKv, ignoreValue, ignoreLease }: PutOp): Written {
  const before = keyOf(draft.state, key);
  if ((ignoreValue || ignoreLease) && before === null) return { ok: false, error: "keyNotFound" };
  const kv = {
    key,
    value: ignoreValue && before !== null ? before.value : value,
    lease: ignoreLease && before !== null ? before.lease : lease,
  };
  const value_ = { type: "put", prevKv: prevKv ? before : null } as const;
  return { ok: true, draft: putKey(draft, before, kv), value: value_ };
}

function* writeDeleteRange(draft: Draft, op: DeleteRangeOp, { pace, kept, steps }: Work): Slices<Written> {
  if (isMany(draft.state, op)) {
    const deleted = countNow(draft.state, op);
    const prevKvs = (op.prevKv ? yield* kept.within(keysNow(draft.state, op, pace), (kvs) => kvs) : null) ?? [];
    return { ok: true, draft: yield* deleteMany(draft, op, steps), value: { type: "deleteRange", deleted, prevKvs } };
  }
  const kvs = yield* keysNow(draft.state, op, pace);
  const after = yield* deleteAll(draft, kvs);
  const prevKvs = op.prevKv && kept.takes(kvs) ? kvs : [];
  return { ok: true, draft: after, value: { type: "deleteRange", deleted: kvs.length, prevKvs } };
}
