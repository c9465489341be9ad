import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Network } from "../cluster/cluster.ts";
import type { Model } from "../model/model.ts";
import { claimByClaim, engineFindings } from "../testing/agreement.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { atTimesUnsent, randomCluster } from "../testing/random-cluster.ts";
import { randomModel } from "../testing/random-model.ts";
import { compareReduced } from "../testing/reduced.ts";
import type { Comparison } from "../testing/reduced.ts";
import { compareSymmetric } from "../testing/symmetric-search.ts";
import type { SymmetryComparison } from "../testing/symmetric-search.ts";
import { symmetricModel } from "../testing/symmetric-model.ts";

const STATES_MAX = 300;

/** The last depth with few enough states. */
function depthFor(subject: Parameters<typeof engineFindings>[0]): number {
  const { distinct, depth } = engineFindings(subject, { statesMax: STATES_MAX });
  return distinct < STATES_MAX ? depth + 1 : Math.max(1, depth - 1);
}

const count = (all: readonly SymmetryComparison[], what: keyof SymmetryComparison): number =>
  all.filter((one) => one[what]).length;

const networks: readonly Network[] = [
  { order: "none", duplication: 0, loss: 0 },
  { order: "none", duplication: "unlimited", loss: 1 },
  { order: "none", duplication: 1, loss: 1 },
  { order: "fifo", duplication: 1, loss: 1 },
];

const clustersWith = (some: readonly Network[]) =>
  fc.constantFrom(...some).chain((network) => randomCluster(network, true));

test("in random clusters, a search reduced by symmetry finds what a full one does, or refuses the symmetry", async () => {
  const all: SymmetryComparison[] = [];
  const property = fc.property(clustersWith(networks), atTimesUnsent, ({ subject }, varied) => {
    const { unclaimed, claims } = claimByClaim(varied(subject()));
    const depthMax = depthFor(unclaimed);
    for (const one of [unclaimed, ...claims]) all.push(compareSymmetric(one, depthMax));
  });
  await assertUntilEnough(property, 60, (samples) => {
    expect(count(all, "isSmaller")).toBeGreaterThan(30 * samples);
    expect(count(all, "isViolated")).toBeGreaterThan(15 * samples);
    expect(count(all, "isRefused")).toBeGreaterThan(5 * samples);
  });
});

test("together with the other reductions, it has the verdicts and the shortest traces of a full search", async () => {
  const smaller: Comparison[] = [];
  const property = fc.property(clustersWith(networks.slice(0, 3)), ({ subject }) => {
    const { unclaimed, claims } = claimByClaim(subject());
    for (const claim of [{ ...unclaimed, options: { ...unclaimed.options, quiescent: {} } }, ...claims]) {
      const compared = compareReduced(claim, 1_000);
      if (compared !== null && compared.isReduced && compared.reduced < compared.full) smaller.push(compared);
    }
  });
  await assertUntilEnough(property, 75, (samples) => expect(smaller.length).toBeGreaterThan(15 * samples));
});

test.each([
  { which: "with interchangeable keys", models: symmetricModel, smaller: 30, refused: -1 },
  { which: "of all kinds", models: randomModel, smaller: -1, refused: 15 },
])("the same is true of random models $which", async ({ models, smaller, refused }) => {
  const all: SymmetryComparison[] = [];
  const claimingSymmetry = ({ kind, variables, actions, options }: Model): Model => ({
    kind,
    variables,
    actions,
    options: { ...options, symmetry: { interchangeable: [["a", "b"]] } },
  });
  const property = fc.property(models, ({ subject }) => {
    const symmetric = claimingSymmetry(subject());
    all.push(compareSymmetric(symmetric, depthFor(symmetric)));
  });
  await assertUntilEnough(property, 120, (samples) => {
    expect(count(all, "isSmaller")).toBeGreaterThan(smaller * samples);
    expect(count(all, "isRefused")).toBeGreaterThan(refused * samples);
  });
});
