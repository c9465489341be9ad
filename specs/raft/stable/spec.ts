import { choice, cluster, flag, integer, projection, spec } from "@quorate/checker";
import type { ClusterState, NodeView } from "@quorate/checker";
import { leaderOf, log } from "@quorate/core";
import type { Plain, Raft } from "@quorate/core";
import { broadcasting, raftCommands, raftMembers, raftNodes } from "../shared/nodes.ts";
import { withLinks } from "../../shared/links.ts";
import { scenario } from "../membership/scenarios.ts";
import type { Scenario } from "../membership/scenarios.ts";
import { higherTermShorterLog } from "../shared/laggard.ts";
import { reignObserver } from "./reign.ts";
import type { Reign } from "./reign.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly reign: Reign;
}

type View = ClusterState<Raft, Histories>;

/** The lengths of the timers, in heartbeats. */
const TIMERS = { heartbeat: 1, tick: 2, election: 3 } as const;

export default spec({
  about:
    "Raft in the end: once no more faults happen and messages arrive in time, a leader is elected, lasts, and delivers.",
  parameters: {
    nodes: integer("nodes, all of them voters", { min: 1, max: 5, default: 3 }),
    links: choice("which nodes are connected: all; or each with the next one, in a chain", ["all", "chain"]),
    begin: choice(
      "how the run begins: with empty disks; n1 has the higher term and n2 the longer log, and n3 is down; or n1 is down, and has made n4 a voter, which n4 does not know",
      ["new", "laggard", "unaware"],
    ),
    preVote: flag("whether nodes ask for prevotes before they campaign", true),
    checkQuorum: flag(
      "whether leaders check their quorums, and nodes refuse votes while they hear from a leader",
      true,
    ),
    elections: integer("election timeouts per run before that, at most", { min: 0, max: 3, default: 1 }),
    crashes: integer("crashes per run before that, at most", { min: 0, max: 2, default: 0 }),
    stops: integer("nodes that stop before that and don't restart, at most", { min: 0, max: 1, default: 0 }),
    phases: choice(
      "the timers when the cluster becomes synchronous: each may have run for any time, or all begin again",
      ["any", "equal"],
    ),
    simultaneous: flag("whether timers that are due together may fire before the messages in flight arrive"),
    lengths: choice("the election timers: all as long; or each node's a heartbeat longer than that of the one before", [
      "equal",
      "rising",
    ]),
    losses: integer("lost messages per run before that, at most", { min: 0, max: 2, default: 0 }),
    commands: integer("commands that a client broadcasts", { min: 0, max: 2, default: 0 }),
    terms: integer("the highest term to explore", { min: 1, max: 9, default: 5 }),
  },
  build: (given) => {
    const { voters, learners, down, disk } = beginningOf(given.begin, given.nodes);
    const nodes = [...voters, ...learners].filter((node) => !down.includes(node));
    const commands = raftCommands(given.commands);
    const features = {
      preVote: given.preVote,
      checkQuorum: given.checkQuorum ? { electionTicks: 1 } : null,
    };
    const cut = nodes.flatMap((one, at) => nodes.slice(at + 2).map((other) => [one, other] as const));
    const electionAt = (at: number): number => TIMERS.election + (given.lengths === "rising" ? at : 0);
    const timersAt = Object.fromEntries(nodes.map((node, at) => [node, { election: electionAt(at) }]));
    // A leader lasts if it leads for longer than two election timers run. A node that is cut off from it may need the first one to
    // learn the term, and deposes it with the second one.
    const lasting = 2 * electionAt(nodes.length - 1) + 1;
    return cluster<Raft, Histories>({
      nodes: withLinks(raftNodes({ nodes, voters, learners, earlier: disk, ...features }), (_, to) =>
        nodes.includes(to),
      ),
      network: { order: "fifo", loss: given.losses, ...(given.links === "chain" ? { cut } : {}) },
      faults: { crashStop: given.stops, crashRecovery: given.crashes },
      timeouts: { election: given.elections },
      synchrony: { timers: TIMERS, timersAt, phases: given.phases, simultaneous: given.simultaneous },
      fairness: { restart: "weak" },
      clients: broadcasting(commands, nodes),
      observers: { reign: reignObserver(lasting) },
      constraint: (s) => s.nodes.map(termOf).every((term) => term <= given.terms),
      always: given.simultaneous
        ? {
            /** Some node is elected before the highest term begins. */
            splitsEnd: (s: View) => s.history.reign.term > 0 || s.nodes.map(termOf).every((term) => term < given.terms),
          }
        : {},
      eventually: { settles: ({ history }) => history.reign.heartbeats === lasting },
      ...(commands.length > 0
        ? {
            leadsTo: {
              delivers: [
                (s: View) => s.history.reign.heartbeats === lasting && s.nodes.map(leadsWithCommand).includes(true),
                (s: View) => s.nodes.map(hasDelivered).every((has) => has),
              ],
            },
          }
        : {}),
    });
  },
});

const termOf = projection(({ disk }: NodeView<Raft>) => disk.term);

function beginningOf(
  begin: "new" | "laggard" | "unaware",
  count: number,
): Pick<Scenario, "voters" | "learners" | "down" | "disk"> {
  const voters = raftMembers(count);
  switch (begin) {
    case "new":
      return { voters, learners: [], down: [], disk: () => null };
    case "laggard":
      return { voters, learners: [], down: voters.slice(2, 3), disk: higherTermShorterLog };
    case "unaware":
      return scenario("unaware", count);
  }
}

function commandsOf({ disk }: NodeView<Raft>): readonly number[] {
  const first = log.firstIndex(disk.log);
  const entries = log.slice(disk.log, first, log.lastIndex(disk.log));
  return entries.flatMap((entry, at) => (entry.type === "command" ? [first + at] : []));
}

const leadsWithCommand = projection(
  (node: NodeView<Raft>) => node.state !== null && leaderOf(node.state) !== null && commandsOf(node).length > 0,
);

/** Whether a node has delivered a command. */
const hasDelivered = projection((node: NodeView<Raft>) =>
  commandsOf(node).some((index) => node.state !== null && node.state.volatile.commitIndex >= index),
);
