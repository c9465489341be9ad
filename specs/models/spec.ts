import { choice, cluster, flag, spec } from "@quorate/checker";
import type { Cluster, ClusterOptions, ClusterState, Faults } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Consensus, NodeId, Plain } from "@quorate/core";
import { consensusAlways, consensusObserver } from "../shared/consensus.ts";
import type { ConsensusHistory } from "../shared/consensus.ts";
import { progressObserver } from "./progress.ts";
import type { Progress } from "./progress.ts";
import {
  fixedLeaderAmong,
  multiPaxosAmong,
  paxosAmong,
  raftAmong,
  viewstampedReplicationAmong,
  zabAmong,
} from "./protocols.ts";
import type { Contender } from "./protocols.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly consensus: ConsensusHistory;
  readonly progress: Progress;
}

type SystemModel = {
  readonly links: "reliable" | "fair-loss" | "arbitrary";
  readonly nodes: "crash-stop" | "crash-recovery" | "byzantine";
  readonly timing: "synchronous" | "partial" | "asynchronous";
  readonly phases: "any" | "equal";
  readonly simultaneous: boolean;
  readonly duringSend: boolean;
};

const NODES: readonly NodeId[] = ["ada", "bob", "cyn"].map(nodeId);
/** It leads first, or is the first to propose. */
const LIAR = nodeId("ada");

export default spec({
  about: "Consensus by each protocol in the system models of the lecture: three nodes, two of which propose a value.",
  parameters: {
    protocol: choice("the protocol", ["paxos", "multi-paxos", "raft", "viewstamped", "zab", "fixed-leader"]),
    links: choice("what links do to messages", ["fair-loss", "reliable", "arbitrary"]),
    nodes: choice("how one node fails", ["crash-recovery", "crash-stop", "byzantine"]),
    timing: choice("synchronous always, from some moment on, or never", ["partial", "synchronous", "asynchronous"]),
    phases: choice(
      "the timers when the cluster becomes synchronous: each may have run for any time, or all begin again",
      ["any", "equal"],
    ),
    simultaneous: flag("whether timers that are due together may fire before the messages in flight arrive"),
    duringSend: flag("whether a node may fail before its messages have left, as in the middle of a broadcast"),
  },
  matrix: {
    rows: ["links", "nodes", "timing"],
    columns: "protocol",
    claims: { safety: Object.keys(consensusAlways), termination: ["termination"] },
  },
  build: ({ protocol, ...given }) => {
    if (isForging(given) && given.timing === "asynchronous" && protocol !== "paxos") {
      throw new TypeError(
        `${protocol} begins when a timer fires, and none does where messages are forged and there are no clocks, so nothing would be ` +
          "checked. Choose protocol=paxos, or timing=partial",
      );
    }
    const isLiar = (node: NodeId): boolean => given.nodes === "byzantine" && node === LIAR;
    switch (protocol) {
      case "paxos": {
        // Fewer learners are fewer messages. With a liar, the two others have to agree.
        const learners = NODES.filter((node) => !isLiar(node)).slice(0, 2);
        return consensus(given, paxosAmong(NODES, learners, isForging(given)), learners);
      }
      case "multi-paxos":
        return consensus(given, multiPaxosAmong(NODES));
      case "raft":
        return consensus(given, raftAmong(NODES));
      case "viewstamped":
        return consensus(given, viewstampedReplicationAmong(NODES));
      case "zab":
        return consensus(given, zabAmong(NODES, isForging(given)));
      case "fixed-leader":
        return consensus(given, fixedLeaderAmong(NODES));
    }
  },
});

/** @param deciders the nodes that have to decide */
function consensus<C extends Consensus>(
  { links, nodes, timing, phases, simultaneous, duringSend }: SystemModel,
  { config, protocol, timers, early }: Contender<C>,
  deciders: readonly NodeId[] = NODES.filter((node) => nodes !== "byzantine" || node !== LIAR),
): Cluster {
  type View = ClusterState<C, Histories>;
  const values = ["a", "b"];
  const isOver = ({ history }: View): boolean => history.progress.settled.length === deciders.length;
  const options: ClusterOptions<C, Histories> = {
    nodes: Object.fromEntries(
      NODES.map((self, at) => [self, { protocol: protocol(self, values[at] ?? null), config: config(self) }]),
    ),
    // Nodes repeat their messages by themselves, so the network need not.
    // A lost message is no worse than a slow one if others are forged.
    network: {
      links,
      duplication: 0,
      ...(links === "arbitrary" ? { loss: 0 } : {}),
      order: timing === "asynchronous" ? "none" : "fifo",
    },
    faults: faultsOf(nodes, duringSend),
    // Fewer timeouts are fewer messages to forge.
    timeouts: isForging({ links, nodes }) ? 0 : early,
    ...timingOf<C>({ timing, phases, simultaneous }, timers),
    observers: {
      consensus: consensusObserver<C>(values),
      progress: progressObserver<C>(deciders, nodes === "crash-stop"),
    },
    always: consensusAlways,
    // Heartbeats are numbered, so they would go on for ever.
    constraint: ({ history }: View) => !history.progress.isOver,
    ...(timing === "asynchronous"
      ? {
          leadsTo: {
            /** After a node has stopped in the middle of its work, the others decide. */
            termination: [(s: View) => s.history.progress.hasBegun && s.nodes.some(({ up }) => !up), isOver],
          },
        }
      : {
          eventually: {
            /** Every node decides, unless it has stopped. */
            termination: isOver,
          },
        }),
  };
  return cluster(options);
}

/** Whether messages are forged. */
function isForging({ links, nodes }: Pick<SystemModel, "links" | "nodes">): boolean {
  return links === "arbitrary" || nodes === "byzantine";
}

function faultsOf(nodes: SystemModel["nodes"], duringSend: boolean): Faults {
  switch (nodes) {
    case "crash-stop":
      return { crashStop: 1, duringSend };
    case "crash-recovery":
      return { crashRecovery: 1, duringSend };
    case "byzantine":
      return { byzantine: [LIAR], duringSend };
  }
}

function timingOf<C extends Consensus>(
  { timing, phases, simultaneous }: Pick<SystemModel, "timing" | "phases" | "simultaneous">,
  timers: Contender<C>["timers"],
): Pick<ClusterOptions<C, Histories>, "synchrony" | "fairness"> {
  switch (timing) {
    case "synchronous":
      return { synchrony: { timers, phases, simultaneous, since: "start" }, fairness: { restart: "weak" } };
    case "partial":
      return { synchrony: { timers, phases, simultaneous, since: "recovery" }, fairness: { restart: "weak" } };
    case "asynchronous":
      // Without clocks, no timer can tell whether a node has stopped or is slow: it may fire at any time, or never.
      return { fairness: { restart: "weak", timeout: "none" } };
  }
}
