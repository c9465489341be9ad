/**
 * The messages that were dropped, in both directions, since this member was not admitted yet. The transport knows nothing of these
 * losses, and a protocol would take seconds to send them again. So this member reports them once it takes part.
 */

import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { Question } from "../server/member-words.ts";

const ANSWER_MS = 5_000;

export class DroppedMessages {
  readonly #senders = new Set<NodeId>();
  readonly #receivers = new Set<NodeId>();

  noteReceived(from: NodeId): void {
    this.#senders.add(from);
  }

  noteUnsent(to: NodeId): void {
    this.#receivers.add(to);
  }

  /** Called when this member is admitted, and after that for each new connection. `onLoss` tells its own protocol. */
  report(peers: Pick<Peers, "ask" | "status">, onLoss: (to: NodeId) => void): void {
    const question: Question = { type: "dropped" };
    for (const { peer, isConnected } of peers.status()) {
      if (!isConnected) continue;
      if (this.#receivers.delete(peer)) onLoss(peer);
      if (!this.#senders.delete(peer)) continue;
      peers.ask(peer, question, ANSWER_MS).catch(() => {
        // It runs an earlier version, or the connection broke. It then sends them again later.
      });
    }
  }
}
