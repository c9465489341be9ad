/** The service KV. */

import type { TxnOp } from "../../store/types.ts";
import { atLeastZero, deleteRangeOpOf, putOpOf, rangeOpOf, txnOpOf } from "../convert.ts";
import { deleteRangeResponse, putResponse, txnResponse } from "../convert.ts";
import { numberOf } from "../int64.ts";
import { resultOf } from "../member.ts";
import type { ApiMember } from "../member.ts";
import type { CompactionRequest, DeleteRangeRequest, DeleteRangeResponse, HeaderResponse } from "../messages.ts";
import type { PutRequest, PutResponse, RangeRequest, RangeResponse, TxnRequest, TxnResponse } from "../messages.ts";
import { demandVoter, Encoded, unary, voterUnary } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { putEncoder } from "../put-responses.ts";
import { readRange } from "../ranges.ts";
import { responseToWrite } from "../result-parts.ts";
import { sessionOf, through } from "../sessions.ts";
import { readTxn } from "../transactions.ts";
import { memoryOfTxn } from "../txn-memory.ts";
import { checkPut, checkRange, checkTxn } from "../validate.ts";

const service = "KV";

export function kvMethods(member: ApiMember): readonly NamedMethod[] {
  const { backend } = member;
  const encodePut = putEncoder(member.header(0));
  return [
    unary<RangeRequest, RangeResponse>(member, { service, method: "Range" }, async (request, _, context) => {
      if (!request.serializable) demandVoter(member);
      const op = rangeOpOf(request);
      checkRange(op);
      if (!request.serializable) await backend.linearize();
      return await readRange(member, op, context);
    }),

    voterUnary<PutRequest, PutResponse>(member, { service, method: "Put" }, async (request, size, context) => {
      const op = putOpOf(request);
      checkPut(op);
      const { value, revision } = await member.propose(through(sessionOf(context), op), size);
      const result = resultOf(value, "put");
      if (result.prevKv === null) return new Encoded(encodePut(revision, backend.term));
      return putResponse(result, member.header(revision));
    }),

    voterUnary<DeleteRangeRequest, DeleteRangeResponse>(
      member,
      { service, method: "DeleteRange" },
      async (request, size, context) => {
        const op = deleteRangeOpOf(request);
        checkRange(op);
        const { value, revision } = await member.propose(through(sessionOf(context), op), size, context);
        const [result, header] = [resultOf(value, "deleteRange"), member.header(revision)];
        return await responseToWrite(backend, result, header, () => deleteRangeResponse(result, header));
      },
    ),

    voterUnary<TxnRequest, TxnResponse>(
      member,
      { service, method: "Txn" },
      async (request, size, context) => {
        const op = txnOpOf(request);
        checkTxn(op, member.limits.maxTxnOps);
        if (isReadOnly(op)) {
          // It needs no agreement. It is a read, and linearizable unless all its reads are serializable.
          if (!isSerializable(request)) await backend.linearize();
          return await readTxn(member, op, context);
        }
        const { value, revision } = await member.propose(through(sessionOf(context), op), size, context);
        const [result, header] = [resultOf(value, "txn"), member.header(revision)];
        return await responseToWrite(backend, result, header, () => txnResponse(result, header));
      },
      (request) => memoryOfTxn(request, member.longRequests.bytesMax),
    ),

    voterUnary<CompactionRequest, HeaderResponse>(
      member,
      { service, method: "Compact" },
      async (request, size, context) => {
        const command = { type: "compact", revision: atLeastZero(numberOf(request.revision)) } as const;
        const { revision } = await member.propose(through(sessionOf(context), command), size);
        return { header: member.header(revision) };
      },
    ),
  ];
}

function isReadOnly({ success, failure }: TxnOp): boolean {
  return [...success, ...failure].every((op) => (op.type === "txn" ? isReadOnly(op) : op.type === "range"));
}

function isSerializable({ success, failure }: TxnRequest): boolean {
  const ops = [...success, ...failure];
  return ops.length > 0 && ops.every(({ requestRange }) => requestRange?.serializable === true);
}
