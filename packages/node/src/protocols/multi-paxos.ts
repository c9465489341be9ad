/** Multi-Paxos's settings for a node. */

import { isRecord, log, sizeOf } from "@quorate/core";
import type { Plain } from "@quorate/core";
import {
  epochOf,
  groupOf,
  isSettled,
  knownLeader,
  leaderOf,
  matchOf,
  multiPaxos,
  multiPaxosConfig,
} from "@quorate/core/multi-paxos";
import type { Durable, MultiPaxos, Snapshot } from "@quorate/core/multi-paxos";
import { isSame } from "@quorate/core/plain";
import * as z from "zod";
import type { Layout } from "../storage/index.ts";
import { UNDER_WAY } from "./flow.ts";
import { checkpointOf, commandsIn, deliveriesWithin, partsOf, readLog } from "./leader-log.ts";
import { groupForm, readEntry, readMultiPaxosMessage } from "./multi-paxos-messages.ts";
import type { Runnable } from "./runnable.ts";

const natural = z.number().int().nonnegative();
const head = z.strictObject({ promised: natural, chosen: natural });
const snapshotHead = z.strictObject({ index: natural.positive() });
const laterSnapshotHead = z.strictObject({ index: natural.positive(), group: groupForm });

const multiPaxosLayout: Layout<Durable> = {
  // Since multi-paxos/2 the members can change, which a version that only knows multi-paxos/1 would not notice.
  format: "multi-paxos/2",
  earlierFormats: ["multi-paxos/1"],

  split: ({ promised, chosen, ...compacted }) => partsOf({ promised, chosen }, compacted),

  join({ head: headPart, log: entries, snapshot }) {
    return {
      ...head.parse(headPart),
      log: readLog(entries, readEntry),
      snapshot: snapshot === null ? null : { ...readSnapshotHead(snapshot.head), chunks: snapshot.chunks },
    };
  },
};

/** A snapshot from before all changes of the members has no group. */
function readSnapshotHead(head: Plain): Omit<Snapshot, "chunks"> {
  return isRecord(head) && head["group"] !== undefined ? laterSnapshotHead.parse(head) : snapshotHead.parse(head);
}

/** Less than this delays no heartbeat for long. A new leader that misses answers is cut off then, and has to give up in time. */
const RESENT_BYTES_MIN = 16 * 1024;

export const multiPaxosRunnable: Runnable<MultiPaxos> = {
  name: multiPaxos.name,
  protocol: multiPaxos,
  layout: multiPaxosLayout,
  readMessage: readMultiPaxosMessage,

  config(setup) {
    return multiPaxosConfig({
      self: setup.self,
      cluster: setup.cluster,
      nodes: setup.voters,
      polls: setup.asksBeforeElection,
      fillsLeftovers: true,
      entriesPerMessageMax: setup.commandsPerMessageMax,
      bytesPerMessageMax: setup.bytesPerMessageMax,
      ...UNDER_WAY,
      lagMax: UNDER_WAY.inflightMax,
      uncommittedMax: 16_384,
      // The transport reports lost messages, so missing answers are only slow.
      resendAfterHeartbeats: 64,
      silentHeartbeats: Math.floor(setup.electionMs / setup.heartbeatMs),
    });
  },

  timers({ heartbeatMs, electionMs }) {
    const waiting = { counts: null, waits: true };
    return {
      heartbeat: { minMs: heartbeatMs, maxMs: heartbeatMs, counts: null, waits: false },
      silence: { minMs: electionMs, maxMs: electionMs, ...waiting },
      // Phase 1 usually takes two round trips, and a heartbeat is longer than that. A long one has `silence` for each part.
      election: { minMs: heartbeatMs, maxMs: heartbeatMs + electionMs, ...waiting },
      transfer: { minMs: electionMs, maxMs: electionMs, ...waiting },
    };
  },

  stretchesTimers: true,

  // A message that overtakes proposals can't be learned yet, or has to be sent again, and phase 1 of an epoch comes after the last slot of the
  // earlier one. Heartbeats arrive as soon as possible.
  isInOrder(message) {
    switch (message.type) {
      case "accept":
      case "learn":
      case "install":
      case "prepare":
      case "chosenSlots":
      case "chosenSnapshot":
        return true;
      case "poll":
      case "agree":
      case "promise":
      case "accepted":
      case "heartbeat":
      case "heartbeatReply":
      case "wanted":
      case "takeOver":
      case "superseded":
      case "startEpoch":
      case "getChosen":
      case "readIndex":
      case "readIndexReply":
        return false;
    }
  },

  // Not promises: a candidate gets their entries once, and all clients wait for it.
  hasEntries: ({ type }) => type === "accept" || type === "chosenSlots",

  ballots: {
    timer: "election",
    triesFirst: 3,
    isRepeated: ({ type }) => type === "promise",
    // Only the next part of a promise need not wait. A late line can bring the questions of many ballots at once.
    waitsFor: (message, earlier) => message.ballot !== earlier.ballot || isSame(message, earlier),
    // A candidate asks again with each heartbeat. Ten copies a second of this size take a third of 1 Mbit/s.
    longBytes: 4 * 1024,
    hasBystanders: true,
  },

  takeover: {
    givesUpFor(timer, state, { heartbeatMs, electionMs }) {
      const leader = leaderOf(state);
      if (timer !== "heartbeat" || leader === null) return [];
      const { nodes } = groupOf(state);
      const silentMax = Math.floor(electionMs / heartbeatMs);
      const missed = leader.progress.filter(({ node, silent }) => nodes.includes(node) && silent + 1 >= silentMax);
      if (missed.length < nodes.length / 2) return [];
      const resent = log.slice(state.durable.log, state.volatile.delivered + 1, leader.beginning);
      return sizeOf(resent) < RESENT_BYTES_MIN ? [] : missed.map(({ node }) => node);
    },
    missesLeader(timer, { durable, volatile: { role, delivered } }) {
      if (timer !== "silence" || role.type !== "follower" || !role.isLed) return false;
      const undecided = log.slice(durable.log, delivered + 1, log.lastIndex(durable.log));
      return undecided.some((entry) => entry.type !== "hole" && entry.ballot < durable.promised);
    },
  },

  view(config, state) {
    const { nodes, learners } = groupOf(state);
    return {
      leader: knownLeader(config, state),
      term: state.durable.promised,
      commitIndex: state.volatile.delivered,
      lastIndex: log.lastIndex(state.durable.log),
      voters: nodes,
      learners,
      isSettled: isSettled(state),
    };
  },

  followers({ silentHeartbeats }, state) {
    const progress = leaderOf(state)?.progress ?? null;
    if (progress === null) return null;
    return progress.map((of) => ({ node: of.node, match: matchOf(of), isActive: of.silent < silentHeartbeats }));
  },

  keepsAcknowledged: true,
  logged: ({ log: entries }) => commandsIn(entries),
  snapshot: checkpointOf,
  deliveries: ({ log: entries }, after, through) => deliveriesWithin(entries, after, through),
  // Without polls, a new ballot follows the silence.
  dropsChunks: (timer, { volatile: { role } }) =>
    timer === "silence" && role.type === "follower" && role.incoming !== null,
  withChunk(message, of) {
    const hasChunk = message.type === "install" || message.type === "chosenSnapshot";
    return hasChunk ? { ...message, data: of(message.data) } : message;
  },

  restored(chunks, term, members) {
    const group = { epoch: epochOf(term), start: 0, nodes: [...members].sort(), learners: [] };
    return { promised: term, chosen: 1, log: log.emptyLog(1), snapshot: { index: 1, chunks, group } };
  },

  refusal(request, reason) {
    switch (request) {
      case "reconfigure":
        return { type: "membership", learnersFirst: reason === "quorumBehind" };
      case "transferLeadership":
        return reason === "targetIsLeader" ? null : { type: "transfer", isTargetWrong: reason === "targetNotMember" };
      case "reportLoss":
        return null;
    }
  },

  transferLeadership: (to) => ({ type: "transferLeadership", to }),
  failover: null,
  reportLoss: (to) => ({ type: "reportLoss", node: to }),
  changeMembership: (nodes, learners) => ({ type: "reconfigure", nodes, learners }),
};
