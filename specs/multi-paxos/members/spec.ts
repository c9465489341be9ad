import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState, NodeView } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { groupOf, isSettled, multiPaxos, multiPaxosConfig } from "@quorate/core/multi-paxos";
import type { Members, MultiPaxos, Reconfigure, Request, Timer } from "@quorate/core/multi-paxos";
import { clientsOf } from "../../shared/clients.ts";
import { logNodeSteps } from "../../shared/log-properties.ts";
import { entriesOf } from "../../shared/log-view.ts";
import { running } from "../../shared/running.ts";
import type { Occurrence } from "../../shared/running.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesOf } from "../shared/nodes.ts";
import type { Nodes } from "../shared/nodes.ts";
import { acceptancesAreHeld, oneProposal, promisesAreHeld, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { acceptancesObserver, deliveredIsDurable, epochsBeginWhole, oneDecision } from "./decisions.ts";
import type { Acceptances } from "./decisions.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly totalOrder: TotalOrderHistory;
  readonly accepted: Acceptances;
}

type View = ClusterState<MultiPaxos, Histories>;

const members = (nodes: string, learners = ""): Members => ({ nodes: listed(nodes), learners: listed(learners) });

/** The operator's requests, one after the other. */
const CHANGES = {
  "n3 joins": [members("n1 n2 n3")],
  "n3 learns": [members("n1 n2", "n3")],
  "n3 learns and joins": [members("n1 n2", "n3"), members("n1 n2 n3")],
  "n3 replaces n1": [members("n1 n2", "n3"), members("n2 n3")],
  "n3 stays alone": [members("n3")],
  "n2 and n3 stay": [members("n2 n3")],
} as const satisfies { readonly [about: string]: readonly Members[] };
const LAST = nodeId("n3");

export default spec({
  about: "Multi-Paxos, whose members change: the code in packages/core, after the end of section 3 of Lamport (2001).",
  parameters: {
    first: integer("nodes in the first group; the others of three join later", { min: 1, max: 3, default: 2 }),
    change: choice("what the operator asks the first node for", [
      "n3 joins",
      "n3 learns",
      "n3 learns and joins",
      "n3 replaces n1",
      "n3 stays alone",
      "n2 and n3 stay",
    ]),
    commands: integer("commands that a client broadcasts, one after the other, at any node", {
      min: 0,
      max: 3,
      default: 1,
    }),
    elections: integer("election timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    silences: integer("how often a node can miss a leader that it has heard from", { min: 0, max: 3, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 3, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    rival: flag("whether the second node leads before the others have heard of the change"),
    joins: flag("whether the run has to show that the last node votes in a later epoch"),
  },
  build: (given) => {
    const nodes = names(3);
    const old = nodes.slice(0, given.first);
    const joining = nodes.slice(given.first).map((self) => {
      return [self, { protocol: multiPaxos, config: multiPaxosConfig({ self, nodes: [] }) }] as const;
    });
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const changes = CHANGES[given.change].map((next) => ({ type: "reconfigure", ...next }) as const);
    const led = nodesLedBy1(old);
    const begun = given.rival && changes[0] !== undefined ? withRival(led, changes[0]) : led;
    return cluster<MultiPaxos, Histories>({
      nodes: { ...begun, ...Object.fromEntries(joining) },
      network: { order: given.order, loss: given.losses, duplication: 0 },
      timeouts: { election: given.elections, silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      persistence: given.persistence,
      clients: clientsOf<MultiPaxos>({
        operator: [nodes.slice(0, 1), given.rival ? [] : changes],
        client: [nodes, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
      }),
      observers: {
        totalOrder: totalOrderObserver<MultiPaxos>(given.rival ? RIVALS : []),
        accepted: acceptancesObserver,
      },
      always: {
        ...totalOrderAlways,
        oneProposal,
        oneDecision,
        deliveredIsDurable,
        epochsBeginWhole,
        promisesAreHeld,
        acceptancesAreHeld,
      },
      nodeSteps: { ...logNodeSteps(view), timersRun: timersRun(nodes) },
      sometimes: {
        ...(given.rival
          ? {
              /** A leader has found a change and a later proposal of a higher ballot, so it fills the slot with a no-op. */
              changeGivenUp: (s: View) => s.nodes.some((node) => leads(node) && hasNoop(node)),
            }
          : {
              /** A later epoch has a leader. */
              nextEpochLed: (s: View) => s.nodes.some((node) => epochOf(node) > 0 && leads(node)),
            }),
        ...(commands.length > 0 && !given.rival
          ? {
              /** The nodes of a later epoch choose commands. */
              nextEpochDelivers: (s: View) => {
                return s.nodes.some(({ state }) => {
                  if (state === null) return false;
                  const { start } = groupOf(state);
                  return start > 0 && state.volatile.delivered > start;
                });
              },
            }
          : {}),
        ...(given.joins
          ? {
              /** The last node is an acceptor of a later epoch, and has everything. */
              joined: (s: View) => {
                const last = s.nodes.find(({ id }) => id === LAST)?.state ?? null;
                return (
                  last !== null && isSettled(last) && groupOf(last).start > 0 && groupOf(last).nodes.includes(LAST)
                );
              },
            }
          : {}),
      },
    });
  },
});

/** The nodes after n1 has got the first ballot. */
function nodesLedBy1(nodes: readonly NodeId[]): Nodes {
  return running(nodesOf(nodes, nodes), [fired("n1", "election"), fired("n1", "heartbeat")]);
}

/** The commands that n2 has proposed before a run with a rival. */
const RIVALS: readonly string[] = ["u", "v"];

/**
 * The same after n1 has proposed a change, and n2 has taken over with the promise of n3. Everything that n1 has sent since is still on its
 * way, as is the first of n2's two commands. The second one has arrived.
 */
function withRival(nodes: Nodes, change: Reconfigure): Nodes {
  const asked = (node: string, request: Request): Occurrence<MultiPaxos> => {
    return { node: nodeId(node), input: { type: "request", request } };
  };
  const commands = RIVALS.map((command) => asked("n2", { type: "broadcast", commands: [command] }));
  const events = [asked("n1", change), fired("n2", "silence"), fired("n2", "election"), ...commands];
  return running(nodes, events, (message, from) => {
    return message.type === "accept" ? message.after === 0 : message.type === "promise" && from === "n1";
  });
}

function fired(node: string, timer: Timer): Occurrence<MultiPaxos> {
  return { node: nodeId(node), input: { type: "timeout", timer } };
}

function listed(names: string): readonly NodeId[] {
  return names.split(" ").filter(Boolean).map(nodeId);
}

function leads({ state }: NodeView<MultiPaxos>): boolean {
  return state !== null && view.isLeader(state);
}

function hasNoop({ disk }: NodeView<MultiPaxos>): boolean {
  return entriesOf(disk.log).some(({ entry }) => entry.type === "noop");
}

function epochOf({ state }: NodeView<MultiPaxos>): number {
  return state === null ? 0 : groupOf(state).epoch;
}
