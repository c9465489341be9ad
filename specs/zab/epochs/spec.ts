import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState, NodeView } from "@quorate/checker";
import type { Plain } from "@quorate/core";
import type { Entry, Zab } from "@quorate/core/zab";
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
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { beginningWithLeader, COMMITTED, COMPACTED, names, NEW, nodesOf, TWO_LEADERS } from "../shared/nodes.ts";
import {
  agreesWithLeader,
  epochOrder,
  historyIsHeld,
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
  readonly primaries: PrimaryHistory;
}

type View = ClusterState<Zab, Histories>;

const EARLIER = {
  leader: NEW,
  new: NEW,
  committed: COMMITTED,
  "two leaders": TWO_LEADERS,
  compacted: COMPACTED,
} as const;

export default spec({
  about:
    "Zab, ZooKeeper's broadcast, whose leaders first make a majority accept their history: the code in packages/core, after Junqueira, Reed and Serafini (2011).",
  parameters: {
    nodes: integer("nodes", { min: 1, max: 5, default: 3 }),
    begin: choice(
      "how the run begins: the last node leads; or all nodes look for a leader, with empty disks, or with those of earlier epochs",
      ["leader", "new", "committed", "two leaders", "compacted"],
    ),
    candidates: integer("nodes whose votes arrive when they start: the last ones", { min: 1, max: 5, default: 1 }),
    silences: integer("how often a follower misses its leader, at most: each time it looks for another one", {
      min: 0,
      max: 4,
      default: 0,
    }),
    commands: integer("commands that a client broadcasts, one after the other", { min: 0, max: 3, default: 1 }),
    clients: integer("nodes that get requests: the last ones", { min: 1, max: 5, default: 2 }),
    reads: integer("reads at these nodes", { min: 0, max: 2, default: 0 }),
    compactions: integer("snapshots of the first transaction that these nodes make", { min: 0, max: 2, default: 0 }),
    transfers: integer("requests to the last node to let the first one take over", { min: 0, max: 1, default: 0 }),
    transferTimeouts: integer("timeouts of such a transfer per run, at most", { min: 0, max: 1, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    silentHeartbeats: integer("heartbeats without an answer after which a leader gives a follower up", {
      min: 1,
      max: 10,
      default: 10,
    }),
    repeatsEpoch: flag("whether the leader offers its epoch again to late followers, as in the node"),
    reports: integer("nodes to which the last one's transport reports lost messages: the first ones", {
      min: 0,
      max: 2,
      default: 0,
    }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", {
      min: 0,
      max: 3,
      default: 0,
    }),
    duringFlush,
    stops: integer("nodes that stop and don't restart", { min: 0, max: 1, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    batch: integer("transactions per message, at most", { min: 1, max: 4, default: 4 }),
    pings: choice("whether the leader sends pings, as in the node", ["off", "on"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    claim: choice("whether every node is also claimed to deliver every broadcast in the end", ["safety", "progress"]),
  },
  build: (given) => {
    const nodes = names(given.nodes);
    const asked = nodes.slice(-given.clients);
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const compactors = Math.min(given.compactions, asked.length);
    const earlier = EARLIER[given.begin];
    const options = {
      entriesPerMessageMax: given.batch,
      sendsPings: given.pings === "on",
      silentHeartbeats: given.silentHeartbeats,
      repeatsEpoch: given.repeatsEpoch,
    };
    return cluster<Zab, Histories>({
      ...(given.begin === "leader"
        ? beginningWithLeader(nodes, options, given.crashes > 0)
        : { nodes: nodesOf(nodes, nodes.slice(-given.candidates), earlier, options) }),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashStop: given.stops, crashRecovery: given.crashes, duringFlush: given.duringFlush },
      timeouts: { silence: given.silences, heartbeat: given.heartbeats, transfer: given.transferTimeouts },
      persistence: given.persistence,
      clients: clientsOf<Zab>({
        client: [asked, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        reader: [asked, Array.from({ length: given.reads }, (_, at) => ({ type: "read", id: at }))],
        compactor: [
          asked,
          Array.from({ length: given.compactions }, () => ({ type: "compact", index: 1, chunks: SNAPSHOT })),
        ],
        operator: [nodes.slice(-1), nodes.slice(0, given.transfers).map((to) => ({ type: "transferLeadership", to }))],
        transport: lossReports(nodes.slice(-1), nodes.slice(0, given.reports)),
      }),
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view, earlier.committed),
        totalOrder: totalOrderObserver<Zab>(earlier.broadcast),
        reads: readObserver<Zab>(given.reads, view),
        primaries: commands.length > 1 ? primaryObserver(view) : { initial: {}, observe: (history) => history },
      },
      always: {
        ...logAlways(view),
        committedIsDurable: committedIsDurable(view, nodes),
        ...totalOrderAlways,
        primaryOrder,
        agreesWithLeader,
        historyIsHeld,
        linearizableReads,
        snapshotsAreWhole,
      },
      nodeSteps: { ...logNodeSteps(view), epochOrder, timersRun },
      refines: refinesTotalOrder(nodes, commands, earlier.broadcast),
      sometimes: {
        ...(given.begin === "leader" ? {} : { elected: (s: View) => s.history.leaders.length > 0 }),
        ...(commands.length > 0
          ? { allDelivered: (s: View) => commands.every((command) => isDelivered(s.history.totalOrder, command)) }
          : {}),
        ...(given.silences > 1 && given.begin === "leader"
          ? {
              /** A leader that was replaced still believes that it leads. */
              twoLeaders: (s: View) => s.nodes.filter(leads).length > 1,
            }
          : {}),
        ...(earlier !== NEW
          ? {
              /** A leader has committed transactions of earlier epochs along with its history. */
              historyCommitted: (s: View) => s.nodes.some(hasCommittedHistory),
            }
          : {}),
        ...(given.reads > 0 ? { readsAnswered: (s: View) => Object.keys(s.history.reads.answered).length > 0 } : {}),
        ...(given.compactions > 0
          ? {
              /** A node gets a snapshot in place of transactions. */
              restored: (s: View) => s.nodes.filter(({ disk }) => disk.snapshot !== null).length > compactors,
            }
          : {}),
        ...(given.begin === "leader" && given.heartbeats >= given.silentHeartbeats && nodes.length > 1
          ? {
              /** The leader has given up before any other node has missed it. */
              steppedDown: (s: View) =>
                s.nodes.every(
                  ({ id, state }) => state?.volatile.role.type === (id === nodes.at(-1) ? "looking" : "follower"),
                ),
            }
          : {}),
        ...(given.transfers > 0
          ? { tookOver: (s: View) => s.history.leaders.some(({ node }) => node === nodes[0]) }
          : {}),
      },
      ...(given.claim === "progress"
        ? {
            quiescent: {
              /** When nothing more happens, every node has delivered everything that was broadcast and not refused. */
              everywhereDelivered: (s: View) => {
                const { broadcast, nodes: deliveries } = s.history.totalOrder;
                return nodes.every((id) => (deliveries[id]?.delivered.length ?? 0) === broadcast.length);
              },
            },
          }
        : {}),
    });
  },
});

function isDelivered({ order }: TotalOrderHistory, command: string): boolean {
  return order.some((of) => of.command === command);
}

function leads({ state }: NodeView<Zab>): boolean {
  return state !== null && view.isLeader(state);
}

function hasCommittedHistory({ state }: NodeView<Zab>): boolean {
  const role = state?.volatile.role;
  return (
    role?.type === "leader" && role.beginning > 0 && state !== null && state.volatile.commitIndex >= role.beginning
  );
}
