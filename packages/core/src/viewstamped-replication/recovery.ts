/**
 * Recovery, section 4.3, of a node that has lost its disk. It may have acknowledged operations, and have promised to take nothing
 * from earlier views. So it takes part in nothing until it has the log of the latest primary.
 */

import { ownedAbove, ownerOf } from "../leader-log/index.ts";
import { lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { majorityOf, othersOf } from "./config.ts";
import { andThen, isNormal, leaderOf, primaryOf, send, unchanged, withRole, withTransfer } from "./effects.ts";
import { getState } from "./get-state.ts";
import type { Recovery, RecoveryResponse } from "./messages.ts";
import type { Config, Durable, Recovering, VrState, VrStep } from "./types.ts";
import { startViewChange } from "./view-change.ts";

export const RECOVERING: Recovering = { type: "recovering", responses: [] };

/** Asks all others. Repeated with each heartbeat, until this node is normal again. */
export function recover(config: Config, state: VrState): VrStep {
  const disk = diskOf(config, state.durable, config.self);
  return { state, effects: othersOf(config).map((node) => send(config, state, node, { type: "recovery", disk })) };
}

function diskOf({ nodes }: Config, { disks }: Pick<Durable, "disks">, node: NodeId): number {
  return disks[nodes.indexOf(node)] ?? 0;
}

/**
 * Only a node that is normal answers, and a primary only if it leads. From now on this node knows that earlier messages of the
 * sender are of a lost disk.
 *
 * A primary that learns of the loss goes on in its next view, if its log has grown in this one. A `newState` from before the loss
 * may still be under way, and would end the recovery with fewer operations than the lost disk has acknowledged.
 */
export function onRecovery(config: Config, state: VrState, from: NodeId, { disk }: Recovery): VrStep {
  const { durable } = state;
  if (!isNormal(durable) || disk < diskOf(config, durable, from)) return unchanged(state);
  if (primaryOf(config, state) === config.self && leaderOf(state) === null) return unchanged(state);
  const disks = durable.disks.map((known, at) => (config.nodes[at] === from ? disk : known));
  const noted = disk === diskOf(config, durable, from) ? state : { ...state, durable: { ...durable, disks } };
  const needsView = noted !== state && lastIndex(durable.log) > (leaderOf(state)?.beginning ?? Infinity);
  const view = ownedAbove(config.nodes, config.self, durable.view);
  return andThen(needsView ? startViewChange(config, noted, view) : unchanged(noted), (next) => {
    return { state: next, effects: [send(config, next, from, { type: "recoveryResponse", disk, disks })] };
  });
}

/**
 * Waits for a majority, and for the primary of the latest view that any of them is in. Any view that this node has entered before is
 * known to one of a majority, or its messages about it are not valid any more.
 *
 * A response does not count if another one shows that its sender has lost its disk since, and with it the number of this node's disk.
 */
export function onRecoveryResponse(config: Config, state: VrState, from: NodeId, message: RecoveryResponse): VrStep {
  const { durable, volatile } = state;
  const { role } = volatile;
  if (role.type !== "recovering" || message.disk !== diskOf(config, durable, config.self)) return unchanged(state);
  const named = (node: NodeId): number => diskOf(config, message, node);
  if (named(from) < diskOf(config, durable, from)) return unchanged(state);
  const others = role.responses.filter(({ node }) => node !== from && named(node) <= diskOf(config, durable, node));
  const responses = [...others, { node: from, view: message.view }].sort((a, b) => (a.node < b.node ? -1 : 1));
  const known = withRole(withDisks(state, message.disks), { ...role, responses });
  const latest = responses.reduce((most, { view }) => Math.max(most, view), durable.view);
  const primary = responses.find(({ node, view }) => view === latest && node === ownerOf(config.nodes, latest));
  if (responses.length < majorityOf(config) || primary === undefined) return unchanged(known);
  if (latest === durable.view) return askIfOverdue(config, known, primary.node, from);
  const entered = { ...known, durable: { ...known.durable, view: latest } };
  return getState(config, withTransfer(entered, null), primary.node);
}

/** Responses come with each heartbeat. If each brought the parts that are under way again, a slow line would carry little else. */
function askIfOverdue(config: Config, state: VrState, primary: NodeId, from: NodeId): VrStep {
  const { transfer } = state.volatile;
  if (transfer === null) return getState(config, state, primary);
  const { waited = 0, ...asked } = transfer;
  if (waited + 1 >= config.resendAfterHeartbeats) return getState(config, withTransfer(state, asked), primary);
  return unchanged(from === primary ? withTransfer(state, { ...asked, waited: waited + 1 }) : state);
}

function withDisks(state: VrState, others: readonly number[]): VrState {
  const { durable } = state;
  const disks = durable.disks.map((known, at) => Math.max(known, others[at] ?? 0));
  return disks.every((disk, at) => disk === durable.disks[at]) ? state : { ...state, durable: { ...durable, disks } };
}
