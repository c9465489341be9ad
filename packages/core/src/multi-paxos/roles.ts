/** The changes of a node's role, with its timers, and of its promised ballot. */

import { refuseReads } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Ballot } from "./ballot.ts";
import { clearTimer, setTimer, unchanged, withBehind, withRole } from "./effects.ts";
import { isMember } from "./config.ts";
import type { Config, Follower, MultiPaxosState, MultiPaxosStep, Outside, Role, Timer } from "./types.ts";

/** A follower without a leader. */
export const LEADERLESS: Follower = { type: "follower", isLed: false, held: 0, incoming: null };

/** The same with the chunks that have arrived in `role`: a transfer may take longer than from one break of the line to the next. */
export function leaderlessAfter(role: Role): Follower {
  const incoming = role.type === "follower" || role.type === "polling" ? (role.incoming ?? null) : null;
  return { ...LEADERLESS, incoming };
}

/** The role of a node that is not a member, while the acceptors in `begun` have everything of the earlier epochs. */
export function outside({ nodes }: Config, begun: readonly NodeId[]): Outside {
  return { type: "outside", begun, isNeeded: begun.length <= nodes.length / 2 };
}

/** The role in which a node enters an epoch, or starts. One that joins waits for the others. */
export function firstRole(config: Config): Role {
  return config.nodes.length === 0 || isMember(config, config.self) ? LEADERLESS : outside(config, []);
}

/** The maximal number by which one message can raise a node's ballot. So a single wrong message can't use up the ballots of an epoch. */
const BALLOT_RISE_MAX: Ballot = 2 ** 20;

/** Whether a long phase 1 is going on: see `long-phase.ts`. */
export function awaitsParts(role: Role): boolean {
  return "awaitsParts" in role;
}

/** The timers that run in a role, and no others. */
export function timersOf(role: Role): readonly Timer[] {
  switch (role.type) {
    case "follower":
      return role.isLed || awaitsParts(role) ? ["silence"] : ["election"];
    case "polling":
      return ["election"];
    case "preparing":
      return [awaitsParts(role) ? "silence" : "election", "heartbeat"];
    case "leader":
      return role.transfer === null ? ["heartbeat"] : ["heartbeat", "transfer"];
    case "outside":
      return ["heartbeat"];
  }
}

/** Starts all timers of the new role, and stops the others. A leader that ends refuses its own reads. */
export function changeRole(config: Config, state: MultiPaxosState, role: Role): MultiPaxosStep {
  const { role: before } = state.volatile;
  const timers = timersOf(role);
  const stopped = timersOf(before).filter((timer) => !timers.includes(timer));
  const lost = before.type === "leader" ? refuseReads(before.reads, config.self) : [];
  return {
    state: withRole(state, role),
    effects: [...lost, ...stopped.map(clearTimer), ...timers.map(setTimer)],
  };
}

/**
 * Promises to accept nothing below `ballot`. The disk then also has everything that this node knows as chosen: the next leader
 * sends the slots after that, and relies on the others.
 */
export function promise(state: MultiPaxosState, ballot: Ballot): MultiPaxosState {
  return { ...state, durable: { ...state.durable, promised: ballot, chosen: state.volatile.delivered } };
}

/** `ballot`, or a lower one if that is too far above the promised one. */
export function reachable({ durable }: MultiPaxosState, ballot: Ballot): Ballot {
  return Math.min(ballot, durable.promised + BALLOT_RISE_MAX);
}

/** A message of a higher ballot has arrived: this node follows no leader of a lower one any more. */
export function enterBallot(config: Config, state: MultiPaxosState, ballot: Ballot): MultiPaxosStep {
  return changeRole(config, promise(state, reachable(state, ballot)), LEADERLESS);
}

/**
 * Follows the leader of the promised ballot after a message from it. A new leader sends all that this node lacks in its epoch, so nothing
 * that others were asked for before is needed.
 */
export function follow(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const { role } = state.volatile;
  const follower = role.type === "follower" && !awaitsParts(role) ? role : leaderlessAfter(role);
  const led = follower.isLed ? state : withBehind(state, null);
  return changeRole(config, led, { ...follower, isLed: true });
}

/** Nothing has arrived from the leader for long, or no part of a promise. */
export function onSilence(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const { role } = state.volatile;
  if (role.type === "preparing" && awaitsParts(role)) {
    return changeRole(config, state, { type: "preparing", found: role.found, promises: role.promises });
  }
  return role.type === "follower" ? changeRole(config, state, leaderlessAfter(role)) : unchanged(state);
}
