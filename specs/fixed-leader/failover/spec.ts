import { choice, cluster, integer, isEqual, spec } from "@quorate/checker";
import type { ClusterState, NodeView } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import type { Entry, FixedLeader } from "@quorate/core/fixed-leader";
import { duringFlush } from "../../shared/flushes.ts";
import { clientsOf, lossReports } from "../../shared/clients.ts";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { linearizableReads, readObserver } from "../../shared/reads.ts";
import type { ReadHistory } from "../../shared/reads.ts";
import { refinesTotalOrder } from "../../shared/refines-total-order.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { afterTwoLeaders, isAnnouncement, names, nodesOf } from "../shared/nodes.ts";
import {
  agreesWithLeader,
  appointsOnce,
  leadsOnce,
  SNAPSHOT,
  snapshotsAreWhole,
  timersRun,
} from "../shared/properties.ts";
import { view } from "../shared/view.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
  readonly reads: ReadHistory;
}

type View = ClusterState<FixedLeader, Histories>;

export default spec({
  about:
    "A fixed leader that orders all messages, and an operator who moves its role: the code in packages/core, as planned and unplanned failover.",
  parameters: {
    nodes: integer("nodes; the first one leads at the beginning", { min: 1, max: 5, default: 3 }),
    commands: integer("commands that a client broadcasts, one after the other", { min: 0, max: 3, default: 1 }),
    failovers: integer("unplanned failovers, requested from the second node on", { min: 0, max: 3, default: 0 }),
    handovers: integer("planned handovers, requested from the first node, to the second and then to the third", {
      min: 0,
      max: 2,
      default: 0,
    }),
    handoverTimeouts: integer("timeouts of handovers per run, at most", { min: 0, max: 2, default: 0 }),
    reads: integer("reads at the nodes that get commands", { min: 0, max: 2, default: 0 }),
    compactions: integer("snapshots that the first node makes of its first entries", { min: 0, max: 1, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    stops: integer("nodes that stop and don't restart", { min: 0, max: 1, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 3, default: 0 }),
    duringFlush,
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    reports: integer("nodes to which the first one's transport reports lost messages, from the second on", {
      min: 0,
      max: 2,
      default: 0,
    }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    announcements: choice("whether announcements of what is committed arrive", ["lost", "delivered"]),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    batch: integer("entries per message, at most", { min: 1, max: 4, default: 4 }),
    chunks: integer("chunks of a snapshot under way, at most", { min: 1, max: 2, default: 1 }),
    earlier: choice(
      "the disks at the start: empty; or as in Figure 8 of the Raft paper, where two leaders have left different entries",
      ["nothing", "figure-8"],
    ),
    pings: choice("whether the leader sends pings, as in the node", ["off", "on"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    claim: choice("whether every broadcast is also claimed to be delivered in the end", ["safety", "progress"]),
  },
  build: (given) => {
    const nodes = names(given.nodes);
    const [first = nodeId("n1"), second = first, third = second] = nodes;
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const operators = nodes.slice(1, 1 + given.failovers);
    const asked = [first, ...operators];
    const targets = [second, third].slice(0, given.handovers);
    const isLost = given.announcements === "lost" ? isAnnouncement : () => false;
    // The first heartbeat has to ask about the chunks, instead of giving the follower up.
    const chunks = given.chunks > 1 ? { chunksInflightMax: given.chunks, resendAfterHeartbeats: 2 } : {};
    return cluster<FixedLeader, Histories>({
      nodes: nodesOf(
        nodes,
        { silentHeartbeats: 1, entriesPerMessageMax: given.batch, sendsPings: given.pings === "on", ...chunks },
        isLost,
        given.earlier === "figure-8" ? afterTwoLeaders : undefined,
      ),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashStop: given.stops, crashRecovery: given.crashes, duringFlush: given.duringFlush },
      timeouts: { heartbeat: given.heartbeats, transfer: given.handoverTimeouts },
      persistence: given.persistence,
      clients: clientsOf<FixedLeader>({
        client: [asked, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        reader: [asked, Array.from({ length: given.reads }, (_, at) => ({ type: "read", id: at }))],
        compactor: [
          given.handovers > 0 ? [first, second] : [first],
          Array.from({ length: given.compactions }, () => ({ type: "compact", index: 2, chunks: SNAPSHOT })),
        ],
        ...Object.fromEntries(operators.map((node) => [`operator of ${node}`, [[node], [{ type: "failover" }]]])),
        operator: [[first, ...targets.slice(0, -1)], targets.map((to) => ({ type: "transferLeadership", to }))],
        transport: lossReports([first], nodes.slice(1, 1 + given.reports)),
      }),
      observers: {
        reads: readObserver<FixedLeader>(given.reads, view),
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view),
        totalOrder: totalOrderObserver<FixedLeader>(),
      },
      always: {
        ...logAlways(view),
        committedIsDurable: committedIsDurable(view, nodes),
        ...totalOrderAlways,
        agreesWithLeader,
        linearizableReads,
        snapshotsAreWhole,
      },
      nodeSteps: { ...logNodeSteps(view), appointsOnce, leadsOnce, timersRun },
      refines: refinesTotalOrder(nodes, commands),
      sometimes: {
        ...(given.reads > 0 ? { readsAnswered: (s: View) => Object.keys(s.history.reads.answered).length > 0 } : {}),
        /** A node gets a snapshot in place of entries. */
        ...(given.compactions > 0
          ? { restored: (s: View) => s.nodes.some(({ id, disk }) => id !== first && disk.snapshot !== null) }
          : {}),
        /** The leader has heard of a lost chunk. */
        ...(given.chunks > 1 && given.losses > 0 && given.heartbeats > 0 && given.compactions > 0
          ? { draining: (s: View) => s.nodes.some(isDraining) }
          : {}),
        /** A leader leads again after a restart. */
        ...(given.crashes > 0 && nodes.length < 4
          ? { ledAgain: ({ history }: View) => history.leaders.filter(({ node }) => node === first).length > 1 }
          : {}),
        ...(commands.length > 0 ? { allCommitted: (s: View) => areCommitted(s.history.committed, commands) } : {}),
        ...(given.failovers + given.handovers > 0
          ? {
              /** A leader that was replaced still believes that it leads. */
              ...(given.failovers > 0 ? { twoLeaders: (s: View) => s.nodes.filter(leads).length > 1 } : {}),
              /** Another node commits entries. */
              othersCommit: (s: View) => s.nodes.some((node) => node.id !== first && leadsAndCommits(node)),
            }
          : {}),
        ...(given.stops > 0 && given.failovers > 0 && commands.length > 0
          ? {
              /** The first leader is down, and the cluster orders messages again. */
              continues: (s: View) => !s.node(first).up && s.history.totalOrder.order.length > 0,
            }
          : {}),
      },
      ...(given.claim === "progress"
        ? {
            quiescent: {
              /** When nothing more happens, everything that was broadcast and not refused was delivered somewhere. */
              allDelivered: (s: View) => {
                const { broadcast, order } = s.history.totalOrder;
                return broadcast.length === order.length;
              },
            },
          }
        : {}),
    });
  },
});

function leads({ state }: NodeView<FixedLeader>): boolean {
  return state !== null && view.isLeader(state);
}

function isDraining({ state }: NodeView<FixedLeader>): boolean {
  const role = state?.volatile.role;
  return role?.type === "leader" && role.progress.some((of) => of.type === "snapshot" && of.isDraining === true);
}

function leadsAndCommits({ state }: NodeView<FixedLeader>): boolean {
  const role = state?.volatile.role;
  return role?.type === "leader" && state !== null && state.volatile.commitIndex >= role.beginning;
}

/** Whether exactly these commands are committed, in this order. */
function areCommitted(committed: Commitments<Entry>, commands: readonly string[]): boolean {
  return isEqual(
    committed.flatMap(({ entry }) => (entry.type === "command" ? [entry.command] : [])),
    commands,
  );
}
