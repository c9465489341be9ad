/**
 * Random runs of up to seven nodes, much larger than an exhaustive search can cover: messages are lost, duplicated, delayed and
 * reordered, links are cut, nodes crash, disks are slow, members and leaders change, logs are compacted. After each run the
 * faults end, and the cluster must serve its clients. `violations.long.test.ts` breaks each property.
 */

import { env } from "node:process";
import { describe, expect, test } from "vitest";
import { triesIn } from "../conformance/random-runs.ts";
import { CLUSTERS, ONE_LEARNER, THREE } from "../conformance/raft-runs.ts";
import { demandProperties, rareSights, violationsWith } from "../conformance/total-order/runs.ts";
import type { RunCase } from "../conformance/total-order/runs.ts";
import type { Protocol } from "../protocol.ts";
import { raft } from "./index.ts";
import type { Raft } from "./index.ts";

const LENGTH_MAX = 1000;

describe.each(CLUSTERS)("%s", (_name, cluster) => {
  test("keep the properties", async () => {
    await demandProperties(cluster, { ...triesIn(env, 15), lengthMax: LENGTH_MAX });
  });

  test("get somewhere", async () => {
    expect(await rareSights(cluster, REACHED, { runs: 15, lengthMax: LENGTH_MAX })).toEqual([]);
  });
});

/** Events that the runs have to include, with the required average per run: below the actual numbers, but well above zero. */
const REACHED: Readonly<Record<string, number>> = {
  leaders: 2,
  commands: 30,
  deliver: 100,
  "leaders that stepped down": 0.3,
  configurations: 2,
  "joint configurations": 0.1,
  "snapshots installed": 0.3,
  readable: 3,
  timeoutNow: 0.5,
  starts: 20,
  truncations: 0.05,
};

/** Typical mistakes with disks. */
const mistakes: readonly (readonly [string, string, RunCase<Raft>, Protocol<Raft>])[] = [
  [
    "forgets its term and vote when it restarts",
    "electionSafety",
    THREE,
    { ...raft, start: (config, durable) => raft.start(config, { ...durable, votedFor: null, term: 0 }) },
  ],
  [
    "considers entries in memory to be on disk",
    "writtenFirst",
    ONE_LEARNER,
    {
      ...raft,
      step(config, before, input) {
        const first = raft.step(config, before, input);
        if (first.state.durable === before.durable) return first;
        const second = raft.step(config, first.state, { type: "persisted", durable: first.state.durable });
        return { state: second.state, effects: [...first.effects, ...second.effects] };
      },
    },
  ],
];

test.each(mistakes)("a protocol that %s violates %s", async (_mistake, property, cluster, protocol) => {
  expect(await violationsWith(cluster, protocol, property, { runs: 200, lengthMax: LENGTH_MAX })).toContain(property);
});
