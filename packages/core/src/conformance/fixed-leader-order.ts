/** The fixed leader as a subject of the random runs of total order protocols. */

import * as fc from "fast-check";
import { fixedLeader, leaderOf } from "../fixed-leader/index.ts";
import type { Config, FixedLeader, FixedLeaderState, FixedLeaderStep, Timer } from "../fixed-leader/index.ts";
import { epochAt } from "../leader-log/index.ts";
import { demand } from "./total-order/subject.ts";
import type { OrderSubject } from "./total-order/subject.ts";
import { timersRun } from "./total-order/timers.ts";

export const fixedLeaderOrder: OrderSubject<FixedLeader> = {
  protocol: fixedLeader,
  timers: {
    heartbeat: { weight: 4, kind: "heartbeat" },
    silence: { weight: 3, kind: "plain" },
    transfer: { weight: 2, kind: "plain" },
  },
  view: {
    epoch: ({ epoch }) => epoch,
    log: ({ log }) => log,
    epochAt,
    isLeader: (state) => leaderOf(state) !== null,
    commitIndex: ({ volatile }) => volatile.commitIndex,
    matches: (state) => leaderOf(state)?.progress ?? [],
    isQuorum: ({ nodes, self }, state, holders) => {
      return holders.length > nodes.length / 2 && (leaderOf(state) === null || holders.includes(self));
    },
  },
  request: (request) => request,
  ownRequests(nodes) {
    const to = fc.constantFrom(...nodes);
    return [
      { arbitrary: fc.constant({ type: "failover" as const }), weight: 2 },
      { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 2 },
      { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 2 },
    ];
  },
  elect: { type: "request", request: { type: "failover" } },
  watch: () => ({
    onStart: (config, step) => {
      timersRun(timersOf(step.state), [], step);
      withinLimits(config, step);
    },
    onStep: (config, _before, _input, step, timers) => {
      timersRun(timersOf(step.state), timers, step);
      withinLimits(config, step);
    },
  }),
};

/** The timers that a node's role needs. */
function timersOf({ volatile: { role } }: FixedLeaderState): readonly Timer[] {
  const due: { readonly [timer in Timer]: boolean } = {
    heartbeat: role.type !== "follower" && role.type !== "starting",
    silence: role.type === "follower" && !role.isLeaderSilent,
    transfer: role.type === "leader" && role.transfer !== null,
  };
  return (Object.keys(due) as Timer[]).filter((timer) => due[timer]);
}

/** The limits of the configuration: entries in a message, messages in flight. */
function withinLimits(config: Config, { state, effects }: FixedLeaderStep): void {
  for (const effect of effects) {
    if (effect.type !== "send" || effect.message.type !== "append") continue;
    const { length } = effect.message.entries;
    demand(length <= config.entriesPerMessageMax, "withinLimits", `a message has ${length} entries`);
  }
  for (const progress of leaderOf(state)?.progress ?? []) {
    const length = progress.type === "stream" ? progress.sent.length : 0;
    demand(length <= config.inflightMax, "withinLimits", `${length} messages are on their way to ${progress.node}`);
  }
}
