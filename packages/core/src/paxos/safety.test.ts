/** Random runs of whole clusters, much larger than an exhaustive search can cover. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { demandSafety as demandConsensusSafety } from "../conformance/consensus/runs.ts";
import { arbitraryAction, arbitrarySchedule, Cluster, perform } from "../conformance/index.ts";
import type { Action, Calls, Member } from "../conformance/index.ts";
import { paxosMembers } from "../conformance/paxos.ts";
import { Acceptances, demandOfPaxos } from "../conformance/paxos-properties.ts";
import { untilFailure } from "../conformance/random-runs.ts";
import type { Protocol } from "../protocol.ts";
import type { QuorumSystem } from "../quorum/quorum.ts";
import { paxos } from "./index.ts";
import type { Paxos, PaxosEffect, PaxosInput, Propose } from "./index.ts";

const NAMES = ["a", "b", "c", "d", "e"];
const MAJORITIES = paxosMembers(NAMES);
const FLEXIBLE = paxosMembers(NAMES, {
  phase1: { type: "threshold", size: 4 },
  phase2: { type: "threshold", size: 2 },
});

const requests: fc.Arbitrary<Propose> = fc.record({
  type: fc.constant("propose" as const),
  value: fc.constantFrom("u", "v", "w", "x", "y", "z"),
});
const schedules = arbitrarySchedule(arbitraryAction<Paxos>(requests), 400);

/** Paxos, with the properties of single steps checked in each. */
function watched(protocol: Protocol<Paxos>): Calls<Paxos> {
  const acceptances = new Acceptances();
  return {
    ...protocol,
    step(config, state, input, timers) {
      const step = protocol.step(config, state, input);
      demandOfPaxos(config, state, input, step, timers);
      acceptances.step(config, step);
      return step;
    },
  };
}

function run(protocol: Calls<Paxos>, members: readonly Member<Paxos>[], schedule: readonly Action<Paxos>[]) {
  const cluster = new Cluster(protocol, members);
  for (const action of schedule) perform(cluster, action);
  return cluster;
}

/** Checks the properties of consensus on all decisions so far. */
function demandSafety({ outputs }: Cluster<Paxos>, schedule: readonly Action<Paxos>[]): void {
  demandConsensusSafety(
    outputs,
    schedule.flatMap((action) => (action.type === "request" ? [action.request.value] : [])),
  );
}

function hasDecided({ nodes }: Cluster<Paxos>, id: string): boolean {
  return nodes.some((node) => node.id === id && node.life?.memory.volatile.learner.phase === "decided");
}

/** The maximal number of retries by a single proposer: one to learn the highest ballot, one above it, and one in reserve. */
const RETRIES_MAX = 3;

/**
 * From now on every message arrives, every node runs, and only one proposer at a time retries: the condition for progress in
 * "Paxos Made Simple", section 2.4. Nodes that missed the decision propose in turn, and so learn it.
 *
 * @throws Error if a node does not decide
 */
function demandProgress(cluster: Cluster<Paxos>, value: string): void {
  cluster.settle();
  for (const { id } of cluster.nodes) {
    cluster.input(id, { type: "request", request: { type: "propose", value } });
    cluster.settle();
    for (let retries = 0; !hasDecided(cluster, id); retries++) {
      if (retries === RETRIES_MAX) throw new Error(`${id} does not decide`);
      cluster.input(id, { type: "timeout", timer: "retry" });
      cluster.settle();
    }
  }
}

describe.each([
  ["majorities of five", MAJORITIES],
  ["quorums of four and of two, of five", FLEXIBLE],
])("with %s, under loss, duplication, reordering, crashes and lagging disks", (_quorums, members) => {
  test("agreement, validity and integrity hold", async () => {
    const property = fc.property(schedules, (schedule) => demandSafety(run(paxos, members, schedule), schedule));
    await fc.assert(property, { numRuns: 1_000 });
  });

  test("each step is right, and every node decides once the faults end and one proposer at a time retries", async () => {
    const property = fc.property(schedules, fc.constantFrom("u", "late"), (schedule, value) => {
      const cluster = run(watched(paxos), members, schedule);
      demandProgress(cluster, value);
      demandSafety(cluster, [...schedule, { type: "request", which: 0, request: { type: "propose", value } }]);
    });
    await fc.assert(property, { numRuns: 500 });
  });
});

describe("the runs are meaningful", () => {
  test("many decide before the faults end, each value in some run, and some nodes learn it in several lives", async () => {
    const sample = await fc.sample(schedules, { seed: 1998, numRuns: 200 });
    const outputs = sample.map((schedule) => run(paxos, MAJORITIES, schedule).outputs);
    expect(outputs.filter(({ length }) => length > 0).length).toBeGreaterThan(80);
    expect(new Set(outputs.flatMap(([first]) => (first === undefined ? [] : [first.output.value]))).size).toBe(6);
    expect(outputs.some((run) => new Set(run.map(({ node }) => node)).size < run.length)).toBe(true);
  });

  /** These quorums are refused by `paxosConfig`. */
  const tooSmall: QuorumSystem = { phase1: { type: "threshold", size: 2 }, phase2: { type: "threshold", size: 3 } };
  const parted = MAJORITIES.map(({ id, config }) => ({ id, config: { ...config, quorums: tooSmall } }));

  const faulty: readonly (readonly [string, Protocol<Paxos>, readonly Member<Paxos>[]])[] = [
    [
      "loses its promises and accepted proposals",
      { ...paxos, start: (config) => paxos.start(config, paxos.initial(config)) },
      MAJORITIES,
    ],
    [
      "uses a ballot again after a restart",
      { ...paxos, start: (config, durable) => paxos.start(config, { ...durable, lastTried: null }) },
      paxosMembers(["a", "b", "c"]),
    ],
    [
      "does not wait for the disk",
      {
        ...paxos,
        step(config, before, input) {
          const { state, effects } = paxos.step(config, before, input);
          return {
            state,
            effects: effects.map((effect) => (effect.type === "send" ? { ...effect, after: "now" } : effect)),
          };
        },
      },
      MAJORITIES,
    ],
    ["has quorums that need not intersect", paxos, parted],
  ];

  test.each(faulty)("a protocol that %s fails", async (_fault, protocol, members) => {
    const property = fc.property(schedules, (schedule) => demandSafety(run(protocol, members, schedule), schedule));
    const found = await untilFailure(property, { seed: 1998, numRuns: 20_000 });
    expect(String(found.errorInstance)).toContain("agreement does not hold");
  });

  /** Paxos without the effects for which `isLost` is true. */
  function lacking(isLost: (effect: PaxosEffect, input: PaxosInput) => boolean): Protocol<Paxos> {
    return {
      ...paxos,
      step(config, before, input) {
        const { state, effects } = paxos.step(config, before, input);
        return { state, effects: effects.filter((effect) => !isLost(effect, input)) };
      },
    };
  }

  const isOf = (effect: PaxosEffect, ...types: readonly string[]) =>
    effect.type === "send" && types.includes(effect.message.type);

  const stepFaults: readonly (readonly [property: string, Protocol<Paxos>])[] = [
    ["prepareAnswered", lacking((effect) => isOf(effect, "promise"))],
    ["acceptAnswered", lacking((effect) => isOf(effect, "accepted"))],
    ["askedAgain", lacking((effect, { type }) => type === "timeout" && isOf(effect, "prepare", "accept"))],
    [
      "decidedIsChosen",
      {
        ...paxos,
        step(config, before, input) {
          const hasty = { ...config.quorums, phase2: { type: "threshold", size: 2 } } as const;
          return paxos.step({ ...config, quorums: hasty }, before, input);
        },
      },
    ],
    ["retryRuns", lacking(({ type }) => type === "clearTimer")],
    [
      "rejectedForCause",
      {
        ...paxos,
        step(config, before, input) {
          const isRejected = input.type === "receive" && input.message.type === "rejected";
          return isRejected ? { state: before, effects: [] } : paxos.step(config, before, input);
        },
      },
    ],
  ];

  test.each(stepFaults)("a violation of %s is found", async (name, protocol) => {
    const property = fc.property(schedules, (schedule) => {
      run(watched(protocol), MAJORITIES, schedule);
    });
    const found = await untilFailure(property, { seed: 1998, numRuns: 200 });
    expect(String(found.errorInstance)).toContain(`${name} does not hold`);
  });
});
