import { choice, cluster, integer, spec } from "@quorate/checker";
import type { ClusterState, NodeView, PrefixStep } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import type { Entry, FixedLeader } from "@quorate/core/fixed-leader";
import { clientsOf } from "../../shared/clients.ts";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { among, ofType } from "../../shared/message-filters.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import { agreesWithLeader, appointsOnce, leadsOnce, SNAPSHOT, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
}

type View = ClusterState<FixedLeader, Histories>;
type Steps = readonly PrefixStep<FixedLeader>[];

const [N1, N2] = [nodeId("n1"), nodeId("n2")];

/** n1 commits x with n2, and stops. A failover at n3 appoints n2, whose log is the longer one. */
const failover: Steps = [
  { deliver: "all" },
  { node: "n1", request: { type: "broadcast", commands: ["x"] } },
  { deliver: among("n1", "n2") },
  { lose: "all" },
  { stop: "n1" },
  { node: "n3", request: { type: "failover" } },
  { deliver: "all", until: ofType("appoint") },
];

/** n1 hands over to n2, and n2 back to n1. A heartbeat of the first epoch is still on its way to n2. */
const handovers: Steps = [
  { deliver: "all" },
  { stop: "n3" },
  { node: "n1", timeout: "heartbeat" },
  { node: "n1", request: { type: "transferLeadership", to: N2 } },
  { deliver: ({ from, message }) => from !== N1 || message.type !== "append" },
  { node: "n2", request: { type: "transferLeadership", to: N1 } },
];

export default spec({
  about: "A fixed leader whose appointment arrives during another write, or after the answer to a late message.",
  parameters: {
    prefix: choice("the events before the search", ["failover", "handovers"]),
    commands: integer("commands that a client broadcasts at the appointed node", { min: 0, max: 2, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    crashes: integer("crashes of the appointed node, at most", { min: 0, max: 2, default: 0 }),
  },
  build: (given) => {
    const nodes = names(3);
    const [prefix, appointed] = given.prefix === "failover" ? [failover, N2] : [handovers, N1];
    const commands = ["y", "z"].slice(0, given.commands);
    const appointedLeads = (s: View): boolean => leads(s.node(appointed));
    return cluster<FixedLeader, Histories>({
      nodes: nodesOf(nodes, {}, () => false),
      prefix,
      faults: { crashRecovery: given.crashes, mayCrash: [appointed] },
      timeouts: { heartbeat: given.heartbeats, transfer: 0 },
      persistence: "asynchronous",
      clients: clientsOf<FixedLeader>({
        client: [[appointed], commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        compactor: [[appointed], [{ type: "compact", index: 1, chunks: SNAPSHOT }]],
      }),
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view),
        totalOrder: totalOrderObserver<FixedLeader>(),
      },
      always: {
        ...logAlways(view),
        committedIsDurable: committedIsDurable(view, nodes),
        ...totalOrderAlways,
        agreesWithLeader,
      },
      nodeSteps: { ...logNodeSteps(view), appointsOnce, leadsOnce, timersRun },
      // A crash may lose the appointment, and only heartbeats repeat it.
      ...(given.crashes === 0 ? { quiescent: { appointedLeads } } : { sometimes: { appointedLeads } }),
    });
  },
});

function leads({ state }: NodeView<FixedLeader>): boolean {
  return state !== null && view.isLeader(state);
}
