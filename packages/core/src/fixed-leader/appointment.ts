/** How a node gets the role of the leader: it is appointed, or has led before a restart. */

import type { NodeId } from "../protocol.ts";
import { send, SET_HEARTBEAT, unchanged } from "./effects.ts";
import { epochAfterHandover, HANDOVERS_MAX } from "./epoch.ts";
import type { Epoch } from "./epoch.ts";
import type { Appoint } from "./messages.ts";
import { prepareToLead } from "./roles.ts";
import type { Config, Durable, FixedLeaderState, FixedLeaderStep } from "./types.ts";

/** Tells the leader that it was appointed. Repeated with each heartbeat until this node hears from the leader. */
export function appoint(config: Config, state: FixedLeaderState): FixedLeaderStep {
  const { leader } = state.durable;
  if (leader === null) return unchanged(state);
  return { state, effects: [SET_HEARTBEAT, send(config, state, leader, { type: "appoint" })] };
}

/**
 * The sender may appoint this node in two cases: it has led the epoch before and hands its role over, or an operator has asked it
 * for a failover, and this node has answered its `fence`. In both, no entries have arrived here since the sender has learnt where
 * this log ends.
 */
export function onAppoint(config: Config, state: FixedLeaderState, from: NodeId, { epoch }: Appoint): FixedLeaderStep {
  const { durable } = state;
  const isVacant = durable.leader === null && epoch === durable.epoch;
  // The answer to a late message of this node may have brought the epoch of the handover already.
  const isHandover = isVacant
    ? epoch % HANDOVERS_MAX !== 0
    : durable.leader === from && epoch === epochAfterHandover(durable.epoch);
  const isFailover = isVacant && durable.appointer === from;
  if (!isHandover && !isFailover) return unchanged(state);
  return prepareToLead(config, state, epoch);
}

/**
 * Whether `disk` names this node as the leader of `epoch`. The epoch alone is not enough: a failover writes it before the appointment,
 * which this node would accept a second time after a restart.
 */
export function isAppointed({ self }: Config, disk: Durable, epoch: Epoch): boolean {
  return disk.epoch === epoch && disk.leader === self;
}

/**
 * After a start, the leader continues in an epoch of its own. It may have lost entries that were not on its disk, and others may
 * have them: in the same epoch, two entries could have the same index.
 */
export function resume(config: Config, state: FixedLeaderState): FixedLeaderStep {
  const { durable, volatile } = state;
  if (durable.leader === config.self) {
    const epoch = epochAfterHandover(durable.epoch);
    return epoch === null ? unchanged(state) : prepareToLead(config, state, epoch);
  }
  if (durable.appointer !== config.self || durable.leader === null) return unchanged(state);
  return appoint(config, { ...state, volatile: { ...volatile, role: { type: "appointing" } } });
}
