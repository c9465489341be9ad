import { choice, cluster, flag, integer, isEqual, spec } from "@quorate/checker";
import type { ClusterState, NodeView } from "@quorate/checker";
import { log } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import type { MultiPaxos } from "@quorate/core/multi-paxos";
import { duringFlush } from "../../shared/flushes.ts";
import { clientsOf } from "../../shared/clients.ts";
import { logNodeSteps } from "../../shared/log-properties.ts";
import { primaryObserver, primaryOrder } from "../../shared/primary-order.ts";
import type { PrimaryHistory } from "../../shared/primary-order.ts";
import { linearizableReads, readObserver } from "../../shared/reads.ts";
import type { ReadHistory } from "../../shared/reads.ts";
import { refinesTotalOrder } from "../../shared/refines-total-order.ts";
import { totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import { slotsAlways, SNAPSHOT, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly totalOrder: TotalOrderHistory;
  readonly reads: ReadHistory;
  readonly primaries: PrimaryHistory;
}

type View = ClusterState<MultiPaxos, Histories>;

export default spec({
  about:
    "Multi-Paxos, which chooses one command for each slot: the code in packages/core, after section 3 of Lamport (2001).",
  parameters: {
    nodes: integer("nodes", { min: 1, max: 5, default: 3 }),
    candidates: integer("nodes with an election timer: the first ones, to which clients send their requests", {
      min: 1,
      max: 5,
      default: 2,
    }),
    elections: integer("election timeouts per run, at most", { min: 0, max: 5, default: 2 }),
    silences: integer("how often a node can miss a leader that it has heard from", { min: 0, max: 3, default: 0 }),
    polls: flag("whether a node asks the others before it begins phase 1"),
    commands: integer("commands that a client broadcasts, one after the other", { min: 0, max: 3, default: 1 }),
    reads: integer("reads at the candidates", { min: 0, max: 2, default: 0 }),
    compactions: integer("snapshots that a candidate makes of its first slot", { min: 0, max: 2, default: 0 }),
    transfers: integer("requests to the first node to let the second one take over", { min: 0, max: 1, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 3, default: 0 }),
    duringFlush,
    stops: integer("nodes that stop and don't restart", { min: 0, max: 1, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    batch: integer("proposals per message, at most", { min: 1, max: 4, default: 4 }),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    claim: choice(
      "what is claimed besides safety: that every broadcast is delivered, or that leaders keep their order",
      ["safety", "progress", "primary order"],
    ),
  },
  build: (given) => {
    const nodes = names(given.nodes);
    const candidates = nodes.slice(0, given.candidates);
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const isOrdered = given.claim === "primary order";
    return cluster<MultiPaxos, Histories>({
      nodes: nodesOf(nodes, candidates, { polls: given.polls, entriesPerMessageMax: given.batch }),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashStop: given.stops, crashRecovery: given.crashes, duringFlush: given.duringFlush },
      timeouts: { election: given.elections, silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      persistence: given.persistence,
      clients: clientsOf<MultiPaxos>({
        client: [candidates, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        reader: [candidates, Array.from({ length: given.reads }, (_, at) => ({ type: "read", id: at }))],
        compactor: [
          candidates,
          Array.from({ length: given.compactions }, () => ({ type: "compact", index: 1, chunks: SNAPSHOT })),
        ],
        operator: [
          nodes.slice(0, 1),
          nodes.slice(1, 1 + given.transfers).map((to) => ({ type: "transferLeadership", to })),
        ],
      }),
      observers: {
        totalOrder: totalOrderObserver<MultiPaxos>(),
        reads: readObserver<MultiPaxos>(given.reads, view),
        primaries: isOrdered ? primaryObserver(view) : { initial: {}, observe: (history) => history },
      },
      always: {
        ...slotsAlways(nodes),
        linearizableReads,
        ...(isOrdered ? { primaryOrder } : {}),
      },
      nodeSteps: { ...logNodeSteps(view), timersRun: timersRun(candidates) },
      refines: refinesTotalOrder(nodes, commands),
      sometimes: {
        ...(commands.length > 0
          ? { allDelivered: (s: View) => s.history.totalOrder.order.length === commands.length }
          : {}),
        ...(given.elections > 1 && candidates.length > 1
          ? {
              /** A leader that was replaced still believes that it leads. */
              twoLeaders: (s: View) => s.nodes.filter(leads).length > 1,
            }
          : {}),
        ...(commands.length > 1 && given.elections > 1 && (given.losses > 0 || given.order === "none")
          ? {
              /** A new leader has found nothing for a slot, and a command for a later one. */
              gapFilled: (s: View) => s.nodes.some(hasFilledGap),
            }
          : {}),
        ...(given.batch === 1 && commands.length > 2 && given.elections > 1 && candidates.length > 1
          ? {
              /** A promise comes in three parts, and all wait for them. */
              longPhase: (s: View) =>
                s.nodes.every(({ state }) => state !== null && "awaitsParts" in state.volatile.role),
            }
          : {}),
        ...(given.reads > 0 ? { readsAnswered: (s: View) => Object.keys(s.history.reads.answered).length > 0 } : {}),
        ...(given.compactions > 0
          ? {
              /** A node gets a snapshot in place of slots. */
              restored: (s: View) => s.nodes.some((node) => isRestored(node, candidates)),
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

function leads({ state }: NodeView<MultiPaxos>): boolean {
  return state !== null && view.isLeader(state);
}

function hasFilledGap({ disk }: NodeView<MultiPaxos>): boolean {
  const entries = log.slice(disk.log, log.firstIndex(disk.log), log.lastIndex(disk.log));
  return isEqual(
    entries.map(({ type }) => type),
    ["noop", "command"],
  );
}

/** Whether a node that makes no snapshots has one. */
function isRestored({ id, disk }: NodeView<MultiPaxos>, candidates: readonly NodeId[]): boolean {
  return !candidates.includes(id) && disk.snapshot !== null;
}
