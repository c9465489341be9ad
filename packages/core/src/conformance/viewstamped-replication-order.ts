/** Viewstamped Replication as a subject of the random runs of total order protocols. */

import * as fc from "fast-check";
import { leaderOf, viewstampedReplication } from "../viewstamped-replication/index.ts";
import type { Config, ViewstampedReplication, VrStep } from "../viewstamped-replication/index.ts";
import { viewAt } from "../viewstamped-replication/entries.ts";
import { timersOf } from "../viewstamped-replication/roles.ts";
import { demand } from "./total-order/subject.ts";
import type { OrderSubject } from "./total-order/subject.ts";
import { timersRun } from "./total-order/timers.ts";

export const vrOrder: OrderSubject<ViewstampedReplication> = {
  protocol: viewstampedReplication,
  timers: {
    heartbeat: { weight: 4, kind: "heartbeat" },
    silence: { weight: 5, kind: "patient" },
    transfer: { weight: 2, kind: "plain" },
  },
  view: {
    epoch: ({ view }) => view,
    log: ({ log }) => log,
    epochAt: viewAt,
    isLeader: (state) => leaderOf(state) !== null,
    commitIndex: ({ volatile }) => volatile.commitNumber,
    matches: (state) => leaderOf(state)?.progress ?? [],
    // A node may commit the last operation of an epoch in the step in which it begins to lead. It is in the next epoch afterwards.
    isQuorum: (_, state, some) => {
      const { groups } = state.durable;
      return groups.slice(leaderOf(state) === null ? -2 : -1).some(({ nodes }) => {
        return nodes.filter((node) => some.includes(node)).length > nodes.length / 2;
      });
    },
  },
  request: (request) => request,
  ownRequests(nodes) {
    const to = fc.constantFrom(...nodes);
    return [
      { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 2 },
      { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 2 },
    ];
  },
  elect: { type: "timeout", timer: "silence" },
  watch: () => ({
    onStart: (config, step) => {
      timersRun(timersOf(step.state.volatile.role), [], step);
      withinLimits(config, step);
    },
    onStep: (config, _before, _input, step, timers) => {
      timersRun(timersOf(step.state.volatile.role), timers, step);
      withinLimits(config, step);
    },
  }),
};

/** The limits of the configuration: operations in a message, messages in flight. */
function withinLimits(config: Config, { state, effects }: VrStep): void {
  for (const effect of effects) {
    if (effect.type !== "send") continue;
    const { message } = effect;
    const { length } =
      message.type === "prepare" ? message.commands : message.type === "newState" ? message.entries : [];
    demand(length <= config.entriesPerMessageMax, "withinLimits", `a message has ${length} operations`);
  }
  for (const { node, inflight } of leaderOf(state)?.progress ?? []) {
    demand(
      inflight.length <= config.inflightMax,
      "withinLimits",
      `${inflight.length} messages are on their way to ${node}`,
    );
  }
}
