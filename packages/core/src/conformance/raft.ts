/** Raft as a subject of the conformance suite: clusters, requests and messages of every kind. */

import * as fc from "fast-check";
import { emptyLog } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId, Protocol } from "../protocol.ts";
import { raft, raftConfig } from "../raft/index.ts";
import type { Raft, RaftConfiguration, RaftEntry, RaftMessage, RaftOptions, RaftRequest } from "../raft/index.ts";
import type { AppendEntriesReply, InstallSnapshotReply } from "../raft/messages.ts";
import { number, value, values } from "./arbitraries.ts";
import type { Member } from "./cluster.ts";
import type { Subject } from "./conformance.ts";

/** The options that differ between clusters. */
export type RaftClusterOptions = Omit<RaftOptions, "self" | "voters" | "learners">;

/** The members of a Raft cluster, each with its configuration. Those in `joining` start without one. */
export function raftMembers(
  voters: readonly string[],
  options: RaftClusterOptions = {},
  learners: readonly string[] = [],
  joining: readonly string[] = [],
): readonly Member<Raft>[] {
  const bootstrap = { voters: voters.map(nodeId), learners: learners.map(nodeId) };
  const founders = [...bootstrap.voters, ...bootstrap.learners].map((id) => ({
    id,
    config: raftConfig({ ...options, ...bootstrap, self: id }),
  }));
  return [...founders, ...joining.map(nodeId).map((id) => ({ id, config: raftConfig({ ...options, self: id }) }))];
}

/** Limits so low that short runs reach them. */
const LOW: RaftClusterOptions = {
  entriesPerMessageMax: 2,
  inflightMax: 2,
  uncommittedMax: 3,
  resendAfterHeartbeats: 1,
};
const CHECKED: RaftClusterOptions = { preVote: true, checkQuorum: { electionTicks: 2 } };
const LEASED: RaftClusterOptions = { ...CHECKED, reads: { type: "lease", leaseTicks: 1, driftTicks: 0 } };

/** Small and large clusters. Short runs get further in small ones. */
const clusters: fc.Arbitrary<readonly Member<Raft>[]> = fc.oneof(
  fc.constant(raftMembers(["a"])),
  { arbitrary: fc.constant(raftMembers(["a"], LOW, ["b"])), weight: 4 },
  fc.constant(raftMembers(["a"], LEASED, ["b"], ["c"])),
  { arbitrary: fc.constant(raftMembers(["a", "b"], LOW)), weight: 5 },
  fc.constant(raftMembers(["a", "b", "c"])),
  // Not in alphabetical order.
  fc.constant(raftMembers(["c", "a", "b"], { ...LOW, preVote: true })),
  fc.constant(raftMembers(["a", "b", "c"], CHECKED)),
  fc.constant(raftMembers(["a", "b", "c"], { ...LOW, ...LEASED }, ["d"])),
  fc.constant(raftMembers(["a", "b"], LOW, ["c"], ["d"])),
  fc.constant(raftMembers(["a", "b", "c", "d", "e"])),
);

/**
 * Raft with a transport that only accepts the nodes of these clusters, since Raft itself accepts messages from any possible new
 * member. A single voter with learners starts with the disk of an earlier life, so that it has to send them its snapshot.
 */
const behindTransport: Protocol<Raft> = {
  ...raft,
  initial(config) {
    const { voters, learners } = config.bootstrap;
    if (learners.length === 0 || voters.length > 1 || !voters.includes(config.self)) return raft.initial(config);
    const snapshot = { index: 2, term: 1, configuration: null, chunks: ["x", "y"] };
    return { term: 1, votedFor: config.self, log: emptyLog(snapshot.index), snapshot };
  },
  step(config, state, input) {
    const isStranger = input.type === "receive" && !["a", "b", "c", "d", "e"].includes(input.from);
    return isStranger ? { state, effects: [] } : raft.step(config, state, input);
  },
};

function requests(nodes: readonly NodeId[]): fc.Arbitrary<RaftRequest> {
  const broadcast = fc.record({
    type: fc.constant("broadcast" as const),
    commands: values,
  });
  const read = fc.record({ type: fc.constant("read" as const), id: value });
  return fc.oneof(
    { arbitrary: broadcast, weight: 4 },
    { arbitrary: read, weight: 10 },
    { arbitrary: fc.record({ type: fc.constant("compact" as const), index: number, chunks: values }), weight: 2 },
    {
      arbitrary: fc.record({
        type: fc.constant("changeMembership" as const),
        voters: fc.subarray([...nodes]),
        learners: fc.subarray([...nodes], { maxLength: 1 }),
      }),
      weight: 2,
    },
    {
      arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to: fc.constantFrom(...nodes) }),
      weight: 10,
    },
    {
      arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: fc.constantFrom(...nodes) }),
      weight: 1,
    },
  );
}

/** Configurations of `nodes`, most of them possible ones, since no node sends to a node outside its cluster. */
function configurations(nodes: readonly NodeId[]): fc.Arbitrary<RaftConfiguration> {
  const list = fc.subarray([...nodes]);
  const impossible = fc.record({ voters: list, outgoing: list, learners: list, learnersNext: list });
  const simple = fc.subarray([...nodes], { minLength: Math.min(1, nodes.length) }).map((voters) => ({
    voters: [...voters].sort(),
    outgoing: [],
    learners: [],
    learnersNext: [],
  }));
  return fc.oneof({ arbitrary: simple, weight: 3 }, { arbitrary: impossible, weight: 1 });
}

function entries(nodes: readonly NodeId[]): fc.Arbitrary<RaftEntry> {
  return fc.oneof(
    fc.record({ type: fc.constant("noop" as const), term: number }),
    fc.record({ type: fc.constant("command" as const), term: number, command: value }),
    fc.record({ type: fc.constant("configuration" as const), term: number, configuration: configurations(nodes) }),
  );
}

/** Entries, mostly in an order that a log can have. */
function batches(nodes: readonly NodeId[]): fc.Arbitrary<readonly RaftEntry[]> {
  const batch = fc.array(entries(nodes), { maxLength: 3 });
  return fc.oneof(
    batch,
    batch.map((list) => [...list].sort((a, b) => a.term - b.term)),
  );
}

const matched = fc.record({ type: fc.constant("matched" as const), matchIndex: number });
const staleTerm = fc.constant({ type: "staleTerm" as const });

const appendResult: fc.Arbitrary<AppendEntriesReply["result"]> = fc.oneof(
  matched,
  fc.record({ type: fc.constant("conflict" as const), prevLogIndex: number, index: number, term: number }),
  staleTerm,
);
const installResult: fc.Arbitrary<InstallSnapshotReply["result"]> = fc.oneof(
  matched,
  fc.record({ type: fc.constant("wanted" as const), chunk: number }),
  staleTerm,
);

/** The last of `nodes` is the outsider, which must not be in a configuration. */
function messages(nodes: readonly NodeId[]): fc.Arbitrary<RaftMessage> {
  const members = nodes.slice(0, -1);
  const header = {
    cluster: fc.oneof({ arbitrary: fc.constant(""), weight: 12 }, { arbitrary: fc.constant("other"), weight: 1 }),
    term: number,
  };
  const lastEntry = { lastLogIndex: number, lastLogTerm: number };
  const voteGranted = fc.boolean();
  return fc.oneof(
    fc.record({ ...header, type: fc.constant("requestVote" as const), ...lastEntry, transfer: fc.boolean() }),
    fc.record({ ...header, type: fc.constant("requestVoteReply" as const), voteGranted }),
    fc.record({ ...header, type: fc.constant("preVote" as const), ...lastEntry }),
    fc.record({ ...header, type: fc.constant("preVoteReply" as const), voteGranted }),
    fc.record({
      ...header,
      type: fc.constant("appendEntries" as const),
      prevLogIndex: number,
      prevLogTerm: number,
      entries: batches(members),
      leaderCommit: number,
      round: number,
    }),
    fc.record({ ...header, type: fc.constant("appendEntriesReply" as const), round: number, result: appendResult }),
    fc.record({
      ...header,
      type: fc.constant("installSnapshot" as const),
      lastIncludedIndex: number,
      lastIncludedTerm: number,
      configuration: fc.option(configurations(members)),
      chunk: fc.oneof(fc.constant(0), number),
      data: value,
      done: fc.boolean(),
    }),
    fc.record({
      ...header,
      type: fc.constant("installSnapshotReply" as const),
      lastIncludedIndex: number,
      result: installResult,
    }),
    fc.record({ ...header, type: fc.constant("timeoutNow" as const) }),
    fc.record({ ...header, type: fc.constant("readIndex" as const), id: value }),
    fc.record({ ...header, type: fc.constant("readIndexReply" as const), id: value, index: number }),
  );
}

export const raftSubject: Subject<Raft> = {
  protocol: behindTransport,
  clusters,
  requests,
  messages,
};
