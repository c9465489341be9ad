import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState, PrefixStep } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { groupOf } from "@quorate/core/multi-paxos";
import type { MultiPaxos, Reconfigure } from "@quorate/core/multi-paxos";
import { clientsOf } from "../../shared/clients.ts";
import { logNodeSteps } from "../../shared/log-properties.ts";
import { entriesOf } from "../../shared/log-view.ts";
import { among } from "../../shared/message-filters.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import { acceptancesAreHeld, oneProposal, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly totalOrder: TotalOrderHistory;
}

type View = ClusterState<MultiPaxos, Histories>;
type Steps = readonly PrefixStep<MultiPaxos>[];

const LEFTOVERS: readonly Plain[] = ["x", "y"];
const CHANGE: Reconfigure = { type: "reconfigure", nodes: ["n2", "n3"].map(nodeId), learners: [] };

/** n1 is cut off, and proposes x and y. n2 takes over with the promise of n3. */
const replaced: Steps = [
  { node: "n1", timeout: "election" },
  { deliver: "all" },
  { node: "n1", request: { type: "broadcast", commands: LEFTOVERS } },
  { lose: "all" },
  { node: "n2", timeout: "silence" },
  { node: "n2", timeout: "election" },
  { deliver: among("n2", "n3") },
  { lose: "all" },
];

/** n1 gets a heartbeat from n2, and all messages arrive. */
const returned: Steps = [{ node: "n2", timeout: "heartbeat" }, { deliver: "all" }];

export default spec({
  about: "Multi-Paxos, in which a former leader has proposals behind the last slot of the present one.",
  parameters: {
    fills: flag("whether the nodes have the option fillsLeftovers"),
    returned: flag("whether the former leader has followed the present one for a heartbeat before the search"),
    commands: integer("commands that a client broadcasts at n2, one after the other", { min: 0, max: 2, default: 0 }),
    change: flag("whether an operator asks n2 to remove n1"),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes of n2, at most", { min: 0, max: 1, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "group-commit"]),
    elections: integer("how often a node can miss its leader and try to take over", { min: 0, max: 2, default: 0 }),
  },
  build: (given) => {
    const nodes = names(3);
    const commands = ["u", "v"].slice(0, given.commands);
    return cluster<MultiPaxos, Histories>({
      nodes: nodesOf(nodes, nodes, { fillsLeftovers: given.fills }),
      prefix: given.returned ? [...replaced, ...returned] : replaced,
      network: { order: "fifo" },
      faults: { crashRecovery: given.crashes, mayCrash: ["n2"] },
      persistence: given.persistence,
      timeouts: { election: given.elections, silence: given.elections, heartbeat: given.heartbeats, transfer: 0 },
      clients: clientsOf<MultiPaxos>({
        client: [[nodeId("n2")], commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        operator: [[nodeId("n2")], given.change ? [CHANGE] : []],
      }),
      observers: { totalOrder: totalOrderObserver<MultiPaxos>() },
      always: {
        ...totalOrderAlways,
        oneProposal,
        acceptancesAreHeld,
        changesEndEpochs,
        ...(given.returned ? { leftoversStayOut: (s: View) => !isLeftoverChosen(s) } : {}),
      },
      nodeSteps: { ...logNodeSteps(view), timersRun: timersRun(nodes) },
      sometimes: {
        ...(given.fills ? { filled } : {}),
        ...(given.elections > 0 && !given.returned ? { leftoverChosen: isLeftoverChosen } : {}),
      },
    });
  },
});

function isLeftoverChosen({ history }: View): boolean {
  return history.totalOrder.order.some(({ command }) => LEFTOVERS.includes(command));
}

/** A node that has delivered a change of the members is in the epoch that begins there, or a later one. */
function changesEndEpochs({ nodes }: View): boolean {
  return nodes.every(({ state }) => {
    if (state === null) return true;
    return entriesOf(state.durable.log).every(({ index, entry }) => {
      return entry.type !== "configuration" || index > state.volatile.delivered || index <= groupOf(state).start;
    });
  });
}

/** The former leader has a no-op in place of y. */
function filled(s: View): boolean {
  return entriesOf(s.node("n1").disk.log).some(({ index, entry }) => index === 2 && entry.type === "noop");
}
