/** Phase 1: a quorum accepts a new epoch, and the prospective leader learns whether its history is the latest. */

import { ownedAbove } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import { configurationOf, isQuorum, othersOf, sorted, votersOf } from "./configuration.ts";
import { andThen, send, unchanged, withRole } from "./effects.ts";
import { accepting, compare, endOf, promisedTo } from "./history.ts";
import type { AckEpoch } from "./messages.ts";
import { changeRole, follow } from "./roles.ts";
import { lead, synchronise } from "./synchronisation.ts";
import type { Acknowledged, Config, Discovering, Durable, Leader, ZabState, ZabStep } from "./types.ts";

/**
 * Begins an epoch above all that this node has heard of. Its message waits for the disk, so the node never uses the epoch again
 * after a restart. The voters use different epochs, unless their configurations differ. Then one of them gets a quorum at most.
 */
export function discover(config: Config, state: ZabState): ZabStep {
  const { durable } = state;
  const candidates = sorted([...votersOf(configurationOf(config, state)), config.self]);
  const acceptedEpoch = ownedAbove(candidates, config.self, durable.acceptedEpoch);
  const begun = { ...state, durable: accepting(config, durable, acceptedEpoch, config.self) };
  return andThen(changeRole(config, begun, { type: "discovering", acknowledged: [], heartbeats: 0 }), (next) =>
    announceEpoch(config, next, othersOf(config, next)),
  );
}

export function announceEpoch(config: Config, state: ZabState, nodes: readonly NodeId[]): ZabStep {
  return { state, effects: nodes.map((node) => send(config, state, node, { type: "newEpoch" })) };
}

/**
 * Step f.1.2: the node accepts the epoch, which is on disk before the answer leaves. Only one node gets this answer, since two may
 * propose the same epoch.
 */
export function onNewEpoch(config: Config, state: ZabState, from: NodeId): ZabStep {
  const { durable, volatile } = state;
  const { role } = volatile;
  if (role.type === "discovering" || (role.type === "follower" && role.leader !== from)) return unchanged(state);
  const isNew = role.type === "looking" && promisedTo(config, durable) !== from;
  if (isNew && role.hasPromised) return { state, effects: [send(config, state, from, { type: "superseded" })] };
  const promised = isNew ? { volatile, durable: accepting(config, durable, durable.acceptedEpoch, from) } : state;
  return andThen(follow(config, promised, from), (next) => {
    return { state: next, effects: [send(config, next, from, { type: "ackEpoch", ...endOf(next.durable) })] };
  });
}

/**
 * Another node can't promise this node's epoch, since it may have promised it to a third one. A leader needs no promise any more, and
 * finds out where the histories agree. In phase 1, this node gives up if it needs that promise.
 */
export function onSuperseded(config: Config, state: ZabState, from: NodeId): ZabStep {
  return synchronise(config, state, [{ node: from, ...endOf(state.durable) }]);
}

/** A node that accepts the epoch only after phase 1 is synchronised then. */
export function onAckEpoch(config: Config, state: ZabState, from: NodeId, message: AckEpoch): ZabStep {
  const { currentEpoch, index, indexEpoch } = message;
  const acknowledged = { node: from, currentEpoch, index, indexEpoch };
  const { role } = state.volatile;
  switch (role.type) {
    case "discovering":
      return acknowledge(config, state, role, acknowledged);
    case "leader":
      return synchronise(config, config.repeatsEpoch === true ? heardFrom(state, role, from) : state, [acknowledged]);
    case "looking":
    case "follower":
      return unchanged(state);
  }
}

/** The answer says nothing about the follower's transactions, and confirms no read: it may be old. */
function heardFrom(state: ZabState, leader: Leader, from: NodeId): ZabState {
  const progress = leader.progress.map((of) => (of.node === from ? { ...of, silent: 0 } : of));
  return withRole(state, { ...leader, progress });
}

/** The prospective leader follows itself: it has accepted the epoch once that is on its disk. */
export function onPersistedEpoch(config: Config, state: ZabState, role: Discovering, durable: Durable): ZabStep {
  if (durable.acceptedEpoch !== state.durable.acceptedEpoch) return unchanged(state);
  return acknowledge(config, state, role, { node: config.self, ...endOf(state.durable) });
}

/**
 * Phase 1 ends when a quorum has accepted the epoch whose histories are not later than this node's: so it has everything that is
 * committed. A later history does not count. If there is no such quorum, this node gives up after a while.
 */
function acknowledge(config: Config, state: ZabState, role: Discovering, added: Acknowledged): ZabStep {
  if (role.acknowledged.some(({ node }) => node === added.node)) return unchanged(state);
  const acknowledged = [...role.acknowledged, added].sort((a, b) => (a.node < b.node ? -1 : 1));
  const own = endOf(state.durable);
  const counted = acknowledged.filter((history) => compare(history, own) <= 0).map(({ node }) => node);
  if (!isQuorum(configurationOf(config, state), counted)) {
    return { state: withRole(state, { ...role, acknowledged }), effects: [] };
  }
  return lead(config, state, acknowledged);
}
