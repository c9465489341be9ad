/**
 * The messages that were dropped, in both directions, since this member was not admitted yet. The transport knows nothing of these
 * losses, and a protocol would take seconds to send them again. So this member reports them once it takes part.
 */

import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import { tellDropped } from "../server/notices.ts";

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
    for (const { peer, isConnected } of peers.status()) {
      if (!isConnected) continue;
      if (this.#receivers.delete(peer)) onLoss(peer);
      if (this.#senders.delete(peer)) tellDropped(peers, peer);
    }
  }
}
