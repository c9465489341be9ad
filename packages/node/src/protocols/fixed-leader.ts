/** The fixed leader's settings for a node. */

import { log } from "@quorate/core";
import {
  epochAfterFailover,
  firstLeader,
  fixedLeader,
  fixedLeaderConfig,
  knownLeader,
  leaderOf,
} from "@quorate/core/fixed-leader";
import type { Durable, FixedLeader } from "@quorate/core/fixed-leader";
import { isPing } from "@quorate/core/leader-log";
import * as z from "zod";
import type { Layout } from "../storage/index.ts";
import { node, readEntry, readFixedLeaderMessage } from "./fixed-leader-messages.ts";
import { SHORT_MESSAGE_BYTES, UNDER_WAY } from "./flow.ts";
import { checkpointOf, commandsIn, deliveriesWithin, readLog, partsOf } from "./leader-log.ts";
import type { Runnable } from "./runnable.ts";

const natural = z.number().int().nonnegative();
const head = z.strictObject({ epoch: natural, leader: node, appointer: node });
const snapshotHead = z.strictObject({ index: natural.positive(), epoch: natural });

const fixedLeaderLayout: Layout<Durable> = {
  format: "fixed-leader/1",
  earlierFormats: [],

  split: ({ epoch, leader, appointer, ...compacted }) => partsOf({ epoch, leader, appointer }, compacted),

  join({ head: headPart, log: entries, snapshot }) {
    return {
      ...head.parse(headPart),
      log: readLog(entries, readEntry),
      snapshot: snapshot === null ? null : { ...snapshotHead.parse(snapshot.head), chunks: snapshot.chunks },
    };
  },
};

export const fixedLeaderRunnable: Runnable<FixedLeader> = {
  name: fixedLeader.name,
  protocol: fixedLeader,
  layout: fixedLeaderLayout,
  readMessage: readFixedLeaderMessage,

  config(setup) {
    return fixedLeaderConfig({
      self: setup.self,
      cluster: setup.cluster,
      nodes: setup.voters,
      entriesPerMessageMax: setup.commandsPerMessageMax,
      bytesPerMessageMax: Math.min(setup.bytesPerMessageMax, SHORT_MESSAGE_BYTES),
      ...UNDER_WAY,
      lagMax: UNDER_WAY.inflightMax,
      uncommittedMax: 16_384,
      // A follower answers the next heartbeat after a loss, so a missing answer is only slow.
      resendAfterHeartbeats: 64,
      sendsPings: true,
      silentHeartbeats: Math.floor(setup.electionMs / setup.heartbeatMs),
    });
  },

  timers({ heartbeatMs, electionMs }) {
    const waiting = { minMs: electionMs, maxMs: electionMs, counts: null, waits: true };
    return {
      heartbeat: { minMs: heartbeatMs, maxMs: heartbeatMs, counts: null, waits: false },
      silence: waiting,
      transfer: waiting,
    };
  },

  // Followers refuse entries that overtake others, and these are then sent again.
  isInOrder: (message) => (message.type === "append" ? !isPing(message) : message.type === "install"),

  hasEntries: (message) => message.type === "append" && message.entries.length > 0,

  view(config, state) {
    return {
      leader: knownLeader(config, state),
      term: state.durable.epoch,
      commitIndex: state.volatile.commitIndex,
      lastIndex: log.lastIndex(state.durable.log),
      voters: config.nodes,
      learners: [],
      isSettled: true,
    };
  },

  followers({ silentHeartbeats }, state) {
    const progress = leaderOf(state)?.progress ?? null;
    if (progress === null) return null;
    return progress.map(({ node: id, match, silent }) => ({ node: id, match, isActive: silent < silentHeartbeats }));
  },

  resumption(self, { leader, epoch, log: entries }) {
    return leader === self ? { lastIndex: log.lastIndex(entries), replacedIn: epochAfterFailover(epoch) } : null;
  },

  keepsAcknowledged: true,
  logged: ({ log: entries }) => commandsIn(entries),
  snapshot: checkpointOf,
  deliveries: ({ log: entries }, after, through) => deliveriesWithin(entries, after, through),
  withChunk: (message, of) => (message.type === "install" ? { ...message, chunks: message.chunks.map(of) } : message),

  restored(chunks, term, members) {
    const epoch = Math.max(1, term);
    const snapshot = { index: 1, epoch, chunks };
    return { epoch, leader: firstLeader(members), appointer: null, log: log.emptyLog(1), snapshot };
  },

  firstLeader,

  refusal(request, reason) {
    switch (request) {
      case "transferLeadership":
        return reason === "targetIsLeader" ? null : { type: "transfer", isTargetWrong: reason === "targetNotMember" };
      case "failover":
      case "reportLoss":
        return null;
    }
  },

  transferLeadership: (to) => ({ type: "transferLeadership", to }),
  failover: { type: "failover" },
  reportLoss: (to) => ({ type: "reportLoss", node: to }),
  changeMembership: null,
};
