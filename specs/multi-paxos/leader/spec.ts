import { choice, cluster, integer, spec } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { MultiPaxos } from "@quorate/core/multi-paxos";
import { clientsOf, lossReports } from "../../shared/clients.ts";
import { logNodeSteps } from "../../shared/log-properties.ts";
import { linearizableReads, readObserver } from "../../shared/reads.ts";
import { running } from "../../shared/running.ts";
import { totalOrderObserver } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import { slotsAlways, SNAPSHOT, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { witnesses } from "./properties.ts";
import type { Histories } from "./properties.ts";

const [N1, N2] = [nodeId("n1"), nodeId("n2")];

export default spec({
  about: "A leader of Multi-Paxos whose messages are lost or late: the code in packages/core.",
  parameters: {
    nodes: integer("nodes; n1 leads at first", { min: 2, max: 5, default: 2 }),
    commands: integer("commands that a client broadcasts at n1, one after the other", { min: 1, max: 3, default: 1 }),
    reads: integer("reads at n2", { min: 0, max: 2, default: 0 }),
    compactions: integer("snapshots that n1 makes, each of one more slot", { min: 0, max: 2, default: 0 }),
    transfers: integer("requests to n1 to let n2 take over", { min: 0, max: 2, default: 0 }),
    reports: integer("reports to n1 that its messages to n2 may be lost", { min: 0, max: 2, default: 0 }),
    transferTimeouts: integer("transfer timeouts per run, at most", { min: 0, max: 2, default: 0 }),
    elections: integer("election timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    silences: integer("how often a node can miss a leader that it has heard from", { min: 0, max: 3, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 6, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["fifo", "none"]),
    resendAfter: integer("answered heartbeats after which a message counts as lost", { min: 1, max: 3, default: 2 }),
    witness: choice("what some run has to reach", [
      "delivered",
      "resentTogether",
      "transferGivenUp",
      "steppedDown",
      "readWaitsForSnapshot",
    ]),
  },
  build: (given) => {
    const nodes = names(given.nodes);
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const options = { resendAfterHeartbeats: given.resendAfter, silentHeartbeats: 2 };
    return cluster<MultiPaxos, Histories>({
      nodes: running(nodesOf(nodes, nodes, options), [{ node: N1, input: { type: "timeout", timer: "election" } }]),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      timeouts: {
        election: given.elections,
        silence: given.silences,
        heartbeat: given.heartbeats,
        transfer: given.transferTimeouts,
      },
      persistence: given.persistence,
      clients: clientsOf<MultiPaxos>({
        client: [[N1], commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        reader: [[N2], Array.from({ length: given.reads }, (_, id) => ({ type: "read", id }))],
        compactor: [
          [N1],
          [1, 2].slice(0, given.compactions).map((index) => ({ type: "compact", index, chunks: SNAPSHOT })),
        ],
        operator: [[N1], Array.from({ length: given.transfers }, () => ({ type: "transferLeadership", to: N2 }))],
        transport: lossReports([N1], [N2, N2].slice(0, given.reports)),
      }),
      observers: { totalOrder: totalOrderObserver<MultiPaxos>(), reads: readObserver<MultiPaxos>(given.reads, view) },
      always: { ...slotsAlways(nodes), linearizableReads },
      nodeSteps: { ...logNodeSteps(view), timersRun: timersRun(nodes) },
      sometimes: { [given.witness]: witnesses[given.witness] },
    });
  },
});
