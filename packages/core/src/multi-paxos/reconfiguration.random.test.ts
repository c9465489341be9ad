/** Random runs in which the members change again and again, besides all other faults. */

import { env } from "node:process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { multiPaxosOrder } from "../conformance/multi-paxos-order.ts";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { RunCase } from "../conformance/total-order/runs.ts";
import type { Simulation } from "../conformance/total-order/simulation.ts";
import { demand } from "../conformance/total-order/subject.ts";
import type { OrderSubject } from "../conformance/total-order/subject.ts";
import { lastIndex, slice } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import { groupOf, isSettled, leaderOf, multiPaxos, multiPaxosConfig } from "./index.ts";
import type { Members, MultiPaxos, MultiPaxosState, Timer } from "./index.ts";

const names = ["a", "b", "c", "d", "e"].map(nodeId);
const first = names.slice(0, 3);
const SMALL = {
  entriesPerMessageMax: 3,
  inflightMax: 3,
  lagMax: 2,
  uncommittedMax: 15,
  silentHeartbeats: 4,
  chunksInflightMax: 2,
  fillsLeftovers: true,
};

/** Some nodes as acceptors, and some of the others as learners. */
const members: fc.Arbitrary<Members> = fc
  .record({ nodes: fc.subarray([...names], { minLength: 1 }), others: fc.subarray([...names]) })
  .map(({ nodes, others }) => ({ nodes, learners: others.filter((node) => !nodes.includes(node)) }));

const subject: OrderSubject<MultiPaxos> = {
  ...multiPaxosOrder,
  ownRequests: (nodes) => [
    ...multiPaxosOrder.ownRequests(nodes),
    { arbitrary: members.map((next) => ({ type: "reconfigure" as const, ...next })), weight: 3 },
  ],
  watch: (nodes, protocol) => {
    const watcher = multiPaxosOrder.watch(nodes, protocol);
    return Object.assign(watcher, {
      sightsIn: (before: Parameters<typeof groupOf>[0], { state }: { readonly state: typeof before }) => {
        return groupOf(state).epoch === groupOf(before).epoch ? [] : ["epochs"];
      },
    });
  },
};

const WAITING: readonly Timer[] = ["silence", "election"];

/** Once the faults end, all nodes become acceptors. Then they have to deliver the same. */
function gather(simulation: Simulation<MultiPaxos>): void {
  const { cluster } = simulation;
  const fire = (at: number, timer: Timer): void => {
    const node = cluster.nodes[at];
    if (node?.life?.timers.includes(timer) === true) cluster.input(node.id, { type: "timeout", timer });
  };
  simulation.act({ type: "heal" });
  for (const { id } of cluster.nodes) cluster.start(id);
  for (let round = 0; round < 100; round++) {
    simulation.settle();
    const states = cluster.nodes.flatMap(({ id, life }) => (life === null ? [] : [{ id, state: life.memory }]));
    // Another change may have been proposed, and may still be chosen.
    const isOpen = ({ durable: { log }, volatile }: MultiPaxosState) =>
      slice(log, volatile.delivered + 1, lastIndex(log)).some(({ type }) => type === "configuration");
    const isMember = (state: MultiPaxosState) => isSettled(state) && groupOf(state).nodes.length === names.length;
    if (states.every(({ state }) => isMember(state) && !isOpen(state))) {
      simulation.recover();
      return;
    }
    for (const at of names.keys()) fire(at, "heartbeat");
    simulation.settle();
    const leaders = states.filter(({ state }) => leaderOf(state) !== null);
    const [leader] = leaders.sort((x, y) => y.state.durable.promised - x.state.durable.promised);
    if (leader === undefined) {
      // A node refuses others' elections for a while after it has heard from a leader.
      for (const at of names.keys()) fire(at, "silence");
      fire(round % names.length, "election");
    } else {
      // Nothing arrives at a node that follows an earlier leader, or none.
      for (const [at, { disk }] of cluster.nodes.entries()) {
        if (disk.promised !== leader.state.durable.promised) for (const timer of WAITING) fire(at, timer);
      }
      simulation.request(leader.id, { type: "broadcast", count: 1 });
      const { nodes } = groupOf(leader.state);
      simulation.request(leader.id, { type: "reconfigure", nodes: names, learners: [] });
      const others = names.filter((node) => !nodes.includes(node));
      simulation.request(leader.id, { type: "reconfigure", nodes, learners: others });
    }
  }
  demand(false, "progress", "the nodes do not become members in 100 rounds without faults");
}

const cluster: RunCase<MultiPaxos> = {
  subject,
  members: names.map((self) => {
    return { id: self, config: multiPaxosConfig({ ...SMALL, self, nodes: first.includes(self) ? first : [] }) };
  }),
  demandService: gather,
};

test("nodes that join and leave keep the properties, and deliver again once the faults end", async () => {
  await demandProperties(cluster, { ...triesIn(env, 60), lengthMax: 300 });
});

test("the runs include many epochs", async () => {
  const required = { epochs: 5, startEpoch: 2, commands: 30, chosenSlots: 2, chosenSnapshot: 0.5 };
  expect(await rareSights(cluster, required, { runs: 10, lengthMax: 1000 })).toEqual([]);
});

test("an epoch that begins before the old group has chosen that loses commands", async () => {
  const early: typeof multiPaxos = {
    ...multiPaxos,
    step(config, state, input) {
      const isChange = input.type === "request" && input.request.type === "reconfigure";
      const step = multiPaxos.step(config, state, input);
      if (!isChange || step.state.durable === state.durable) return step;
      const delivered = lastIndex(step.state.durable.log);
      return { ...step, state: { ...step.state, volatile: { ...step.state.volatile, delivered } } };
    },
  };
  const found = await violationsWith(cluster, early, "chosenIsAccepted", {
    runs: 200,
    lengthMax: 300,
    isRecovered: false,
  });
  expect(found).toContain("chosenIsAccepted");
});
