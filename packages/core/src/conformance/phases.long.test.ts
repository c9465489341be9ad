/**
 * Random runs in phases of all total order protocols. Some bugs show in only one of thousands, so run more after a change of a protocol:
 * `QUORATE_RANDOM_RUNS=30000 npm run test:long -- phases -t Zab`.
 */

import { env } from "node:process";
import { expect, test } from "vitest";
import { truncateAfter } from "../log/index.ts";
import { zab } from "../zab/index.ts";
import {
  fixedLeaderCases,
  multiPaxosCases,
  paxosRoundsCases,
  raftCases,
  vrCases,
  vrLostDiskCases,
  zabCases,
} from "./phase-cases.ts";
import { triesIn } from "./random-runs.ts";
import type { Tries } from "./random-runs.ts";
import { demandInPhases } from "./total-order/phases.ts";

const protocols: readonly (readonly [string, number, (tries: Tries) => Promise<number>])[] = [
  ["Viewstamped Replication", 120, (tries) => demandInPhases(vrCases, tries)],
  ["Viewstamped Replication with lost disks", 30, (tries) => demandInPhases(vrLostDiskCases, tries)],
  ["Multi-Paxos", 80, (tries) => demandInPhases(multiPaxosCases, tries)],
  ["Zab", 80, (tries) => demandInPhases(zabCases, tries)],
  ["Raft", 30, (tries) => demandInPhases(raftCases, tries)],
  ["the fixed leader", 30, (tries) => demandInPhases(fixedLeaderCases, tries)],
  ["Paxos in rounds", 30, (tries) => demandInPhases(paxosRoundsCases, tries)],
];

test.each(protocols)("%s keeps the properties, and delivers once the faults end", async (_name, runs, demand) => {
  await demand(triesIn(env, runs));
  expect(await demand({ runs: 10, seed: 1 })).toBeGreaterThan(10);
});

test.each([201_320, 201_423, 202_069])(
  "a late answer to a probe of Raft breaks no property, with seed %i",
  async (seed) => {
    await expect(demandInPhases(raftCases, { runs: 1, seed })).resolves.toBeTypeOf("number");
  },
);

test("a node that drops committed entries is found, with the seed of that run", async () => {
  const step: typeof zab.step = (config, state, input) => {
    const { durable, volatile } = state;
    if (input.type !== "timeout" || input.timer !== "silence" || volatile.commitIndex <= durable.log.before) {
      return zab.step(config, state, input);
    }
    const next = zab.step(config, state, input);
    const log = truncateAfter(durable.log, volatile.commitIndex - 1);
    return { ...next, state: { ...next.state, durable: { ...next.state.durable, log } } };
  };
  const faulty = zabCases.map((of) => ({ ...of, subject: { ...of.subject, protocol: { ...zab, step } } }));
  await expect(demandInPhases(faulty, { runs: 20, seed: 1 })).rejects.toThrow(
    /committedStays does not hold.* Seed \d+/,
  );
});

test("a node that drops delivered commands at a restart is found", async () => {
  const start: typeof zab.start = (config, durable) => {
    return zab.start(config, { ...durable, log: truncateAfter(durable.log, durable.log.before) });
  };
  const faulty = zabCases.map((of) => {
    // Otherwise `acknowledgedStays` fails first.
    const view = { ...of.subject.view, matches: () => [] };
    return { ...of, subject: { ...of.subject, view, protocol: { ...zab, start } } };
  });
  await expect(demandInPhases(faulty, { runs: 20, seed: 1 })).rejects.toThrow(
    /deliveredStays does not hold.* Seed \d+/,
  );
});

test("a member that never catches up is found, though the others deliver", async () => {
  const faulty = vrCases.map((of) => {
    const { protocol } = of.subject;
    const step: typeof protocol.step = (config, state, input) => {
      const isDropped = config.self === "a" && input.type === "receive" && input.message.type === "newSnapshot";
      return isDropped ? { state, effects: [] } : protocol.step(config, state, input);
    };
    return { ...of, subject: { ...of.subject, protocol: { ...protocol, step } } };
  });
  await expect(demandInPhases(faulty, { runs: 20, seed: 1 })).rejects.toThrow(/progress does not hold.* Seed \d+/);
});
