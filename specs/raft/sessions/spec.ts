import { choice, cluster, integer, isEqual, isLinearizable, projection, spec } from "@quorate/checker";
import type { NodeView } from "@quorate/checker";
import { isRecord, log, sessions } from "@quorate/core";
import type { NodeId, Plain, Replica, WithSessions } from "@quorate/core";
import { duringFlush } from "../../shared/flushes.ts";
import { running } from "../../shared/running.ts";
import { serviceNodes } from "../reads/service.ts";
import { withLinks } from "../../shared/links.ts";
import { asMembers, memberParameters } from "../shared/member.ts";
import { raftMembers, raftNodes } from "../shared/nodes.ts";
import { BEGINNINGS, clientsOf, firstCommand, isAnswered, openingOf, snapshotDisk } from "./clients.ts";
import type { SessionService } from "./clients.ts";
import { journalMachine, journalObject } from "./journal.ts";
import type { Journal } from "./journal.ts";
import { sessionObserver } from "./operations.ts";
import type { SessionHistory } from "./operations.ts";

type Histories = { readonly sessions: SessionHistory };

export default spec({
  about: "Repeated commands are applied once: sessions over Raft, Ongaro 2014, section 6.3.",
  parameters: {
    nodes: integer("nodes", { min: 1, max: 5, default: 3 }),
    begin: choice(
      "the initial state: a leader and a session, possibly with an answered command; nothing; or that session in the first node's snapshot, which the second one lacks, while the last node never runs",
      BEGINNINGS,
    ),
    elections: integer("election timeouts per run, at most; only the first two nodes campaign", {
      min: 0,
      max: 3,
      default: 1,
    }),
    heartbeats: integer("heartbeat timeouts per run, at most", { min: 0, max: 3, default: 0 }),
    retries: integer("copies of the first command, each sent to the second node", { min: 0, max: 2, default: 1 }),
    commands: integer("different commands of the session, each first sent to the first node", {
      min: 1,
      max: 2,
      default: 1,
    }),
    rivals: integer("other clients that open sessions", { min: 0, max: 2, default: 0 }),
    sessionsMax: integer("the maximal number of open sessions", { min: 1, max: 3, default: 2 }),
    snapshots: integer("requests to a node for a snapshot", { min: 0, max: 2, default: 0 }),
    crashes: integer("crashes per run, at most; nodes restart from their disks", { min: 0, max: 2, default: 0 }),
    duringFlush,
    ...memberParameters,
    order: choice("whether links keep the order of messages", ["fifo", "none"]),
  },
  build: (given) => {
    const nodes = raftMembers(given.nodes);
    const candidates = nodes.slice(0, 2);
    const [first, second = first] = nodes;
    if (first === undefined || second === undefined) throw new RangeError("There must be at least two nodes.");
    const hasRun = given.begin === "registered" || given.begin === "answered";
    if (hasRun && given.crashes > 0) throw new RangeError("With crashes, begin with nothing or a snapshot.");
    const { features, persistence } = asMembers(given.member);
    const machine = sessions(journalMachine, given);
    const isBehind = given.begin === "snapshot";
    const members = isBehind && nodes.length > 2 ? nodes.slice(0, -1) : nodes;
    const earlier = (node: NodeId) => (isBehind && node === first ? snapshotDisk(machine, first) : null);
    const raft = withLinks(raftNodes({ nodes: members, voters: nodes, candidates, earlier, ...features }), (_, to) =>
      members.includes(to),
    );
    const services = serviceNodes(machine, raft);
    const answered = isAnswered(given.begin) ? [firstCommand] : [];
    return cluster<SessionService, Histories>({
      nodes: hasRun ? running(services, openingOf(first, answered)) : services,
      network: { order: given.order },
      faults: { crashRecovery: given.crashes, duringFlush: given.duringFlush },
      timeouts: { election: given.elections, heartbeat: given.heartbeats, tick: given.ticks },
      persistence,
      clients: clientsOf(given, first, second),
      observers: { sessions: sessionObserver(answered) },
      always: {
        /** No node applies a command twice, and all its copies have the same result. */
        exactlyOnce: (s) => {
          const { contradicted } = s.history.sessions;
          const journals = s.nodes.map(wordsOf);
          return contradicted.length === 0 && journals.every((words) => new Set(words).size === words.length);
        },
        /** For clients, the cluster behaves like a single journal, even if commands are repeated. */
        linearizability: (s) => isLinearizable(journalObject, s.history.sessions.operations),
        /** Nodes that have applied the same number of entries have the same state, including sessions. */
        replicasAgree: (s) => {
          const replicas = s.nodes.map(replicaOf);
          return replicas.every((one) =>
            replicas.every((other) => one.applied !== other.applied || isEqual(one, other)),
          );
        },
      },
      nodeSteps: { usedStay },
      sometimes: {
        ...(given.retries > 0 ? { answeredFromMemory: (s) => s.history.sessions.repeated.length > 0 } : {}),
        ...(isBehind
          ? {
              /** The second node has received the sessions in the first one's snapshot. */
              sessionsInstalled: (s) => s.node(second).disk.snapshot !== null,
            }
          : {}),
        ...(given.rivals >= given.sessionsMax ? { expired: (s) => s.history.sessions.expired.length > 0 } : {}),
        ...(given.commands > 1 || isAnswered(given.begin)
          ? { bothApplied: (s) => s.nodes.map(wordsOf).some((words) => words.length > 1) }
          : {}),
      },
    });
  },
});

/** The session of the command that a node has applied last is the last one to expire. */
function usedStay(_: NodeView<SessionService>, { state }: NodeView<SessionService>): boolean {
  if (state === null || state.volatile.applied <= state.durable.log.before) return true;
  const entry = log.entryAt(state.durable.log, state.volatile.applied);
  const { sessions: open } = state.volatile.state;
  const used = open.find(({ session }) => entry.type === "command" && isCommandOf(entry.command, session));
  return used === undefined || used === open.at(-1);
}

function isCommandOf(command: Plain, session: number): boolean {
  return isRecord(command) && command["session"] === session;
}

const wordsOf = projection(
  ({ state }: NodeView<SessionService>): readonly string[] => state?.volatile.state.machine ?? [],
);

/** The state of a node's machine, and the index up to which it has applied entries. */
const replicaOf = projection(({ state }: NodeView<SessionService>): Replica<WithSessions<Journal>> =>
  state === null
    ? { applied: 0, state: { sessions: [], machine: [] } }
    : { applied: state.volatile.applied, state: state.volatile.state },
);
