import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import type { Entry, ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import { duringFlush } from "../../shared/flushes.ts";
import { clientsOf, lossReports } from "../../shared/clients.ts";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { primaryObserver, primaryOrder } from "../../shared/primary-order.ts";
import type { PrimaryHistory } from "../../shared/primary-order.ts";
import { linearizableReads, readObserver } from "../../shared/reads.ts";
import type { ReadHistory } from "../../shared/reads.ts";
import { refinesTotalOrder } from "../../shared/refines-total-order.ts";
import { afterTimeout } from "../../shared/running.ts";
import type { Beginning } from "../../shared/running.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesInView1, nodesOf, withoutDisks } from "../shared/nodes.ts";
import { leadsOnDisk, normalLogsAgree, SNAPSHOT, snapshotsAreWhole, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { hasNewDisk, keptRoleObserver, leads, partsLost, steppedDown } from "./witnesses.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
  readonly reads: ReadHistory;
  readonly primaries: PrimaryHistory;
}

type View = ClusterState<ViewstampedReplication, Histories>;

export default spec({
  about:
    "Viewstamped Replication, whose views have their primaries in turn: the code in packages/core, after Liskov and Cowling (2012).",
  parameters: {
    nodes: integer("nodes", { min: 1, max: 5, default: 3 }),
    begin: choice("how the run begins: in view 1, with n1 as its primary; or with a new cluster", ["view 1", "new"]),
    silences: integer("how often a node misses its primary, at most: each time it starts a view change", {
      min: 0,
      max: 4,
      default: 1,
    }),
    polls: flag("whether a node asks the others before it starts a view change"),
    commands: integer("commands that a client broadcasts, one after the other", { min: 0, max: 3, default: 1 }),
    clients: integer("nodes that get requests: the first ones", { min: 1, max: 5, default: 2 }),
    reads: integer("reads at these nodes", { min: 0, max: 2, default: 0 }),
    compactions: integer("snapshots of the first operation that these nodes make", { min: 0, max: 2, default: 0 }),
    transfers: integer("requests to the first node to let the third one take over", { min: 0, max: 1, default: 0 }),
    transferTimeouts: integer("timeouts of transfers per run, at most", { min: 0, max: 1, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    silentHeartbeats: integer("heartbeats without an answer after which a backup counts as silent", {
      min: 2,
      max: 10,
      default: 10,
    }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    reports: integer("backups about which the first node's transport reports a loss", { min: 0, max: 2, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes per run, at most, after which nodes restart", {
      min: 0,
      max: 3,
      default: 0,
    }),
    duringFlush,
    disks: choice("whether a restarted node has its disk, or has lost it", ["kept", "lost"]),
    stops: integer("nodes that stop and don't restart", { min: 0, max: 1, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    batch: integer("operations per message, at most", { min: 1, max: 4, default: 4 }),
    parts: integer("parts of a log that are under way to a backup, at most; 0 without that option", {
      min: 0,
      max: 3,
      default: 0,
    }),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    claim: choice("whether every broadcast is also claimed to be delivered in the end", ["safety", "progress"]),
  },
  build: (given) => {
    const nodes = names(given.nodes);
    const [first, , third] = nodes;
    const asked = nodes.slice(0, given.clients);
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const parts = given.parts === 0 ? {} : { partsInflightMax: given.parts };
    const { polls, silentHeartbeats } = given;
    const options = { polls, silentHeartbeats, entriesPerMessageMax: given.batch, ...parts };
    const isLost = given.disks === "lost";
    // A node of `nodesInView1` restarts as it began, unless `withoutDisks` sees that it has written. That is only right if disks are lost,
    // and a node writes before it does anything else.
    const needsPrefix = given.crashes > 0 && (!isLost || given.persistence !== "synchronous");
    let beginning: Beginning<ViewstampedReplication> = { nodes: nodesOf(nodes, options) };
    if (given.begin === "view 1") {
      beginning = needsPrefix
        ? afterTimeout(beginning.nodes, nodeId("n1"), "silence")
        : { nodes: nodesInView1(nodes, options) };
    }
    return cluster<ViewstampedReplication, Histories>({
      ...beginning,
      nodes: isLost ? withoutDisks(beginning.nodes) : beginning.nodes,
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashStop: given.stops, crashRecovery: given.crashes, duringFlush: given.duringFlush },
      timeouts: { silence: given.silences, heartbeat: given.heartbeats, transfer: given.transferTimeouts },
      persistence: given.persistence,
      clients: clientsOf<ViewstampedReplication>({
        client: [asked, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        reader: [asked, Array.from({ length: given.reads }, (_, at) => ({ type: "read", id: at }))],
        compactor: [
          asked,
          Array.from({ length: given.compactions }, () => ({ type: "compact", index: 1, chunks: SNAPSHOT })),
        ],
        operator: [
          first === undefined ? [] : [first],
          third === undefined || given.transfers === 0 ? [] : [{ type: "transferLeadership", to: third }],
        ],
        transport: lossReports(nodes.slice(0, 1), nodes.slice(1, 1 + given.reports)),
      }),
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view),
        totalOrder: totalOrderObserver<ViewstampedReplication>(),
        reads: readObserver<ViewstampedReplication>(given.reads, view),
        primaries: commands.length > 1 ? primaryObserver(view) : { initial: {}, observe: (history) => history },
        ...(given.transferTimeouts > 0 ? { keptRole: keptRoleObserver } : {}),
      },
      always: {
        ...logAlways(view),
        // An operation that was on a lost disk may be on one other disk only, until the node has recovered.
        ...(isLost ? {} : { committedIsDurable: committedIsDurable(view, nodes) }),
        ...totalOrderAlways,
        primaryOrder,
        normalLogsAgree,
        linearizableReads,
        snapshotsAreWhole,
      },
      nodeSteps: { ...(isLost ? {} : logNodeSteps(view)), leadsOnDisk, timersRun },
      refines: refinesTotalOrder(nodes, commands),
      sometimes: {
        ...(commands.length > 0
          ? { allDelivered: (s: View) => s.history.totalOrder.order.length === commands.length }
          : {}),
        ...(given.silences > 0 && given.begin === "view 1" && nodes.length > 1
          ? {
              /** A primary that was replaced still believes that it leads. */
              twoPrimaries: (s: View) => s.nodes.filter(leads).length > 1,
            }
          : {}),
        ...(given.reads > 0 ? { readsAnswered: (s: View) => Object.keys(s.history.reads.answered).length > 0 } : {}),
        ...(given.compactions > 0
          ? {
              /** A node gets a snapshot in place of operations. */
              restored: (s: View) => s.nodes.some(({ id, disk }) => !asked.includes(id) && disk.snapshot !== null),
            }
          : {}),
        ...(given.transfers > 0 ? { tookOver: (s: View) => s.history.leaders.some(({ node }) => node === third) } : {}),
        ...(given.transferTimeouts > 0 ? { keptRole: (s: View) => s.history["keptRole"] === true } : {}),
        ...(given.heartbeats >= silentHeartbeats ? { steppedDown } : {}),
        ...(given.reports > 0 && given.parts > 0 ? { partsLost } : {}),
        ...(isLost
          ? {
              /** A node that has lost its disk takes part again. */
              recovered: (s: View) => s.nodes.some(({ id, disk }) => !disk.isRecovering && hasNewDisk(id, disk.disks)),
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
