import fc from "fast-check";
import { expect, test } from "vitest";
import type { Network } from "../cluster/cluster.ts";
import { runSpec } from "../run-spec.ts";
import type { RunResult } from "../run.ts";
import { spec } from "../spec.ts";
import type { Spec } from "../spec.ts";
import { claimByClaim } from "../testing/agreement.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { searchUnedited } from "./unedited.ts";

const networks = fc.record<Network>({
  order: fc.constantFrom("none", "fifo"),
  duplication: fc.constantFrom(0, 1),
  loss: fc.constantFrom(0, 1),
});

const search = (subject: Spec): Promise<RunResult> => runSpec("random", subject, {}, { depthMax: 5, statesMax: 1_000 });
const verdictsOf = (result: RunResult | null) =>
  result?.properties.map(({ name, verdict, trace }) => [
    name,
    verdict === "violated" || verdict === "reached" ? trace?.length : null,
  ]);

test("with paused observers, the properties of random clusters break after as many steps as with all", async () => {
  let smaller = 0;
  const agree = fc.asyncProperty(networks.chain(randomCluster), async ({ subject }) => {
    for (const { options, ...claim } of claimByClaim(subject()).claims) {
      const built = spec({ about: "Random.", build: () => ({ ...claim, options: { ...options, sometimes: {} } }) });
      const whole = await search(built).catch(() => null);
      if (whole === null || whole.limit === "max-states") continue;
      const paused = await searchUnedited(built, { unreadHistories: ["outputs", "events"] }, search);
      expect(verdictsOf(paused)).toEqual(verdictsOf(whole));
      if ((paused?.distinct ?? 0) < whole.distinct) smaller++;
    }
  });
  await assertUntilEnough(agree, 40, (samples) => expect(smaller).toBeGreaterThanOrEqual(3 * samples));
});
