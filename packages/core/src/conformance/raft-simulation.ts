/** Raft as a subject of the random runs of total order protocols, with all properties that only Raft has. */

import * as fc from "fast-check";
import { commonThrough, lastIndex } from "../log/index.ts";
import type { NodeId, Protocol } from "../protocol.ts";
import { currentConfiguration, isQuorum } from "../raft/configuration.ts";
import { raft } from "../raft/index.ts";
import { termAt } from "../raft/log-terms.ts";
import type { Raft, RaftDurable, RaftInput, RaftState, RaftStep } from "../raft/types.ts";
import type { Envelope, Node } from "./cluster.ts";
import { demandOfAnswers } from "./raft-answer-properties.ts";
import { impossibleOf } from "./raft-impossible.ts";
import { configurationsLogged, RaftProperties } from "./raft-properties.ts";
import { demandOfRequest } from "./raft-request-properties.ts";
import { demandOfSent } from "./raft-sent-properties.ts";
import { demandOfStep, startsFree, timersOf } from "./raft-step-properties.ts";
import { choose } from "./schedule.ts";
import { demand } from "./total-order/subject.ts";
import type { OrderSubject, Watcher } from "./total-order/subject.ts";
import { timersRun } from "./total-order/timers.ts";

/** Elections are rare, or nothing would ever be committed. */
export const raftOrder: OrderSubject<Raft> = {
  protocol: raft,
  timers: {
    election: { weight: 8, kind: "patient" },
    heartbeat: { weight: 2, kind: "heartbeat" },
    tick: { weight: 6, kind: "clock" },
    transfer: { weight: 2, kind: "plain" },
  },
  view: {
    epoch: ({ term }) => term,
    log: ({ log }) => log,
    epochAt: termAt,
    isLeader: ({ volatile }) => volatile.role.type === "leader",
    commitIndex: ({ volatile }) => volatile.commitIndex,
    matches: ({ volatile: { role } }) => (role.type === "leader" ? role.progress : []),
    isQuorum: (config, state, nodes) => isQuorum(currentConfiguration(config, state), nodes),
  },
  request: (request) => request,
  ownRequests,
  elect: { type: "timeout", timer: "election" },
  watch: watcher,
};

function ownRequests(nodes: readonly NodeId[]): ReturnType<OrderSubject<Raft>["ownRequests"]> {
  const change = fc
    .tuple(fc.subarray([...nodes], { minLength: 2 }), fc.subarray([...nodes]))
    .map(([voters, learners]) => ({
      type: "changeMembership" as const,
      voters,
      learners: learners.filter((node) => !voters.includes(node)),
    }));
  const to = fc.constantFrom(...nodes);
  return [
    { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 2 },
    { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 2 },
    { arbitrary: change, weight: 2 },
  ];
}

function watcher(nodes: () => readonly Node<Raft>[], protocol: Protocol<Raft>): Watcher<Raft> {
  const properties = new RaftProperties(nodes);
  const diskOf = (node: NodeId): RaftDurable | undefined => nodes().find(({ id }) => id === node)?.disk;
  return {
    onStart(config, step) {
      configurationsLogged(null, step.state);
      startsFree(config, step.state);
      timersRun(timersOf(config, step.state), [], step);
    },
    onStep(config, before, input, step, timers) {
      properties.step(config, before, step.state);
      demandOfStep(config, before, input, step);
      demandOfRequest(config, before, input, step);
      demandOfAnswers(config, before, input, step);
      demandOfSent(config, diskOf(config.self) ?? before.durable, before, input, step);
      timersRun(timersOf(config, step.state), timers, step);
    },
    onArrival(envelope, which) {
      impossibleIgnored(protocol, nodes(), envelope, which);
      wouldDecide(protocol, nodes(), envelope, which);
    },
    sightsIn,
  };
}

/** A message like this one that no correct node can have sent changes nothing, and is not answered. */
function impossibleIgnored(
  protocol: Protocol<Raft>,
  nodes: readonly Node<Raft>[],
  { from, to, message }: Envelope<Raft>,
  which: number,
): void {
  const node = nodes.find(({ id }) => id === to);
  if (node === undefined || node.life === null) return;
  const { memory } = node.life;
  const wrong = choose(impossibleOf(node.config, memory, from, message), which);
  if (wrong === undefined) return;
  const { state, effects } = protocol.step(node.config, memory, { type: "receive", ...wrong });
  const isIgnored = state === memory && effects.length === 0;
  demand(isIgnored, "impossibleIgnored", `${to} accepts ${JSON.stringify(wrong)}`);
}

/**
 * The receiver decides rightly about a candidate whose log is a little better or worse than its own, and about a snapshot that
 * ends near its commit index. The run continues as if it had not been asked.
 */
function wouldDecide(
  protocol: Protocol<Raft>,
  nodes: readonly Node<Raft>[],
  { from, to }: Envelope<Raft>,
  which: number,
): void {
  const node = nodes.find(({ id }) => id === to);
  if (node === undefined || node.life === null) return;
  const { config, life } = node;
  const { durable, volatile } = life.memory;
  const last = lastIndex(durable.log);
  const end = {
    lastLogIndex: Math.max(1, last + (which % 3) - 1),
    lastLogTerm: Math.max(1, termAt(durable, last) + (Math.floor(which / 3) % 3) - 1),
  };
  const header = { cluster: config.cluster, term: Math.max(durable.term, end.lastLogTerm) };
  const index = volatile.commitIndex + (which % 3) - 1;
  const inputs: readonly RaftInput[] = [
    { type: "receive", from, message: { type: "preVote", ...header, ...end } },
    { type: "receive", from, message: { type: "requestVote", ...header, ...end, transfer: which % 2 === 0 } },
    { type: "request", request: { type: "compact", index, chunks: ["end"] } },
  ];
  for (const input of inputs) {
    const step = protocol.step(config, life.memory, input);
    demandOfAnswers(config, life.memory, input, step);
    demandOfRequest(config, life.memory, input, step);
  }
}

function sightsIn(before: RaftState, { state }: RaftStep): readonly string[] {
  const sights: string[] = [];
  const [from, to] = [before.volatile.commitIndex, state.volatile.commitIndex];
  const { role } = state.volatile;
  if (isTruncated(before.durable, state.durable)) sights.push("truncations");
  if (role.type === "leader" && role.lease !== null && role.lease.left > 0) {
    sights.push("steps of a leader with a lease");
  }
  if (to > from) sights.push(state.durable.log.before > from ? "snapshots installed" : "commits");
  for (const { index, configuration } of state.volatile.configurations) {
    const isCommitted = index > from && index <= to;
    if (isCommitted) sights.push(configuration.outgoing.length > 0 ? "joint configurations" : "configurations");
  }
  return sights;
}

/** Whether entries were removed, other than by compaction. */
function isTruncated({ log: before }: RaftDurable, { log: after }: RaftDurable): boolean {
  if (before === after || after.before > lastIndex(before)) return false;
  return commonThrough(before, after, (x, y) => x === y) < lastIndex(before);
}
