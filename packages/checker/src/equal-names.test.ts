/** A property of `step` and one of `nodeSteps` may have the same name. They are still two properties. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { findAllViolations } from "./all-violations.ts";
import { cluster } from "./cluster/cluster.ts";
import { claimOf } from "./diagram/claim.ts";
import type { SearchView } from "./explore/messages.ts";
import { search } from "./explore/search.ts";
import { Walk } from "./explore/walk.ts";
import { keyOf } from "./properties.ts";
import { run } from "./run.ts";
import type { PropertyResult, RunResult } from "./run.ts";
import { simulate } from "./simulation/simulate.ts";
import { spec } from "./spec.ts";
import type { Spec } from "./spec.ts";
import { systemOf } from "./subject.ts";

type Counter = Signature & { durable: { n: number }; volatile: null; timer: "tick" };

const effects = [{ type: "setTimer", timer: "tick" }] as const;
const protocol: Protocol<Counter> = {
  name: "counter",
  initial: () => ({ n: 0 }),
  start: (_, durable) => ({ state: { durable, volatile: null }, effects }),
  step: (_, state, input) =>
    input.type === "timeout" && state.durable.n < 4
      ? { state: { durable: { n: state.durable.n + 1 }, volatile: null }, effects }
      : { state, effects: [] },
};
const ada = nodeId("ada");

/** Counts to 4. Each property breaks at its limit. */
function twins(stepLimit: number, nodeLimit: number): Spec {
  return spec({
    about: "A counter with two properties of one name.",
    build: () =>
      cluster<Counter, Record<never, never>>({
        nodes: { [ada]: { protocol, config: null } },
        step: { low: (_, after) => after.node(ada).disk.n < stepLimit },
        nodeSteps: { low: (_, after) => after.disk.n < nodeLimit },
      }),
  });
}

function continued(whole: Spec): Promise<RunResult> {
  return findAllViolations(whole, (given) => run(given.build({})));
}

/** By key: the length of the trace if the property is violated, or else its verdict. */
function verdictsOf({ properties }: { readonly properties: readonly PropertyResult[] }): unknown {
  return Object.fromEntries(properties.map((of) => [keyOf(of), of.trace?.length ?? of.verdict]));
}

test.each([
  [2, 4, 3, 5],
  [4, 2, 5, 3],
  [2, 9, 3, "holds"],
  [9, 2, "holds", 3],
])("a search that continues judges both, with the limits %d and %d", async (stepLimit, nodeLimit, step, nodeStep) => {
  expect(verdictsOf(await continued(twins(stepLimit, nodeLimit)))).toEqual({
    "step low": step,
    "nodeSteps low": nodeStep,
  });
});

test("a picture shows the code of the one that broke", async () => {
  const whole = twins(2, 4);
  const { properties } = await continued(whole);
  const claims = await Promise.all(properties.map((property) => claimOf(whole.build({}), property)));
  expect(claims.map(({ code }) => /\w+Limit/.exec(code ?? "")?.[0])).toEqual(["stepLimit", "nodeLimit"]);
});

test.each([
  [2, 9, 3, "unknown"],
  [9, 2, "unknown", 3],
])(
  "a simulation blames only the one that broke, with the limits %d and %d",
  async (stepLimit, nodeLimit, step, nodeStep) => {
    const result = await simulate(twins(stepLimit, nodeLimit).build({}), { runsMax: 1 });
    expect(verdictsOf(result)).toEqual({ "step low": step, "nodeSteps low": nodeStep });
  },
);

test("the explorer's page can match each with its own finding", async () => {
  const whole = twins(9, 2);
  const views: SearchView[] = [];
  const limits = { statesMax: 100, millisecondsMax: Infinity };
  await search({ title: "twins", spec: whole, parameters: {} }, limits, (view) => views.push(view));
  const findings = views.at(-1)?.findings ?? [];
  const { state } = new Walk(systemOf(whole.build({})), true).place({ steps: findings[0]?.steps ?? [], at: null });
  expect(
    state?.standings.map(({ isOfNode, mark }) => [mark, findings.find((of) => of.isOfNode === isOfNode)?.verdict]),
  ).toEqual([
    ["good", "holds"],
    ["bad", "violated"],
  ]);
});
