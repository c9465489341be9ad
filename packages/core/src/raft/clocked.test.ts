/**
 * Random runs with clocks, for properties that depend on time: how soon a silent leader is given up, how soon it has a
 * successor, and how long its lease lasts. Clocks run at the same speed, but start to tick at different moments.
 */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { raftMembers } from "../conformance/raft.ts";
import { ClockedRaft, ELECTION, ELECTION_TICKS, HEARTBEAT, LATENCY, TICK } from "../conformance/raft-clocked.ts";
import type { Chances } from "../conformance/raft-clocked.ts";
import { demand } from "../conformance/total-order/subject.ts";
import { untilFailure } from "../conformance/random-runs.ts";
import type { NodeId, Protocol } from "../protocol.ts";
import { raft } from "./index.ts";
import type { Raft, RaftConfig } from "./index.ts";

const RUNS = 150;
const CHECKED = { preVote: true, checkQuorum: { electionTicks: ELECTION_TICKS } };
/** The longest lease that the other nodes' promises allow. */
const LEASE = { type: "lease", leaseTicks: ELECTION_TICKS - 1, driftTicks: 0 } as const;
const checked = raftMembers(["a", "b", "c"], CHECKED);
const leased = raftMembers(["a", "b", "c"], { ...CHECKED, reads: LEASE });
/** A lone voter, and a node that may join it. */
const lone = raftMembers(["a"], CHECKED, [], ["b"]);
/** Without prevote, since elections then start as early as possible. */
const hasty = raftMembers(["a", "b", "c"], { ...CHECKED, preVote: false, reads: LEASE });

/** The shortest timer is frequent, since it reveals off-by-one errors. */
const timer = fc.oneof(
  fc.integer({ min: ELECTION, max: ELECTION + 3 }),
  fc.integer({ min: ELECTION, max: 2 * ELECTION }),
);

const phase = fc.oneof(fc.constantFrom(1, TICK), fc.integer({ min: 1, max: TICK }));

function chances(latencyMax = LATENCY): fc.Arbitrary<Chances> {
  const some = (number: fc.Arbitrary<number>) => fc.array(number, { minLength: 40, maxLength: 40 });
  return fc.record({
    phases: fc.array(phase, { minLength: 3, maxLength: 3 }),
    latencies: some(fc.integer({ min: 1, max: latencyMax })),
    elections: some(timer),
  });
}

const nodes = checked.map(({ id }) => id);
const moment = fc.integer({ min: 0, max: 3 * ELECTION });

/** A cluster in which a node has just been elected. */
function elected(protocol: Protocol<Raft>, members: typeof checked, given: Chances): ClockedRaft {
  const cluster = new ClockedRaft(protocol, members, given);
  cluster.run(100 * ELECTION, () => cluster.leaders.length > 0);
  return cluster;
}

/**
 * One of `nodes` leads two requests and two answers after the first of their election timers fires, unless the next timer has
 * fired by then, too.
 */
function demandSuccessor(cluster: ClockedRaft, nodes: readonly NodeId[], after: number): void {
  const [first = Infinity, second = Infinity] = cluster.electionsAt(nodes);
  fc.pre(second - first > 5 * LATENCY);
  const end = first + 4 * LATENCY;
  cluster.run(end);
  const isLed = cluster.leaders.some(({ term }) => term > after);
  demand(isLed, "successorInTime", `no node leads at ${end}, although an election timer fired at ${first}`);
}

/** @throws Error if a leader has a lease while another node leads or could be elected */
function demandExclusive(cluster: ClockedRaft): void {
  const { leaders } = cluster;
  const isFree = () => cluster.voters.length > 1;
  const isExclusive = leaders.every(({ hasLease }, at) => !hasLease || (at === leaders.length - 1 && !isFree()));
  demand(isExclusive, "leaseExclusive", `at ${cluster.now} a leader has a lease, and another one leads or could`);
}

/** A cluster with such leases; null if the configuration is refused. */
function membersWith(leaseTicks: number, driftTicks: number): typeof checked | null {
  try {
    return raftMembers(["a", "b", "c"], {
      ...CHECKED,
      preVote: false,
      reads: { type: "lease", leaseTicks, driftTicks },
    });
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

type Name =
  | "leaderKept"
  | "newcomerAwaited"
  | "leasesAllowed"
  | "readAnswered"
  | "leaderGivenUp"
  | "successorInTime"
  | "deposedVotes"
  | "leaseExclusive";

const properties: Readonly<Record<Name, (protocol: Protocol<Raft>) => fc.Property<unknown>>> = {
  /** While a quorum receives its messages, a leader keeps leading, and has a lease from its first heartbeat on. */
  leaderKept: (protocol) =>
    fc.property(chances(), (given) => {
      const cluster = elected(protocol, leased, given);
      const [leader] = cluster.leaders;
      const absent = nodes.findLast((node) => node !== leader?.id);
      cluster.cut((a, b) => a === absent || b === absent);
      cluster.run(cluster.now + HEARTBEAT + 2 * LATENCY);
      cluster.run(cluster.now + 3 * ELECTION, () => {
        const [now, another] = cluster.leaders;
        const isKept = now?.id === leader?.id && now?.term === leader?.term && another === undefined;
        demand(isKept, "leaderKept", `at ${cluster.now}, term ${now?.term ?? "none"} is led`);
        demand(now?.hasLease === true, "leaseKept", `the leader has no lease at ${cluster.now}`);
        return false;
      });
    }),

  /** A leader is not given up because a node that was just added has not answered yet. */
  newcomerAwaited: (protocol) =>
    fc.property(chances(), moment, (given, lead) => {
      const cluster = elected(protocol, lone, given);
      const [leader] = cluster.leaders;
      cluster.run(cluster.now + lead);
      for (const { id } of cluster.leaders) {
        cluster.ask(id, { type: "changeMembership", voters: lone.map((member) => member.id), learners: [] });
      }
      cluster.run(cluster.now + 2 * ELECTION, () => {
        const isKept = cluster.leaders.at(0)?.term === leader?.term;
        demand(isKept, "newcomerAwaited", `at ${cluster.now} the leader has stepped down`);
        return false;
      });
    }),

  /** Every lease that `raftConfig` accepts is exclusive, although the leader's clock loses as much as allowed. */
  leasesAllowed: (protocol) =>
    fc.property(chances(), moment, fc.nat(3), fc.constantFrom(0, 1, 1), (given, lead, driftTicks, spare) => {
      const members = membersWith(ELECTION_TICKS - driftTicks - spare, driftTicks);
      if (members === null) return;
      const cluster = elected(protocol, members, given);
      const leader = cluster.leaders.at(-1)?.id ?? members[0]?.id;
      if (leader === undefined) return;
      cluster.slowDown(leader, driftTicks);
      cluster.run(cluster.now + lead);
      cluster.cut((a, b) => (a === leader) !== (b === leader));
      cluster.run(cluster.now + 3 * ELECTION, () => {
        demandExclusive(cluster);
        return false;
      });
    }),

  /** A read at a new leader only waits for its first entry and for one round of heartbeats. */
  readAnswered: (protocol) =>
    fc.property(chances(), (given) => {
      const cluster = elected(protocol, checked, given);
      for (const { id } of cluster.leaders) cluster.ask(id, { type: "read", id: "r" });
      cluster.run(cluster.now + 4 * LATENCY);
      demand(cluster.answeredReads.length === 1, "readAnswered", `a read has not been answered at ${cluster.now}`);
    }),

  /** A leader without answers steps down after one to two election times; if it never had an answer, within one. */
  leaderGivenUp: (protocol) =>
    fc.property(chances(), moment, (given, lead) => {
      const cluster = elected(protocol, checked, given);
      const begun = cluster.now;
      cluster.run(begun + lead);
      const { answered } = cluster;
      cluster.cut(() => true);
      cluster.run(begun + lead + 10 * ELECTION, () => cluster.leaders.length === 0);
      const ticks = (cluster.now - Math.max(begun, answered)) / TICK;
      // At its first check it has led for that long.
      const [least, most] =
        answered <= begun ? [ELECTION_TICKS - 1, ELECTION_TICKS] : [ELECTION_TICKS, 2 * ELECTION_TICKS];
      demand(ticks >= least && ticks <= most, "leaderGivenUp", `a leader steps down ${ticks} ticks after an answer`);
    }),

  /** Once a leader is cut off, the others elect a new one as soon as an election timer fires. */
  successorInTime: (protocol) =>
    fc.property(chances(), moment, (given, lead) => {
      const cluster = elected(protocol, checked, given);
      cluster.run(cluster.now + HEARTBEAT + 2 * LATENCY + lead);
      // Both have received the same messages from it.
      cluster.run(cluster.now + HEARTBEAT, () => cluster.isIdle);
      const [leader] = cluster.leaders;
      const others = nodes.filter((node) => node !== leader?.id);
      cluster.cut((a, b) => others.includes(a) !== others.includes(b));
      demandSuccessor(cluster, others, leader?.term ?? 0);
    }),

  /** A leader that has stepped down votes and campaigns as soon as a follower that has not heard from it for the same time. */
  deposedVotes: (protocol) =>
    fc.property(chances(), moment, (given, lead) => {
      const cluster = elected(protocol, checked, given);
      cluster.run(cluster.now + HEARTBEAT + 2 * LATENCY + lead);
      cluster.run(cluster.now + HEARTBEAT, () => cluster.isIdle);
      const [leader] = cluster.leaders;
      cluster.cut(() => true);
      cluster.run(cluster.now + 10 * ELECTION, () => cluster.leaders.length === 0);
      const absent = nodes.findLast((node) => node !== leader?.id);
      const pair = nodes.filter((node) => node !== absent);
      cluster.cut((a, b) => !pair.includes(a) || !pair.includes(b));
      demandSuccessor(cluster, pair, leader?.term ?? 0);
    }),

  /** While a leader has a lease, no other node is elected or could be, even if the others restart. */
  leaseExclusive: (protocol) =>
    fc.property(chances(3 * TICK), moment, fc.boolean(), fc.boolean(), (given, lead, isRestarted, isDeaf) => {
      const cluster = elected(protocol, hasty, given);
      cluster.run(cluster.now + lead);
      const leader = cluster.leaders.at(-1);
      // If the others only can't hear the leader any more, their last answers still arrive.
      cluster.cut((a, b) => a === leader?.id || (isDeaf && b === leader?.id));
      if (isRestarted) for (const node of nodes) if (node !== leader?.id) cluster.restart(node);
      cluster.run(cluster.now + 3 * ELECTION, () => {
        demandExclusive(cluster);
        return false;
      });
    }),
};

test.each(Object.entries(properties))("%s, if clocks run at the same speed", async (_name, property) => {
  await fc.assert(property(raft), { numRuns: RUNS });
});

/** Raft that counts with a wrong configuration. */
function counting(miscounted: (config: RaftConfig) => RaftConfig): Protocol<Raft> {
  return {
    ...raft,
    start: (config, durable) => raft.start(miscounted(config), durable),
    step: (config, state, input) => raft.step(miscounted(config), state, input),
  };
}

const electionTicks = (ticks: number) => counting((config) => ({ ...config, checkQuorum: { electionTicks: ticks } }));

/** A former leader behaves as if it had just heard from a leader. */
const quietAgain: Protocol<Raft> = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    const hasStoppedLeading = before.volatile.role.type === "leader" && state.volatile.role.type !== "leader";
    return hasStoppedLeading
      ? { state: { ...state, volatile: { ...state.volatile, quietTicks: 0 } }, effects }
      : { state, effects };
  },
};

/** A leader takes a node that was just added to be down until it answers. */
const impatient: Protocol<Raft> = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    const { role } = state.volatile;
    if (input.type !== "request" || role.type !== "leader") return { state, effects };
    const progress = role.progress.map((of) => ({ ...of, isActive: false }));
    return { state: { ...state, volatile: { ...state.volatile, role: { ...role, progress } } }, effects };
  },
};

test.each([
  ["leaderKept", electionTicks(1)],
  ["newcomerAwaited", impatient],
  ["leasesAllowed", counting((config) => ({ ...config, reads: { type: "lease", leaseTicks: ELECTION_TICKS } }))],
  ["leaderGivenUp", electionTicks(ELECTION_TICKS + 1)],
  ["successorInTime", electionTicks(ELECTION_TICKS + 2)],
  ["deposedVotes", quietAgain],
  ["leaseExclusive", counting((config) => ({ ...config, reads: { type: "lease", leaseTicks: ELECTION_TICKS } }))],
  ["leaseExclusive", electionTicks(ELECTION_TICKS - 1)],
] as const)("%s does not hold if nodes count wrongly", async (name, protocol) => {
  const found = await untilFailure(properties[name](protocol), { seed: 2014, numRuns: RUNS });
  expect(String(found.errorInstance)).toContain("does not hold");
});
