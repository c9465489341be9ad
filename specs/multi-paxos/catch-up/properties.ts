/** The properties of a cluster in which n2 is behind n1. */

import { isEqual } from "@quorate/checker";
import type { ClusterState } from "@quorate/checker";
import { epochOf, groupOf, leaderOf } from "@quorate/core/multi-paxos";
import type { MultiPaxos, MultiPaxosState } from "@quorate/core/multi-paxos";
import { entriesOf } from "../../shared/log-view.ts";
import type { WithTotalOrder } from "../../shared/total-order.ts";
import { view } from "../shared/view.ts";

export type Histories = WithTotalOrder["history"];

export type Property = (s: ClusterState<MultiPaxos, Histories>) => boolean;

/** A node that has passed the only change of the members has the same group as n1. */
export const membersAgree: Property = (s) => {
  const { state: first } = s.node("n1");
  if (first === null) return true;
  const group = groupOf(first);
  return s.nodes.every(
    ({ state }) => state === null || state.volatile.delivered < group.start || isEqual(groupOf(state), group),
  );
};

/** A node's promise is of its epoch, as are its proposals for the slots of that epoch. Older ones must not be proposed again. */
export const ballotsAreOfEpoch: Property = (s) =>
  s.nodes.every(({ state }) => {
    if (state === null) return true;
    const { epoch, start } = groupOf(state);
    const proposals = entriesOf(state.durable.log).filter(({ index, entry }) => index > start && entry.type !== "hole");
    const ballots = [state.durable.promised, ...proposals.map(({ entry }) => view.termOf(entry))];
    return ballots.every((ballot) => epochOf(ballot) === epoch);
  });

/** When nothing more happens, n1 is not in the middle of a snapshot for n2. */
export const snapshotsArrive: Property = (s) => {
  const { state } = s.node("n1");
  const progress = state === null ? [] : (leaderOf(state)?.progress ?? []);
  return progress.every(({ node, type }) => node !== "n2" || type !== "snapshot");
};

export const longPhase: Property = atN2(({ volatile }) => "awaitsParts" in volatile.role);
export const leads: Property = atN2((state) => leaderOf(state) !== null);
export const restored: Property = atN2(({ durable }) => durable.snapshot !== null);
export const inNextEpoch: Property = atN2((state) => groupOf(state).epoch > 0);
export const outside: Property = atN2(({ volatile }) => volatile.role.type === "outside");

function atN2(holds: (state: MultiPaxosState) => boolean): Property {
  return (s) => {
    const { state } = s.node("n2");
    return state !== null && holds(state);
  };
}
