/** Converts messages of the client API to operations of the store, and results back. */

import { bufferOf, bytesOf } from "../server/backend.ts";
import { TXN_NESTING_MAX } from "../store/index.ts";
import type {
  Bytes,
  Compare,
  DeleteRangeOp,
  KeyValue,
  LeaseId,
  Member,
  OpResult,
  PutOp,
  RangeOp,
  SortTarget,
  StoreOp,
  TxnOp,
} from "../store/types.ts";
import { REQUEST_ERRORS, fail } from "./errors.ts";
import { InnerHeaders } from "./inner-headers.ts";
import { hexIdToInt64, leaseIdOf, leaseIdToInt64, numberOf } from "./int64.ts";
import type { Int64 } from "./int64.ts";
import type {
  CompareRequest,
  DeleteRangeRequest,
  KeyValueMessage,
  MemberMessage,
  PutRequest,
  RangeRequest,
  RangeResponse,
  DeleteRangeResponse,
  PutResponse,
  RequestOp,
  ResponseHeader,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from "./messages.ts";

const SORT_ORDERS = ["none", "ascend", "descend"] as const;
const SORT_TARGETS: readonly SortTarget[] = ["key", "version", "create", "mod", "value"];
const COMPARE_RESULTS = ["equal", "greater", "less", "notEqual"] as const;

/** protobufjs returns an empty list instead of a buffer for missing bytes. */
export function textOf(bytes: Uint8Array): Bytes {
  return bytes.length === 0 ? "" : bytesOf(bytes);
}

export function rangeOpOf(request: RangeRequest): RangeOp {
  return {
    type: "range",
    key: textOf(request.key),
    rangeEnd: textOf(request.rangeEnd),
    limit: atLeastZero(numberOf(request.limit)),
    revision: atLeastZero(numberOf(request.revision)),
    sortOrder: SORT_ORDERS[request.sortOrder] ?? "none",
    sortTarget: SORT_TARGETS[request.sortTarget] ?? "key",
    keysOnly: request.keysOnly,
    countOnly: request.countOnly,
    minModRevision: atLeastZero(numberOf(request.minModRevision)),
    maxModRevision: atLeastZero(numberOf(request.maxModRevision)),
    minCreateRevision: atLeastZero(numberOf(request.minCreateRevision)),
    maxCreateRevision: atLeastZero(numberOf(request.maxCreateRevision)),
  };
}

/** Negative limits, revisions and bounds mean the same as 0. */
export function atLeastZero(value: number): number {
  return Math.max(0, value);
}

export function putOpOf(request: PutRequest): PutOp {
  return {
    type: "put",
    key: textOf(request.key),
    value: textOf(request.value),
    lease: grantableLeaseIdOf(request.lease),
    prevKv: request.prevKv,
    ignoreValue: request.ignoreValue,
    ignoreLease: request.ignoreLease,
  };
}

/** The store only has positive ids. */
export function grantableLeaseIdOf(id: Int64): LeaseId {
  if (id.high < 0) fail(REQUEST_ERRORS.negativeLeaseId);
  return leaseIdOf(id);
}

export function deleteRangeOpOf({ key, rangeEnd, prevKv }: DeleteRangeRequest): DeleteRangeOp {
  return { type: "deleteRange", key: textOf(key), rangeEnd: textOf(rangeEnd), prevKv };
}

/** `depth` is the number of nested transactions, including this one. */
export function txnOpOf({ compare, success, failure }: TxnRequest, depth = 1): TxnOp {
  // The store would not recognise such a command, so the client would never get an answer.
  if (depth > TXN_NESTING_MAX) fail(REQUEST_ERRORS.nestedTooDeep);
  const opsOf = (ops: readonly RequestOp[]): readonly StoreOp[] => ops.map((op) => opOf(op, depth));
  return { type: "txn", compare: compare.map(compareOf), success: opsOf(success), failure: opsOf(failure) };
}

function opOf({ requestRange, requestPut, requestDeleteRange, requestTxn }: RequestOp, depth: number): StoreOp {
  if (requestRange !== null) return rangeOpOf(requestRange);
  if (requestPut !== null) return putOpOf(requestPut);
  if (requestDeleteRange !== null) return deleteRangeOpOf(requestDeleteRange);
  if (requestTxn !== null) return txnOpOf(requestTxn, depth + 1);
  return fail(REQUEST_ERRORS.emptyOp);
}

/** Unknown enum values mean version and equal, the defaults. Names each field, since V8 gives each spread object a form of its own. */
function compareOf(request: CompareRequest): Compare {
  const key = textOf(request.key);
  const rangeEnd = textOf(request.rangeEnd);
  const result = COMPARE_RESULTS[request.result] ?? "equal";
  const ofRevision = (target: "version" | "create" | "mod", given: Int64): Compare => {
    const revision = numberOf(given);
    if (revision >= 0) return { key, rangeEnd, target, result, revision };
    // The store compares with non-negative numbers only. No key's version or revision is below 0 or equal to the greatest number.
    const holds = result === "greater" || result === "notEqual";
    return { key, rangeEnd, target, result: holds ? "notEqual" : "equal", revision: Number.MAX_SAFE_INTEGER };
  };
  switch (request.target) {
    case 1:
      return ofRevision("create", request.createRevision);
    case 2:
      return ofRevision("mod", request.modRevision);
    case 3:
      return { key, rangeEnd, target: "value", result, value: textOf(request.value) };
    case 4:
      return { key, rangeEnd, target: "lease", result, lease: grantableLeaseIdOf(request.lease) };
    default:
      return ofRevision("version", request.version);
  }
}

function keyValueMessage(kv: KeyValue): KeyValueMessage {
  return {
    key: bufferOf(kv.key),
    createRevision: kv.createRevision,
    modRevision: kv.modRevision,
    version: kv.version,
    value: kv.value === "" ? undefined : bufferOf(kv.value),
    lease: leaseIdToInt64(kv.lease),
  };
}

export function memberMessage({ id, name, peerUrls, clientUrls, isLearner }: Member): MemberMessage {
  return { ID: hexIdToInt64(id), name, peerURLs: peerUrls, clientURLs: clientUrls, isLearner };
}

type Result<Type extends OpResult["type"]> = Extract<OpResult, { readonly type: Type }>;

export function rangeResponse({ kvs, more, count }: Result<"range">, header: ResponseHeader): RangeResponse {
  return { header, kvs: kvs.map(keyValueMessage), more, count };
}

export function putResponse({ prevKv }: Result<"put">, header: ResponseHeader): PutResponse {
  return prevKv === null ? { header } : { header, prevKv: keyValueMessage(prevKv) };
}

export function deleteRangeResponse(
  { deleted, prevKvs }: Result<"deleteRange">,
  header: ResponseHeader,
): DeleteRangeResponse {
  return { header, deleted, prevKvs: prevKvs.map(keyValueMessage) };
}

/** @param inner the headers within the response; by default, it is not within another one */
export function txnResponse(
  { succeeded, responses }: Result<"txn">,
  header: ResponseHeader,
  inner: InnerHeaders = new InnerHeaders(responses, header.revision),
): TxnResponse {
  return { header, succeeded, responses: responses.map((response) => responseOp(response, inner)) };
}

function responseOp(result: OpResult, inner: InnerHeaders): ResponseOp {
  const header = inner.next(result);
  switch (result.type) {
    case "range":
      return { responseRange: rangeResponse(result, header) };
    case "put":
      return { responsePut: putResponse(result, header) };
    case "deleteRange":
      return { responseDeleteRange: deleteRangeResponse(result, header) };
    case "txn":
      return { responseTxn: txnResponse(result, header, inner) };
  }
}
