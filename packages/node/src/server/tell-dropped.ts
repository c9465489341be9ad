import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { Question } from "./member-words.ts";

const ANSWER_MS = 5_000;

/** Tells a member that messages from it were dropped here. Without that, its protocol would take seconds to send them again. */
export function tellDropped(peers: Pick<Peers, "ask">, sender: NodeId): void {
  peers.ask(sender, { type: "dropped" } satisfies Question, ANSWER_MS).catch(() => {
    // It runs an earlier version, or the connection broke. It then sends them again later.
  });
}
