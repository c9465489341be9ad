import { choice, cluster, integer, isEqual, spec } from "@quorate/checker";
import type { ClusterState, Collection, NodeView } from "@quorate/checker";
import type { Plain } from "@quorate/core";
import type { Configuration, Entry, Reconfigure, Zab } from "@quorate/core/zab";
import { clientsOf } from "../../shared/clients.ts";
import { commitmentsObserver, leadersObserver } from "../../shared/log-histories.ts";
import type { Commitments, Leaders } from "../../shared/log-histories.ts";
import { committedIsDurable, logAlways, logNodeSteps } from "../../shared/log-properties.ts";
import { entriesOf } from "../../shared/log-view.ts";
import { primaryObserver, primaryOrder } from "../../shared/primary-order.ts";
import type { PrimaryHistory } from "../../shared/primary-order.ts";
import { totalOrderAlways, totalOrderObserver } from "../../shared/total-order.ts";
import type { TotalOrderHistory } from "../../shared/total-order.ts";
import { NEW, nodesOf, nodesWithLeader } from "../shared/nodes.ts";
import { agreesWithLeader, epochOrder, historyIsHeld, SNAPSHOT, timersRun } from "../shared/properties.ts";
import { view } from "../shared/view.ts";
import { DIVERGING, RIVALS, scenario, SCENARIOS } from "./scenarios.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly leaders: Leaders;
  readonly committed: Commitments<Entry>;
  readonly totalOrder: TotalOrderHistory;
  readonly primaries: PrimaryHistory;
}

type View = ClusterState<Zab, Histories>;

export default spec({
  about:
    "Zab, whose members change: the code in packages/core, after Shraer, Reed, Malkhi and Junqueira (2012), and ZooKeeper.",
  parameters: {
    scenario: choice("the operator's requests", SCENARIOS),
    commands: integer("commands that a client broadcasts, one after the other, at any node", {
      min: 0,
      max: 3,
      default: 1,
    }),
    compacted: integer("transactions that the first leader may replace by a snapshot", { min: 0, max: 3, default: 0 }),
    silences: integer("how often a follower misses its leader, at most", { min: 0, max: 3, default: 0 }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    losses: integer("lost messages per run, at most", { min: 0, max: 2, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
  },
  build: (given) => {
    const { first, joining, changes } = scenario(given.scenario);
    const nodes = [...first, ...joining].sort();
    const isDiverging = given.scenario === "same-epoch";
    const earlier = isDiverging ? DIVERGING : NEW;
    const newcomers = nodesOf(joining, [], earlier, {}, []);
    const commands = ["y", "z", "last"].slice(0, given.commands);
    const compacts = given.compacted > 0;
    return cluster<Zab, Histories>({
      nodes: isDiverging ? nodesOf(nodes, RIVALS, earlier, {}, first) : { ...nodesWithLeader(first), ...newcomers },
      network: { order: given.order, loss: given.losses, duplication: 0 },
      timeouts: { silence: given.silences, heartbeat: given.heartbeats, transfer: 0 },
      persistence: given.persistence,
      clients: clientsOf<Zab>({
        operator: [first.slice(-1), changes],
        client: [nodes, commands.map((command) => ({ type: "broadcast", commands: [command] }))],
        compactor: [first.slice(-1), compacts ? [{ type: "compact", index: given.compacted, chunks: SNAPSHOT }] : []],
      }),
      observers: {
        leaders: leadersObserver(view),
        committed: commitmentsObserver(view),
        totalOrder: totalOrderObserver<Zab>(earlier.broadcast),
        primaries: commands.length > 1 ? primaryObserver(view) : { initial: {}, observe: (history) => history },
      },
      always: {
        ...logAlways(view),
        ...totalOrderAlways,
        primaryOrder,
        agreesWithLeader,
        historyIsHeld,
        ...(compacts ? { snapshotsKeepMembers } : {}),
        /** Each committed transaction is on the disks of a quorum of some configuration. */
        committedIsDurable: (s: View) => {
          const settled = { voters: first, observers: [], oldVoters: [] };
          // Once a joint configuration is committed, the leader counts by the final one, which a slow disk may still lack.
          const finals = configurationsAmong(s.history.committed).map(({ voters }) => ({ voters, oldVoters: [] }));
          const configurations = [settled, ...configurationsIn(s), ...finals];
          return s.history.committed.every((commitment) => {
            const only = { nodes: s.nodes, history: { committed: [commitment] } };
            return configurations.some(({ voters, oldVoters }) => {
              const groups = oldVoters.length === 0 ? [voters] : [voters, oldVoters];
              return groups.every((group) => committedIsDurable(view, group)(only));
            });
          });
        },
      },
      nodeSteps: { ...logNodeSteps(view), epochOrder, timersRun },
      sometimes: {
        ...(changes.length > 0
          ? {
              /** The last change is committed, and the old voters are not needed any more. */
              changed: (s: View) => isCommitted(s, changes.at(-1)),
              /** A leader without the old voters has committed a command. */
              nextVotersDeliver: (s: View) => {
                const { committed } = s.history;
                const change = committed.findLastIndex(({ entry }) => entry.type === "configuration");
                const isDone = isCommitted(s, changes.at(-1));
                return commands.length === 0 || (isDone && change < committed.length - 1);
              },
            }
          : {
              /** Both rivals have tried to lead the same epoch, and one of them does. */
              rivalLeads: (s: View) => {
                return s.nodes.every(({ disk }) => disk.acceptedEpoch === 4) && s.history.leaders.length > 0;
              },
            }),
        ...(compacts && joining.length > 0
          ? {
              /** A new member gets a snapshot in place of transactions. */
              restored: (s: View) => joining.some((id) => s.node(id).disk.snapshot !== null),
            }
          : {}),
        ...(given.scenario === "replace-leader"
          ? {
              /** The leader has no vote any more, and another node leads. */
              handedOver: (s: View) => s.history.leaders.some(({ node }) => node !== first.at(-1)),
            }
          : {}),
      },
    });
  },
});

function configurationsIn({ nodes }: { readonly nodes: Collection<NodeView<Zab>> }): readonly Configuration[] {
  return nodes
    .map(({ disk }) => disk)
    .flatMap(({ log, snapshot }) => [
      ...(snapshot?.configuration === undefined ? [] : [snapshot.configuration]),
      ...configurationsAmong(entriesOf(log)),
    ]);
}

function configurationsAmong(entries: readonly { readonly entry: Entry }[]): readonly Configuration[] {
  return entries.flatMap(({ entry }) => (entry.type === "configuration" ? [entry.configuration] : []));
}

/** A snapshot has the last configuration among the transactions that it replaces. */
function snapshotsKeepMembers({ nodes, history }: View): boolean {
  return nodes.every(({ disk: { snapshot } }) => {
    if (snapshot === null) return true;
    const replaced = history.committed.filter(({ index }) => index <= snapshot.index);
    return isEqual(snapshot.configuration, configurationsAmong(replaced).at(-1));
  });
}

function isCommitted({ history }: { readonly history: Histories }, change: Reconfigure | undefined): boolean {
  if (change === undefined) return false;
  const { voters, observers } = change;
  return history.committed.some(({ entry }) => {
    if (entry.type !== "configuration") return false;
    return isEqual(entry.configuration, { voters, observers, oldVoters: [] });
  });
}
