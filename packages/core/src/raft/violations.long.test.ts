// Long for a reason: a list with one fault for each property.

/**
 * One fault for each property of the random runs, to show that it can fail. Typical bugs of implementations are mutants of the
 * specs.
 */

import { describe, expect, test } from "vitest";
import { FIVE, THREE, THREE_CHECKED } from "../conformance/raft-runs.ts";
import { violationsWith } from "../conformance/total-order/runs.ts";
import type { RunCase } from "../conformance/total-order/runs.ts";
import { lastIndex, truncateAfter } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { Protocol, Send } from "../protocol.ts";
import { raft } from "./index.ts";
import { isPossible } from "./validation.ts";
import type { Raft, RaftConfig, RaftEffect, RaftInput, RaftMessage, RaftRole, RaftState, RaftStep } from "./index.ts";

/** Raft with a fault in the inputs or the results of its steps, except for those that change nothing or refuse a request. */
function faulty(
  into: (input: RaftInput, state: RaftState) => RaftInput,
  outOf: (step: RaftStep, input: RaftInput, state: RaftState) => RaftStep = (step) => step,
): Protocol<Raft> {
  return {
    ...raft,
    step(config, state, input) {
      const right = raft.step(config, state, input);
      const isIdle = right.effects.every((effect) => effect.type === "output" && effect.output.type === "refused");
      if (right.state === state && isIdle) return right;
      return outOf(raft.step(config, state, into(input, state)), input, state);
    },
  };
}

const asItIs = (input: RaftInput): RaftInput => input;

/** Raft that sends other messages in place of each one. */
function sending(change: (send: Send<Raft>, input: RaftInput) => readonly Send<Raft>[]): Protocol<Raft> {
  return faulty(asItIs, ({ state, effects }, input) => ({
    state,
    effects: effects.flatMap((effect): readonly RaftEffect[] =>
      effect.type === "send" ? change(effect, input) : [effect],
    ),
  }));
}

/** Raft that never sends messages for which `isLost` is true. */
function silent(isLost: (message: RaftMessage, input: RaftInput) => boolean): Protocol<Raft> {
  return sending((send, input) => (isLost(send.message, input) ? [] : [send]));
}

/** Raft with another role after each step. */
function withRoles(change: (role: RaftRole, input: RaftInput) => RaftRole): Protocol<Raft> {
  return faulty(asItIs, ({ state, effects }, input) => {
    const { durable, volatile } = state;
    return { state: { durable, volatile: { ...volatile, role: change(volatile.role, input) } }, effects };
  });
}

/** Raft with another configuration than its cluster's. */
function configured(change: (config: RaftConfig) => RaftConfig): Protocol<Raft> {
  return { ...raft, step: (config, state, input) => raft.step(change(config), state, input) };
}

/** Raft in which a candidate of `usurpers` needs no votes except its own. */
function electedBy(usurpers: readonly string[]): Protocol<Raft> {
  return {
    ...raft,
    step(config, before, input) {
      let step = raft.step(config, before, input);
      if (input.type !== "persisted" || !usurpers.includes(config.self)) return step;
      const message = { type: "requestVoteReply", cluster: config.cluster, voteGranted: true } as const;
      for (const from of config.bootstrap.voters) {
        const { term } = step.state.durable;
        if (step.state.volatile.role.type !== "candidate" || from === config.self) continue;
        step = raft.step(config, step.state, { type: "receive", from, message: { ...message, term } });
      }
      return step;
    },
  };
}

function isTimeout(input: RaftInput, timer: Raft["timer"]): boolean {
  return input.type === "timeout" && input.timer === timer;
}

function hasEntries(message: RaftMessage): boolean {
  return message.type === "appendEntries" && message.entries.length > 0;
}

function isEmpty(message: RaftMessage): boolean {
  return message.type === "appendEntries" && message.entries.length === 0;
}

const faults: readonly (readonly [property: string, Protocol<Raft>, cluster?: RunCase<Raft>])[] = [
  ["electionSafety", electedBy(["a", "b", "c"])],
  ["leaderCompleteness", electedBy(["c"])],
  [
    "leaderAppendOnly",
    faulty(asItIs, (step, input) => {
      const { durable, volatile } = step.state;
      if (input.type !== "timeout" || volatile.role.type !== "leader") return step;
      const log = truncateAfter(durable.log, Math.max(volatile.commitIndex, durable.log.before));
      return { ...step, state: { durable: { ...durable, log }, volatile } };
    }),
  ],
  [
    "logMatching",
    faulty((input) => {
      if (input.type !== "receive" || input.message.type !== "appendEntries") return input;
      const entries = input.message.entries.map((entry) => ({ ...entry, type: "command", command: 0 }) as const);
      return { ...input, message: { ...input.message, entries } };
    }),
  ],
  [
    "timersRun",
    faulty(asItIs, (step, input) => {
      if (input.type !== "timeout" || input.timer !== "election") return step;
      return { ...step, effects: step.effects.filter(({ type }) => type !== "setTimer") };
    }),
  ],
  [
    "allToldThatIsHeld",
    faulty(asItIs, (step) => {
      if (step.state.volatile.commitIndex < 5) return step;
      const effects = step.effects.map((effect) => {
        if (effect.type !== "send" || effect.message.type !== "appendEntriesReply") return effect;
        if (effect.message.result.type !== "matched") return effect;
        return { ...effect, message: { ...effect.message, result: { type: "matched", matchIndex: 0 } as const } };
      });
      return { ...step, effects };
    }),
  ],
  [
    "chunksBelong",
    faulty(asItIs, (step) => {
      const effects = step.effects.map((effect) => {
        if (effect.type !== "send" || effect.message.type !== "installSnapshot") return effect;
        return { ...effect, message: { ...effect.message, lastIncludedTerm: step.state.durable.term + 1 } };
      });
      return { ...step, effects };
    }),
  ],
  [
    "leaderGivenUp",
    faulty(asItIs, (step, input, before) => {
      const { role } = before.volatile;
      const isFollowing = role.type === "follower" && role.leader !== null;
      return isFollowing && input.type === "timeout" && input.timer === "election" ? { ...step, state: before } : step;
    }),
  ],
  [
    "nothingLeftOut",
    faulty(asItIs, (step) => {
      const { durable, volatile } = step.state;
      if (volatile.role.type !== "leader") return step;
      const progress = volatile.role.progress.map((of) => (of.type === "replicate" ? { ...of, inflight: [] } : of));
      return { ...step, state: { durable, volatile: { ...volatile, role: { ...volatile.role, progress } } } };
    }),
  ],
  [
    "verifiedIsLeaders",
    faulty(asItIs, (step, _, { volatile: { role } }) => {
      const { durable, volatile } = step.state;
      if (role.type !== "follower" || volatile.role.type !== "follower") return step;
      const verified = Math.max(role.verified, volatile.role.verified);
      return { ...step, state: { durable, volatile: { ...volatile, role: { ...volatile.role, verified } } } };
    }),
    FIVE,
  ],
  [
    "matchesHeld",
    faulty((input, { durable }) => {
      if (input.type !== "receive" || input.message.type !== "appendEntriesReply") return input;
      const result = { type: "matched", matchIndex: lastIndex(durable.log) } as const;
      return { ...input, message: { ...input.message, result } };
    }),
  ],
  [
    "committedIsDurable",
    faulty((input) => {
      if (input.type !== "receive" || input.message.type !== "appendEntries") return input;
      return { ...input, message: { ...input.message, leaderCommit: 2 ** 40 } };
    }),
  ],
  [
    "stateMachineSafety",
    faulty((input) => {
      if (input.type !== "receive" || input.message.type !== "installSnapshot" || input.message.done) return input;
      return { ...input, message: { ...input.message, data: 0 } };
    }),
  ],
  [
    "configurationsLogged",
    {
      ...raft,
      start(config, durable) {
        const { state, effects } = raft.start(config, durable);
        const configurations = state.volatile.configurations.map((at) => ({
          ...at,
          index: at.index - durable.log.before,
        }));
        return { state: { ...state, volatile: { ...state.volatile, configurations } }, effects };
      },
    },
  ],
  [
    "snapshotConfiguration",
    faulty(asItIs, (step, input) => {
      const { durable } = step.state;
      if (input.type !== "request" || input.request.type !== "compact" || durable.snapshot === null) return step;
      return {
        ...step,
        state: { ...step.state, durable: { ...durable, snapshot: { ...durable.snapshot, configuration: null } } },
      };
    }),
  ],
  [
    "readsKept",
    faulty(asItIs, (step, input) => {
      const { durable, volatile } = step.state;
      if (input.type !== "timeout" || volatile.role.type !== "leader") return step;
      const role = { ...volatile.role, reads: { waiting: [], confirming: null } };
      return { ...step, state: { durable, volatile: { ...volatile, role } } };
    }),
  ],
  [
    "withinLimits",
    {
      ...raft,
      step: (config, state, input) => raft.step({ ...config, inflightMax: config.inflightMax + 1 }, state, input),
    },
  ],
  [
    "targetHasLog",
    faulty(asItIs, (step, input, { durable }) => {
      if (input.type !== "request" || input.request.type !== "transferLeadership" || step.effects.length !== 1)
        return step;
      const message = { type: "timeoutNow", cluster: "", term: durable.term } as const;
      return { ...step, effects: [...step.effects, { type: "send", to: input.request.to, message, after: "durable" }] };
    }),
  ],
  [
    "monotonicity",
    faulty(asItIs, (step, input) => {
      if (input.type !== "timeout" || step.state.volatile.commitIndex < 5) return step;
      return { ...step, state: { ...step.state, volatile: { ...step.state.volatile, commitIndex: 4 } } };
    }),
  ],
  [
    "linearizableReads",
    faulty(asItIs, (step, input, state) => {
      const isRead = input.type === "request" && input.request.type === "read";
      if (!isRead || state.volatile.role.type !== "leader") return step;
      const index = state.volatile.commitIndex;
      return { state, effects: [{ type: "output", output: { type: "readable", id: input.request.id, index } }] };
    }),
  ],
  ["entriesAnswered", silent(({ type }) => type === "appendEntriesReply")],
  ["chunksAnswered", silent(({ type }) => type === "installSnapshotReply")],
  [
    "leaderHeard",
    faulty(asItIs, (step, input) => {
      if (input.type !== "receive" || input.message.type !== "appendEntries") return step;
      return { ...step, effects: step.effects.filter(({ type }) => type !== "setTimer") };
    }),
  ],
  ["votesGranted", silent((message) => message.type === "requestVoteReply" && message.voteGranted)],
  ["preVotesGranted", silent(({ type }) => type === "preVoteReply"), THREE_CHECKED],
  ["headersTrue", sending((send) => [{ ...send, message: { ...send.message, cluster: "another" } }])],
  ["writtenFirst", sending((send) => [{ ...send, after: "now" }])],
  [
    "entriesTrue",
    sending((send) => {
      if (send.message.type !== "appendEntries") return [send];
      return [{ ...send, message: { ...send.message, leaderCommit: 0 } }];
    }),
  ],
  [
    "answersCount",
    faulty(asItIs, (step, input, before) => {
      const { durable, volatile } = step.state;
      if (input.type !== "persisted" || volatile.commitIndex === before.volatile.commitIndex) return step;
      return { state: { durable, volatile: { ...volatile, commitIndex: before.volatile.commitIndex } }, effects: [] };
    }),
  ],
  [
    "leadsByVotes",
    withRoles((role, input) => {
      const isAnswer = input.type === "receive" && input.message.type === "requestVoteReply";
      return isAnswer && role.type === "candidate" ? { ...role, granted: [...role.granted, input.from] } : role;
    }),
    FIVE,
  ],
  ["messagesFull", configured((config) => ({ ...config, entriesPerMessageMax: 1 }))],
  ["candidatesTrue", silent(({ type }) => type === "requestVote")],
  ["sentOnce", silent((message, input) => hasEntries(message) && input.type === "request")],
  [
    "oneAtATime",
    withRoles((role, input) => {
      if (role.type !== "leader" || input.type !== "persisted") return role;
      const progress = role.progress.map((of) => (of.type === "replicate" ? { ...of, isOneAtATime: true } : of));
      return { ...role, progress };
    }),
  ],
  [
    "chunksSentOnce",
    sending((send, input) => {
      const isAnswer = input.type === "receive" && input.message.type === "installSnapshotReply";
      return isAnswer ? [send, send] : [send];
    }),
  ],
  [
    "refusedForCause",
    {
      ...raft,
      step(config, before, input) {
        const { state, effects } = raft.step(config, before, input);
        const changed = effects.map((effect) => {
          if (effect.type !== "output" || effect.output.type !== "refused") return effect;
          return { ...effect, output: { ...effect.output, reason: "emptySnapshot" } } as const;
        });
        return { state, effects: changed };
      },
    },
  ],
  [
    "carriedOut",
    faulty(asItIs, (step, input, state) => {
      const isTransfer = input.type === "request" && input.request.type === "transferLeadership";
      return isTransfer ? { state, effects: [] } : step;
    }),
  ],
  [
    "changedAsAsked",
    faulty((input) => {
      if (input.type !== "request" || input.request.type !== "changeMembership") return input;
      return { type: "request", request: { ...input.request, learners: [...input.request.learners, nodeId("z")] } };
    }),
  ],
  [
    "impossibleIgnored",
    {
      ...raft,
      step(config, state, input) {
        if (input.type !== "receive") return raft.step(config, state, input);
        return raft.step(config, state, { ...input, message: { ...input.message, cluster: config.cluster } });
      },
    },
  ],
  [
    "leaderKnown",
    withRoles((role, input) => {
      const isAsked = input.type === "receive" && input.message.type === "requestVote";
      return isAsked && role.type === "follower" ? { ...role, leader: input.from } : role;
    }),
  ],
  [
    "commitsKnown",
    withRoles((role, input) => {
      const isHeartbeat = input.type === "receive" && isEmpty(input.message);
      return isHeartbeat && role.type === "follower" ? { ...role, verified: 0 } : role;
    }),
  ],
  [
    "searchedUpwards",
    faulty((input) => {
      if (input.type !== "receive" || input.message.type !== "appendEntriesReply") return input;
      const { result } = input.message;
      if (result.type !== "conflict") return input;
      return { ...input, message: { ...input.message, result: { ...result, index: 0, term: 0 } } };
    }),
  ],
  [
    "comesToRest",
    {
      ...raft,
      step(config, before, input) {
        const first = raft.step(config, before, input);
        const { role } = first.state.volatile;
        if (input.type !== "receive" || role.type !== "leader") return first;
        const { from, message } = input;
        const isOwn = message.cluster === config.cluster && message.term === first.state.durable.term;
        const isAnswer = message.type === "appendEntriesReply" && isOwn && isPossible(message);
        if (!isAnswer || !role.progress.some(({ node }) => node === from)) return first;
        const { effects } = raft.step(config, first.state, { type: "timeout", timer: "heartbeat" });
        const more = effects.filter((effect) => effect.type === "send" && isEmpty(effect.message));
        return { state: first.state, effects: [...first.effects, ...more] };
      },
    },
  ],
  [
    "isLed",
    faulty(asItIs, (step, input, state) => {
      if (!isTimeout(input, "election")) return step;
      const role = { type: "follower", leader: null, incoming: null, verified: 0, leaderCommit: 0 } as const;
      const waiting = { ...state, volatile: { ...state.volatile, role } };
      return { state: waiting, effects: [{ type: "setTimer", timer: "election" }] };
    }),
  ],
  [
    "allCaughtUp",
    withRoles((role) => {
      if (role.type !== "leader") return role;
      return { ...role, progress: role.progress.map((of) => ({ ...of, unansweredHeartbeats: 0 })) };
    }),
  ],
  [
    "quietWhenIdle",
    sending((send, input) => (isTimeout(input, "heartbeat") && isEmpty(send.message) ? [send, send] : [send])),
  ],
  [
    "startsFree",
    {
      ...raft,
      start: (config, durable) => raft.start({ ...config, reads: { type: "lease", leaseTicks: 1 } }, durable),
    },
    THREE_CHECKED,
  ],
  ["served", silent((message, input) => isEmpty(message) && input.type === "request" && input.request.type === "read")],
];

describe("is found", () => {
  for (const [property, protocol, cluster = THREE] of faults) {
    test(`a violation of ${property}`, async () => {
      expect(await violationsWith(cluster, protocol, property, { runs: 200, lengthMax: 1000 })).toContain(property);
    });
  }
});
