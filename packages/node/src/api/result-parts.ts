/** Results with many or large keys, encoded in as many turns as that takes. */

import { setImmediate as turn } from "node:timers/promises";
import type { Backend } from "../server/backend.ts";
import type { KeyValue, OpResult } from "../store/types.ts";
import { collected } from "./answer-block.ts";
import type { AnswerRoom } from "./answer-room.ts";
import { encoder } from "./codec.ts";
import { deleteRangeResponse, putResponse, rangeResponse, txnResponse } from "./convert.ts";
import { InnerHeaders } from "./inner-headers.ts";
import { bytesOfKeyValues, encodedKeyValues } from "./key-values.ts";
import type { Slices } from "../store/index.ts";
import type { Run } from "./long-reads.ts";
import { fieldOf, joined, partOf } from "./message-parts.ts";
import type { Part } from "./message-parts.ts";
import type { DeleteRangeResponse, PutResponse, RangeResponse, ResponseHeader, TxnResponse } from "./messages.ts";
import { Encoded } from "./methods.ts";
import { TURN_MS } from "./time-slices.ts";

/** From this number of keys on, or this size, they are encoded in several turns. */
const [MANY_KEYS, MANY_BYTES] = [500, 2 * 1024 * 1024];

/** The numbers of the fields in `ResponseOp`. */
export const RESPONSE_FIELDS: { readonly [T in OpResult["type"]]: number } = {
  range: 1,
  put: 2,
  deleteRange: 3,
  txn: 4,
};
/** The fields in `TxnResponse` and `DeleteRangeResponse` that can be long. */
const [RESPONSES, PREV_KVS] = [3, 3];

const encodeRange = encoder<RangeResponse>("etcdserverpb.RangeResponse");
const encodePut = encoder<PutResponse>("etcdserverpb.PutResponse");
const encodeDeleteRange = encoder<DeleteRangeResponse>("etcdserverpb.DeleteRangeResponse");
const encodeTxn = encoder<TxnResponse>("etcdserverpb.TxnResponse");

/**
 * For the results of writes, which get time of their own in each turn: later writes wait for them, and must not wait for reads.
 */
export async function inOwnTurns<T>(slices: Slices<T>): Promise<T> {
  let end = performance.now() + TURN_MS;
  for (;;) {
    const slice = slices.next();
    if (slice.done === true) return slice.value;
    if (performance.now() < end) continue;
    await turn();
    end = performance.now() + TURN_MS;
  }
}

/** As `responseTo`. Results of further writes wait, since the member may read them faster than it encodes them. */
export function responseToWrite<Response>(
  backend: Pick<Backend, "holdResults">,
  result: OpResult,
  header: ResponseHeader,
  messageOf: () => Response,
): Promise<Response | Encoded> | Response {
  if (workOf(result) < 1) return messageOf();
  return responseTo(result, header, messageOf, inOwnTurns).finally(backend.holdResults?.());
}

/** The response with a result: the message, or its encoding if that is long. `room` has the other answers, if this one counts there. */
export async function responseTo<Response>(
  result: OpResult,
  header: ResponseHeader,
  messageOf: () => Response,
  run: Run,
  room?: Pick<AnswerRoom, "takenBytes">,
): Promise<Response | Encoded> {
  if (workOf(result) < 1) return messageOf();
  const { bytes, pieces } = await resultPart(result, header, run);
  const size = { bytes, keys: keysIn(result), allBytes: room?.takenBytes ?? 0 };
  return new Encoded(await run(collected(pieces(), size)));
}

/** The number of keys that were read. */
function keysIn(result: OpResult): number {
  if (result.type === "txn") return result.responses.reduce((sum, response) => sum + keysIn(response), 0);
  return result.type === "range" ? result.kvs.length : 0;
}

/** The work of encoding a result, as a share of the most that is done at once. */
function workOf(result: OpResult): number {
  switch (result.type) {
    case "range":
      return workOfKeys(result.kvs);
    case "put":
      return result.prevKv === null ? 1 / MANY_KEYS : workOfKeys([result.prevKv]);
    case "deleteRange":
      return workOfKeys(result.prevKvs);
    case "txn":
      return result.responses.reduce((sum, response) => sum + workOf(response), 0);
  }
}

function workOfKeys(kvs: readonly KeyValue[]): number {
  if (kvs.length >= MANY_KEYS) return 1;
  const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  return Math.max(kvs.length / MANY_KEYS, bytes / MANY_BYTES);
}

/** The response to an operation. @param within the headers of the transaction that it belongs to, if it does */
async function resultPart(
  result: OpResult,
  header: ResponseHeader,
  run: Run,
  within: InnerHeaders | null = null,
): Promise<Part> {
  switch (result.type) {
    case "range": {
      const bytes = await run(bytesOfKeyValues(result.kvs));
      const rest = partOf(encodeRange(rangeResponse({ ...result, kvs: [] }, header)));
      return joined([rest, { bytes, pieces: () => encodedKeyValues(result.kvs) }]);
    }
    case "put":
      return partOf(encodePut(putResponse(result, header)));
    case "deleteRange": {
      const bytes = await run(bytesOfKeyValues(result.prevKvs));
      const rest = partOf(encodeDeleteRange(deleteRangeResponse({ ...result, prevKvs: [] }, header)));
      return joined([rest, { bytes, pieces: () => encodedKeyValues(result.prevKvs, PREV_KVS) }]);
    }
    case "txn": {
      const parts: Part[] = [];
      const inner = within ?? new InnerHeaders(result.responses, header.revision);
      for (const response of result.responses) {
        const part = await resultPart(response, inner.next(response), run, inner);
        parts.push(fieldOf(RESPONSE_FIELDS[response.type], part));
      }
      return txnPart(result.succeeded, parts, header);
    }
  }
}

/** A transaction's response. `parts` contains a `ResponseOp` for each operation. */
export function txnPart(succeeded: boolean, parts: readonly Part[], header: ResponseHeader): Part {
  const rest = partOf(encodeTxn(txnResponse({ type: "txn", succeeded, responses: [] }, header)));
  return joined([rest, ...parts.map((part) => fieldOf(RESPONSES, part))]);
}
