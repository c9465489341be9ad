import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import type { Cluster, Network } from "../cluster/cluster.ts";
import { assertAgreement, claimByClaim, engineFindings, naiveFindings, Sample } from "../testing/agreement.ts";
import { assertMoreUntilEnough, assertUntilEnough } from "../testing/enough.ts";
import { randomCluster, withUnsent } from "../testing/random-cluster.ts";

const STATES_MAX = 150;
const RUNS = 16;
const BUDGETS = [0, 1, "unlimited"] as const;

const KINDS = [{ order: "none" }, { order: "none", consumes: true }, { order: "fifo" }] as const;

const networks = KINDS.flatMap((kind) =>
  BUDGETS.flatMap((duplication) => BUDGETS.map((loss): Network => ({ ...kind, duplication, loss }))),
);

/**
 * The two explorers order successors differently, so only complete levels can be compared: down to the last depth with few
 * enough states.
 */
function compare(subject: Cluster, sample: Sample): void {
  const { unclaimed, claims } = claimByClaim(subject);
  const small = engineFindings(unclaimed, { statesMax: STATES_MAX });
  const depthMax = small.distinct < STATES_MAX ? small.depth : small.depth - 1;
  sample.add(assertAgreement(unclaimed, { depthMax }), STATES_MAX);
  for (const claim of claims) {
    const naive = naiveFindings(claim, { depthMax });
    const engine = engineFindings(claim, { depthMax });
    sample.addVerdict(naive);
    if (engine.violated === naive.violated && engine.violatedAt === naive.violatedAt) continue;
    throw new Error(`the engine found ${JSON.stringify(engine)}, the naive explorer ${JSON.stringify(naive)}`);
  }
}

test("both explorers find the same with a bound on what waits for a slow disk", async () => {
  const bounded = fc.record({
    made: fc.constantFrom(...networks).chain(randomCluster),
    persistence: fc.constantFrom("asynchronous", "group-commit"),
    unwrittenMax: fc.integer({ min: 1, max: 3 }),
  });
  const agrees = fc.property(bounded, ({ made, ...disk }) => {
    const subject = made.subject();
    compare({ ...subject, options: { ...subject.options, ...disk } }, new Sample());
  });
  await fc.assert(agrees, { numRuns: RUNS });
});

test("both explorers find the same if nodes crash before their messages have left", async () => {
  const sample = new Sample();
  const agrees = fc.property(fc.constantFrom(...networks).chain(randomCluster), ({ subject }) => {
    compare(withUnsent(subject()), sample);
  });
  await assertUntilEnough(agrees, 2 * RUNS, (samples) => {
    expect(sample.verbs.get("unsend")).toBeGreaterThan(3 * samples);
  });
});

describe("the engine and the naive explorer find the same in random clusters", () => {
  const sample = new Sample();
  const agreeWith = (...some: Network[]) =>
    fc.property(fc.constantFrom(...some).chain(randomCluster), ({ subject }) => compare(subject(), sample));

  test.each(networks)(
    "with order $order, duplication $duplication, loss $loss, consumes $consumes",
    async (network) => {
      await fc.assert(agreeWith(network), { numRuns: RUNS });
    },
  );

  afterAll(async () => {
    // Skipped if only one of the tests above was run.
    if (sample.size < networks.length * RUNS) return;
    await assertMoreUntilEnough(agreeWith(...networks), networks.length * RUNS, (samples) => {
      const node = ["crash", "restart", "stop", "persist", "timeout", "request"];
      expect(new Set(sample.verbs.keys())).toEqual(
        new Set([...node, "deliver", "duplicate", "forge", "lose", "partition", "heal", "synchronise"]),
      );
      for (const [verb, subjects] of sample.verbs) expect(subjects, verb).toBeGreaterThanOrEqual(samples);
      expect(sample.brokenBy("always")).toBeGreaterThan(10 * samples);
      expect(sample.brokenBy("step")).toBeGreaterThan(5 * samples);
      expect(sample.brokenBy("quiescent")).toBeGreaterThan(5 * samples);
      expect(sample.quiescent).toBeGreaterThan(40 * samples);
      expect(sample.brokenBy("refines")).toBeGreaterThan(20 * samples);
      expect(sample.brokenBy("deadlock")).toBeGreaterThan(5 * samples);
      expect(sample.deeperThan3).toBeGreaterThan(40 * samples);
      expect(sample.reached).toBeGreaterThan(40 * samples);
      expect(sample.exhausted).toBeGreaterThan(40 * samples);
    });
  });
});
