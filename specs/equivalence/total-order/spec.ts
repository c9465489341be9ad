import { choice, cluster, integer, isEqual, spec } from "@quorate/checker";
import type { Budget, Cluster, ClusterState, NodeView } from "@quorate/checker";
import { nodeId, paxos, paxosConfig } from "@quorate/core";
import type { ConsensusProtocol, NodeId, Plain, Signature, TotalOrderRequest } from "@quorate/core";
import {
  consensusFromTotalOrder,
  latestDurable,
  roundsConfig,
  totalOrderWithLossReports,
} from "@quorate/core/equivalence";
import type { ReportLoss, Rounds, RoundsOptions } from "@quorate/core/equivalence";
import { fixedLeader, fixedLeaderConfig } from "@quorate/core/fixed-leader";
import { clientsOf, lossReports } from "../../shared/clients.ts";
import { refinesTotalOrder } from "../../shared/refines-total-order.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { arbiter } from "../shared/arbiter.ts";
import { linearizableReads, readObserver } from "../shared/reads.ts";
import type { ReadHistory } from "../shared/reads.ts";

type Reporting<C extends Signature> = Rounds<C, ReportLoss>;

interface Histories {
  readonly [name: string]: Plain;
  readonly totalOrder: TotalOrderHistory;
  readonly reads: ReadHistory;
}

type Given = {
  readonly consensus: string;
  readonly nodes: number;
  readonly commands: number;
  readonly others: number;
  readonly reads: number;
  readonly compactions: number;
  readonly compacted: number;
  readonly heartbeats: number;
  readonly retries: number;
  readonly crashes: number;
  readonly losses: number;
  readonly reports: number;
  readonly duplications: number;
  readonly persistence: "synchronous" | "asynchronous" | "group-commit";
  readonly order: "none" | "fifo";
  readonly batch: number;
  readonly bytes: number;
  readonly silent: "awaited" | "gone";
  readonly takeover: "always" | "if-current";
  readonly resends: "first" | "all";
  readonly underWay: number;
  readonly claim: "safety" | "progress";
};

export default spec({
  about:
    "Total order broadcast from consensus: the code in packages/core, after Chandra and Toueg, with Paxos, with the simplest consensus that there is, or with one that was made from total order broadcast.",
  parameters: {
    consensus: choice("the consensus of each round", ["arbiter", "paxos", "first-delivery"]),
    nodes: integer("nodes; the first one proposes first", { min: 1, max: 3, default: 3 }),
    commands: integer("commands that a client broadcasts at the first node", { min: 0, max: 3, default: 1 }),
    others: integer("commands that another client broadcasts at the second node", { min: 0, max: 2, default: 1 }),
    reads: integer("reads at the second node", { min: 0, max: 1, default: 0 }),
    compactions: integer("snapshots of its first messages at the first node", { min: 0, max: 1, default: 0 }),
    compacted: integer("messages in such a snapshot", { min: 1, max: 3, default: 1 }),
    heartbeats: integer("heartbeats per run, at most; after one, the second node proposes too", {
      min: 0,
      max: 4,
      default: 0,
    }),
    retries: integer("timeouts of the consensus per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 2, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    reports: integer("losses that the transport of the first two nodes reports, each about the other one", {
      min: 0,
      max: 1,
      default: 0,
    }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    claim: choice("whether every command is also claimed to be delivered in the end", ["safety", "progress"]),
    batch: integer("messages of each node in a proposal, at most", { min: 1, max: 4, default: 4 }),
    bytes: integer("their size together, at most, where a command has 32; 0 without a limit", {
      min: 0,
      max: 128,
      default: 0,
    }),
    silent: choice("what a node is to another that has missed its heartbeat", ["awaited", "gone"]),
    takeover: choice(
      "when a node claims the role of a silent coordinator: always, or after two heartbeats if it hears a majority that is not ahead",
      ["always", "if-current"],
    ),
    resends: choice("which of its undelivered messages a node repeats with a heartbeat", ["first", "all"]),
    underWay: integer(
      "answers under way to a node that was away, at most; with more than one, a snapshot has four chunks",
      { min: 1, max: 3, default: 1 },
    ),
  },
  build: (given) => {
    const nodes = Array.from({ length: given.nodes }, (_, index) => nodeId(`n${index + 1}`));
    const { heartbeats: heartbeat } = given;
    switch (given.consensus) {
      case "arbiter":
        return ordering(given, nodes, arbiter, (self) => ({ self, nodes }), { heartbeat });
      case "paxos":
        return ordering(
          given,
          nodes,
          paxos,
          (self) => paxosConfig(self, nodes, undefined, nodes, { hasShortVotes: true }),
          {
            heartbeat,
            "consensus retry": given.retries,
          },
        );
      case "first-delivery":
        return ordering(
          given,
          nodes,
          consensusFromTotalOrder(fixedLeader),
          (self) => ({ self, nodes, order: fixedLeaderConfig({ self, nodes, silentHeartbeats: 1 }) }),
          { heartbeat, "consensus proposal": given.retries },
        );
    }
  },
});

function ordering<C extends Signature>(
  given: Given,
  nodes: readonly NodeId[],
  consensus: ConsensusProtocol<C>,
  configOf: (self: NodeId) => C["config"],
  timeouts: { readonly [T in Reporting<C>["timer"]]?: Budget },
): Cluster {
  type View = ClusterState<Reporting<C>, Histories>;
  const protocol = totalOrderWithLossReports(consensus);
  const [first = nodeId("n1"), second = first] = nodes;
  const commands = [...["x", "y", "z"].slice(0, given.commands), ...["u", "v"].slice(0, given.others)];
  const { underWay } = given;
  const chunks = underWay > 1 ? ["s1", "s2", "s3", "s4"] : ["s"];
  return cluster<Reporting<C>, Histories>({
    nodes: Object.fromEntries(
      nodes.map((self) => {
        return [
          self,
          { protocol, config: roundsConfig({ self, nodes, consensus: configOf(self), ...optionsOf(given) }) },
        ];
      }),
    ),
    network: { order: given.order, loss: given.losses, duplication: given.duplications },
    faults: { crashRecovery: given.crashes },
    timeouts,
    persistence: given.persistence,
    clients: clientsOf<Reporting<C>>({
      client: [[first], commands.slice(0, given.commands).map(broadcast)],
      other: [[second], commands.slice(given.commands).map(broadcast)],
      reader: [[second], given.reads > 0 ? [{ type: "read", id: "r" }] : []],
      compactor: [[first], given.compactions > 0 ? [{ type: "compact", index: given.compacted, chunks }] : []],
      transport: lossReports([first], given.reports > 0 ? [second] : []),
      otherTransport: lossReports([second], given.reports > 0 ? [first] : []),
    }),
    observers: { totalOrder: totalOrderObserver<Reporting<C>>(), reads: readObserver<Reporting<C>>() },
    always: {
      ...totalOrderAlways,
      linearizableReads,
      ...(underWay > 1 && given.compactions > 0
        ? {
            snapshotsAreWhole: (s: View) =>
              s.nodes.every(({ disk }) => isEqual(disk.snapshot?.chunks ?? chunks, chunks)),
          }
        : {}),
    },
    refines: refinesTotalOrder(nodes, commands),
    nodeSteps: {
      /** A running node never goes back to an earlier round, and what it has written stays written. */
      roundsMonotonic: (before, after) =>
        after.disk.instance.round >= before.disk.instance.round &&
        (before.up !== after.up || roundOf(after) >= roundOf(before)),
    },
    sometimes: {
      /** Every command was delivered at every node. */
      allDelivered: (s: View) => isDeliveredEverywhere(s, nodes, commands),
      ...(given.reads > 0 ? { readsAnswered: (s: View) => Object.keys(s.history.reads.answered).length > 0 } : {}),
      ...(given.compactions > 0
        ? { restored: (s: View) => s.nodes.some((node) => node.id !== first && hasSnapshot(node)) }
        : {}),
      ...(given.compactions > 0 && given.crashes > 0
        ? { restartedFromSnapshot: (s: View) => (s.history.totalOrder.nodes[first]?.restored ?? 0) > 0 }
        : {}),
      ...(underWay > 1 ? { severalUnderWay: (s: View) => s.nodes.some(hasSeveralUnderWay) } : {}),
      /** Two nodes have proposed in one round. The arbiter's own proposal is decided at once. */
      ...(given.heartbeats > 0 && nodes.length > (given.consensus === "arbiter" ? 2 : 1)
        ? { rivals: (s: View) => s.nodes.filter(({ state }) => state?.volatile.hasProposed === true).length > 1 }
        : {}),
      /** Another node coordinates. */
      ...(given.heartbeats > 0 && nodes.length > 1
        ? { replaced: (s: View) => s.nodes.some(({ state }) => coordinatorSince(state) > 0) }
        : {}),
    },
    ...(given.claim === "progress"
      ? {
          quiescent: {
            /** When nothing more happens, every command was delivered at every node. */
            validityInTheEnd: (s: View) => isDeliveredEverywhere(s, nodes, commands),
          },
        }
      : {}),
  });
}

function optionsOf(given: Given): Omit<RoundsOptions<unknown>, "self" | "nodes" | "consensus"> {
  const { underWay } = given;
  return {
    silentHeartbeats: 1,
    messagesPerRoundMax: given.batch,
    bytesPerRoundMax: given.bytes > 0 ? given.bytes : null,
    resendsAll: given.resends === "all",
    ...(given.silent === "gone" ? { goneAfterHeartbeats: 1, resendAfterHeartbeats: 2 } : {}),
    ...(given.takeover === "if-current" ? { claimsIfCurrent: true, silentHeartbeats: 2, goneAfterHeartbeats: 2 } : {}),
    ...(underWay > 1 ? { underWay: { inflightMax: underWay, chunksInflightMax: underWay } } : {}),
  };
}

function broadcast(command: string): TotalOrderRequest {
  return { type: "broadcast", commands: [command] };
}

/** The round in which the present coordinator got the role, or 0. */
function coordinatorSince<C extends Signature>(state: NodeView<Reporting<C>>["state"]): number {
  return state?.volatile.position.coordinator.since ?? 0;
}

function roundOf<C extends Signature>({ state }: NodeView<Reporting<C>>): number {
  return state === null ? 0 : latestDurable(state).instance.round;
}

function hasSnapshot<C extends Signature>({ disk }: NodeView<Reporting<C>>): boolean {
  return disk.snapshot !== null;
}

function hasSeveralUnderWay<C extends Signature>({ state }: NodeView<Reporting<C>>): boolean {
  const sent = (state?.volatile.peers ?? []).flatMap(({ transfer }) => transfer?.sent ?? []);
  return sent.some((of) => (of.type === "snapshot" ? of.end - of.wanted : of.starts.length - 1) > 1);
}

function isDeliveredEverywhere(
  { history }: { readonly history: Histories },
  nodes: readonly NodeId[],
  commands: readonly string[],
): boolean {
  return nodes.every((node) => {
    const delivered = history.totalOrder.nodes[node]?.delivered ?? [];
    return commands.every((command) => delivered.some((delivery) => delivery.command === command));
  });
}
