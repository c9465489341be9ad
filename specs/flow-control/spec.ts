import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState, Observer } from "@quorate/checker";
import type { Signature } from "@quorate/core";
import { clientsOf } from "../shared/clients.ts";
import { LINE, withLine } from "./line.ts";
import { PROTOCOLS } from "./protocols.ts";
import type { Replication } from "./protocols.ts";

type Histories = {
  /** The entries and chunks that the leader has given to the line, sorted, each as often as it was sent. */
  readonly sent: readonly string[];
};

type View = ClusterState<Signature, Histories>;

export default spec({
  about: "A leader sends again what is lost, and not what is only slow: the code in packages/core.",
  parameters: {
    protocol: choice("the protocol; with a snapshot, there are always three nodes", [
      "zab",
      "zab with a snapshot",
      "viewstamped",
      "multi-paxos",
      "fixed-leader",
    ]),
    nodes: integer("nodes; one follower is behind a slow line", { min: 2, max: 3, default: 2 }),
    commands: integer("commands that a client broadcasts at the leader", { min: 0, max: 3, default: 2 }),
    reads: integer("reads at the leader", { min: 0, max: 2, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    resendAfter: integer("heartbeats until an unanswered message counts as lost", { min: 1, max: 9, default: 2 }),
    silentHeartbeats: integer("heartbeats without an answer after which a follower counts as silent", {
      min: 1,
      max: 10,
      default: 10,
    }),
    inflight: integer("unanswered messages with an entry or a chunk, at most", { min: 1, max: 3, default: 2 }),
    overtaking: choice("the messages that overtake entries: those that the protocol allows, or all without content", [
      "allowed",
      "all",
    ]),
    lost: integer("the number of the message with an entry or a chunk that the line loses; 0 for none", {
      min: 0,
      max: 3,
      default: 0,
    }),
    reported: flag("whether the transport reports that loss to the leader"),
  },
  build: (given) => {
    const replication: Replication = PROTOCOLS[given.protocol](given.nodes, {
      entriesPerMessageMax: 1,
      inflightMax: given.inflight,
      chunksInflightMax: given.inflight,
      silentHeartbeats: given.silentHeartbeats,
      resendAfterHeartbeats: given.resendAfter,
    });
    const { leader, follower } = replication;
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const hasContent = (message: Signature["message"]) => replication.contentOf(message).length > 0;
    /** The follower has delivered everything. */
    const caughtUp = (s: View) => {
      const { state } = s.node(follower);
      return state !== null && replication.hasAll(state, commands.length);
    };
    return cluster<Signature, Histories>({
      nodes: withLine(replication.nodes, {
        leader,
        follower,
        overtakes: (message) => (given.overtaking === "all" ? !hasContent(message) : replication.mayOvertake(message)),
        hasContent,
        lost: given.lost,
        isReported: given.reported,
      }),
      network: { order: "fifo" },
      timeouts: { heartbeat: given.heartbeats },
      clients: clientsOf<Signature>({
        client: [[leader], commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        reader: [[leader], Array.from({ length: given.reads }, (_, id) => ({ type: "read", id }))],
      }),
      observers: { sent: sentObserver(replication) },
      // A run ends when the leader steps down.
      constraint: (s) => {
        const { state } = s.node(leader);
        return state !== null && replication.isLeader(state);
      },
      ...(given.lost === 0 && given.heartbeats < given.resendAfter ? { always: { sentOnce } } : {}),
      // Runs with heartbeats end only because their number is limited, and all of them may come before the loss.
      ...(given.reported && given.heartbeats === 0 ? { quiescent: { endsCaughtUp: caughtUp } } : {}),
      sometimes: { caughtUp },
    });
  },
});

/** The leader sends no entry and no chunk twice. */
function sentOnce({ history: { sent } }: View): boolean {
  return new Set(sent).size === sent.length;
}

function sentObserver(replication: Replication): Observer<Signature, Histories["sent"]> {
  return {
    initial: [],
    observe(sent, event) {
      if (event.type === "crash") return sent;
      const added = event.effects.flatMap((effect) =>
        effect.type === "send" && effect.to === LINE ? replication.contentOf(effect.message) : [],
      );
      return added.length === 0 ? sent : [...sent, ...added].sort();
    },
  };
}
