import { cluster, integer, spec } from "@quorate/checker";
import type { ClusterState, PrefixStep } from "@quorate/checker";
import type { Plain } from "@quorate/core";
import type { Entry, Zab } from "@quorate/core/zab";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { among, ofType, sentBy } from "../../shared/message-filters.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import { agreesWithLeader, epochOrder, historyIsHeld, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
}

const PREFIX: readonly PrefixStep<Zab>[] = [
  // n5 is elected, and its new epoch is late.
  { deliver: among("n3", "n4", "n5"), until: ofType("newEpoch") },
  // n3 forgets its vote, and commits x in an earlier epoch.
  { restart: "n3" },
  { deliver: among("n1", "n2", "n3") },
  { node: "n3", request: { type: "broadcast", commands: ["x"] } },
  { deliver: among("n1", "n2", "n3") },
  { lose: sentBy("n1", "n2", "n3") },
  { stop: "n1" },
  { stop: "n2" },
];

export default spec({
  about:
    "Zab with five nodes, in which a new epoch arrives after the others have committed a command without its leader.",
  parameters: {
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 1 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    silences: integer("how often a node misses its leader, at most", { min: 0, max: 3, default: 0 }),
  },
  build: (given) => {
    const nodes = names(5);
    return cluster<Zab, Histories>({
      nodes: nodesOf(nodes, nodes),
      prefix: PREFIX,
      network: { duplication: given.duplications },
      timeouts: { silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view),
        totalOrder: totalOrderObserver<Zab>(),
      },
      always: {
        ...logAlways(view),
        committedIsDurable: committedIsDurable(view, nodes),
        ...totalOrderAlways,
        agreesWithLeader,
        historyIsHeld,
      },
      nodeSteps: { ...logNodeSteps(view), epochOrder, timersRun },
      sometimes: {
        /** The node that has delivered x accepts the late epoch. */
        lateEpochAccepted: (s: ClusterState<Zab, Histories>) => {
          return "n3" in s.history.totalOrder.nodes && s.node("n3").disk.acceptedEpoch === 5;
        },
      },
    });
  },
});
