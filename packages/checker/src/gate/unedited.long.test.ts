import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Network } from "../cluster/cluster.ts";
import { runSpec } from "../run-spec.ts";
import { spec } from "../spec.ts";
import { claimByClaim } from "../testing/agreement.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { isQuicklyCleared } from "./unedited.ts";
import type { Search } from "./unedited.ts";

const networks = fc.record<Network>({
  order: fc.constantFrom("none", "fifo"),
  duplication: fc.constantFrom(0, 1),
  loss: fc.constantFrom(0, 1),
});

/** Those in which histories change, and observers may be paused. */
const clusters = networks
  .chain(randomCluster)
  .filter(({ table }) => table.observers && table.constraint === null && !table.isByzantine);

const DEPTH_MAX = 5;

test("what a quick search clears in random clusters does not break in the usual one", async () => {
  let smaller = 0;
  const agree = fc.property(clusters, async ({ subject }) => {
    for (const { options, ...claim } of claimByClaim(subject()).claims) {
      const built = spec({ about: "Random.", build: () => ({ ...claim, options: { ...options, sometimes: {} } }) });
      const counts: number[] = [];
      const search: Search = async (variant, limits) => {
        const result = await runSpec("random", variant, {}, { ...limits, isBrief: true, statesMax: 1_000 });
        counts.push(result.distinct);
        return result;
      };
      const usual = await search(built, { depthMax: DEPTH_MAX }).catch(() => null);
      if (usual === null || usual.limit === "max-states") continue;
      if (!(await isQuicklyCleared(built, DEPTH_MAX, ["outputs", "events"], search))) continue;
      expect(usual.properties.filter(({ verdict }) => verdict === "violated")).toEqual([]);
      if ((counts[1] ?? 0) < usual.distinct) smaller++;
    }
  });
  await assertUntilEnough(agree, 40, (samples) => expect(smaller).toBeGreaterThanOrEqual(15 * samples));
});
