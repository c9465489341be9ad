/** The leader's messages to the nodes that have accepted its epoch. */

import { askForRound, flow, flowOrAsk, heartbeatFor, lagsBehind } from "../leader-log/index.ts";
import type { Outbox, Sending } from "../leader-log/index.ts";
import { lastIndex } from "../log/index.ts";
import type { NodeId, Send } from "../protocol.ts";
import { withAppended } from "./configuration.ts";
import { leaderOf, send, unchanged, withRole } from "./effects.ts";
import type { Config, Entry, Leader, Progress, ReportLoss, Snapshot, Zab, ZabState, ZabStep } from "./types.ts";

/** New transactions go to the leader's disk and to the followers at the same time, also to those that are not synchronised yet. */
export function proposeAll(config: Config, state: ZabState, entries: readonly Entry[]): ZabStep {
  const appended = withAppended(state, entries, lastIndex(state.durable.log));
  return sendToEach(appended, (leader, progress) => flow(outboxFor(config, appended, leader, progress.node), progress));
}

/** COMMIT: tells `nodes` what is committed, unless they lag. */
export function announceCommit(config: Config, state: ZabState, nodes: readonly NodeId[]): ZabStep {
  const commit = { type: "commit", index: state.volatile.commitIndex } as const;
  const lagging = leaderOf(state)?.progress.filter((of) => lagsBehind(config, of, commit.index)) ?? [];
  const others = nodes.filter((node) => node !== config.self && !lagging.some((of) => of.node === node));
  return { state, effects: others.map((node) => send(config, state, node, commit, "now")) };
}

/** Sends something to each follower that does not lag, so that it acknowledges the round. */
export function sendRound(config: Config, state: ZabState): ZabStep {
  return sendToEach(state, (leader, progress) =>
    askForRound(config, outboxFor(config, state, leader, progress.node), progress, leader.round),
  );
}

/** The same for all when the heartbeat timer fires. The answers also show whether anything was lost. */
export function sendHeartbeats(config: Config, state: ZabState): ZabStep {
  return sendToEach(state, (leader, progress) =>
    heartbeatFor(config, outboxFor(config, state, leader, progress.node), progress, leader.round),
  );
}

/** The next message shows what was lost: the follower refuses it if it lacks anything that was sent before. */
export function onReportLoss(config: Config, state: ZabState, { node }: ReportLoss): ZabStep {
  return sendToEach(state, (leader, progress) => {
    if (progress.node !== node) return { progress, messages: [] };
    return flowOrAsk(outboxFor(config, state, leader, node), progress);
  });
}

function sendToEach(
  state: ZabState,
  make: (leader: Leader, progress: Progress) => Sending<Send<Zab>, Snapshot>,
): ZabStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const sendings = leader.progress.map((progress) => make(leader, progress));
  return {
    state: withRole(state, { ...leader, progress: sendings.map(({ progress }) => progress) }),
    effects: sendings.flatMap(({ messages }) => messages),
  };
}

/**
 * The leader's messages to one node: NEWLEADER until that has accepted the history, and PROPOSE from then on. They leave while the
 * leader's own disk writes, which has the epoch already.
 */
export function outboxFor(
  config: Config,
  state: ZabState,
  leader: Leader,
  to: NodeId,
): Outbox<Entry, Send<Zab>, Snapshot> {
  const { durable, volatile } = state;
  const { commitIndex } = volatile;
  const { beginning, round, synchronised } = leader;
  return {
    limits: config,
    held: durable,
    entries(after, afterEpoch, entries) {
      const transactions = { after, afterEpoch, entries, commitIndex, round };
      return synchronised.includes(to)
        ? send(config, state, to, { type: "propose", ...transactions }, "now")
        : send(config, state, to, { type: "newLeader", ...transactions, beginning }, "now");
    },
    chunks({ index, epoch: indexEpoch, chunks: { length: count }, configuration }, first, chunks) {
      const place = {
        index,
        indexEpoch,
        first,
        chunks,
        count,
        ...(configuration === undefined ? {} : { configuration }),
      };
      return send(config, state, to, { type: "snap", ...place, beginning, round }, "now");
    },
  };
}
