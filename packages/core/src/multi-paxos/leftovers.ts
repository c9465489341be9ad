/**
 * Leftovers: proposals of earlier leaders behind the last slot of the present one, whose phase 1 did not ask their acceptor. They are not
 * chosen, but a later leader may find them. With `fillsLeftovers`, no-ops take their slots.
 */

import { append, entryAt, lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { leaderOf, send, unchanged, withChosen } from "./effects.ts";
import { isChanging } from "./epochs.ts";
import { flowToAll } from "./replication.ts";
import { ballotOf } from "./slots.ts";
import type { Config, MultiPaxosState, MultiPaxosStep, Slot } from "./types.ts";

/**
 * An acceptor that may have leftovers answers a heartbeat with the end of its promise too, which names its last slot. `leaderChosen` is
 * what the leader knows as chosen.
 */
export function reportLeftovers(
  config: Config,
  state: MultiPaxosState,
  leader: NodeId,
  leaderChosen: Slot,
): MultiPaxosStep {
  if (config.fillsLeftovers !== true || !config.nodes.includes(config.self)) return unchanged(state);
  const { log, promised, chosen } = state.durable;
  const last = lastIndex(log);
  if (last <= Math.max(leaderChosen, state.volatile.delivered)) return unchanged(state);
  if (ballotOf(entryAt(log, last)) === promised) return unchanged(state);
  return { state, effects: [send(config, state, leader, { type: "promise", after: last, entries: [], last, chosen })] };
}

/** The leader proposes no-ops up to the slot `last`, as far as it has room. Phase 1 has left these slots free for any value. */
export function fillLeftovers(config: Config, state: MultiPaxosState, last: Slot): MultiPaxosStep {
  if (config.fillsLeftovers !== true || leaderOf(state) === null) return unchanged(state);
  // The end of an epoch removes all leftovers.
  if (isChanging(state)) return unchanged(state);
  const { durable, volatile } = state;
  const length = Math.min(last, volatile.delivered + config.uncommittedMax) - lastIndex(durable.log);
  if (length <= 0) return unchanged(state);
  const noops = Array.from({ length }, () => ({ type: "noop", ballot: durable.promised }) as const);
  return flowToAll(config, withChosen({ ...state, durable: { ...durable, log: append(durable.log, noops) } }));
}
