/**
 * What must happen in the models here does not depend on a delivered message that arrives once more. The checker's own second
 * search is too short to show that for the larger ones.
 */

import { fileURLToPath } from "node:url";
import { run } from "@quorate/checker";
import type { Cluster } from "@quorate/checker";
import { listSpecs, readManifest } from "@quorate/checker/src/catalog/catalog.ts";
import { loadSpec } from "@quorate/checker/src/catalog/load.ts";
import { gateSettings } from "@quorate/checker/src/catalog/settings.ts";
import { networkOf } from "@quorate/checker/src/cluster/cluster.ts";
import { expect, test } from "vitest";

/** Where messages are repeated and never lost, equal ones pile up without end. Runs with more in flight are not judged. */
const MESSAGES_MAX = 5;

function keepsMessages({ options }: Cluster): boolean {
  const { quiescent, eventually, leadsTo, alwaysPossible, deadlock, network } = options;
  const claims = Object.keys({ ...quiescent, ...eventually, ...leadsTo, ...alwaysPossible });
  return (claims.length > 0 || deadlock === "forbidden") && network?.order !== "fifo" && network?.consumes !== true;
}

const models: { readonly title: string; readonly subject: Cluster }[] = [];
for (const files of listSpecs(fileURLToPath(new URL(".", import.meta.url)))) {
  const spec = await loadSpec(files);
  for (const { model, parameters, expect: due } of gateSettings(spec, readManifest(files), files.name)) {
    const subject = spec.build(parameters);
    if (due?.verdict === "holds" && subject.kind === "cluster" && keepsMessages(subject)) {
      models.push({ title: `${files.name}:${model}`, subject });
    }
  }
}

test("there are such models", () => {
  expect(models.map(({ title }) => title)).toContain("paxos/single-decree:retry");
});

test.each(models)("$title", async ({ subject: { options } }) => {
  const { duplication, loss } = networkOf(options);
  const bound: Partial<Cluster["options"]> =
    duplication === "unlimited" && loss !== "unlimited" ? { constraint: (s) => s.messages.length <= MESSAGES_MAX } : {};
  const network = { ...options.network, consumes: true };
  const { verdict, failure } = await run({ kind: "cluster", options: { ...options, ...bound, network } });
  expect({ verdict, failure }).toEqual({ verdict: "holds", failure: null });
});
