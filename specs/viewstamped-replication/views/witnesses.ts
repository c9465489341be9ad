/** Conditions that show that a model reaches the events that it is about. */

import type { ClusterState, NodeView, Observer } from "@quorate/checker";
import type { NodeId } from "@quorate/core";
import { leaderOf } from "@quorate/core/viewstamped-replication";
import type { ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import type { Leaders } from "../../shared/log-histories.ts";
import { view } from "../shared/view.ts";

type View = ClusterState<ViewstampedReplication, { readonly leaders: Leaders }>;

export function leads({ state }: NodeView<ViewstampedReplication>): boolean {
  return state !== null && view.isLeader(state);
}

/** A primary has given up its role, and is still in its view. */
export function steppedDown(s: View): boolean {
  return s.history.leaders.some(({ term, node }) => {
    const { state } = s.node(node);
    return state !== null && state.durable.view === term && !view.isLeader(state);
  });
}

/** A primary counts the parts under way to a backup as lost. */
export function partsLost({ nodes }: View): boolean {
  const backups = nodes.flatMap(({ state }) => (state === null ? [] : (leaderOf(state)?.progress ?? [])));
  return backups.some(({ parts }) => parts?.phase === "more" && parts.ends.length === 0);
}

export function hasNewDisk(id: NodeId, disks: readonly number[]): boolean {
  return (disks[Number(id.slice(1)) - 1] ?? 0) > 0;
}

/** Whether a primary has kept its role after the timeout of a transfer. */
export const keptRoleObserver: Observer<ViewstampedReplication, boolean> = {
  initial: false,
  observe(history, event) {
    if (event.type !== "input" || event.input.type !== "timeout") return history;
    return history || (event.input.timer === "transfer" && view.isLeader(event.state));
  },
};
