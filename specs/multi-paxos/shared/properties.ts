/** The properties of Multi-Paxos for single slots: those of Paxos, as "Paxos Made Simple" derives them. */

import { isEqual, projection } from "@quorate/checker";
import type { Collection, NodeView } from "@quorate/checker";
import { isQuorum, log, majorities } from "@quorate/core";
import type { Log, NodeId } from "@quorate/core";
import type { Durable, Entry, MultiPaxos, Progress, Timer } from "@quorate/core/multi-paxos";
import { durableOf, entryIn } from "../../shared/log-view.ts";
import { totalOrderAlways } from "../../shared/total-order.ts";
import type { WithTotalOrder } from "../../shared/total-order.ts";
import { view } from "./view.ts";

type View = NodeView<MultiPaxos>;
type WithNodes = { readonly nodes: Collection<View> };

// The properties read these parts of nodes, which have far fewer combinations than the nodes.
const logOf = projection((node: View) => durableOf(node).log);
const logOnDisk = projection(({ id, disk }: View) => ({ id, log: disk.log }));
const diskOf = projection(({ id, disk }: View) => ({ id, disk }));
const snapshotOf = projection(({ disk }: View) => disk.snapshot);
const preparing = projection(({ state }: View) => {
  if (state === null || state.volatile.role.type !== "preparing") return null;
  return { promised: state.durable.promised, promises: state.volatile.role.promises.map(({ node }) => node) };
});
const leading = projection(({ state }: View) => {
  if (state === null || state.volatile.role.type !== "leader") return null;
  return { promised: state.durable.promised, progress: state.volatile.role.progress };
});

/** The invariants of a cluster in which a majority of `nodes` chooses each slot. */
export function slotsAlways(nodes: readonly NodeId[]): {
  readonly [name: string]: (state: WithTotalOrder & WithNodes) => boolean;
} {
  return {
    ...totalOrderAlways,
    oneProposal,
    choiceStays: choiceStays(nodes),
    promisesAreHeld,
    acceptancesAreHeld,
    snapshotsAreWhole,
  };
}

/** A ballot has one proposal at most for each slot. */
export function oneProposal({ nodes }: WithNodes): boolean {
  // Equal logs are the same object.
  const logs = [...new Set(nodes.map(logOf))];
  return logs.every((one, at) => logs.slice(at + 1).every((other) => haveSameProposals(one, other)));
}

function haveSameProposals(one: Log<Entry>, other: Log<Entry>): boolean {
  const from = log.firstIndex(one);
  return log.slice(one, from, log.lastIndex(one)).every((entry, at) => {
    const counterpart = entryIn(other, from + at);
    return counterpart === null || view.termOf(counterpart) !== view.termOf(entry) || isEqual(counterpart, entry);
  });
}

/** Delivered values stay on the disks of a majority: a chosen value is never replaced by another one. */
function choiceStays(nodes: readonly NodeId[]): (state: WithTotalOrder & WithNodes) => boolean {
  const { phase2 } = majorities(nodes);
  return ({ history, nodes: views }) => {
    const { order } = history.totalOrder;
    if (order.length === 0) return true;
    const disks = views.map(logOnDisk);
    return order.every(({ index, command }) => {
      const holders = disks.filter((disk) => {
        const entry = entryIn(disk.log, index);
        return index <= disk.log.before || (entry?.type === "command" && isEqual(entry.command, command));
      });
      return isQuorum(
        phase2,
        holders.map(({ id }) => id),
      );
    });
  };
}

/** An acceptor whose promise a candidate counts has the ballot on its disk. */
export function promisesAreHeld({ nodes }: WithNodes): boolean {
  const candidates = nodes.map(preparing).filter((candidate) => candidate !== null);
  if (candidates.length === 0) return true;
  const disks = nodes.map(diskOf);
  return candidates.every(({ promised, promises }) =>
    disks.every(({ id, disk }) => !promises.includes(id) || disk.promised >= promised),
  );
}

/** An acceptor has on its disk what its leader counts, at the leader's ballot, or knows the slot as chosen. */
export function acceptancesAreHeld({ nodes }: WithNodes): boolean {
  const leaders = nodes.map(leading).filter((leader) => leader !== null);
  if (leaders.length === 0) return true;
  const disks = nodes.map(diskOf);
  return leaders.every(({ promised, progress }) =>
    progress.every((of) => disks.every(({ id, disk }) => id !== of.node || holds(disk, promised, of))),
  );
}

function holds(disk: Durable, ballot: number, progress: Progress): boolean {
  if (progress.type !== "stream" || disk.promised > ballot) return true;
  for (let slot = disk.chosen + 1; slot <= progress.sent; slot++) {
    if (progress.inflight.some(({ after, last }) => after < slot && slot <= last)) continue;
    const entry = entryIn(disk.log, slot);
    if (entry === null || view.termOf(entry) !== ballot) return false;
  }
  return true;
}

/** The chunks of all snapshots in the models. */
export const SNAPSHOT: readonly string[] = ["s1", "s2"];

/** Each node has all chunks of a snapshot, in their order. */
function snapshotsAreWhole({ nodes }: WithNodes): boolean {
  const snapshots = nodes.map(snapshotOf).filter((snapshot) => snapshot !== null);
  return snapshots.every(({ chunks }) => isEqual(chunks, SNAPSHOT));
}

/** The timers run that the node's role needs, and no others. Only the `candidates` have an election timer. */
export function timersRun(candidates: readonly NodeId[]): (before: View, after: View) => boolean {
  return (_, { id, state, timers }) => {
    if (state === null) return true;
    const { role } = state.volatile;
    const isListening = (role.type === "follower" && role.isLed) || "awaitsParts" in role;
    const due: { readonly [timer in Timer]: boolean } = {
      election: role.type !== "leader" && role.type !== "outside" && !isListening && candidates.includes(id),
      silence: isListening,
      heartbeat: role.type === "leader" || role.type === "preparing" || role.type === "outside",
      transfer: role.type === "leader" && role.transfer !== null,
    };
    return Object.entries(due).every(([timer, isDue]) => timers.some((other) => other === timer) === isDue);
  };
}
