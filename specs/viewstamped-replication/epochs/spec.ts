import { choice, cluster, flag, integer, spec } from "@quorate/checker";
import type { ClusterState, Collection, NodeView } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { groupOf, isSettled, viewstampedReplication, vrConfig } from "@quorate/core/viewstamped-replication";
import type { Entry, ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import { clientsOf, lossReports } from "../../shared/clients.ts";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { names, nodesInView1 } from "../shared/nodes.ts";
import { leadsOnDisk, normalLogsAgree, SNAPSHOT, snapshotsAreWhole, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
}

type View = ClusterState<ViewstampedReplication, Histories>;
type Nodes = { readonly nodes: Collection<NodeView<ViewstampedReplication>> };

const FIRST = nodeId("n1");
const LAST = nodeId("n3");

export default spec({
  about:
    "Viewstamped Replication, whose group of nodes changes: the code in packages/core, after section 7 of the paper.",
  parameters: {
    first: integer("nodes in the first group; the others of three join later", { min: 1, max: 3, default: 2 }),
    next: choice("the next group, which the first node is asked for", ["n1 n2 n3", "n2 n3", "n1 n3", "n3", "n1"]),
    commands: integer("commands that a client broadcasts, one after the other, at any node", {
      min: 0,
      max: 3,
      default: 1,
    }),
    compacted: integer("operations in a snapshot that the first node makes; 0 without one", {
      min: 0,
      max: 3,
      default: 0,
    }),
    silences: integer("how often a node misses its primary, at most", { min: 0, max: 3, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 2, default: 0 }),
    reports: integer("other nodes about which the last node's transport reports a loss", {
      min: 0,
      max: 2,
      default: 0,
    }),
    disks: choice("whether the nodes that join have their first disk, or have lost it", ["kept", "lost"]),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    joins: flag("whether the run has to show that the last node takes part"),
  },
  build: (given) => {
    const nodes = names(3);
    const old = nodes.slice(0, given.first);
    const lost = given.disks === "lost" ? { disk: 1 } : {};
    const joining = nodes.slice(given.first).map((self) => {
      return [self, { protocol: viewstampedReplication, config: vrConfig({ self, nodes: [], ...lost }) }] as const;
    });
    const commands = ["x", "y", "z"].slice(0, given.commands);
    const next = given.next.split(" ").map(nodeId);
    return cluster<ViewstampedReplication, Histories>({
      nodes: { ...nodesInView1(old), ...Object.fromEntries(joining) },
      network: { order: given.order, loss: given.losses, duplication: 0 },
      timeouts: { silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      persistence: given.persistence,
      clients: clientsOf<ViewstampedReplication>({
        operator: [[FIRST], [{ type: "reconfigure", nodes: next }]],
        client: [nodes, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        compactor: [
          [FIRST],
          given.compacted > 0 ? [{ type: "compact", index: given.compacted, chunks: SNAPSHOT }] : [],
        ],
        transport: lossReports([LAST], nodes.slice(0, given.reports)),
      }),
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view),
        totalOrder: totalOrderObserver<ViewstampedReplication>(),
      },
      always: {
        ...logAlways(view),
        ...totalOrderAlways,
        normalLogsAgree,
        epochsBeginWhole,
        snapshotsAreWhole,
        /** Each committed operation is on the disks of a majority of a group. */
        committedIsDurable: (s: View) => {
          const groups = groupsOf(s);
          return s.history.committed.every((commitment) => {
            const only = { nodes: s.nodes, history: { committed: [commitment] } };
            return groups.some((group) => committedIsDurable(view, group)(only));
          });
        },
      },
      nodeSteps: { ...logNodeSteps(view), leadsOnDisk, timersRun },
      sometimes: {
        /** The next group has a primary. */
        nextEpochLed: (s: View) => {
          return s.nodes.some(({ state }) => {
            return state !== null && view.isLeader(state) && groupOf(state.durable).epoch > 0;
          });
        },
        ...(commands.length > 0
          ? {
              /** The next group orders commands. */
              nextEpochDelivers: (s: View) => {
                return s.nodes.some(({ state }) => {
                  if (state === null) return false;
                  const { start } = groupOf(state.durable);
                  return start > 0 && state.volatile.commitNumber > start;
                });
              },
            }
          : {}),
        ...(given.compacted > 0 ? { restored: (s: View) => s.node(LAST).disk.snapshot !== null } : {}),
        ...(given.joins
          ? {
              /** The last node takes part in a view of the next group. */
              joined: (s: View) => {
                const { disk } = s.nodes.find(({ id }) => id === LAST) ?? {};
                return disk !== undefined && groupOf(disk).epoch > 0 && isSettled(disk);
              },
            }
          : {}),
      },
    });
  },
});

function groupsOf({ nodes }: Nodes): readonly (readonly NodeId[])[] {
  const groups = nodes.map(({ disk }) => disk.groups.map((group) => group.nodes));
  return groups.flat().filter(({ length }) => length > 0);
}

/** A node is in an epoch only if it has everything that was committed before. */
function epochsBeginWhole({ nodes }: Nodes): boolean {
  return nodes.every(({ disk }) => disk.commitNumber >= groupOf(disk).start);
}
