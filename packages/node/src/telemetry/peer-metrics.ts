/** The metrics of the connections to other members. */

import { Counter, Gauge } from "prom-client";
import type { Registry } from "prom-client";
import type { MemberId } from "../store/types.ts";

/** The state of the connection to another member. Counts only grow. */
export type PeerFigures = {
  readonly peer: MemberId;
  readonly isConnected: boolean;
  readonly queuedBytes: number;
  readonly sentMessages: number;
  readonly droppedMessages: number;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The duration of the latest ping. */
  readonly rttMs: number | null;
};

export function watchPeers(registry: Registry, memberId: MemberId, peers: () => readonly PeerFigures[]): void {
  const counts: readonly (readonly [string, string, string, (peer: PeerFigures) => number])[] = [
    ["etcd_network_peer_sent_bytes_total", "Bytes sent to another member.", "To", ({ sentBytes }) => sentBytes],
    ["etcd_network_peer_received_bytes_total", "Bytes from another member.", "From", (peer) => peer.receivedBytes],
    [
      "quorate_peer_sent_messages_total",
      "Messages of the protocol for another member. Those that a broken connection loses count too.",
      "To",
      (peer) => peer.sentMessages,
    ],
    [
      "quorate_peer_dropped_messages_total",
      "Messages dropped because the queue was full.",
      "To",
      (peer) => peer.droppedMessages,
    ],
  ];
  for (const [name, help, label, figure] of counts) {
    new Counter({
      name,
      help,
      labelNames: [label],
      registers: [registry],
      collect() {
        this.reset();
        for (const peer of peers()) this.inc({ [label]: peer.peer }, figure(peer));
      },
    });
  }
  const gauges: readonly (readonly [string, string, (peer: PeerFigures) => number | null])[] = [
    ["quorate_peer_queued_bytes", "Bytes queued for another member.", ({ queuedBytes }) => queuedBytes],
    [
      "quorate_peer_round_trip_time_seconds",
      "Duration of the latest ping.",
      ({ rttMs }) => (rttMs === null ? null : rttMs / 1000),
    ],
  ];
  for (const [name, help, figure] of gauges) {
    new Gauge({
      name,
      help,
      labelNames: ["To"],
      registers: [registry],
      collect() {
        this.reset();
        for (const peer of peers()) {
          const value = figure(peer);
          if (value !== null) this.set({ To: peer.peer }, value);
        }
      },
    });
  }
  new Gauge({
    name: "etcd_network_known_peers",
    help: "The other members.",
    labelNames: ["Local", "Remote"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { peer } of peers()) this.set({ Local: memberId, Remote: peer }, 1);
    },
  });
  new Gauge({
    name: "etcd_network_active_peers",
    help: "Whether there is a connection to another member.",
    labelNames: ["Local", "Remote"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { peer, isConnected } of peers()) this.set({ Local: memberId, Remote: peer }, Number(isConnected));
    },
  });
}
