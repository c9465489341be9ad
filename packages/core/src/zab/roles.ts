/** The changes of a node's role, with its timers, and of its accepted epoch. */

import { refuseReads } from "../leader-log/index.ts";
import { clearTimer, setTimer, withRole } from "./effects.ts";
import type { NodeId } from "../protocol.ts";
import { accepting } from "./history.ts";
import type { Config, Epoch, IncomingSnapshot, Looking, Role, Timer, ZabState, ZabStep } from "./types.ts";

/** A node does not remember whether it has heard of its epoch only, so it assumes a promise. */
export const LOOKING: Looking = { type: "looking", supporters: [], hasPromised: true };

/** The maximal number by which one message can raise a node's epoch. So a single wrong message can't use up all epochs. */
const EPOCH_RISE_MAX: Epoch = 2 ** 30;

/** The timers that run in a role, and no others. */
export function timersOf(role: Role): readonly Timer[] {
  switch (role.type) {
    case "looking":
    case "discovering":
      return ["heartbeat"];
    case "follower":
      return ["silence"];
    case "leader":
      return role.transfer === null ? ["heartbeat"] : ["heartbeat", "transfer"];
  }
}

/** Starts all timers of the new role, and stops the others. A leader that ends refuses its own reads. */
export function changeRole(config: Config, state: ZabState, role: Role): ZabStep {
  const { role: before } = state.volatile;
  const timers = timersOf(role);
  const stopped = timersOf(before).filter((timer) => !timers.includes(timer));
  const lost = before.type === "leader" ? refuseReads(before.reads, config.self) : [];
  return {
    state: withRole(state, role),
    effects: [...lost, ...stopped.map(clearTimer), ...timers.map(setTimer)],
  };
}

/** From now on this node takes nothing from leaders before `epoch`, or before a lower one if that is too far ahead. */
export function enterEpoch(config: Config, state: ZabState, epoch: Epoch): ZabStep {
  const { durable, volatile } = state;
  const acceptedEpoch = Math.min(epoch, durable.acceptedEpoch + EPOCH_RISE_MAX);
  const entered = { ...state, durable: accepting(config, durable, acceptedEpoch, null) };
  const { supporters } = volatile.role.type === "looking" ? volatile.role : LOOKING;
  return changeRole(config, entered, { type: "looking", supporters, hasPromised: false });
}

/** Follows `leader` in the accepted epoch after a message from it. */
export function follow(config: Config, state: ZabState, leader: NodeId): ZabStep {
  const { role } = state.volatile;
  const isFollowing = role.type === "follower" && role.leader === leader;
  return changeRole(config, state, isFollowing ? role : { type: "follower", leader, incoming: incomingOf(role) });
}

/** The chunks that have arrived in the accepted epoch. They are all from one node, since only one gets a quorum for an epoch. */
export function incomingOf(role: Role): IncomingSnapshot | null {
  return role.type === "follower" || role.type === "looking" ? (role.incoming ?? null) : null;
}
