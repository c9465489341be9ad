/** What a member tells others without waiting for an answer. A notice only saves time, so it may be lost. */

import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { Question } from "./member-words.ts";

const ANSWER_MS = 5_000;

/** Tells a member that messages from it were dropped here. Without that, its protocol would take seconds to send them again. */
export function tellDropped(peers: Pick<Peers, "ask">, sender: NodeId): void {
  tell(peers, sender, { type: "dropped" });
}

/** Tells a member that a ballot waits for a long message here: see `slow-ballots.ts`. */
export function tellSlowBallot(peers: Pick<Peers, "ask">, member: NodeId): void {
  tell(peers, member, { type: "slowBallot" });
}

function tell(peers: Pick<Peers, "ask">, member: NodeId, notice: Question): void {
  peers.ask(member, notice, ANSWER_MS).catch(() => {
    // It runs an earlier version, or the connection broke.
  });
}
