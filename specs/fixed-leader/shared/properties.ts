/** The properties that only the fixed leader has. */

import { isEqual } from "@quorate/checker";
import type { Collection, NodeView } from "@quorate/checker";
import { log } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import type { Entry, FixedLeader, Timer } from "@quorate/core/fixed-leader";
import type { LedLog } from "../../shared/log-view.ts";
import { ledLogOf } from "../../shared/log-view.ts";
import { view } from "./view.ts";

type View = NodeView<FixedLeader>;

/**
 * A log that ends with an entry of the leader's epoch equals the leader's log up to there. Followers acknowledge and commit
 * entries because of this.
 */
export function agreesWithLeader({ nodes }: { readonly nodes: Collection<View> }): boolean {
  const leaders = nodes.map((node) => ledLogOf(view, node)).filter((led) => led !== null);
  if (leaders.length === 0) return true;
  const followers = nodes.map(endsInEpoch).filter((held) => held !== null);
  return followers.every((held) => {
    const leader = leaders.find(({ term }) => term === held.term);
    return leader === undefined || log.commonThrough(leader.log, held.log, isEqual) === log.lastIndex(held.log);
  });
}

/** The log of a node whose last entry has the node's epoch; null for other nodes. */
function endsInEpoch({ state }: View): LedLog<Entry> | null {
  if (state === null) return null;
  const { log: held, epoch } = state.durable;
  const last = log.lastIndex(held);
  return last > held.before && log.entryAt(held, last).epoch === epoch ? { term: epoch, log: held } : null;
}

/** Within an epoch, a node takes one other node at most to be the leader, or the one that appoints it. */
export function appointsOnce({ disk: before }: View, { disk: after }: View): boolean {
  if (before.epoch !== after.epoch) return true;
  const isKept = (earlier: NodeId | null, later: NodeId | null): boolean => earlier === null || later === earlier;
  return isKept(before.leader, after.leader) && (after.appointer === null || isKept(before.appointer, after.appointer));
}

/** The chunks of all snapshots in the models. */
export const SNAPSHOT: readonly string[] = ["s1", "s2"];

/** Each node has all chunks of a snapshot, in their order. */
export function snapshotsAreWhole({ nodes }: { readonly nodes: Collection<View> }): boolean {
  const snapshots = nodes.map(({ disk }) => disk.snapshot).filter((snapshot) => snapshot !== null);
  return snapshots.every(({ chunks }) => isEqual(chunks, SNAPSHOT));
}

/** A node leads only once its disk names it as the leader of the epoch, and does not begin an epoch again that it leads. */
export function leadsOnce({ state: before }: View, { id, state, disk }: View): boolean {
  if (state === null) return true;
  const { role } = state.volatile;
  if (role.type === "leader") return disk.epoch === state.durable.epoch && disk.leader === id;
  const hasLed = before?.volatile.role.type === "leader" && before.durable.epoch === state.durable.epoch;
  return role.type !== "starting" || !hasLed;
}

/** The timers run that the node's role needs, and no others. */
export function timersRun(_: View, { state, timers }: View): boolean {
  if (state === null) return true;
  const { role } = state.volatile;
  const due: { readonly [timer in Timer]: boolean } = {
    heartbeat: role.type === "leader" || role.type === "fencing" || role.type === "appointing",
    silence: role.type === "follower" && !role.isLeaderSilent,
    transfer: role.type === "leader" && role.transfer !== null,
  };
  return Object.entries(due).every(([timer, isDue]) => timers.some((other) => other === timer) === isDue);
}
