/** Zab's settings for a node. */

import { log, nodeId } from "@quorate/core";
import { configurationOf, isChanging, knownLeader, leaderOf, othersOf, zab, zabConfig } from "@quorate/core/zab";
import type { Durable, Zab } from "@quorate/core/zab";
import { isPing } from "@quorate/core/leader-log";
import * as z from "zod";
import type { Layout } from "../storage/index.ts";
import { SHORT_MESSAGE_BYTES, UNDER_WAY } from "./flow.ts";
import { checkpointOf, commandsIn, deliveriesWithin, partsOf, readLog } from "./leader-log.ts";
import type { Runnable } from "./runnable.ts";
import { configurationForm, readTransaction, readZabMessage } from "./zab-messages.ts";

const natural = z.number().int().nonnegative();
const head = z.strictObject({
  acceptedEpoch: natural,
  acceptedFrom: z.string().transform(nodeId).exactOptional(),
  currentEpoch: natural,
});
const snapshotHead = z.strictObject({
  index: natural.positive(),
  epoch: natural,
  configuration: configurationForm.exactOptional(),
});

const zabLayout: Layout<Durable> = {
  // Since zab/2 the members can change.
  format: "zab/2",
  earlierFormats: ["zab/1"],

  split: ({ log: entries, snapshot, ...rest }) => partsOf(rest, { log: entries, snapshot }),

  join({ head: headPart, log: entries, snapshot }) {
    return {
      ...head.parse(headPart),
      log: readLog(entries, readTransaction),
      snapshot: snapshot === null ? null : { ...snapshotHead.parse(snapshot.head), chunks: snapshot.chunks },
    };
  },
};

export const zabRunnable: Runnable<Zab> = {
  name: zab.name,
  protocol: zab,
  layout: zabLayout,
  readMessage: readZabMessage,

  config(setup) {
    return zabConfig({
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
      // Heartbeats wait behind long transactions.
      repeatsEpoch: true,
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

  stretchesTimers: true,

  // Followers refuse transactions that overtake others, and deliver what is committed as soon as they have it.
  isInOrder(message) {
    const { type } = message;
    return type === "newLeader" || type === "propose" ? !isPing(message) : type === "commit" || type === "snap";
  },

  hasEntries: (message) => (message.type === "newLeader" || message.type === "propose") && message.entries.length > 0,

  view(config, state) {
    const { voters, observers, oldVoters } = configurationOf(config, state);
    return {
      leader: knownLeader(config, state),
      term: state.durable.acceptedEpoch,
      commitIndex: state.volatile.commitIndex,
      lastIndex: log.lastIndex(state.durable.log),
      voters,
      learners: observers,
      isSettled: oldVoters.length === 0 && !isChanging(state),
    };
  },

  followers(config, state) {
    const { silentHeartbeats } = config;
    const progress = leaderOf(state)?.progress ?? null;
    if (progress === null) return null;
    return othersOf(config, state).map((id) => {
      const known = progress.find(({ node }) => node === id);
      return { node: id, match: known?.match ?? 0, isActive: (known?.silent ?? silentHeartbeats) < silentHeartbeats };
    });
  },

  keepsAcknowledged: true,
  logged: ({ log: entries }) => commandsIn(entries),
  snapshot: checkpointOf,
  deliveries: ({ log: entries }, after, through) => deliveriesWithin(entries, after, through),
  withChunk: (message, of) => (message.type === "snap" ? { ...message, chunks: message.chunks.map(of) } : message),

  restored(chunks, term) {
    const epoch = Math.max(1, term);
    return { acceptedEpoch: epoch, currentEpoch: epoch, log: log.emptyLog(1), snapshot: { index: 1, epoch, chunks } };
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
  changeMembership: (voters, observers) => ({ type: "reconfigure", voters, observers }),
};
