/** Random runs in which the group changes again and again, besides all other faults. */

import { env } from "node:process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { RunCase } from "../conformance/total-order/runs.ts";
import type { Simulation } from "../conformance/total-order/simulation.ts";
import { demand } from "../conformance/total-order/subject.ts";
import type { OrderSubject } from "../conformance/total-order/subject.ts";
import { vrOrder } from "../conformance/viewstamped-replication-order.ts";
import { lastIndex } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import { epochOf, groupOf, isSettled, leaderOf, viewstampedReplication, vrConfig } from "./index.ts";
import type { Timer, ViewstampedReplication } from "./index.ts";

const names = ["a", "b", "c", "d", "e"].map(nodeId);
const first = names.slice(0, 3);
const SMALL = {
  entriesPerMessageMax: 3,
  inflightMax: 3,
  lagMax: 2,
  uncommittedMax: 15,
  silentHeartbeats: 4,
  chunksInflightMax: 2,
};

const subject: OrderSubject<ViewstampedReplication> = {
  ...vrOrder,
  ownRequests: (nodes) => [
    ...vrOrder.ownRequests(nodes),
    {
      arbitrary: fc.record({
        type: fc.constant("reconfigure" as const),
        nodes: fc.subarray([...nodes], { minLength: 1 }),
      }),
      weight: 2,
    },
  ],
  watch: (nodes, protocol) => ({
    ...vrOrder.watch(nodes, protocol),
    sightsIn: ({ durable: { view } }, { state }) => {
      if (epochOf(state.durable.view) === epochOf(view)) return [];
      return [groupOf(state.durable).nodes.length > 0 ? "epochs" : "nothing"];
    },
  }),
};

/** Once the faults end, all nodes become members. Then they have to deliver the same. */
function gather(simulation: Simulation<ViewstampedReplication>): void {
  const { cluster } = simulation;
  const fire = (at: number, timer: Timer): void => {
    const node = cluster.nodes[at];
    if (node?.life?.timers.includes(timer) === true) cluster.input(node.id, { type: "timeout", timer });
  };
  simulation.act({ type: "heal" });
  for (const { id } of cluster.nodes) cluster.start(id);
  for (let round = 0; round < 100; round++) {
    simulation.settle();
    if (cluster.nodes.every(({ disk }) => isSettled(disk) && groupOf(disk).nodes.length === names.length)) {
      simulation.recover();
      return;
    }
    for (const at of names.keys()) fire(at, "heartbeat");
    simulation.settle();
    const leaders = cluster.nodes.filter(({ life }) => life !== null && leaderOf(life.memory) !== null);
    const [leader] = leaders.sort((x, y) => y.disk.view - x.disk.view);
    if (leader === undefined) fire(round % names.length, "silence");
    else if (groupOf(leader.disk).nodes.length < names.length) {
      simulation.request(leader.id, { type: "reconfigure", nodes: names });
    } else if (round % 10 === 9) fire(Math.floor(round / 10) % names.length, "silence");
  }
  demand(false, "progress", "the nodes do not become members in 100 rounds without faults");
}

const cluster: RunCase<ViewstampedReplication> = {
  subject,
  members: names.map((self) => {
    return { id: self, config: vrConfig({ ...SMALL, self, nodes: first.includes(self) ? first : [] }) };
  }),
  demandService: gather,
};

test("nodes that join and leave keep the properties, and deliver again once the faults end", async () => {
  await demandProperties(cluster, { ...triesIn(env, 60), lengthMax: 300 });
});

test("the runs include many epochs", async () => {
  const required = { epochs: 5, startEpoch: 2, commands: 30, newSnapshot: 0.5 };
  expect(await rareSights(cluster, required, { runs: 10, lengthMax: 1000 })).toEqual([]);
});

test("an epoch that begins before the old group has committed that loses operations", async () => {
  const early: typeof viewstampedReplication = {
    ...viewstampedReplication,
    step(config, state, input) {
      const isChange = input.type === "request" && input.request.type === "reconfigure";
      const step = viewstampedReplication.step(config, state, input);
      if (!isChange || step.state.durable === state.durable) return step;
      const commitNumber = lastIndex(step.state.durable.log);
      return { ...step, state: { ...step.state, volatile: { ...step.state.volatile, commitNumber } } };
    },
  };
  const found = await violationsWith(cluster, early, "committedIsDurable", {
    runs: 200,
    lengthMax: 300,
    isRecovered: false,
  });
  expect(found).toContain("committedIsDurable");
});
