/** Random runs in which the members change again and again, besides all other faults. */

import { env } from "node:process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { RunCase } from "../conformance/total-order/runs.ts";
import type { Simulation } from "../conformance/total-order/simulation.ts";
import { demand } from "../conformance/total-order/subject.ts";
import type { OrderSubject } from "../conformance/total-order/subject.ts";
import { zabOrder } from "../conformance/zab-order.ts";
import { nodeId } from "../protocol.ts";
import { isSame } from "../plain/same.ts";
import { configurationOf, isChanging, leaderOf, zab, zabConfig } from "./index.ts";
import type { Timer, Zab, ZabState } from "./index.ts";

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

const subject: OrderSubject<Zab> = {
  ...zabOrder,
  ownRequests: (nodes) => [
    ...zabOrder.ownRequests(nodes),
    {
      arbitrary: fc
        .tuple(fc.subarray([...nodes], { minLength: 1 }), fc.subarray([...nodes]))
        .map(([voters, others]) => {
          return { type: "reconfigure", voters, observers: others.filter((node) => !voters.includes(node)) } as const;
        }),
      weight: 6,
    },
  ],
  watch: (nodes, protocol) => ({
    ...zabOrder.watch(nodes, protocol),
    onStep(config, before, _input, { state }) {
      if (state.durable.log === before.durable.log) return;
      const { configurations } = zab.start(config, state.durable).state.volatile;
      const areLogged = isSame(configurations, state.volatile.configurations);
      demand(areLogged, "configurationsAreLogged", "a node uses other configurations than those in its history");
    },
    sightsIn(before, { state }) {
      const isCommitted = leaderOf(before) !== null && isChanging(before) && !isChanging(state);
      return isCommitted ? ["changes"] : [];
    },
  }),
};

/** Once the faults end, all nodes become voters. Then they have to deliver the same. */
function gather(simulation: Simulation<Zab>): void {
  const { cluster } = simulation;
  const fire = (at: number, timer: Timer): void => {
    const node = cluster.nodes[at];
    if (node?.life?.timers.includes(timer) === true) cluster.input(node.id, { type: "timeout", timer });
  };
  const votersAt = ({ config, memory }: { readonly config: Zab["config"]; readonly memory: ZabState }) => {
    const { voters, oldVoters } = configurationOf(config, memory);
    return oldVoters.length === 0 && !isChanging(memory) ? voters : [];
  };
  simulation.act({ type: "heal" });
  for (const { id } of cluster.nodes) cluster.start(id);
  for (let round = 0; round < 100; round++) {
    simulation.settle();
    const lives = cluster.nodes.flatMap(({ id, config, life }) => (life === null ? [] : [{ id, config, ...life }]));
    if (lives.every((life) => votersAt(life).length === names.length)) {
      simulation.recover();
      return;
    }
    for (const at of names.keys()) fire(at, "heartbeat");
    if (round % 10 === 9) for (const at of names.keys()) fire(at, "transfer");
    simulation.settle();
    const leaders = cluster.nodes.filter(({ life }) => life !== null && leaderOf(life.memory) !== null);
    const [leader] = leaders.sort((x, y) => y.disk.acceptedEpoch - x.disk.acceptedEpoch);
    if (leader === undefined) {
      fire(round % names.length, "silence");
    } else {
      const life = lives.find(({ id }) => id === leader.id);
      const voters = life === undefined ? [] : votersAt(life);
      const observers = names.filter((node) => !voters.includes(node));
      simulation.request(leader.id, { type: "reconfigure", voters: names, observers: [] });
      // New voters have to be in sync before, so they are observers first.
      simulation.request(leader.id, { type: "reconfigure", voters, observers });
      // A node may follow one that never led, and hears nothing.
      if (round % 10 === 9) fire(Math.floor(round / 10) % names.length, "silence");
    }
  }
  demand(false, "progress", "the nodes do not become voters in 100 rounds without faults");
}

const cluster: RunCase<Zab> = {
  subject,
  members: names.map((self) => {
    return { id: self, config: zabConfig({ ...SMALL, self, nodes: first.includes(self) ? first : [] }) };
  }),
  demandService: gather,
};

test("nodes that join and leave keep the properties, and deliver again once the faults end", async () => {
  await demandProperties(cluster, { ...triesIn(env, 60), lengthMax: 300 });
});

test("the runs include many changes, and leaders that lose their votes", async () => {
  const required = { changes: 1, takeOver: 0.5, commands: 30, snap: 0.5 };
  expect(await rareSights(cluster, required, { runs: 16, lengthMax: 1000 })).toEqual([]);
});

test("a node that uses a configuration after it was deleted is found", async () => {
  const late: typeof zab = {
    ...zab,
    step(config, before, input) {
      const { state, effects } = zab.step(config, before, input);
      const { configurations } = before.volatile;
      if (state.volatile.configurations.length >= configurations.length) return { state, effects };
      return { state: { ...state, volatile: { ...state.volatile, configurations } }, effects };
    },
  };
  const options = { runs: 100, lengthMax: 400, isRecovered: false };
  expect(await violationsWith(cluster, late, "configurationsAreLogged", options)).toContain("configurationsAreLogged");
});
