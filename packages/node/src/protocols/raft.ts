/** Raft's settings for a node. */

import { currentConfiguration, isJoint, knownLeader, leaderOf, log, raft, raftConfig } from "@quorate/core";
import type { Raft } from "@quorate/core";
import { SHORT_MESSAGE_BYTES, UNDER_WAY } from "./flow.ts";
import { raftLayout } from "./raft-layout.ts";
import { readRaftMessage } from "./raft-messages.ts";
import { checkpointOf, commandsIn, deliveriesWithin } from "./leader-log.ts";
import type { ProtocolSetup, Runnable } from "./runnable.ts";

/** The length of a tick: half a heartbeat, so that time is measured finely enough. */
function tickMs({ heartbeatMs }: ProtocolSetup): number {
  return heartbeatMs / 2;
}

/**
 * One tick less than an election timeout: when the shortest timer ends, the node has counted enough ticks to accept that its
 * leader is lost.
 */
function electionTicks(setup: ProtocolSetup): number {
  return Math.max(1, Math.floor(setup.electionMs / tickMs(setup)) - 1);
}

export const raftRunnable: Runnable<Raft> = {
  name: "raft",
  protocol: raft,
  layout: raftLayout,
  readMessage: readRaftMessage,

  config(setup) {
    return raftConfig({
      self: setup.self,
      cluster: setup.cluster,
      voters: setup.voters,
      preVote: setup.asksBeforeElection,
      checkQuorum: { electionTicks: electionTicks(setup) },
      entriesPerMessageMax: setup.commandsPerMessageMax,
      bytesPerMessageMax: Math.min(setup.bytesPerMessageMax, SHORT_MESSAGE_BYTES),
      ...UNDER_WAY,
      lagMax: UNDER_WAY.inflightMax,
      uncommittedMax: 16_384,
      // The transport reports lost messages, so missing answers are only slow.
      resendAfterHeartbeats: 64,
    });
  },

  timers(setup) {
    const { heartbeatMs, electionMs } = setup;
    const waiting = { counts: null, waits: true };
    const tick = tickMs(setup);
    return {
      election: { minMs: electionMs, maxMs: 2 * electionMs, ...waiting },
      heartbeat: { minMs: heartbeatMs, maxMs: heartbeatMs, counts: null, waits: false },
      transfer: { minMs: electionMs, maxMs: electionMs, ...waiting },
      tick: { minMs: tick, maxMs: tick, counts: { missedMax: 4 * electionTicks(setup) }, waits: false },
    };
  },

  firstWait: "election",
  // Members may then tick at different speeds. Reads don't rely on ticks, since each asks a quorum.
  stretchesTimers: true,

  // A follower refuses entries that arrive before earlier ones, and they have to be sent again.
  isInOrder: (message) =>
    message.type === "installSnapshot" || (message.type === "appendEntries" && message.entries.length > 0),

  hasEntries: (message) => message.type === "appendEntries" && message.entries.length > 0,

  // If both are lost, the answer to the next heartbeat has the same match index, or a later one.
  repeats(message, earlier) {
    if (message.type !== "appendEntriesReply" || earlier.type !== "appendEntriesReply") return false;
    const [{ result }, { result: before }] = [message, earlier];
    if (result.type !== "matched" || before.type !== "matched" || result.matchIndex !== before.matchIndex) return false;
    return message.term === earlier.term && message.round === earlier.round;
  },

  view(config, state) {
    const { commitIndex, configurations } = state.volatile;
    const configuration = currentConfiguration(config, state);
    return {
      leader: knownLeader(config, state),
      term: state.durable.term,
      commitIndex,
      lastIndex: log.lastIndex(state.durable.log),
      voters: configuration.voters,
      learners: configuration.learners,
      isSettled: !isJoint(configuration) && (configurations.at(-1)?.index ?? 0) <= commitIndex,
    };
  },

  followers(_, state) {
    return leaderOf(state)?.progress ?? null;
  },

  keepsAcknowledged: true,
  logged: ({ log: entries }) => commandsIn(entries),
  snapshot: checkpointOf,
  deliveries: ({ log: entries }, after, through) => deliveriesWithin(entries, after, through),
  // A follower that has got the entries after all needs no chunks, and may be the only one that can be elected.
  dropsChunks: (timer, { volatile: { role } }) =>
    timer === "election" && role.type === "follower" && role.incoming !== null && role.incoming.index > role.verified,
  votesBeforeTimer: true,
  withChunk: (message, of) => (message.type === "installSnapshot" ? { ...message, data: of(message.data) } : message),

  restored(chunks, term) {
    const last = Math.max(1, term);
    return {
      term: last,
      votedFor: null,
      log: log.emptyLog(1),
      snapshot: { index: 1, term: last, configuration: null, chunks },
    };
  },

  refusal(request, reason) {
    switch (request) {
      case "changeMembership":
        return { type: "membership", learnersFirst: reason === "quorumBehind" || reason === "learnerBehind" };
      case "transferLeadership":
        return reason === "targetIsLeader" ? null : { type: "transfer", isTargetWrong: reason === "targetNotVoter" };
      case "reportLoss":
        return null;
    }
  },

  transferLeadership: (to) => ({ type: "transferLeadership", to }),
  failover: null,
  reportLoss: (node) => ({ type: "reportLoss", node }),
  changeMembership: (voters, learners) => ({ type: "changeMembership", voters, learners }),
};
