/**
 * Viewstamped Replication after Barbara Liskov and James Cowling, "Viewstamped Replication Revisited" (2012).
 *
 * The main flow, in the order of the paper: `onBroadcast`, `onPrepare` at the backups, `onPrepareOk` and `advanceCommit` (normal
 * operation); `startViewChange`, `onDoViewChange`, `beginView` and `lead`, `onStartView` at the backups (view changes); `recover`
 * (recovery); `getState` and `onNewState` (state transfer); `onReconfigure` and `enterEpoch` (reconfiguration).
 */

import { isNumber } from "../leader-log/index.ts";
import { emptyLog } from "../log/index.ts";
import type { NodeId, Protocol } from "../protocol.ts";
import { onCommit, onPrepare, onStartView } from "./backup.ts";
import { ask, onEarlierEpoch, onLaterEpoch } from "./behind.ts";
import { andThen, isNormal, primaryOf, setTimer, unchanged } from "./effects.ts";
import { commitTo } from "./entries.ts";
import { epochOf, inEpoch } from "./epochs.ts";
import { getState, onGetState } from "./get-state.ts";
import { handOver, onTransferLeadership, onTransferTimeout } from "./handover.ts";
import type { Message } from "./messages.ts";
import { onNewSnapshot, onNewState } from "./new-state.ts";
import { leadOn, onPersistedLog, onPrepareOk } from "./primary.ts";
import { onRead, onReadIndex, onReadIndexReply } from "./reads.ts";
import { announceEpoch, enterEpoch, onReconfigure, onStartEpoch } from "./reconfiguration.ts";
import { onRecovery, onRecoveryResponse, recover, RECOVERING } from "./recovery.ts";
import { onReportLoss } from "./replication.ts";
import { onBroadcast, onCompact } from "./requests.ts";
import { CHANGING, enterView, follow, outside, timersOf, UNLED } from "./roles.ts";
import type {
  Config,
  Durable,
  Entry,
  ReportLoss,
  Request,
  Role,
  Timer,
  ViewstampedReplication,
  VrEffect,
  VrInput,
  VrState,
  VrStep,
} from "./types.ts";
import { isPossible } from "./validation.ts";
import {
  callForView,
  collectOwn,
  doViewChange,
  lead,
  onAgree,
  onDoViewChange,
  onPoll,
  onSilence,
} from "./view-change.ts";

export { vrConfig } from "./config.ts";
export type { VrOptions } from "./config.ts";
export { isNormal, knownLeader, leaderOf } from "./effects.ts";
export { epochOf, groupOf, isSettled } from "./epochs.ts";
export type * from "./messages.ts";
export type * from "./types.ts";

export const viewstampedReplication: Protocol<ViewstampedReplication> = {
  name: "viewstamped-replication",

  initial({ nodes, self, disk }): Durable {
    const disks = nodes.map((node) => (node === self ? disk : 0));
    const groups = [{ epoch: 0, start: 0, nodes }];
    const log = emptyLog<Entry>();
    return { view: 0, lastNormal: 0, commitNumber: 0, log, snapshot: null, groups, disks, isRecovering: disk > 0 };
  },

  /**
   * Delivers what the disk has as committed. A primary does not lead again in its old view, since others may have operations of it
   * that were not on its disk.
   */
  start(first, durable) {
    const config = inEpoch(first, durable);
    const { snapshot, commitNumber } = durable;
    const role = roleAfterStart(config, durable);
    const effects: VrEffect[] = timersOf(role).map(setTimer);
    if (snapshot !== null) {
      effects.push({ type: "output", output: { type: "restore", index: snapshot.index, chunks: snapshot.chunks } });
    }
    const volatile = { commitNumber: snapshot?.index ?? 0, role, transfer: null, behind: null, reads: [] };
    return andThen(
      { state: { durable, volatile }, effects },
      (next) => commitTo(next, commitNumber),
      (next) => (role.type === "recovering" ? recover(config, next) : collectOwn(config, next)),
    );
  },

  step(first, state, input) {
    const config = inEpoch(first, state.durable);
    return andThen(onInput(config, state, input), (next) => enterEpoch(config, next));
  },
};

function onInput(config: Config, state: VrState, input: VrInput): VrStep {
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
}

function roleAfterStart({ nodes, self }: Config, durable: Durable): Role {
  if (!nodes.includes(self)) return outside(nodes, []);
  if (durable.isRecovering) return RECOVERING;
  return isNormal(durable) ? UNLED : CHANGING;
}

function onReceive(config: Config, state: VrState, from: NodeId, message: Message): VrStep {
  if (from === config.self || message.cluster !== config.cluster || !isNumber(message.view)) return unchanged(state);
  const later = epochOf(message.view) - epochOf(state.durable.view);
  if (later > 0) return onLaterEpoch(config, state, from, message);
  if (later < 0) return onEarlierEpoch(config, state, from, message);
  if (message.type === "startEpoch") return onStartEpoch(config, state, from);
  if (!config.nodes.includes(from) || !isPossible(config, from, message)) return unchanged(state);
  if (!config.nodes.includes(config.self)) return unchanged(state);
  if (state.durable.isRecovering) return onReceiveInRecovery(config, state, from, message);
  switch (message.type) {
    // These bind no node to the sender's view.
    case "poll":
      return onPoll(config, state, from, message);
    case "agree":
      return onAgree(config, state, from, message);
    case "recovery":
      return onRecovery(config, state, from, message);
    case "recoveryResponse":
      return unchanged(state);
    case "prepare":
    case "prepareOk":
    case "commit":
    case "startViewChange":
    case "doViewChange":
    case "startView":
    case "getState":
    case "newState":
    case "newSnapshot":
    case "readIndex":
    case "readIndexReply":
      return onViewMessage(config, state, from, message);
  }
}

/** A message between members of one epoch. */
type EpochMessage = Exclude<Message, { readonly type: "startEpoch" }>;
type ViewMessage = Exclude<EpochMessage, { readonly type: "poll" | "agree" | "recovery" | "recoveryResponse" }>;

/** A node that has lost its disk only takes what brings its state back. */
function onReceiveInRecovery(config: Config, state: VrState, from: NodeId, message: EpochMessage): VrStep {
  if (message.type === "recoveryResponse") return onRecoveryResponse(config, state, from, message);
  if (message.view !== state.durable.view) return unchanged(state);
  if (message.type === "newState") return onNewState(config, state, from, message);
  return message.type === "newSnapshot" ? onNewSnapshot(config, state, from, message) : unchanged(state);
}

/** A message of a later view ends the present one, before it is processed further. Messages of earlier views are dropped. */
function onViewMessage(config: Config, state: VrState, from: NodeId, message: ViewMessage): VrStep {
  const { view } = state.durable;
  if (message.view < view) return unchanged(state);
  if (message.view === view) return onMessage(config, state, from, message);
  return andThen(enterView(config, state, message.view), (next) => {
    if (next.durable.view !== message.view) return unchanged(next);
    return message.type === "startViewChange" ? doViewChange(config, next) : onMessage(config, next, from, message);
  });
}

/** A message of this node's view. */
function onMessage(config: Config, state: VrState, from: NodeId, message: ViewMessage): VrStep {
  switch (message.type) {
    case "prepare":
      return andThen(follow(config, state), (next) => onPrepare(config, next, from, message));
    case "prepareOk":
      return andThen(onPrepareOk(config, state, from, message), (next) => handOver(config, next));
    case "commit":
      return andThen(follow(config, state), (next) => onCommit(config, next, from, message));
    case "startViewChange":
      return unchanged(state);
    case "doViewChange":
      return onDoViewChange(config, state, from, message);
    case "startView":
      return andThen(follow(config, state), (next) => onStartView(config, next, from, message));
    case "getState":
      return onGetState(config, state, from, message);
    case "newState":
      return andThen(endPoll(config, state, from), (next) => waitOn(next, onNewState(config, next, from, message)));
    case "newSnapshot":
      return andThen(endPoll(config, state, from), (next) => waitOn(next, onNewSnapshot(config, next, from, message)));
    case "readIndex":
      return onReadIndex(config, state, from, message);
    case "readIndexReply":
      return onReadIndexReply(state, message);
  }
}

/** A part of the log shows that the primary is there. A node that went on polling would not use the log, and ask for all of it again. */
function endPoll(config: Config, state: VrState, from: NodeId): VrStep {
  const isPrimaryBack = state.volatile.role.type === "polling" && from === primaryOf(config, state);
  return isPrimaryBack ? follow(config, state) : unchanged(state);
}

/**
 * The next primary may need a long snapshot before it can begin the view. It does not give the view up while parts of it arrive. If others
 * can lead without that, they don't wait for it. Nor does a backup give its primary up then, whose heartbeats may wait behind many parts.
 */
function waitOn(before: VrState, step: VrStep): VrStep {
  const { state, effects } = step;
  const { role, transfer } = state.volatile;
  const isArriving = state !== before && (role.type === "changing" || (role.type === "backup" && transfer !== null));
  return isArriving ? { state, effects: [...effects, setTimer("silence")] } : step;
}

function onTimeout(config: Config, state: VrState, timer: Timer): VrStep {
  switch (timer) {
    case "silence":
      return onSilence(config, state);
    case "heartbeat":
      return onHeartbeatTimeout(config, state);
    case "transfer":
      return onTransferTimeout(state);
  }
}

function onHeartbeatTimeout(config: Config, state: VrState): VrStep {
  const again = (next: VrState): VrStep => ({ state: next, effects: [setTimer("heartbeat")] });
  const { role } = state.volatile;
  switch (role.type) {
    case "backup":
    case "polling":
    case "starting":
      return unchanged(state);
    case "changing":
      return andThen(callForView(config, state), again);
    case "recovering":
      return andThen(recover(config, state), again);
    case "outside":
      return andThen(announceEpoch(config, state), again);
    case "primary":
      return leadOn(config, state);
  }
}

function onRequest(config: Config, state: VrState, request: Request): VrStep {
  switch (request.type) {
    case "broadcast":
      return onBroadcast(config, state, request);
    case "read":
      return onRead(config, state, request);
    case "compact":
      return onCompact(config, state, request);
    case "transferLeadership":
      return onTransferLeadership(config, state, request);
    case "reconfigure":
      return onReconfigure(config, state, request);
    case "reportLoss":
      return onLoss(config, state, request);
  }
}

/** A request for a part of the log may have been lost, or its answer. */
function onLoss(config: Config, state: VrState, request: ReportLoss): VrStep {
  const { transfer, behind } = state.volatile;
  if (behind?.from === request.node) return ask(config, state, { ...behind, waited: 0 });
  return transfer?.from === request.node ? getState(config, state, request.node) : onReportLoss(config, state, request);
}

/** The disk has a new view, the log with which one begins, or more of the primary's log. */
function onPersisted(config: Config, state: VrState, durable: Durable): VrStep {
  const { role } = state.volatile;
  const { view } = state.durable;
  switch (role.type) {
    case "changing":
      return durable.view === view ? collectOwn(config, state) : unchanged(state);
    case "starting":
      return durable.lastNormal === view ? lead(config, state) : unchanged(state);
    case "primary":
      return onPersistedLog(config, state, durable);
    case "backup":
    case "polling":
    case "recovering":
    case "outside":
      return unchanged(state);
  }
}
