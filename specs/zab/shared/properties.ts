/** The properties that only Zab has. */

import { isEqual, projection } from "@quorate/checker";
import type { Collection, NodeView } from "@quorate/checker";
import { log } from "@quorate/core";
import type { Timer, Zab } from "@quorate/core/zab";
import { ledLogOf } from "../../shared/log-view.ts";
import { view } from "./view.ts";

type View = NodeView<Zab>;
type WithNodes = { readonly nodes: Collection<View> };

// The properties read these parts of nodes, which have far fewer combinations than the nodes.
const ledLog = projection((node: View) => ledLogOf(view, node));
const diskOf = projection(({ id, disk }: View) => ({ id, disk }));
const snapshotOf = projection(({ disk }: View) => disk.snapshot);
const leading = projection(({ state }: View) => {
  const role = state?.volatile.role;
  if (state === null || role?.type !== "leader") return null;
  return { epoch: state.durable.acceptedEpoch, synchronised: role.synchronised, beginning: role.beginning };
});

/**
 * The history of a node that has accepted the epoch of a leader is the beginning of the leader's. Followers acknowledge and deliver
 * transactions because of this.
 */
export function agreesWithLeader({ nodes }: WithNodes): boolean {
  const leaders = nodes.map(ledLog).filter((led) => led !== null);
  if (leaders.length === 0) return true;
  return nodes.map(diskOf).every(({ disk }) => {
    const leader = leaders.find(({ term }) => term === disk.currentEpoch);
    return leader === undefined || log.commonThrough(leader.log, disk.log, isEqual) === log.lastIndex(disk.log);
  });
}

/** A node that its leader counts as synchronised has the epoch as its current one on disk, with the history. */
export function historyIsHeld({ nodes }: WithNodes): boolean {
  const leaders = nodes.map(leading).filter((leader) => leader !== null);
  if (leaders.length === 0) return true;
  const disks = nodes.map(diskOf);
  return leaders.every(({ epoch, synchronised, beginning }) =>
    disks.every(({ id, disk }) => {
      if (!synchronised.includes(id) || disk.acceptedEpoch > epoch) return true;
      return disk.currentEpoch === epoch && log.lastIndex(disk.log) >= beginning;
    }),
  );
}

/** The current epoch never decreases, and is never later than the accepted one. */
export function epochOrder({ disk: before }: View, { disk: after }: View): boolean {
  return before.currentEpoch <= after.currentEpoch && after.currentEpoch <= after.acceptedEpoch;
}

/** The chunks of the snapshots that nodes make in the models. */
export const SNAPSHOT: readonly string[] = ["s1", "s2"];
/** The same data in other chunks: each node cuts its snapshot in its own way. */
export const OTHER_CHUNKS: readonly string[] = ["t1", "t2"];

/** Each node has all chunks of a snapshot, in their order. */
export function snapshotsAreWhole({ nodes }: WithNodes): boolean {
  const snapshots = nodes.map(snapshotOf).filter((snapshot) => snapshot !== null);
  return snapshots.every(({ chunks }) => isEqual(chunks, SNAPSHOT) || isEqual(chunks, OTHER_CHUNKS));
}

/** The timers run that the node's role needs, and no others. */
export function timersRun(_: View, { state, timers }: View): boolean {
  if (state === null) return true;
  const { role } = state.volatile;
  const due: { readonly [timer in Timer]: boolean } = {
    heartbeat: role.type !== "follower",
    silence: role.type === "follower",
    transfer: role.type === "leader" && role.transfer !== null,
  };
  return Object.entries(due).every(([timer, isDue]) => timers.some((other) => other === timer) === isDue);
}
