import { choice, cluster, integer, spec } from "@quorate/checker";
import type { ClusterState } from "@quorate/checker";
import type { Plain } from "@quorate/core";
import type { MultiPaxos } from "@quorate/core/multi-paxos";
import { logNodeSteps } from "../../shared/log-properties.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import { oneProposal, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { PREFIXES } from "./prefixes.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly totalOrder: TotalOrderHistory;
}

type View = ClusterState<MultiPaxos, Histories>;

export default spec({
  about: "Multi-Paxos, in which an acceptor catches up while messages arrive that later events have overtaken.",
  parameters: {
    prefix: choice("the events before the search", ["replaced candidate", "late proposals"]),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    elections: integer("election timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes of the acceptor, at most", { min: 0, max: 2, default: 0 }),
  },
  build: (given) => {
    const { nodes: count, steps } = PREFIXES[given.prefix];
    const nodes = names(count);
    return cluster<MultiPaxos, Histories>({
      nodes: nodesOf(nodes, nodes, { entriesPerMessageMax: 1 }),
      prefix: steps,
      faults: { crashRecovery: given.crashes, mayCrash: ["n1"] },
      timeouts: { election: given.elections, silence: 0, heartbeat: given.heartbeats, transfer: 0 },
      observers: { totalOrder: totalOrderObserver<MultiPaxos>() },
      always: { ...totalOrderAlways, oneProposal },
      nodeSteps: { ...logNodeSteps(view), timersRun: timersRun(nodes) },
      sometimes: {
        /** The acceptor delivers the command that the prefix has chosen. */
        caughtUp: (s: View) => "n1" in s.history.totalOrder.nodes,
        /** n2 leads, even if the others have ended its epoch. */
        secondLeads: (s: View) => {
          const { state } = s.node("n2");
          return state !== null && view.isLeader(state);
        },
      },
    });
  },
});
