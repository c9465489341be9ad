/** Normal operation at the backups, section 4.1, and how they notice that they lack something, section 5.2. */

import { append, lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { andThen, isNormal, primaryOf, send, unchanged, withRole, withTransfer } from "./effects.ts";
import { becomeNormal, commitDurably, commitTo, holds, withCommitNumber } from "./entries.ts";
import { getState } from "./get-state.ts";
import type { Commit, Prepare, StartView } from "./messages.ts";
import type { Config, VrState, VrStep } from "./types.ts";

/** Operations are taken in their order. So an answer acknowledges all earlier ones too; it waits for the disk. */
export function onPrepare(config: Config, state: VrState, from: NodeId, message: Prepare): VrStep {
  const { durable, volatile } = state;
  const { after, commands, commitNumber } = message;
  const last = lastIndex(durable.log);
  if (!isNormal(durable) || after > last)
    return volatile.transfer === null ? catchUp(config, state, from) : unchanged(state);
  const { view } = durable;
  const fresh = commands.slice(last - after).map((command) => ({ type: "command", view, command }) as const);
  const log = append(durable.log, fresh);
  const taken = fresh.length === 0 ? state : withTransfer({ ...state, durable: { ...durable, log } }, null);
  return andThen(
    commitTo(taken, Math.min(commitNumber, lastIndex(log))),
    (next) => (fresh.length === 0 ? unchanged(next) : withoutWaiting(withCommitNumber(next))),
    (next) => acknowledge(config, next, 0),
  );
}

/** The view has begun. This node is normal in it as soon as it has the log with which it began. */
export function onStartView(config: Config, state: VrState, from: NodeId, message: StartView): VrStep {
  const { opNumber, opView, commitNumber } = message;
  if (isNormal(state.durable)) return unchanged(state);
  // The primary may lack the further committed operations, see `hasCommitted`.
  if (opNumber < state.volatile.commitNumber) return getState(config, state, from);
  if (!holds(state.durable, opNumber, opView)) return getState(config, state, from);
  return andThen(commitDurably(becomeNormal(state, opNumber), Math.min(commitNumber, opNumber)), (next) =>
    acknowledge(config, next, 0),
  );
}

/** Tells the primary what is on this node's disk, and that there is no later view here. */
export function acknowledge(config: Config, state: VrState, round: number): VrStep {
  const primary = primaryOf(config, state);
  if (primary === null) return unchanged(state);
  const opNumber = isNormal(state.durable) ? lastIndex(state.durable.log) : 0;
  return { state, effects: [send(config, state, primary, { type: "prepareOk", opNumber, round })] };
}

/** The committed operations. They also show whether this node lacks operations. */
export function onCommit(config: Config, state: VrState, from: NodeId, message: Commit): VrStep {
  const { durable } = state;
  const { opNumber, commitNumber, round, isLost } = message;
  const last = lastIndex(durable.log);
  const isBehind = !isNormal(durable) || opNumber > last;
  return andThen(
    isNormal(durable) ? commitTo(state, Math.min(commitNumber, last)) : unchanged(state),
    (next) => (isBehind ? onBehind(config, next, from, message) : withoutWaiting(next)),
    (next) => (round === 0 || isLost ? unchanged(next) : acknowledge(config, next, round)),
  );
}

/** Missing operations may still be on their way, unless they are known to be lost, or have not come for several heartbeats. */
function onBehind(config: Config, state: VrState, from: NodeId, { isHeartbeat, isLost }: Commit): VrStep {
  const { role, transfer } = state.volatile;
  if (role.type !== "backup") return unchanged(state);
  const isNew = transfer === null && !isNormal(state.durable);
  const waited = role.waited + (isHeartbeat ? 1 : 0);
  if (isNew || isLost || waited >= config.resendAfterHeartbeats) return catchUp(config, state, from);
  return unchanged(withRole(state, { ...role, waited }));
}

/** Nothing is overdue at this backup. */
export function withoutWaiting(state: VrState): VrStep {
  const { role } = state.volatile;
  return unchanged(role.type === "backup" ? withRole(state, { ...role, waited: 0 }) : state);
}

/**
 * This node lacks operations of its view, or has heard of a later view from its primary. In the second case, section 5.2 of the
 * paper deletes everything after the commit-number, and the node is normal in the later view at once. If another view change came
 * before the answer, this short log would win as that of the latest view, and committed operations would be lost. So here the log
 * stays, and counts as one of the earlier view, until this node has the primary's.
 */
function catchUp(config: Config, state: VrState, from: NodeId): VrStep {
  return getState(config, state, from);
}
