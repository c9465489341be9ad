/** How a node tries to become the leader: it may ask the others first, and then begins phase 1. */

import { lastIndex, slice } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { ballotAbove, ownerOf } from "./ballot.ts";
import type { Ballot } from "./ballot.ts";
import { acceptorsOf, majorityOf } from "./config.ts";
import { andThen, knownLeader, leaderOf, send, setTimer, unchanged, withRole } from "./effects.ts";
import type { Agree } from "./messages.ts";
import { awaitsParts, changeRole, leaderlessAfter, promise, reachable } from "./roles.ts";
import type { Config, MultiPaxosState, MultiPaxosStep, Polling } from "./types.ts";

/** There is no leader, or the attempt to become one has not succeeded in time. */
export function onElectionTimeout(config: Config, state: MultiPaxosState): MultiPaxosStep {
  if (leaderOf(state) !== null) return unchanged(state);
  if (!config.nodes.includes(config.self)) return tellEpoch(config, state);
  return config.polls ? poll(config, state) : campaign(config, state, state.durable.promised);
}

/**
 * A learner can't lead. But it may know of an epoch in which no acceptor is yet, or miss that its own is over. So it tells the acceptors,
 * and one side asks the other for what it lacks.
 */
function tellEpoch(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const told = acceptorsOf(config).map((node) => send(config, state, node, { type: "startEpoch" }));
  return { state, effects: [...told, setTimer("election")] };
}

/** A higher ballot would end the work of a leader that this node alone misses, so it asks first. */
function poll(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const { incoming } = leaderlessAfter(state.volatile.role);
  const kept = incoming === null ? {} : { incoming };
  const role: Polling = { type: "polling", agreed: [config.self], highest: state.durable.promised, ...kept };
  return andThen(
    changeRole(config, state, role),
    (next) => ({ state: next, effects: acceptorsOf(config).map((node) => send(config, next, node, { type: "poll" })) }),
    (next) => campaignIfAgreed(config, next, role),
  );
}

/** Answers only if this node has no leader either, or if its leader asks, which has restarted then. The candidate of a long phase 1 counts as one. */
export function onPoll(config: Config, state: MultiPaxosState, from: NodeId): MultiPaxosStep {
  const { durable, volatile } = state;
  const leader = awaitsParts(volatile.role) ? ownerOf(config.nodes, durable.promised) : knownLeader(config, state);
  if (leader !== null && leader !== from) return unchanged(state);
  return { state, effects: [send(config, state, from, { type: "agree" })] };
}

export function onAgree(config: Config, state: MultiPaxosState, from: NodeId, { ballot }: Agree): MultiPaxosStep {
  const { role } = state.volatile;
  if (role.type !== "polling") return unchanged(state);
  const agreed = role.agreed.includes(from) ? role.agreed : [...role.agreed, from].sort();
  const asked: Polling = { ...role, agreed, highest: Math.max(role.highest, ballot) };
  return campaignIfAgreed(config, withRole(state, asked), asked);
}

function campaignIfAgreed(config: Config, state: MultiPaxosState, { agreed, highest }: Polling): MultiPaxosStep {
  return agreed.length < majorityOf(config) ? unchanged(state) : campaign(config, state, highest);
}

/** Begins phase 1 with a ballot of this node above `ballot`, once for all slots that are not known as chosen. */
export function campaign(config: Config, state: MultiPaxosState, ballot: Ballot): MultiPaxosStep {
  const { durable, volatile } = state;
  const own = ballotAbove(config.nodes, config.self, Math.max(durable.promised, reachable(state, ballot)));
  const found = slice(durable.log, volatile.delivered + 1, lastIndex(durable.log));
  const role = { type: "preparing", found, promises: [] } as const;
  return andThen(changeRole(config, promise(state, own), role), (next) => prepare(config, next));
}

/** Phase 1a: asks all acceptors that have not reported everything yet. Repeated with each heartbeat. */
export function prepare(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const { delivered, role } = state.volatile;
  if (role.type !== "preparing") return unchanged(state);
  // On a slow line, copies of a part delay the next ones more and more. So where losses are rare, a lost one waits for `silence`.
  const isPatient = awaitsParts(role) && config.resendAfterHeartbeats > 1;
  const effects = acceptorsOf(config).flatMap((node) => {
    const known = role.promises.find((from) => from.node === node);
    if (known !== undefined && (known.isWhole || isPatient)) return [];
    return [send(config, state, node, { type: "prepare", after: known?.reached ?? delivered })];
  });
  return { state, effects };
}
