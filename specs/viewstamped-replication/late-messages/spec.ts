import { choice, cluster, integer, spec } from "@quorate/checker";
import type { ClusterState } from "@quorate/checker";
import type { Plain } from "@quorate/core";
import type { Entry, ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesOf, withoutDisks } from "../shared/nodes.ts";
import { normalLogsAgree, recoversFirst, snapshotsAreWhole, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { PREFIXES } from "./prefixes.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
}

type View = ClusterState<ViewstampedReplication, Histories>;

export default spec({
  about:
    "Viewstamped Replication, in which a node catches up while messages of a replaced view or to a lost disk arrive.",
  parameters: {
    prefix: choice("the events before the search", [
      "replaced primary",
      "replaced view",
      "lost disk",
      "lost disk and epoch",
      "two lost disks",
      "ended epoch",
      "two recoveries",
      "two snapshots",
      "two snapshots and epoch",
      "longer log",
      "longer log and epoch",
      "two changes",
      "asked twice",
    ]),
    silences: integer("how often a node misses its primary, at most", { min: 0, max: 3, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes of the node that catches up, at most", { min: 0, max: 2, default: 0 }),
  },
  build: (given) => {
    const { nodes: count, joining, behind, losesDisk, steps } = PREFIXES[given.prefix];
    const nodes = nodesOf(names(count), { entriesPerMessageMax: 1, chunksInflightMax: 2 }, names(count - joining));
    return cluster<ViewstampedReplication, Histories>({
      nodes: losesDisk ? withoutDisks(nodes) : nodes,
      prefix: steps,
      faults: { crashRecovery: given.crashes, mayCrash: [behind] },
      timeouts: { silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view),
        totalOrder: totalOrderObserver<ViewstampedReplication>(),
      },
      always: {
        ...logAlways(view),
        ...totalOrderAlways,
        normalLogsAgree,
        snapshotsAreWhole,
        // An operation that was on a lost disk may be on one other disk only, until the node has recovered.
        ...(losesDisk ? {} : { committedIsDurable: committedIsDurable(view, names(count)) }),
      },
      nodeSteps: { ...(losesDisk ? { recoversFirst } : logNodeSteps(view)), timersRun },
      sometimes: {
        /** The node that was behind has the command that the prefix has committed. */
        caughtUp: (s: View) => behind in s.history.totalOrder.nodes,
      },
    });
  },
});
