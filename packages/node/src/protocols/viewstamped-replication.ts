/** The settings of Viewstamped Replication for a node. */

import { log } from "@quorate/core";
import {
  epochOf,
  groupOf,
  isSettled,
  knownLeader,
  leaderOf,
  viewstampedReplication,
  vrConfig,
} from "@quorate/core/viewstamped-replication";
import type { Durable, ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import * as z from "zod";
import type { Layout } from "../storage/index.ts";
import { PARTS_UNDER_WAY, UNDER_WAY } from "./flow.ts";
import { checkpointOf, commandsIn, deliveriesWithin, partsOf, readLog } from "./leader-log.ts";
import type { Runnable } from "./runnable.ts";
import { groupForm, readVrEntry, readVrMessage } from "./viewstamped-replication-messages.ts";

const natural = z.number().int().nonnegative();
const head = z.strictObject({
  view: natural,
  lastNormal: natural,
  commitNumber: natural,
  groups: z.array(groupForm).min(1),
  disks: z.array(natural),
  isRecovering: z.boolean(),
});
const snapshotHead = z.strictObject({ index: natural.positive(), view: natural, group: groupForm });

const layout: Layout<Durable> = {
  format: "viewstamped-replication/1",
  earlierFormats: [],

  split: ({ log: entries, snapshot, ...rest }) => partsOf(rest, { log: entries, snapshot }),

  join({ head: headPart, log: entries, snapshot }) {
    return {
      ...head.parse(headPart),
      log: readLog(entries, readVrEntry),
      snapshot: snapshot === null ? null : { ...snapshotHead.parse(snapshot.head), chunks: snapshot.chunks },
    };
  },
};

export const viewstampedReplicationRunnable: Runnable<ViewstampedReplication> = {
  name: viewstampedReplication.name,
  protocol: viewstampedReplication,
  layout,
  readMessage: readVrMessage,

  config(setup) {
    return vrConfig({
      self: setup.self,
      cluster: setup.cluster,
      nodes: setup.voters,
      polls: setup.asksBeforeElection,
      entriesPerMessageMax: setup.commandsPerMessageMax,
      bytesPerMessageMax: setup.bytesPerMessageMax,
      ...UNDER_WAY,
      lagMax: UNDER_WAY.inflightMax,
      partsInflightMax: PARTS_UNDER_WAY,
      uncommittedMax: 16_384,
      // The transport reports lost messages, so missing operations are only slow.
      resendAfterHeartbeats: 64,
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

  firstWait: "silence",
  stretchesTimers: true,

  // Operations that overtake others have to be sent again, and what is committed can't be delivered before it arrives. Heartbeats
  // arrive as soon as possible.
  isInOrder(message) {
    switch (message.type) {
      case "prepare":
      case "startView":
      case "newState":
      case "newSnapshot":
        return true;
      case "commit":
        return message.round === 0;
      case "prepareOk":
      case "poll":
      case "agree":
      case "startViewChange":
      case "doViewChange":
      case "getState":
      case "recovery":
      case "recoveryResponse":
      case "startEpoch":
      case "readIndex":
      case "readIndexReply":
        return false;
    }
  },

  hasEntries: ({ type }) => type === "prepare" || type === "newState",

  view(config, state) {
    const { role } = state.volatile;
    return {
      leader: knownLeader(config, state),
      term: state.durable.view,
      commitIndex: state.volatile.commitNumber,
      lastIndex: log.lastIndex(state.durable.log),
      voters: groupOf(state.durable).nodes,
      learners: [],
      isSettled: role.type === "outside" ? !role.isNeeded : isSettled(state.durable),
    };
  },

  followers({ silentHeartbeats }, state) {
    const progress = leaderOf(state)?.progress ?? null;
    if (progress === null) return null;
    return progress.map(({ node, match, silent }) => ({ node, match, isActive: silent < silentHeartbeats }));
  },

  keepsAcknowledged: true,
  logged: ({ log: entries }) => commandsIn(entries),
  snapshot: checkpointOf,
  deliveries: ({ log: entries }, after, through) => deliveriesWithin(entries, after, through),
  withChunk: (message, of) => (message.type === "newSnapshot" ? { ...message, data: of(message.data) } : message),

  restored(chunks, term, members) {
    const view = Math.max(1, term);
    const group = { epoch: epochOf(view), start: 0, nodes: [...members].sort() };
    return {
      view,
      lastNormal: view,
      commitNumber: 1,
      log: log.emptyLog(1),
      snapshot: { index: 1, view, group, chunks },
      groups: [group],
      disks: members.map(() => 0),
      isRecovering: false,
    };
  },

  refusal(request, reason) {
    switch (request) {
      case "reconfigure":
        return { type: "membership", learnersFirst: false };
      case "transferLeadership":
        return reason === "targetIsLeader" ? null : { type: "transfer", isTargetWrong: reason === "targetNotMember" };
      case "reportLoss":
        return null;
    }
  },

  transferLeadership: (to) => ({ type: "transferLeadership", to }),
  failover: null,
  reportLoss: (to) => ({ type: "reportLoss", node: to }),
  changeMembership: (nodes) => ({ type: "reconfigure", nodes }),
  hasNoLearners: true,
};
