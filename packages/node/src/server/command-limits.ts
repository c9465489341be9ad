/**
 * Limits of commands. Once accepted, a command stays in the log, so it must fit into the log's records, messages between
 * members, and snapshots, and each member must be able to carry it out. Other commands are refused before they are proposed.
 */

import type { Plain } from "@quorate/core";
import { memoryShares } from "../memory.ts";
import { opsIn, passWorkOf, reachAtWorst, reachOf, scansIn, scanWorkOf } from "../store/index.ts";
import type { StoreState } from "../store/index.ts";
import type { ClientCommand } from "../store/types.ts";
import { MemberError } from "./backend.ts";
import { VALUES_MAX } from "../codec.ts";
import { peerLimits } from "../peers/index.ts";

/** The limits of frames and of the codec, minus some room for the data around a command. */
const BYTES_MAX = peerLimits.frameMax - 1024 * 1024;
const PARTS_MAX = VALUES_MAX - 128 * 1024;

const ANSWER_BYTES = memoryShares().answerBytes;

/** A result with one or two large values is sent at once, and so takes its memory only for a moment. */
const LONG_RESULT_BYTES = 4 * 1024 * 1024;

/** A transaction may go through all data so many times. In a small store it may do so more often, up to `WORK_MAX`. */
const PASSES_MAX = 8;
const WORK_MAX = 4 * 1024 ** 3;

/** Returns the approximate size of a long result, and 0 for a short one. @throws MemberError `tooLarge`, `tooMuchData` or `tooMuchWork` */
export function demandFitting(store: StoreState, command: ClientCommand, bytesMax: number = ANSWER_BYTES): number {
  // Most commands are puts far below the limits, and a put reads only one key.
  if (command.type === "put" && command.key.length + command.value.length < BYTES_MAX / 2) return 0;
  if (!isSendable(command)) throw new MemberError("tooLarge");
  const bytes = bytesReadBy(store, command);
  if (bytes > bytesMax) throw new MemberError("tooMuchData");
  if (isTooMuchWork(store, command)) throw new MemberError("tooMuchWork");
  return bytes >= LONG_RESULT_BYTES && returnsKeys(command) ? bytes : 0;
}

function returnsKeys(command: ClientCommand): boolean {
  const op = command.type === "sessionRequest" ? command.command : command;
  if (op.type !== "txn" && op.type !== "deleteRange") return false;
  return opsIn(op).some((one) => (one.type === "range" ? !one.countOnly : one.type !== "txn" && one.prevKv));
}

/** Whether the command fits into a message between members. The store limits its depth: `TXN_NESTING_MAX`. */
export function isSendable(command: Plain): boolean {
  let bytes = 0;
  let parts = 0;
  const open: Plain[] = [command];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    parts += 1;
    if (typeof next === "string") bytes += next.length;
    else if (next instanceof Uint8Array) bytes += next.byteLength;
    else if (next !== null && typeof next === "object") for (const inner of Object.values(next)) open.push(inner);
    if (parts > PARTS_MAX || bytes + parts > BYTES_MAX) return false;
  }
  return true;
}

/** Members need memory for all that a command reads. Otherwise it would end each of them, and do so again at the next start. */
export function bytesReadBy(store: StoreState, command: ClientCommand): number {
  if (command.type === "sessionRequest") return bytesReadBy(store, command.command);
  return command.type === "txn" || command.type === "deleteRange" ? reachOf(store, command) : 0;
}

/** Whether the command reads the same data so often that later commands would wait too long, and so would the next start. */
export function isTooMuchWork(store: StoreState, command: ClientCommand, workMax: number = WORK_MAX): boolean {
  if (command.type === "sessionRequest") return isTooMuchWork(store, command.command, workMax);
  if (command.type !== "txn" || scansIn(command) <= PASSES_MAX) return false;
  return scanWorkOf(store, command) > Math.max(workMax, PASSES_MAX * passWorkOf(store));
}

/** A put adds at most so much work to each later scan, for each of its bytes. Small ones add most. */
const WORK_PER_BYTE = 6;

/**
 * The leader judges a command's work again by its own store. That lacks the commands which are not applied yet, so these must be
 * too small to add much.
 */
export function bytesAheadMax(command: ClientCommand): number {
  if (command.type === "sessionRequest") return bytesAheadMax(command.command);
  const scans = command.type === "txn" ? scansIn(command) : 0;
  return scans <= PASSES_MAX ? Infinity : WORK_MAX / (WORK_PER_BYTE * scans);
}

/** Whether these two depend on the store. A member that lags behind would then judge by too little data, so it has to catch up first. */
export function mayBeUnbearable(command: ClientCommand, bytesMax: number = ANSWER_BYTES): boolean {
  if (command.type === "sessionRequest") return mayBeUnbearable(command.command, bytesMax);
  if (command.type !== "txn" && command.type !== "deleteRange") return false;
  return reachAtWorst(command) > bytesMax || scansIn(command) > PASSES_MAX;
}
