/** The leader's messages to its followers: entries, heartbeats, and snapshots. */

import { afterHeartbeat, askForRound, flow, flowOrAsk, heartbeatFor, lagsBehind } from "../leader-log/index.ts";
import type { Outbox, Sending } from "../leader-log/index.ts";
import { append } from "../log/index.ts";
import type { NodeId, Send } from "../protocol.ts";
import { leaderOf, send, unchanged, withRole } from "./effects.ts";
import type {
  Config,
  Entry,
  FixedLeader,
  FixedLeaderState,
  FixedLeaderStep,
  Leader,
  Progress,
  ReportLoss,
} from "./types.ts";

/** New entries go to the leader's disk and to the followers at the same time. */
export function appendAsLeader(config: Config, state: FixedLeaderState, entries: readonly Entry[]): FixedLeaderStep {
  const { durable } = state;
  const appended = { ...state, durable: { ...durable, log: append(durable.log, entries) } };
  return sendToEach(appended, (leader, progress) => flow(outboxFor(config, appended, leader, progress.node), progress));
}

/** Tells the followers at once what is committed, along with new entries if there are any. */
export function announceCommit(config: Config, state: FixedLeaderState): FixedLeaderStep {
  return sendToEach(state, (leader, progress) => {
    const outbox = outboxFor(config, state, leader, progress.node);
    if (lagsBehind(config, progress, state.volatile.commitIndex)) return flow(outbox, progress);
    return progress.type === "stream" ? flowOrAsk(outbox, progress) : flow(outbox, progress);
  });
}

/** Sends something to each follower that does not lag, so that it acknowledges the round. */
export function sendRound(config: Config, state: FixedLeaderState): FixedLeaderStep {
  return sendToEach(state, (leader, progress) =>
    askForRound(config, outboxFor(config, state, leader, progress.node), progress, leader.round),
  );
}

/** The same for all when the heartbeat timer fires. The answers also show whether anything was lost. */
export function sendTimedHeartbeats(config: Config, state: FixedLeaderState): FixedLeaderStep {
  return sendToEach(state, (leader, progress) => {
    const counted = afterHeartbeat(config, progress, state.durable.snapshot);
    return heartbeatFor(config, outboxFor(config, state, leader, progress.node), counted, leader.round);
  });
}

/** The next message shows what was lost: the follower refuses it if it lacks anything that was sent before. */
export function onReportLoss(config: Config, state: FixedLeaderState, { node }: ReportLoss): FixedLeaderStep {
  return sendToEach(state, (leader, progress) => {
    if (progress.node !== node) return { progress, messages: [] };
    return flowOrAsk(outboxFor(config, state, leader, node), progress);
  });
}

function sendToEach(
  state: FixedLeaderState,
  make: (leader: Leader, progress: Progress) => Sending<Send<FixedLeader>>,
): FixedLeaderStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const sendings = leader.progress.map((progress) => make(leader, progress));
  return {
    state: withRole(state, { ...leader, progress: sendings.map(({ progress }) => progress) }),
    effects: sendings.flatMap(({ messages }) => messages),
  };
}

/** The leader's messages to one follower. They leave while its own disk writes, which has the epoch already. */
export function outboxFor(
  config: Config,
  state: FixedLeaderState,
  { round }: Leader,
  to: NodeId,
): Outbox<Entry, Send<FixedLeader>> {
  const { durable, volatile } = state;
  const { commitIndex } = volatile;
  return {
    limits: config,
    held: durable,
    entries: (after, afterEpoch, entries) =>
      send(config, state, to, { type: "append", after, afterEpoch, entries, commitIndex, round }, "now"),
    chunks: ({ index, epoch: indexEpoch, chunks: { length: count } }, first, chunks) =>
      send(config, state, to, { type: "install", index, indexEpoch, first, chunks, count, round }, "now"),
  };
}
