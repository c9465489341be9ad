/** Answers to reads of ranges. */

import {
  countNow,
  eachKeyNow,
  lengthOfRead,
  isSorted,
  keysInParts,
  leastBytesOf,
  rangeInSlices,
  surveyOf,
  wantsAll,
} from "../store/index.ts";
import type { StoreState } from "../store/index.ts";
import type { KeyRange, RangeOp } from "../store/types.ts";
import { collected } from "./answer-block.ts";
import { NoRoomError } from "./answer-room.ts";
import { encoder } from "./codec.ts";
import { rangeResponse } from "./convert.ts";
import { fail, STORE_ERRORS } from "./errors.ts";
import { HeldRevision } from "./held-revision.ts";
import { bytesOfKeyValue, encodedKeyValues, encodeSome } from "./key-values.ts";
import { longMessage } from "./long-message.ts";
import { carryOutRead } from "./long-reads.ts";
import type { Reading, Run } from "./long-reads.ts";
import type { ApiMember } from "./member.ts";
import { joined, partOf } from "./message-parts.ts";
import type { Part } from "./message-parts.ts";
import type { RangeResponse, ResponseHeader } from "./messages.ts";
import { Encoded } from "./methods.ts";
import { responseTo } from "./result-parts.ts";
import type { UnaryContext } from "./transport/transport.ts";

const encodeRange = encoder<RangeResponse>("etcdserverpb.RangeResponse");

/** From this size on, keys are encoded while they are read, if the request allows it. */
const LARGE_BYTES = 1024 * 1024;

/** Reads a range of the newest store. */
export function readRange(member: ApiMember, op: RangeOp, client: UnaryContext): Promise<RangeResponse | Encoded> {
  const length = lengthOfRead(member.backend.store(), op);
  return carryOutRead({ client, length }, (reading) => answerTo(member, op, client, reading));
}

async function answerTo(
  member: ApiMember,
  op: RangeOp,
  client: UnaryContext,
  reading: Reading,
): Promise<RangeResponse | Encoded> {
  const { run } = reading;
  const store = member.backend.store();
  try {
    return await wholeAnswer(member, store, op, client, run);
  } catch (error) {
    if (!(error instanceof NoRoomError)) throw error;
    reading.demandSendingPlace();
    const revision = op.revision > 0 ? op.revision : store.revision;
    const held = new HeldRevision(member.backend, store, revision);
    const part = await rangePart(member, held, { ...op, revision }, member.header(store.revision), run);
    return longMessage(member, "/etcdserverpb.KV/Range", held, part, { client, reading });
  }
}

/** The answer from memory. @throws NoRoomError if it takes too much of it */
async function wholeAnswer(
  member: ApiMember,
  store: StoreState,
  op: RangeOp,
  client: UnaryContext,
  run: Run,
): Promise<RangeResponse | Encoded> {
  const bytes = leastBytesOf(store, op);
  const room = member.answerRoom.begin(bytes);
  try {
    const isEncodedWhileRead = bytes >= LARGE_BYTES && wantsAll(op) && !isSorted(op);
    if (isEncodedWhileRead) room.take(bytes);
    const response = isEncodedWhileRead
      ? await encodedWhileRead(member, store, op, bytes, run)
      : await encodedAfterwards(member, store, op, run, room.take);
    room.releaseAfter(client);
    return response;
  } catch (error) {
    room.release();
    throw error;
  }
}

async function encodedAfterwards(
  member: ApiMember,
  store: StoreState,
  op: RangeOp,
  run: Run,
  onRead: (bytes: number) => void,
): Promise<RangeResponse | Encoded> {
  const outcome = await run(rangeInSlices(store, op), onRead);
  if (!outcome.ok) return fail(STORE_ERRORS[outcome.error]);
  const header = member.header(outcome.revision);
  return await responseTo(outcome.value, header, () => rangeResponse(outcome.value, header), run, member.answerRoom);
}

/**
 * The answer with all current keys of a range, which have about so many bytes. A list of the keys would take several times the memory
 * of the answer, and the garbage collector would hold up other clients while it grows.
 */
async function encodedWhileRead(
  member: ApiMember,
  store: StoreState,
  range: KeyRange,
  bytes: number,
  run: Run,
): Promise<Encoded> {
  const count = countNow(store, range);
  const size = { bytes, keys: count, allBytes: member.answerRoom.takenBytes };
  const keys = await run(collected(encodedKeyValues(eachKeyNow(store, range)), size));
  const result = { type: "range", kvs: [], more: false, count } as const;
  return new Encoded([encodeRange(rangeResponse(result, member.header(store.revision))), ...keys]);
}

/**
 * The answer to a range that memory has no room for. The keys are read twice: now to find its size, and again while it is sent.
 * `op.revision` is not 0.
 */
export async function rangePart(
  member: ApiMember,
  held: HeldRevision,
  op: RangeOp,
  header: ResponseHeader,
  run: Run,
): Promise<Part> {
  const roomOf = (): { readonly bytes: number; readonly release: () => void } =>
    isSorted(op) ? member.answerRoom.share() : { bytes: 0, release: () => undefined };
  const room = roomOf();
  try {
    const { size, more, count } = await run(surveyOf(held.storeNow, op, room.bytes, bytesOfKeyValue));
    const rest = partOf(encodeRange(rangeResponse({ type: "range", kvs: [], more, count }, header)));
    const pieces = function* (): Generator<Uint8Array, void> {
      const { bytes, release } = roomOf();
      try {
        for (const kvs of keysInParts(held.storeNow, op, bytes)) yield encodeSome(kvs);
      } finally {
        release();
      }
    };
    return joined([rest, { bytes: size, pieces }]);
  } finally {
    room.release();
    held.close();
  }
}
