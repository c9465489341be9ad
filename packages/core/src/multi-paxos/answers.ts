/** The acceptors' answers to the leader. */

import type { NodeId } from "../protocol.ts";
import { advanceChosen } from "./chosen.ts";
import { andThen } from "./effects.ts";
import type { Accepted, HeartbeatReply, Wanted } from "./messages.ts";
import { matchOf, streamAfter, withAccepted } from "./progress.ts";
import { confirmReads } from "./reads.ts";
import { flow, flowToAll, resendLost, toEach } from "./replication.ts";
import type { Sending } from "./replication.ts";
import { askToTakeOver } from "./transfer.ts";
import type { Config, Leader, MultiPaxosState, MultiPaxosStep, Progress, Slot } from "./types.ts";

/** Changes the leader's data about one acceptor, which has just answered. */
function onAnswer(
  state: MultiPaxosState,
  from: NodeId,
  make: (leader: Leader, progress: Progress) => Sending,
): MultiPaxosStep {
  return toEach(state, (leader, progress) => {
    return progress.node === from ? make(leader, { ...progress, silent: 0 }) : { progress, messages: [] };
  });
}

/** These proposals are on the acceptor's disk. An answer may stand for several messages, and a repeated one changes nothing. */
export function onAccepted(config: Config, state: MultiPaxosState, from: NodeId, message: Accepted): MultiPaxosStep {
  const { after, last } = message;
  return andThen(
    onAnswer(state, from, (_, progress) => {
      return { progress: withAccepted(progress, after, last), messages: [] };
    }),
    (next) => advanceChosen(config, next),
    (next) => flowToAll(config, next),
    (next) => askToTakeOver(config, next),
  );
}

/** The acceptor still follows this leader. */
export function onHeartbeatReply(
  config: Config,
  state: MultiPaxosState,
  from: NodeId,
  { held, round }: HeartbeatReply,
): MultiPaxosStep {
  return andThen(
    onAnswer(state, from, (leader, progress) => {
      if (round > leader.round) return { progress, messages: [] };
      const heard = { ...progress, round: Math.max(progress.round, round) };
      return heard.type === "unknown"
        ? flow(config, state, leader, streamAfter(state, heard, held))
        : afterHeld(config, state, leader, heard, { held, round });
    }),
    (next) => advanceChosen(config, next),
    (next) => confirmReads(config, next),
    (next) => askToTakeOver(config, next),
  );
}

/** What an acceptor holds stands for answers that were lost. Like those, it makes room for the slots that wait. */
function afterHeld(
  config: Config,
  state: MultiPaxosState,
  leader: Leader,
  progress: Progress,
  { held, round }: Pick<HeartbeatReply, "held" | "round">,
): Sending {
  const acknowledged = withAccepted(progress, 0, held);
  const again = resendLost(config, state, leader, acknowledged, round);
  if (matchOf(acknowledged) === matchOf(progress)) return again;
  const more = flow(config, state, leader, again.progress);
  return { progress: more.progress, messages: [...again.messages, ...more.messages] };
}

/** A promise that comes after phase 1 tells where to begin. */
export function onLatePromise(config: Config, state: MultiPaxosState, from: NodeId, chosen: Slot): MultiPaxosStep {
  return onAnswer(state, from, (leader, progress) => {
    if (progress.type !== "unknown") return { progress, messages: [] };
    return flow(config, state, leader, streamAfter(state, progress, chosen));
  });
}

/** The acceptor needs another chunk of a snapshot, or has all of it. */
export function onChunkRequested(
  config: Config,
  state: MultiPaxosState,
  from: NodeId,
  message: Wanted,
): MultiPaxosStep {
  const { index, chunk } = message;
  return onAnswer(state, from, (leader, progress) => {
    if (progress.type !== "snapshot" || progress.snapshot.index !== index) return { progress, messages: [] };
    const { length } = progress.snapshot.chunks;
    if (chunk >= length) return flow(config, state, leader, streamAfter(state, progress, index));
    // An acceptor that has restarted needs all chunks again.
    const sent = chunk < progress.chunk ? chunk : progress.sent;
    return flow(config, state, leader, { ...progress, chunk, sent });
  });
}
