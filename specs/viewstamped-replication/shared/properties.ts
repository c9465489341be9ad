/** The properties that only Viewstamped Replication has. */

import { isEqual } from "@quorate/checker";
import type { Collection, NodeView } from "@quorate/checker";
import { log } from "@quorate/core";
import { isNormal } from "@quorate/core/viewstamped-replication";
import type { Timer, ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import { ledLogOf } from "../../shared/log-view.ts";
import { view } from "./view.ts";

type View = NodeView<ViewstampedReplication>;
type WithNodes = { readonly nodes: Collection<View> };

/** The log of a node that is normal in a view is the beginning of its primary's log. Its answers are counted because of this. */
export function normalLogsAgree({ nodes }: WithNodes): boolean {
  const leaders = nodes.map((node) => ledLogOf(view, node)).filter((led) => led !== null);
  if (leaders.length === 0) return true;
  return nodes.every(({ state }) => {
    if (state === null || !isNormal(state.durable)) return true;
    const held = state.durable.log;
    const primary = leaders.find(({ term }) => term === state.durable.view);
    return primary === undefined || log.commonThrough(primary.log, held, isEqual) === log.lastIndex(held);
  });
}

/** A node leads a view only once its disk has that: it could begin the view twice otherwise, with different logs. */
export function leadsOnDisk(_: View, { state, disk }: View): boolean {
  return state === null || !view.isLeader(state) || disk.lastNormal === state.durable.view;
}

/** A node that has lost its disk takes part in no view until it has recovered, section 4.3 of the paper. */
export function recoversFirst(_: View, { state }: View): boolean {
  if (state === null || !state.durable.isRecovering) return true;
  return state.volatile.role.type === "recovering" || state.volatile.role.type === "outside";
}

/** The chunks of all snapshots in the models. */
export const SNAPSHOT: readonly string[] = ["s1", "s2"];

/** Each node has all chunks of a snapshot, in their order. */
export function snapshotsAreWhole({ nodes }: WithNodes): boolean {
  const snapshots = nodes.map(({ disk }) => disk.snapshot).filter((snapshot) => snapshot !== null);
  return snapshots.every(({ chunks }) => isEqual(chunks, SNAPSHOT));
}

/** The timers run that the node's role needs, and no others. */
export function timersRun(_: View, { state, timers }: View): boolean {
  if (state === null) return true;
  const { role } = state.volatile;
  const due: { readonly [timer in Timer]: boolean } = {
    silence: role.type === "backup" || role.type === "polling" || role.type === "changing",
    heartbeat:
      role.type === "primary" ||
      role.type === "changing" ||
      role.type === "recovering" ||
      (role.type === "outside" && role.isNeeded),
    transfer: role.type === "primary" && role.transfer !== null,
  };
  return Object.entries(due).every(([timer, isDue]) => timers.some((other) => other === timer) === isDue);
}
