/** The messages that a node repeats with each heartbeat, since they may have been lost. */

import { afterHeartbeat, isLate } from "../leader-log/index.ts";
import { configurationOf, isQuorum, othersOf } from "./configuration.ts";
import { announceEpoch } from "./discovery.ts";
import { andThen, setTimer, unchanged, withRole } from "./effects.ts";
import { discoverIfSupported, look, voteToAll } from "./election.ts";
import { sendHeartbeats } from "./replication.ts";
import type { Config, Discovering, Leader, ZabState, ZabStep } from "./types.ts";

export function onHeartbeat(config: Config, state: ZabState): ZabStep {
  const { role } = state.volatile;
  switch (role.type) {
    case "follower":
      return unchanged(state);
    case "looking":
      // The only voter gets no answer that could end its search.
      return andThen(voteToAll(config, state), again, (next) => discoverIfSupported(config, next));
    case "discovering":
      return discoverOn(config, state, role);
    case "leader":
      return leadOn(config, state, role);
  }
}

function again(state: ZabState): ZabStep {
  return { state, effects: [setTimer("heartbeat")] };
}

/** A prospective leader that is not accepted for long looks for another one. */
function discoverOn(config: Config, state: ZabState, role: Discovering): ZabStep {
  const heartbeats = role.heartbeats + 1;
  if (heartbeats >= config.silentHeartbeats) return look(config, state);
  const missing = othersOf(config, state).filter((id) => !role.acknowledged.some(({ node }) => node === id));
  return andThen(announceEpoch(config, withRole(state, { ...role, heartbeats }), missing), again);
}

/**
 * Also offers the epoch to nodes that have not accepted it, and with `repeatsEpoch` to those that are late. A leader
 * without answers from a quorum for long gives up: the others may hear from it, and would otherwise never look for another one.
 */
function leadOn(config: Config, state: ZabState, leader: Leader): ZabStep {
  const { silentHeartbeats } = config;
  const progress = leader.progress.map((of) => afterHeartbeat(config, of));
  const answering = progress.filter(({ silent }) => silent < silentHeartbeats).map(({ node }) => node);
  if (!isQuorum(configurationOf(config, state), [config.self, ...answering])) return look(config, state);
  const inTime = config.repeatsEpoch === true ? progress.filter((of) => !isLate(of)) : progress;
  const missing = othersOf(config, state).filter((id) => !inTime.some(({ node }) => node === id));
  return andThen(
    sendHeartbeats(config, withRole(state, { ...leader, progress })),
    (next) => announceEpoch(config, next, missing),
    again,
  );
}
