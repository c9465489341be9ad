/** Searches that share the work find the same as one search, in whatever order their steps happen. */

import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import type { Cluster, Network } from "../cluster/cluster.ts";
import type { Model } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { claimByClaim, naiveFindings } from "../testing/agreement.ts";
import { assertMoreUntilEnough, assertUntilEnough } from "../testing/enough.ts";
import { exploreInTurns, sum } from "../testing/in-turns.ts";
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
  const broken = searches.flatMap(({ ending }) => (ending?.type === "violated" ? [ending] : []));
  const found = {
    violated: broken.length > 0,
    violatedAt: broken[0]?.path.length ?? null,
    ...(broken.length > 0
      ? {}
      : {
          distinct: sum(searches, ({ distinct }) => distinct),
          generated: sum(searches, ({ generated }) => generated),
          depth: Math.max(...searches.map(({ depth }) => depth)),
          taken: sum(searches, ({ actionCounts }) => actionCounts.reduce((total, { taken }) => total + taken, 0)),
          reached: [...new Set(searches.flatMap(({ reached }) => [...reached.keys()]))].sort(),
        }),
  };
  const expected = {
    violated: naive.violated !== null,
    violatedAt: naive.violatedAt,
    ...(naive.violated !== null
      ? {}
      : {
          distinct: naive.distinct,
          generated: naive.generated,
          depth: naive.depth,
          taken: Object.values(naive.actions).reduce((total, taken) => total + taken, 0),
          reached: [...naive.reached].sort(),
        }),
  };
  if (JSON.stringify(found) !== JSON.stringify(expected)) {
    throw new Error(`divided, ${JSON.stringify(found)}; the naive explorer found ${JSON.stringify(expected)}`);
  }
  return searches.length > 1;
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

  test.each(networks)("with order $order, duplication $duplication, loss $loss", (network) => {
    fc.assert(agreeWith(network), { numRuns: RUNS });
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
