/**
 * The members whose messages were dropped since this one was not admitted yet. The transport has delivered these messages, so it
 * reports no loss, and a leader would take seconds to send them again. So this member reports the loss once it takes part.
 */

import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { Question } from "../server/member-words.ts";

const ANSWER_MS = 5_000;

export class DroppedMessages {
  readonly #senders = new Set<NodeId>();

  note(from: NodeId): void {
    this.#senders.add(from);
  }

  /** Called when this member is admitted, and after that for each new connection. */
  report(peers: Pick<Peers, "ask" | "status">): void {
    const question: Question = { type: "dropped" };
    for (const { peer, isConnected } of peers.status()) {
      if (!isConnected || !this.#senders.delete(peer)) continue;
      peers.ask(peer, question, ANSWER_MS).catch(() => {
        // It runs an earlier version, or the connection broke. It then sends them again later.
      });
    }
  }
}
