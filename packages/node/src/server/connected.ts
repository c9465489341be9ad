import type { NodeId } from "@quorate/core";
import type { PeerStatus } from "../peers/index.ts";

/** The members to which this one has a connection. */
export function connectedOf(peers: readonly Pick<PeerStatus, "peer" | "isConnected">[]): readonly NodeId[] {
  return peers.filter(({ isConnected }) => isConnected).map(({ peer }) => peer);
}
