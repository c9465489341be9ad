import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { MultiPaxos } from "@quorate/core/multi-paxos";
import { clientsOf, lossReports } from "../../shared/clients.ts";
import { logNodeSteps } from "../../shared/log-properties.ts";
import { totalOrderObserver } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import type { Nodes } from "../shared/nodes.ts";
import { slotsAlways, SNAPSHOT, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { ballotsAreOfEpoch, membersAgree, snapshotsArrive } from "./properties.ts";
import type { Histories } from "./properties.ts";
import { EARLIER, STARTS } from "./starts.ts";
import type { Start } from "./starts.ts";

const [N1, N2] = [nodeId("n1"), nodeId("n2")];

export default spec({
  about: "A node of Multi-Paxos that lacks chosen slots, and gets them in parts: the code in packages/core.",
  parameters: {
    start: choice("how n2 is behind at first", [
      "long promise",
      "follower",
      "candidate",
      "late member",
      "removed member",
      "new member",
    ]),
    rivals: flag("whether all nodes have an election timer"),
    connected: flag("whether all links work"),
    polls: flag("whether a node asks the others before it begins phase 1"),
    commands: integer("commands that a client broadcasts at nodes with an election timer", {
      min: 0,
      max: 3,
      default: 0,
    }),
    compactions: integer("snapshots that n1 makes, of two slots and then of three", { min: 0, max: 2, default: 0 }),
    reports: integer("reports to n1, and as many to n2, that messages to the other may be lost", {
      min: 0,
      max: 2,
      default: 0,
    }),
    elections: integer("election timeouts per run, at most", { min: 1, max: 6, default: 1 }),
    silences: integer("how often a node can miss a leader, or the next part of a promise", {
      min: 0,
      max: 3,
      default: 0,
    }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 6, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes of n1 or n2 per run, at most; they restart from their disks", {
      min: 0,
      max: 3,
      default: 0,
    }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["fifo", "none"]),
    window: integer("unanswered chunks of a snapshot, at most", { min: 1, max: 2, default: 1 }),
    resendAfter: integer("answered heartbeats after which a message counts as lost", { min: 1, max: 3, default: 1 }),
    claim: choice("what is claimed besides safety: that a snapshot from the leader arrives", ["safety", "progress"]),
  },
  build: (given) => {
    const { disks, candidate, cut, sometimes }: Start = STARTS[given.start];
    const nodes = names(disks.length);
    const candidates = given.rivals ? nodes : [nodeId(candidate)];
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const options = {
      polls: given.polls,
      entriesPerMessageMax: 1,
      chunksInflightMax: given.window,
      resendAfterHeartbeats: given.resendAfter,
    };
    return cluster<MultiPaxos, Histories>({
      nodes: withDisks(nodesOf(nodes, candidates, options), disks),
      network: {
        order: given.order,
        loss: given.losses,
        duplication: given.duplications,
        cut: given.connected ? [] : cut,
      },
      faults: { crashRecovery: given.crashes, mayCrash: [N1, N2] },
      timeouts: { election: given.elections, silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      persistence: given.persistence,
      clients: clientsOf<MultiPaxos>({
        client: [candidates, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        compactor: [
          [N1],
          [2, 3].slice(0, given.compactions).map((index) => ({ type: "compact", index, chunks: SNAPSHOT })),
        ],
        transport1: lossReports([N1], [N2, N2].slice(0, given.reports)),
        transport2: lossReports([N2], [N1, N1].slice(0, given.reports)),
      }),
      observers: { totalOrder: totalOrderObserver<MultiPaxos>(EARLIER) },
      // In every start, a majority of a group is also one of all nodes.
      always: { ...slotsAlways(nodes), membersAgree, ballotsAreOfEpoch },
      nodeSteps: { ...logNodeSteps(view), timersRun: timersRun(candidates) },
      sometimes,
      ...(given.claim === "progress" ? { quiescent: { snapshotsArrive } } : {}),
    });
  },
});

/** A node that joins has an empty disk, and no nodes in its configuration. */
function withDisks(nodes: Nodes, disks: Start["disks"]): Nodes {
  return Object.fromEntries(
    Object.entries(nodes).map(([name, node], at) => {
      const disk = disks[at] ?? null;
      return [name, disk === null ? { ...node, config: { ...node.config, nodes: [] } } : { ...node, disks: [disk] }];
    }),
  );
}
