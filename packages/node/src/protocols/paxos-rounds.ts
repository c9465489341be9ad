/** The settings for a node of total order broadcast from Paxos: a round of single-decree Paxos for each batch of commands. */

import { log, paxos, paxosConfig } from "@quorate/core";
import type { Paxos, Plain, State } from "@quorate/core";
import { coordinates, firstPosition, knownCoordinator, latestDurable } from "@quorate/core/equivalence";
import { roundsConfig, totalOrderWithLossReports } from "@quorate/core/equivalence";
import type { Entry, ReportLoss, Rounds, RoundsDurable } from "@quorate/core/equivalence";
import { isSame } from "@quorate/core/plain";
import * as z from "zod";
import type { Layout } from "../storage/index.ts";
import { PARTS_UNDER_WAY, UNDER_WAY } from "./flow.ts";
import { paxosDurable, position, readRoundsEntry, readRoundsMessage } from "./paxos-rounds-messages.ts";
import type { Follower, Runnable } from "./runnable.ts";

export type PaxosRounds = Rounds<Paxos, ReportLoss>;

const natural = z.number().int().nonnegative();
const head = z.strictObject({ lives: natural, instance: z.strictObject({ round: natural, state: paxosDurable }) });
const snapshotHead = z.strictObject({ index: natural.positive(), round: natural, position });

const layout: Layout<RoundsDurable<Paxos>> = {
  format: "paxos-rounds/1",
  earlierFormats: [],

  split({ lives, instance, log: entries, snapshot }) {
    const headPart = { lives, instance };
    if (snapshot === null) return { head: headPart, log: entries, snapshot: null };
    const { chunks, ...rest } = snapshot;
    return { head: headPart, log: entries, snapshot: { head: rest, chunks } };
  },

  join({ head: headPart, log: read, snapshot }) {
    const entries = log.slice<Plain>(read, log.firstIndex(read), log.lastIndex(read)).map(readRoundsEntry);
    return {
      ...head.parse(headPart),
      log: log.append(log.emptyLog<Entry>(read.before), entries),
      snapshot: snapshot === null ? null : { ...snapshotHead.parse(snapshot.head), chunks: snapshot.chunks },
    };
  },
};

const protocol = totalOrderWithLossReports(paxos);

function peersOf({ silentHeartbeats }: PaxosRounds["config"], { volatile }: State<PaxosRounds>): Follower[] {
  return volatile.peers.map(({ node, index: match, silent }) => ({ node, match, isActive: silent < silentHeartbeats }));
}

export const paxosRoundsRunnable: Runnable<PaxosRounds> = {
  name: protocol.name,
  protocol,
  layout,
  readMessage: readRoundsMessage,
  acceptsAnywhere: true,
  logsReads: true,

  config(setup) {
    const { self, voters: nodes } = setup;
    const silentHeartbeats = Math.floor(setup.electionMs / setup.heartbeatMs);
    return roundsConfig({
      self,
      nodes,
      consensus: paxosConfig(self, nodes, undefined, nodes, { hasShortVotes: true }),
      messagesPerRoundMax: setup.commandsPerMessageMax,
      bytesPerRoundMax: setup.bytesPerMessageMax,
      undeliveredMax: 16_384,
      silentHeartbeats,
      // Early enough for a member that lags to catch up before the coordinator's successor needs its vote.
      goneAfterHeartbeats: Math.ceil(silentHeartbeats / 2),
      // Connections only lose messages when they break. Otherwise these are slow, and a repetition makes them slower.
      resendAfterHeartbeats: 2 * Math.ceil(setup.electionMs / setup.heartbeatMs),
      resendsAll: true,
      underWay: { ...UNDER_WAY, inflightMax: PARTS_UNDER_WAY },
      // With fewer, each of the others would count as gone at each heartbeat.
      claimsIfCurrent: silentHeartbeats > 2,
    });
  },

  timers({ heartbeatMs, electionMs }) {
    return {
      heartbeat: { minMs: heartbeatMs, maxMs: heartbeatMs, counts: null, waits: false },
      // Different lengths, so that two proposers don't hold each other up for ever.
      "consensus retry": { minMs: electionMs, maxMs: 2 * electionMs, counts: null, waits: true },
    };
  },

  // A message of the next round that overtakes the last ones of this round would be ignored, and so would decisions and chunks.
  isInOrder: ({ type }) => type !== "alive" && type !== "behind",

  hasEntries: (message) =>
    message.type === "consensus"
      ? "value" in message.message
      : message.type === "messages" || message.type === "decisions",

  ballots: {
    timer: "consensus retry",
    // The first ballot of each member does not wait for this timer.
    triesFirst: 0,
    isRepeated: ({ type }) => type === "consensus" || type === "messages",
    waitsFor: isSame,
    longBytes: 64 * 1024,
    hasBystanders: false,
  },

  isEarly: (message, state) => message.type === "consensus" && message.round > latestDurable(state).instance.round,

  view(config, state) {
    const last = log.lastIndex(latestDurable(state).log);
    return {
      leader: knownCoordinator(config, state),
      term: state.volatile.position.coordinator.since + 1,
      // The log only has what is decided.
      commitIndex: last,
      lastIndex: last,
      voters: config.nodes,
      learners: [],
      isSettled: true,
    };
  },

  followers: (config, state) => (coordinates(config, state) ? peersOf(config, state) : null),
  peers: peersOf,

  logged({ log: entries }) {
    const all = log.slice(entries, log.firstIndex(entries), log.lastIndex(entries));
    return all.flatMap(({ content }) => (content.type === "command" ? [content.command] : []));
  },

  unlogged({ self }, { volatile }) {
    const { first, contents } = volatile.undelivered.find(({ from }) => from === self) ?? { first: 1, contents: [] };
    const done = first - 1;
    return {
      done,
      last: done + contents.length,
      ofOthers: volatile.undelivered.reduce((sum, of) => sum + (of.from === self ? 0 : of.contents.length), 0),
      between: (after, through) => contents.slice(after - done, through - done),
    };
  },

  snapshot({ snapshot }) {
    return snapshot === null ? null : { applied: snapshot.index, chunks: snapshot.chunks };
  },

  deliveries({ log: entries }, after, through) {
    const from = Math.max(after + 1, log.firstIndex(entries));
    return log.slice(entries, from, Math.min(through, log.lastIndex(entries))).flatMap(({ content }, at) => {
      return content.type === "command" ? [{ type: "deliver", index: from + at, command: content.command }] : [];
    });
  },

  withChunk: (message, of) => (message.type === "snapshot" ? { ...message, chunk: of(message.chunk) } : message),

  restored(chunks, term, members) {
    const [first] = members;
    if (first === undefined) throw new RangeError("A cluster has at least one member.");
    const { delivered, coordinator } = firstPosition(members);
    const round = term + 1;
    return {
      lives: 0,
      instance: { round: round + 1, state: paxos.initial(paxosConfig(first, members)) },
      log: log.emptyLog(1),
      snapshot: { index: 1, round, position: { delivered, coordinator: { ...coordinator, since: term } }, chunks },
    };
  },

  refusal: () => null,
  transferLeadership: null,
  failover: null,
  reportLoss: (node) => ({ type: "reportLoss", node }),
  changeMembership: null,
};
