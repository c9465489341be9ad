/** Total order broadcast from Paxos as a subject of the random runs of total order protocols. */

import * as fc from "fast-check";
import { latestDurable, totalOrderWithLossReports } from "../equivalence/index.ts";
import type { ReportLoss, Rounds, RoundsState } from "../equivalence/index.ts";
import { emptyLog, lastIndex } from "../log/index.ts";
import { paxos } from "../paxos/index.ts";
import type { Paxos } from "../paxos/index.ts";
import { demand } from "./total-order/subject.ts";
import type { OrderSubject } from "./total-order/subject.ts";
import { timersRun } from "./total-order/timers.ts";

type Timer = Rounds<Paxos>["timer"];

export const paxosRoundsOrder: OrderSubject<Rounds<Paxos, ReportLoss>> = {
  protocol: totalOrderWithLossReports(paxos),
  timers: {
    heartbeat: { weight: 4, kind: "heartbeat" },
    "consensus retry": { weight: 3, kind: "plain" },
  },
  view: {
    epoch: ({ instance }) => instance.round,
    // The rounds have no leader whose log others must follow, so there are no entries to compare.
    log: () => emptyLog(),
    epochAt: () => 0,
    isLeader: coordinates,
    commitIndex: (state) => lastIndex(latestDurable(state).log),
    matches: () => [],
    isQuorum: () => true,
  },
  // A decision is delivered before it is written: see `equivalence/writes.ts`.
  mayLoseDelivered: true,
  request: (request) => request,
  ownRequests: (nodes) => [
    { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: fc.constantFrom(...nodes) }), weight: 2 },
  ],
  elect: { type: "timeout", timer: "heartbeat" },
  watch: (nodes) => ({
    /** Each value that a node has learned is decided. */
    commitIndex: () =>
      Math.max(
        0,
        ...nodes().map(({ life, disk }) => lastIndex((life === null ? disk : latestDurable(life.memory)).log)),
      ),
    onStart: (_config, step) => {
      timersRun(timersOf(step.state), [], step);
    },
    onStep: (_config, before, _input, step, timers) => {
      timersRun(timersOf(step.state), timers, step);
      const { round } = latestDurable(step.state).instance;
      demand(round >= latestDurable(before).instance.round, "monotonicity", "a node goes back to an earlier round");
    },
    sightsIn: (before, { state }) => {
      const isAway = latestDurable(state).instance.round > latestDurable(before).instance.round + 1;
      return isAway ? ["rounds that a node has missed"] : [];
    },
  }),
};

/** Whether the node coordinates in its present life. It is the only one that is not among its peers. */
function coordinates({ durable, volatile: { position, peers } }: RoundsState<Paxos>): boolean {
  const { node, life } = position.coordinator;
  return life === durable.lives && !peers.some((peer) => peer.node === node);
}

/** The heartbeat always runs, and the timers of the current round's consensus. */
const timersOf = ({ volatile }: RoundsState<Paxos>): readonly Timer[] => [
  "heartbeat",
  ...volatile.timers.map((timer) => `consensus ${timer}` as const),
];
