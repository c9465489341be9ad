/**
 * The memory of a transaction while it runs. An operation can have a few bytes in the request, and takes hundreds of times as much
 * with its result. Nested transactions can have several hundred thousand operations within the default limits.
 */

import protobuf from "protobufjs/light.js";
import { REQUEST_ERRORS, fail } from "./errors.ts";

/** A transaction with fewer parts counts by its length alone, so that large ones don't keep it out. A part is a condition or an operation. */
const FEW_PARTS = 16;

/** About the memory of a part while its transaction waits. */
const PART_BYTES = 512;

/** With so many parts, a transaction is carried out and answered in several turns. Each part then has a result and its encoding too. */
const [MANY_PARTS, ANSWERED_PART_BYTES] = [500, 2560];

/** The first and last field of `TxnRequest`, and the last one of `RequestOp`. */
const [COMPARE, FAILURE, REQUEST_TXN] = [1, 3, 4];
/** The wire type of a field with a message. */
const LENGTH_DELIMITED = 2;

/**
 * The approximate memory for an encoded `TxnRequest`. It is not decoded, since that can already take too much.
 *
 * @throws StatusError if its parts alone take more than `bytesMax`
 */
export function memoryOfTxn(request: Uint8Array, bytesMax: number): number {
  const parts = partsIn(request);
  if (parts < FEW_PARTS) return request.length;
  const bytes = parts * (parts < MANY_PARTS ? PART_BYTES : ANSWERED_PART_BYTES);
  if (bytes > bytesMax) fail(REQUEST_ERRORS.tooManyOps);
  return request.length + bytes;
}

/** Includes those of nested transactions. Counts up to the first malformed field, which the decoder reports. */
function partsIn(request: Uint8Array): number {
  const reader = protobuf.Reader.create(request);
  // The ends of the messages around the reader's position. These are a transaction and an operation in turn.
  const ends = [request.length];
  let parts = 0;
  try {
    for (let end = ends.at(-1); end !== undefined; end = ends.at(-1)) {
      if (reader.pos >= end) {
        ends.pop();
        continue;
      }
      const tag = reader.uint32();
      const [field, wireType, isInTxn] = [tag >>> 3, tag & 7, ends.length % 2 === 1];
      // This has to skip just what the decoder skips, or parts could hide from it.
      if (wireType !== LENGTH_DELIMITED || field < 1 || field > (isInTxn ? FAILURE : REQUEST_TXN)) {
        reader.skipType(wireType);
        continue;
      }
      const length = reader.uint32();
      if (isInTxn) parts += 1;
      if (isInTxn ? field !== COMPARE : field === REQUEST_TXN) ends.push(reader.pos + length);
      else reader.skip(length);
    }
    return parts;
  } catch {
    return parts;
  }
}
