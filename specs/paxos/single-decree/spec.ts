import { choice, cluster, integer, isEqual, projection, spec } from "@quorate/checker";
import type { NodeView } from "@quorate/checker";
import { compareBallots, majorities, nodeId, paxos, paxosConfig } from "@quorate/core";
import type { NodeId, Paxos, PaxosEffect, PaxosInput, Plain, Protocol, Quorums, QuorumSystem } from "@quorate/core";
import { earlierDisk, earlierProposals } from "./earlier.ts";
import { acceptorObserver, chosenValues } from "./acceptances.ts";
import type { AcceptorHistory } from "./acceptances.ts";
import { refinesVoting } from "./voting.ts";
import { duringFlush } from "../../shared/flushes.ts";
import { consensusAlways, consensusObserver, crashObserver } from "../../shared/consensus.ts";
import type { ConsensusHistory } from "../../shared/consensus.ts";

interface Histories {
  readonly [name: string]: Plain;
  readonly consensus: ConsensusHistory;
  readonly acceptors: AcceptorHistory;
  readonly crashed: readonly NodeId[];
}

export default spec({
  about: "Single-decree Paxos: the code in packages/core, after Lamport's Paxos Made Simple.",
  parameters: {
    nodes: integer("nodes, each proposer, acceptor and learner", { min: 1, max: 5, default: 3 }),
    proposers: integer("nodes that are asked to propose, each with its own value", { min: 1, max: 3, default: 2 }),
    reproposals: integer("further values that the first proposer's client requests later", {
      min: 0,
      max: 1,
      default: 0,
    }),
    first: integer("whether the first proposer has the lowest ballot, and so needs no phase 1", {
      min: 0,
      max: 1,
      default: 0,
    }),
    votes: choice("what acceptors tell learners", ["values", "ballots"]),
    rounds: integer("the highest round to explore", { min: 1, max: 4, default: 2 }),
    timeouts: integer("retry timeouts per run, at most", { min: 0, max: 4, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 3, default: 0 }),
    duringFlush,
    losses: integer("lost messages per run, at most", { min: 0, max: 4, default: 0 }),
    duplications: integer("messages delivered twice per run, at most", { min: 0, max: 4, default: 0 }),
    persistence: choice("when writes reach the disk", ["synchronous", "asynchronous", "group-commit"]),
    order: choice("whether links keep the order of messages", ["none", "fifo"]),
    learners: integer("nodes that learn, the last ones; fewer make a smaller model", { min: 0, max: 5, default: 3 }),
    earlier: choice("the content of disks at the start", ["nothing", "two-ballots", "half-a-ballot", "rounds-ahead"]),
    lostAtFirst: choice(
      "the messages that are lost when they are first sent: none; proposers' requests; or acceptors' messages to learners",
      ["nothing", "questions", "acceptances"],
    ),
    phase1: integer("the size of phase 1 quorums; 0 for majorities", { min: 0, max: 5, default: 0 }),
    phase2: integer("the size of phase 2 quorums; 0 for majorities", { min: 0, max: 5, default: 0 }),
  },
  build: (given) => {
    const nodes = Array.from({ length: given.nodes }, (_, index) => nodeId(`n${index + 1}`));
    const proposers = nodes.slice(0, given.proposers);
    const learners = nodes.slice(nodes.length - Math.min(given.learners, nodes.length));
    const valueOf = (index: number): string => "abc"[index] ?? "?";
    const values = [...proposers.map((_, index) => valueOf(index)), ...(given.reproposals > 0 ? ["z"] : [])];
    const quorums = quorumSystem(nodes, given.phase1, given.phase2);
    const protocol = given.lostAtFirst === "nothing" ? paxos : losingAtFirst(paxos, given.lostAtFirst);
    const enders = decidingInTheEnd(given, proposers, learners);
    return cluster<Paxos, Histories>({
      nodes: Object.fromEntries(
        nodes.map((node, index) => [
          node,
          {
            protocol: {
              ...protocol,
              initial: (config) => earlierDisk(given.earlier, nodes, index) ?? paxos.initial(config),
            },
            config: paxosConfig(
              node,
              nodes,
              quorums,
              learners,
              given.votes === "ballots" ? { hasShortVotes: true } : {},
            ),
          },
        ]),
      ),
      network: { order: given.order, loss: given.losses, duplication: given.duplications },
      faults: { crashRecovery: given.crashes, duringFlush: given.duringFlush },
      timeouts: given.timeouts,
      persistence: given.persistence,
      clients: Object.fromEntries(
        proposers.map((node, index) => [
          `client${index + 1}`,
          {
            to: [node],
            requests: [
              { type: "propose", value: valueOf(index), ...(index < given.first ? { isFirst: true } : {}) },
              ...(index === 0 && given.reproposals > 0 ? [{ type: "propose" as const, value: "z" }] : []),
            ],
          },
        ]),
      ),
      // Ballots are ordered by the names of proposers, so only nodes that do not propose are interchangeable; and those only if no
      // earlier ballot has reached some of them.
      ...(given.earlier === "nothing"
        ? {
            symmetry: {
              interchangeable: [
                nodes.filter((node) => !proposers.includes(node) && !learners.includes(node)),
                learners.filter((node) => !proposers.includes(node)),
              ],
              sets: ["promises", "votes", "acceptors", "breakers", "deciding", "crashed", "repeated", "unstable"],
            },
          }
        : {}),
      observers: {
        consensus: consensusObserver<Paxos>(earlierProposals(given.earlier)),
        acceptors: acceptorObserver,
        crashed: crashObserver,
      },
      // Nodes that are asked once, start with an empty disk and never retry only use round 1: there is nothing to exclude.
      ...(given.timeouts + given.reproposals > 0 || given.earlier !== "nothing"
        ? { constraint: (s) => s.nodes.map(lastRound).every((round) => round <= given.rounds) }
        : {}),
      always: {
        ...consensusAlways,
        /** The paper's safety property: only a single value is chosen, and every decision is that value. */
        agreement: (s) => {
          const chosen = chosenValues(s.history.acceptors, quorums.phase2);
          const decided = Object.values(s.history.consensus.decided);
          return (
            consensusAlways.agreement(s) && chosen.length <= 1 && decided.every((value) => isEqual(value, chosen[0]))
          );
        },
        /** An acceptor that has sent a promise accepts nothing below it, even after a crash. */
        promisesKept: (s) => s.history.acceptors.breakers.length === 0,
      },
      // Earlier ballots have left votes, and Voting begins without any.
      ...(given.earlier === "nothing" ? { refines: refinesVoting(nodes, values, given) } : {}),
      nodeSteps: {
        /** An acceptor's promise, its accepted ballot and a proposer's last ballot never decrease. */
        ballotsMonotonic: (before, after) => {
          const [earlier, later] = [before.disk, after.disk];
          return (
            compareBallots(later.promised, earlier.promised) >= 0 &&
            compareBallots(later.lastTried, earlier.lastTried) >= 0 &&
            compareBallots(later.accepted?.ballot ?? null, earlier.accepted?.ballot ?? null) >= 0
          );
        },
        /** A node that knows the decision proposes nothing any more. */
        restsDecided: (_, { state }) =>
          state?.volatile.learner.phase !== "decided" || state.volatile.proposer.phase === "idle",
        /** An unfinished proposer will try again. */
        retryRuns: (_, { state, timers }) =>
          state === null || state.volatile.proposer.phase === "idle" || timers.includes("retry"),
      },
      ...(enders.length === 0
        ? {}
        : { quiescent: { decided: (s) => enders.every((node) => s.history.consensus.deciding.includes(node)) } }),
      sometimes: {
        ...Object.fromEntries(
          (given.learners > 0 && earlierProposals(given.earlier).length === 0 ? proposers : []).map((_, index) => [
            `${valueOf(index)}Decided`,
            (s: { readonly history: Histories }) => Object.values(s.history.consensus.decided).includes(valueOf(index)),
          ]),
        ),
        ...(given.crashes > 0 && given.learners > 0
          ? {
              /** A node that has crashed has decided afterwards. */
              decidedAfterCrash: ({ history }) =>
                history.consensus.deciding.some((node) => history.crashed.includes(node)),
            }
          : {}),
        ...(given.proposers > 1 || earlierProposals(given.earlier).length > 0
          ? {
              /** A proposer had to propose the value of another's client. */
              valueAdopted: (s) => s.nodes.map(adopts).includes(true),
            }
          : {}),
      },
    });
  },
});

/**
 * The nodes that have decided when a run ends. With retry timers, these are all proposers that also learn. Without them, and
 * without losses, these are all learners, since nothing disturbs the highest ballot.
 */
function decidingInTheEnd(
  given: { readonly timeouts: number; readonly losses: number; readonly crashes: number; readonly lostAtFirst: string },
  proposers: readonly NodeId[],
  learners: readonly NodeId[],
): readonly NodeId[] {
  if (given.crashes > 0) return [];
  if (given.timeouts > 0) return proposers.every((node) => learners.includes(node)) ? proposers : [];
  return given.losses > 0 || given.lostAtFirst !== "nothing" ? [] : learners;
}

/**
 * The same protocol on a network that loses messages when they are first sent, but not those caused by a retry or a repeated
 * request.
 */
function losingAtFirst(protocol: Protocol<Paxos>, what: "questions" | "acceptances"): Protocol<Paxos> {
  const isLost = (effect: PaxosEffect, input: PaxosInput, isNew: boolean): boolean => {
    if (effect.type !== "send") return false;
    const { type } = effect.message;
    return what === "acceptances" ? type === "accepted" && isNew : isQuestion(type) && input.type !== "timeout";
  };
  return {
    ...protocol,
    step(config, state, input) {
      const step = protocol.step(config, state, input);
      const isNew = step.state.durable !== state.durable;
      return { state: step.state, effects: step.effects.filter((effect) => !isLost(effect, input, isNew)) };
    },
  };
}

function isQuestion(type: Paxos["message"]["type"]): boolean {
  return type === "prepare" || type === "accept";
}

/** The last round that a node's proposer has tried. */
const lastRound = projection(({ disk }: NodeView<Paxos>) => disk.lastTried?.round ?? 0);

/** Whether a node's proposer continues with a value that is not its own client's. */
const adopts = projection(({ state }: NodeView<Paxos>) => {
  const proposer = state?.volatile.proposer;
  return proposer?.phase === "accepting" && !isEqual(proposer.proposal.value, proposer.value);
});

function quorumSystem(nodes: readonly NodeId[], phase1: number, phase2: number): QuorumSystem {
  const threshold = (size: number, otherwise: Quorums): Quorums =>
    size === 0 ? otherwise : { type: "threshold", size };
  const majority = majorities(nodes);
  return { phase1: threshold(phase1, majority.phase1), phase2: threshold(phase2, majority.phase2) };
}
