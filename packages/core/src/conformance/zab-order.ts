/** Zab as a subject of the random runs of total order protocols. */

import * as fc from "fast-check";
import { epochAt } from "../leader-log/index.ts";
import { configurationOf, isQuorum, leaderOf, zab } from "../zab/index.ts";
import type { Config, Zab, ZabStep } from "../zab/index.ts";
import { timersOf } from "../zab/roles.ts";
import { demand } from "./total-order/subject.ts";
import type { OrderSubject } from "./total-order/subject.ts";
import { timersRun } from "./total-order/timers.ts";

export const zabOrder: OrderSubject<Zab> = {
  protocol: zab,
  timers: {
    heartbeat: { weight: 4, kind: "heartbeat" },
    silence: { weight: 4, kind: "patient" },
    transfer: { weight: 2, kind: "plain" },
  },
  view: {
    epoch: ({ acceptedEpoch }) => acceptedEpoch,
    log: ({ log }) => log,
    epochAt,
    isLeader: (state) => leaderOf(state) !== null,
    commitIndex: ({ volatile }) => volatile.commitIndex,
    matches: (state) => leaderOf(state)?.progress ?? [],
    isQuorum: (config, state, holders) => isQuorum(configurationOf(config, state), holders),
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
    onStep: (config, before, _input, step, timers) => {
      const { currentEpoch, acceptedEpoch } = step.state.durable;
      const isOrdered = before.durable.currentEpoch <= currentEpoch && currentEpoch <= acceptedEpoch;
      demand(isOrdered, "epochOrder", `the current epoch is ${currentEpoch}, and the accepted one ${acceptedEpoch}`);
      timersRun(timersOf(step.state.volatile.role), timers, step);
      withinLimits(config, step);
    },
  }),
};

/** The limits of the configuration: transactions in a message, messages in flight. */
function withinLimits(config: Config, { state, effects }: ZabStep): void {
  for (const effect of effects) {
    if (effect.type !== "send") continue;
    const { message } = effect;
    const { length } = message.type === "propose" || message.type === "newLeader" ? message.entries : [];
    demand(length <= config.entriesPerMessageMax, "withinLimits", `a message has ${length} transactions`);
  }
  for (const progress of leaderOf(state)?.progress ?? []) {
    const length = progress.type === "stream" ? progress.sent.length : 0;
    demand(length <= config.inflightMax, "withinLimits", `${length} messages are on their way to ${progress.node}`);
  }
}
