/** Searches that share the work find the same as one search, in whatever order their steps happen. */

import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import type { Cluster, Network } from "../cluster/cluster.ts";
import type { Model } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { claimByClaim, naiveFindings } from "../testing/agreement.ts";
import { assertMoreUntilEnough, assertUntilEnough } from "../testing/enough.ts";
import { CUT, exploreInTurns, firstFinder, sum } from "../testing/in-turns.ts";
import type { Schedule } from "../testing/in-turns.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { randomModel } from "../testing/random-model.ts";
import { Explorer } from "./explorer.ts";

const STATES_MAX = 200;

const schedules: fc.Arbitrary<Schedule> = fc.record({
  parts: fc.integer({ min: 2, max: 4 }),
  levelsAlone: fc.integer({ min: 1, max: 4 }),
  next: fc.array(fc.nat(), { minLength: 1, maxLength: 40, size: "max" }),
});

/** Throws unless the searches find the same as the naive explorer. */
function assertSame(subject: Cluster | Model, depthMax: number, schedule: Schedule): boolean {
  const naive = naiveFindings(subject, { depthMax });
  const searches = exploreInTurns(subject, schedule, { depthMax });
  const finder = firstFinder(searches);
  const broken = finder?.ending?.type === "violated" ? finder.ending : null;
  expect(broken !== null).toBe(naive.violated !== null);
  if (broken === null) {
    expect({
      distinct: sum(searches, ({ distinct }) => distinct),
      generated: sum(searches, ({ generated }) => generated),
      depth: Math.max(...searches.map(({ depth }) => depth)),
      taken: sum(searches, ({ actionCounts }) => actionCounts.reduce((total, { taken }) => total + taken, 0)),
      reached: [...new Set(searches.flatMap(({ reached }) => [...reached.keys()]))].sort(),
    }).toEqual({
      distinct: naive.distinct,
      generated: naive.generated,
      depth: naive.depth,
      taken: Object.values(naive.actions).reduce((total, taken) => total + taken, 0),
      reached: [...naive.reached].sort(),
    });
  } else {
    // Several properties may break in one level. The trace is the shortest for the one that is found.
    const alone = broken.name === naive.violated ? naive : naiveFindings(only(subject, broken.name), { depthMax });
    expect([finder?.depth, broken.name, broken.path.length]).toEqual([naive.depth, alone.violated, alone.violatedAt]);
  }
  return searches.length > 1;
}

/** The subject with only one of its claims. */
function only(subject: Cluster | Model, name: string): Cluster | Model {
  const claims = ["always", "step", "quiescent", "refines"].map((kind) => [
    kind,
    Object.fromEntries(Object.entries(Reflect.get(subject.options, kind) ?? {}).filter(([other]) => other === name)),
  ]);
  const deadlock = name === "deadlock" ? "forbidden" : "allowed";
  return { ...subject, options: { ...subject.options, ...Object.fromEntries(claims), deadlock } };
}

/** The last depth with few enough states. */
function depthOf(subject: Cluster | Model): number {
  const explorer = new Explorer(systemOf(subject), { statesMax: STATES_MAX });
  while (!explorer.done) explorer.advance(100);
  return explorer.distinct < STATES_MAX ? explorer.depth : explorer.depth - 1;
}

describe("several searches of random clusters", () => {
  let [clusters, divided] = [0, 0];
  const RUNS = 12;
  const BUDGETS = [0, 1] as const;
  const networks = (["none", "fifo"] as const).flatMap((order) =>
    BUDGETS.flatMap((duplication) => BUDGETS.map((loss): Network => ({ order, duplication, loss }))),
  );
  const agreeWith = (...some: Network[]) =>
    fc.property(fc.constantFrom(...some).chain(randomCluster), schedules, ({ subject }, schedule) => {
      const { unclaimed, claims } = claimByClaim(subject());
      const depthMax = depthOf(unclaimed);
      clusters++;
      for (const one of [unclaimed, ...claims]) if (assertSame(one, depthMax, schedule)) divided++;
    });

  test.each(networks)("with order $order, duplication $duplication, loss $loss", async (network) => {
    await fc.assert(agreeWith(network), { numRuns: RUNS });
  });

  afterAll(async () => {
    // Skipped if only one of the tests above was run.
    if (clusters < networks.length * RUNS) return;
    await assertMoreUntilEnough(agreeWith(...networks), networks.length * RUNS, (samples) => {
      expect(divided).toBeGreaterThan(50 * samples);
    });
  });
});

test("several searches of random models", async () => {
  let divided = 0;
  const property = fc.property(randomModel, schedules, ({ subject }, schedule) => {
    const depthMax = Math.max(1, depthOf(subject()));
    if (assertSame(subject(), depthMax, schedule)) divided++;
  });
  await assertUntilEnough(property, 80, (samples) => expect(divided).toBeGreaterThan(15 * samples));
});

test("several searches of random models report the violation and the trace of one search", async () => {
  let broken = 0;
  const property = fc.property(randomModel, schedules, ({ subject }, { next, ...schedule }) => {
    const limits = { depthMax: Math.max(1, depthOf(subject())) };
    const one = new Explorer(systemOf(subject()), limits);
    while (!one.done) one.advance(100);
    if (one.ending?.type !== "violated") return;
    const uncut = next.map((choice) => (choice % CUT === 0 ? choice + 1 : choice));
    const searches = exploreInTurns(subject(), { ...schedule, levelsAlone: 1, next: uncut }, limits);
    expect(firstFinder(searches)?.ending).toEqual(one.ending);
    if (searches.length > 1) broken++;
  });
  await assertUntilEnough(property, 200, (samples) => expect(broken).toBeGreaterThan(5 * samples));
});
