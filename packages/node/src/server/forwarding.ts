/** Sends commands to the leader. */

import type { NodeId } from "@quorate/core";
import { PeerError } from "../peers/index.ts";
import type { Peers } from "../peers/index.ts";
import { answers } from "./member-words.ts";
import type { Question } from "./member-words.ts";
import type { ForwardVerdict } from "./taken-lots.ts";
import type { AddressedCommand } from "./replication-types.ts";

/** The errors of questions that were not sent, so that repeating them is harmless: see `PeerErrorCode`. */
const UNSENT: ReadonlySet<PeerError["code"]> = new Set([
  "unreachable",
  "noRoom",
  "unknownPeer",
  "clusterMismatch",
  "wrongMember",
  "notMember",
  "removed",
  "versionMismatch",
  "notAllowed",
  "notIntroduced",
]);

/**
 * The leader's answer to `commands`, or "unsent" if they were certainly not sent.
 *
 * @throws PeerError, or ZodError (by rejection) if it is unknown what happened to them
 */
export async function forwardTo(
  peers: Pick<Peers, "ask">,
  leader: NodeId,
  commands: readonly AddressedCommand[],
  timeoutMs: number,
): Promise<ForwardVerdict | { readonly type: "unsent" }> {
  const question: Question = { type: "propose", commands };
  try {
    return answers.verdict(await peers.ask(leader, question, timeoutMs, true));
  } catch (error) {
    if (error instanceof PeerError && UNSENT.has(error.code)) return { type: "unsent" };
    throw error;
  }
}
