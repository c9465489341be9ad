/** Transactions that only read. */

import { lengthOfRead, readsOf, storeMachine, workOut } from "../store/index.ts";
import type { Reads, StoreState } from "../store/index.ts";
import type { TxnOp } from "../store/types.ts";
import { NoRoomError } from "./answer-room.ts";
import { txnResponse } from "./convert.ts";
import { HeldRevision } from "./held-revision.ts";
import { NO_REVISION } from "./inner-headers.ts";
import { longMessage } from "./long-message.ts";
import { carryOutRead } from "./long-reads.ts";
import type { Reading, Run } from "./long-reads.ts";
import { done, resultOf } from "./member.ts";
import type { ApiMember } from "./member.ts";
import { fieldOf } from "./message-parts.ts";
import type { Part } from "./message-parts.ts";
import type { ResponseHeader, TxnResponse } from "./messages.ts";
import type { Encoded } from "./methods.ts";
import { rangePart } from "./ranges.ts";
import { RESPONSE_FIELDS, responseTo, txnPart } from "./result-parts.ts";
import type { UnaryContext } from "./transport/transport.ts";

/** Carries out a transaction without changes on the newest store. */
export function readTxn(member: ApiMember, op: TxnOp, client: UnaryContext): Promise<TxnResponse | Encoded> {
  const length = lengthOfRead(member.backend.store(), op);
  return carryOutRead({ client, length }, (reading) => answerTo(member, op, client, reading));
}

async function answerTo(
  member: ApiMember,
  op: TxnOp,
  client: UnaryContext,
  reading: Reading,
): Promise<TxnResponse | Encoded> {
  const { run } = reading;
  const store = member.backend.store();
  try {
    return await wholeAnswer(member, store, op, client, run);
  } catch (error) {
    if (!(error instanceof NoRoomError)) throw error;
    reading.demandSendingPlace();
    const reads = await run(readsOf(store, op));
    const held = new HeldRevision(member.backend, store, oldestIn(reads, store.revision));
    const part = await readsPart(member, held, reads, store.revision, member.header(store.revision), run);
    return longMessage(member, "/etcdserverpb.KV/Txn", held, part, { client, reading });
  }
}

/** The answer from memory. @throws NoRoomError if it takes too much of it */
async function wholeAnswer(
  member: ApiMember,
  store: StoreState,
  op: TxnOp,
  client: UnaryContext,
  run: Run,
): Promise<TxnResponse | Encoded> {
  const room = member.answerRoom.begin();
  try {
    await run(workOut(store, op), room.take);
    const { value, revision } = done(storeMachine.apply(store, op, 0).result);
    const [result, header] = [resultOf(value, "txn"), member.header(revision)];
    const response = await responseTo(result, header, () => txnResponse(result, header), run, member.answerRoom);
    room.releaseAfter(client);
    return response;
  } catch (error) {
    room.release();
    throw error;
  }
}

/** The oldest revision that is read. */
function oldestIn({ ops }: Reads, newest: number): number {
  return ops.reduce((oldest, op) => {
    if (op.type === "reads") return oldestIn(op, oldest);
    return op.revision > 0 ? Math.min(oldest, op.revision) : oldest;
  }, newest);
}

/** The answer to a transaction that memory has no room for: see `rangePart`. @param newest the revision that it reads */
async function readsPart(
  member: ApiMember,
  held: HeldRevision,
  { succeeded, ops }: Reads,
  newest: number,
  header: ResponseHeader,
  run: Run,
): Promise<Part> {
  const parts: Part[] = [];
  for (const op of ops) {
    if (op.type === "reads") {
      parts.push(fieldOf(RESPONSE_FIELDS.txn, await readsPart(member, held, op, newest, NO_REVISION, run)));
    } else {
      const range = { ...op, revision: op.revision > 0 ? op.revision : newest };
      parts.push(fieldOf(RESPONSE_FIELDS.range, await rangePart(member, held, range, { revision: newest }, run)));
    }
  }
  return txnPart(succeeded, parts, header);
}
