import { choice, cluster, integer, spec } from "@quorate/checker";
import type { ClusterState, Observer } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { isNormal, viewstampedReplication, vrConfig } from "@quorate/core/viewstamped-replication";
import type { Entry, ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import { clientsOf, lossReports } from "../../shared/clients.ts";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names } from "../shared/nodes.ts";
import { leadsOnDisk, normalLogsAgree, snapshotsAreWhole, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { currentDisk, EARLIER, lateDisks } from "./disks.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
  readonly readAt: number | null;
}

type View = ClusterState<ViewstampedReplication, Histories>;

export default spec({
  about:
    "Viewstamped Replication after a restart, when one node lacks operations that the others have compacted: the code in packages/core.",
  parameters: {
    late: choice("the node that lacks operations; n1 is the next primary", ["n1", "n2"]),
    disk: choice("its disk: with an operation that was replaced, with the first one only, or lost", [
      "stale",
      "short",
      "lost",
    ]),
    compacted: integer("operations in the snapshots of the others, of two", { min: 1, max: 2, default: 1 }),
    chunks: integer("chunks of a snapshot that are under way, at most", { min: 1, max: 2, default: 1 }),
    commands: integer("commands that a client broadcasts at the first node", { min: 0, max: 1, default: 0 }),
    reads: integer("reads at the late node", { min: 0, max: 1, default: 0 }),
    silences: integer("how often a node misses its primary, at most", { min: 1, max: 4, default: 1 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    reports: integer("other nodes about which the late node's transport reports a loss", {
      min: 0,
      max: 2,
      default: 0,
    }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 3, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
  },
  build: (given) => {
    const nodes = names(3);
    const late = nodeId(given.late);
    const others = nodes.filter((node) => node !== late);
    const protocol: typeof viewstampedReplication = {
      ...viewstampedReplication,
      initial: (config) =>
        config.self === late ? lateDisks[given.disk](config) : currentDisk(config, given.compacted),
    };
    return cluster<ViewstampedReplication, Histories>({
      nodes: Object.fromEntries(
        nodes.map((self) => [self, { protocol, config: vrConfig({ self, nodes, chunksInflightMax: given.chunks }) }]),
      ),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashRecovery: given.crashes },
      timeouts: { silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      persistence: given.persistence,
      clients: clientsOf<ViewstampedReplication>({
        client: [nodes.slice(0, 1), given.commands > 0 ? [{ type: "broadcast", commands: ["z"] }] : []],
        reader: [[late], given.reads > 0 ? [{ type: "read", id: 0 }] : []],
        transport: lossReports([late], others.slice(0, given.reports)),
      }),
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver<ViewstampedReplication, Entry>(view, EARLIER),
        totalOrder: deliveriesObserver(),
        readAt: readAtObserver,
      },
      always: {
        ...logAlways(view),
        committedIsDurable: committedIsDurable(view, nodes),
        ...totalOrderAlways,
        normalLogsAgree,
        snapshotsAreWhole,
        /** The late node answers a read only after it has delivered the operations from before the run. */
        readsSeeEarlier: ({ history: { readAt } }: View) => readAt === null || readAt >= EARLIER.length,
      },
      nodeSteps: { ...logNodeSteps(view), leadsOnDisk, timersRun },
      sometimes: {
        /** The late node takes part in a view, and has delivered everything. */
        caughtUp: (s: View) => {
          const { state } = s.node(late);
          return (
            state !== null && isNormal(state.durable) && view.commitIndex(state) === EARLIER.length + given.commands
          );
        },
        ...(given.reads > 0 ? { readsAnswered: (s: View) => s.history.readAt !== null } : {}),
      },
    });
  },
});

/** The order begins with the earlier operations, since no node delivers the compacted ones again. */
function deliveriesObserver(): Observer<ViewstampedReplication, TotalOrderHistory> {
  const order = EARLIER.map(({ index, entry: { command } }) => ({ index, command }));
  const observer = totalOrderObserver<ViewstampedReplication>(order.map(({ command }) => command));
  return { ...observer, initial: { ...observer.initial, order } };
}

/** The commit-number with which a node has answered the read; null until then. */
const readAtObserver: Observer<ViewstampedReplication, number | null> = {
  initial: null,
  observe(history, event) {
    if (event.type === "crash") return history;
    const answers = event.effects.some((effect) => effect.type === "output" && effect.output.type === "readable");
    return answers ? view.commitIndex(event.state) : history;
  },
};
