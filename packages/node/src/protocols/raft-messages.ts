/** The valid forms of Raft's messages: the protocol never receives a peer's message in another form. */

import { isRecord, nodeId } from "@quorate/core";
import type { NodeId, Plain, RaftConfiguration, RaftEntry, RaftMessage } from "@quorate/core";
import { isList } from "@quorate/core/plain";
import * as z from "zod";

/** Decoded values are always plain, so there is nothing to check. */
const plain = z.custom<Plain>((value) => value !== undefined);
const number = z.number();
const node = z.string().transform((name): NodeId => nodeId(name));
const nodes = z.array(node);

export const configuration: z.ZodType<RaftConfiguration> = z.strictObject({
  voters: nodes,
  outgoing: nodes,
  learners: nodes,
  learnersNext: nodes,
});

export const entry: z.ZodType<RaftEntry> = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("command"), term: number, command: plain }),
  z.strictObject({ type: z.literal("noop"), term: number }),
  z.strictObject({ type: z.literal("configuration"), term: number, configuration }),
]);

export function isCommandEntry(of: Plain): of is Extract<RaftEntry, { readonly type: "command" }> {
  if (!isRecord(of) || of["type"] !== "command" || of["command"] === undefined) return false;
  return typeof of["term"] === "number" && Object.keys(of).length === 3;
}

const header = { cluster: z.string(), term: number };
const logEnd = { lastLogIndex: number, lastLogTerm: number };
const vote = { voteGranted: z.boolean() };
const matched = z.strictObject({ type: z.literal("matched"), matchIndex: number });
const staleTerm = z.strictObject({ type: z.literal("staleTerm") });

export const messageForm: z.ZodType<RaftMessage> = z.discriminatedUnion("type", [
  z.strictObject({
    ...header,
    type: z.literal("appendEntries"),
    prevLogIndex: number,
    prevLogTerm: number,
    entries: z.array(entry),
    leaderCommit: number,
    round: number,
  }),
  z.strictObject({
    ...header,
    type: z.literal("appendEntriesReply"),
    round: number,
    result: z.discriminatedUnion("type", [
      matched,
      z.strictObject({ type: z.literal("conflict"), prevLogIndex: number, index: number, term: number }),
      staleTerm,
    ]),
  }),
  z.strictObject({ ...header, ...logEnd, type: z.literal("requestVote"), transfer: z.boolean() }),
  z.strictObject({ ...header, ...vote, type: z.literal("requestVoteReply") }),
  z.strictObject({ ...header, ...logEnd, type: z.literal("preVote") }),
  z.strictObject({ ...header, ...vote, type: z.literal("preVoteReply") }),
  z.strictObject({
    ...header,
    type: z.literal("installSnapshot"),
    lastIncludedIndex: number,
    lastIncludedTerm: number,
    configuration: configuration.nullable(),
    chunk: number,
    data: plain,
    done: z.boolean(),
  }),
  z.strictObject({
    ...header,
    type: z.literal("installSnapshotReply"),
    lastIncludedIndex: number,
    result: z.discriminatedUnion("type", [
      z.strictObject({ type: z.literal("wanted"), chunk: number }),
      matched,
      staleTerm,
    ]),
  }),
  z.strictObject({ ...header, type: z.literal("timeoutNow") }),
  z.strictObject({ ...header, type: z.literal("readIndex"), id: plain }),
  z.strictObject({ ...header, type: z.literal("readIndexReply"), id: plain, index: number }),
]);

/** A message of Raft, or null if `value` is not one. */
export function readRaftMessage(value: Plain): RaftMessage | null {
  return frequentMessage(value) ?? messageForm.safeParse(value).data ?? null;
}

/** Reads the two messages of a write like `messageForm`, in much less time. Null for all others. */
function frequentMessage(value: Plain): RaftMessage | null {
  if (!isRecord(value)) return null;
  const { cluster, term, type, round } = value;
  if (typeof cluster !== "string" || typeof term !== "number" || typeof round !== "number") return null;
  if (type === "appendEntries" && Object.keys(value).length === 8) {
    const { prevLogIndex, prevLogTerm, entries, leaderCommit } = value;
    if (typeof prevLogIndex !== "number" || typeof prevLogTerm !== "number" || typeof leaderCommit !== "number")
      return null;
    if (!isList(entries) || !entries.every(isCommandEntry)) return null;
    return { cluster, term, type, prevLogIndex, prevLogTerm, entries, leaderCommit, round };
  }
  const { result = null } = value;
  if (type !== "appendEntriesReply" || Object.keys(value).length !== 5 || !isRecord(result)) return null;
  const { matchIndex } = result;
  if (result["type"] !== "matched" || typeof matchIndex !== "number" || Object.keys(result).length !== 2) return null;
  return { cluster, term, type, round, result: { type: "matched", matchIndex } };
}
