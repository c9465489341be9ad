/** A property that can't fail proves nothing. So each is broken by a mutant, or by a model that expects it. */

import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Spec } from "@quorate/checker";
import { listSpecs, readManifest } from "@quorate/checker/src/catalog/catalog.ts";
import { loadMutants, loadSpec } from "@quorate/checker/src/catalog/load.ts";
import { setting } from "@quorate/checker/src/catalog/settings.ts";
import { expect, test } from "vitest";

const KINDS = ["always", "step", "nodeSteps", "quiescent", "eventually", "leadsTo", "alwaysPossible", "refines"];

/** Specs share properties. Those with the same code are one, if their names differ by numbers at most. */
function propertiesOf(spec: Spec, given: Parameters<Spec["build"]>[0]): readonly { name: string; key: string }[] {
  const { options } = spec.build(setting(spec, null, "", given).parameters);
  return KINDS.flatMap((kind) =>
    Object.entries((Reflect.get(options, kind) ?? {}) as Record<string, object>).map(([name, property]) => {
      const code: unknown = "as" in property ? property.as : property;
      return { name, key: `${name.replaceAll(/\d/g, "")} ${String(code)}` };
    }),
  );
}

test("each property of each model has a mutant or a model that breaks it", async () => {
  const claimed = new Map<string, string>();
  const broken = new Set<string>();
  for (const files of listSpecs(fileURLToPath(new URL(".", import.meta.url)))) {
    const spec = await loadSpec(files);
    const mutants = existsSync(files.mutantsFile) ? await loadMutants(files) : [];
    for (const { parameters, expect: expected } of Object.values(readManifest(files)?.models ?? {})) {
      for (const { name, key } of propertiesOf(spec, parameters)) {
        claimed.set(key, `${name} of ${files.name}`);
        if (name === expected?.property || mutants.some(({ property }) => property === name)) broken.add(key);
      }
    }
  }
  expect(claimed.size).toBeGreaterThan(100);
  expect([...claimed].filter(([key]) => !broken.has(key)).map(([, title]) => title)).toEqual([]);
});
