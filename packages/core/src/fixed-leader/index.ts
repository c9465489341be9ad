/**
 * Total order broadcast through a fixed leader, which an operator can replace.
 *
 * The main flow: `onBroadcast`, `onAppend` at the followers, `onAnswer`, and `onPersistedLog` for the leader's own disk
 * (ordering); `advanceCommit` and `commitTo` (delivery); `onTransferLeadership` and `handOver` (planned failover); `onFailover`,
 * `onFence` and `onFenced` (unplanned failover); `onAppoint` and `lead` (the new leader).
 */

import { emptyLog } from "../log/index.ts";
import type { NodeId, Protocol } from "../protocol.ts";
import { onAnswer } from "./answers.ts";
import { appoint, isAppointed, onAppoint, resume } from "./appointment.ts";
import { onPersistedLog } from "./commit.ts";
import { firstLeader } from "./config.ts";
import { andThen, send, SET_HEARTBEAT, unchanged } from "./effects.ts";
import { fence, onFailover, onFence, onFenced, onPersistedEpoch } from "./failover.ts";
import { onAppend, onInstall } from "./follower.ts";
import { onTransferLeadership, onTransferTimeout } from "./handover.ts";
import type { Appoint, Message } from "./messages.ts";
import { onRead, onReadIndex, onReadIndexReply } from "./reads.ts";
import { onReportLoss, sendTimedHeartbeats } from "./replication.ts";
import { onBroadcast, onCompact } from "./requests.ts";
import { enterEpoch, EPOCH_RISE_MAX, lead, NEW_FOLLOWER, onSilence } from "./roles.ts";
import type {
  Config,
  Durable,
  FixedLeader,
  FixedLeaderEffect,
  FixedLeaderState,
  FixedLeaderStep,
  Request,
  Timer,
} from "./types.ts";
import { isPossible } from "./validation.ts";

export { firstLeader, fixedLeaderConfig } from "./config.ts";
export type { FixedLeaderOptions } from "./config.ts";
export { knownLeader, leaderOf } from "./effects.ts";
export { epochAfterFailover, epochAfterHandover } from "./epoch.ts";
export type { Epoch } from "./epoch.ts";
export type * from "./messages.ts";
export type * from "./types.ts";

export const fixedLeader: Protocol<FixedLeader> = {
  name: "fixed-leader",

  initial({ nodes }): Durable {
    return { epoch: 0, leader: firstLeader(nodes), appointer: null, log: emptyLog(), snapshot: null };
  },

  /** The snapshot counts as delivered, and no other entry is known to be committed. */
  start(config, durable) {
    const { snapshot } = durable;
    const effects: FixedLeaderEffect[] = [];
    if (snapshot !== null) {
      effects.push({ type: "output", output: { type: "restore", index: snapshot.index, chunks: snapshot.chunks } });
    }
    const volatile = { commitIndex: snapshot?.index ?? 0, role: NEW_FOLLOWER, reads: [] };
    return andThen({ state: { durable, volatile }, effects }, (next) => resume(config, next));
  },

  step(config, state, input) {
    switch (input.type) {
      case "receive":
        return onReceive(config, state, input.from, input.message);
      case "timeout":
        return onTimeout(config, state, input.timer);
      case "request":
        return onRequest(config, state, input.request);
      case "persisted":
        return onPersisted(config, state, input.durable);
    }
  },
};

/** A message of a later epoch ends the present one, before it is processed further. */
function onReceive(config: Config, state: FixedLeaderState, from: NodeId, message: Message): FixedLeaderStep {
  if (from === config.self || !config.nodes.includes(from)) return unchanged(state);
  if (message.cluster !== config.cluster || !isPossible(message)) return unchanged(state);
  const { epoch } = state.durable;
  if (message.epoch < epoch) return onPastEpoch(config, state, from, message);
  // The leader that hands its role over tells this before the next epoch has begun here.
  if (message.type === "appoint") return onAppoint(config, state, from, message);
  if (message.epoch === epoch) return onMessage(config, state, from, message);
  if (!canBeginEpoch(message)) return unchanged(state);
  // This node can only process a later message of such a sender, once its own epoch is close enough.
  const reachable = epoch + EPOCH_RISE_MAX;
  if (message.epoch > reachable) return enterEpoch(config, state, reachable, null);
  return andThen(enterEpoch(config, state, message.epoch, null), (next) => onMessage(config, next, from, message));
}

/** A former leader, or a failover that another one has overtaken, learns the present epoch. */
function onPastEpoch(config: Config, state: FixedLeaderState, from: NodeId, { type }: Message): FixedLeaderStep {
  const isCommand = type === "append" || type === "install" || type === "fence" || type === "appoint";
  return isCommand ? { state, effects: [send(config, state, from, { type: "superseded" })] } : unchanged(state);
}

/** All other messages go to nodes that have been in the sender's epoch. */
function canBeginEpoch({ type }: Message): boolean {
  return type === "append" || type === "install" || type === "fence" || type === "superseded";
}

/** A message of the present epoch. */
function onMessage(
  config: Config,
  state: FixedLeaderState,
  from: NodeId,
  message: Exclude<Message, Appoint>,
): FixedLeaderStep {
  switch (message.type) {
    case "append":
      return onAppend(config, state, from, message);
    case "install":
      return onInstall(config, state, from, message);
    case "answer":
      return onAnswer(config, state, from, message);
    case "fence":
      return onFence(config, state, from);
    case "fenced":
      return onFenced(config, state, from, message);
    case "superseded":
      return unchanged(state);
    case "readIndex":
      return onReadIndex(config, state, from, message);
    case "readIndexReply":
      return onReadIndexReply(state, from, message);
  }
}

function onTimeout(config: Config, state: FixedLeaderState, timer: Timer): FixedLeaderStep {
  switch (timer) {
    case "heartbeat":
      return onHeartbeat(config, state);
    case "silence":
      return onSilence(state);
    case "transfer":
      return onTransferTimeout(state);
  }
}

/** Repeats what may have been lost. */
function onHeartbeat(config: Config, state: FixedLeaderState): FixedLeaderStep {
  const { role } = state.volatile;
  switch (role.type) {
    case "follower":
    case "starting":
      return unchanged(state);
    case "leader":
      return andThen(sendTimedHeartbeats(config, state), (next) => ({ state: next, effects: [SET_HEARTBEAT] }));
    case "fencing":
      return fence(config, state, role.fenced);
    case "appointing":
      return appoint(config, state);
  }
}

function onRequest(config: Config, state: FixedLeaderState, request: Request): FixedLeaderStep {
  switch (request.type) {
    case "broadcast":
      return onBroadcast(config, state, request);
    case "read":
      return onRead(config, state, request);
    case "compact":
      return onCompact(config, state, request);
    case "transferLeadership":
      return onTransferLeadership(config, state, request);
    case "failover":
      return onFailover(config, state, request);
    case "reportLoss":
      return onReportLoss(config, state, request);
  }
}

function onPersisted(config: Config, state: FixedLeaderState, durable: Durable): FixedLeaderStep {
  const { role } = state.volatile;
  switch (role.type) {
    case "leader":
      return onPersistedLog(config, state, durable);
    case "starting":
      return isAppointed(config, durable, state.durable.epoch) ? lead(config, state) : unchanged(state);
    case "fencing":
      return onPersistedEpoch(config, state, durable);
    case "follower":
    case "appointing":
      return unchanged(state);
  }
}
