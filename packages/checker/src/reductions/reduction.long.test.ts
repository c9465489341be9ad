import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import type { Plain, Signature } from "@quorate/core";
import type { ClusterState, Network } from "../cluster/cluster.ts";
import { claimByClaim } from "../testing/agreement.ts";
import { assertMoreUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { compareReduced } from "../testing/reduced.ts";
import type { Comparison } from "../testing/reduced.ts";

type Histories = { readonly [name: string]: Plain };

const STATES_MAX = 1_000;
const RUNS = 40;
const BUDGETS = [0, 1, "unlimited"] as const;

const networks = BUDGETS.flatMap((duplication) =>
  BUDGETS.map((loss): Network => ({ order: "none", duplication, loss })),
);

describe("a reduced search of random clusters has the verdicts and the shortest traces of the full one", () => {
  const all: Comparison[] = [];

  const agreeWith = (...some: Network[]) =>
    fc.property(fc.constantFrom(...some).chain(randomCluster), ({ subject }) => {
      const { unclaimed, claims } = claimByClaim(subject());
      for (const claim of [{ ...unclaimed, options: { ...unclaimed.options, quiescent: {} } }, ...claims]) {
        const compared = compareReduced(claim, STATES_MAX);
        if (compared !== null) all.push(compared);
      }
    });

  test.each(networks)("with duplication $duplication, loss $loss", async (network) => {
    await fc.assert(agreeWith(network), { numRuns: RUNS });
  });

  test("where local states may count as one", async () => {
    const compared: Comparison[] = [];
    const plain = randomCluster({ order: "none", duplication: 0, loss: 0 });
    await fc.assert(
      fc.property(plain, fc.nat({ max: 2 }), ({ subject }, n) => {
        const { options, ...rest } = claimByClaim(subject()).unclaimed;
        // A constraint or a property that reads nodes could tell them apart, and so could names.
        fc.pre(options.constraint === undefined);
        const quiet = ({ history }: ClusterState<Signature, Histories>): boolean =>
          !JSON.stringify(history["outputs"]).includes(`"n":${n}`);
        const claim = { persistence: "synchronous", quiescent: {}, sometimes: {}, always: { quiet } } as const;
        const result = compareReduced({ ...rest, options: { ...options, ...claim } }, STATES_MAX, false);
        if (result !== null) compared.push(result);
      }),
      // Few random clusters have such local states. These have.
      { numRuns: 3 * RUNS, seed: 1 },
    );
    expect(compared.filter(({ on }) => on.includes("equivalent local states")).length).toBeGreaterThan(5);
  });

  afterAll(async () => {
    // Skipped if only one of the tests above was run.
    if (all.length < networks.length * RUNS) return;
    await assertMoreUntilEnough(agreeWith(...networks), networks.length * RUNS, (samples) => {
      const smaller = all.filter(({ full, reduced, isReduced }) => isReduced && reduced < full);
      expect(smaller.length).toBeGreaterThan(40 * samples);
      expect(smaller.filter(({ verdict }) => verdict.violated !== null).length).toBeGreaterThan(5 * samples);
      expect(smaller.filter(({ on }) => on.includes("immediate restarts")).length).toBeGreaterThanOrEqual(samples);
      expect(smaller.filter(({ on }) => on.includes("covered states")).length).toBeGreaterThan(20 * samples);
    });
  });
});
