import { fileURLToPath } from "node:url";
import { listSpecs, readManifest } from "@quorate/checker/src/catalog/catalog.ts";
import { loadSpec } from "@quorate/checker/src/catalog/load.ts";
import { setting } from "@quorate/checker/src/catalog/settings.ts";
import { prefixWarnings } from "@quorate/checker/src/cluster/prefix-warnings.ts";
import { expect, test } from "vitest";

test("the properties of each model hold within its prefix, which the gate does not test", async () => {
  for (const files of listSpecs(fileURLToPath(new URL(".", import.meta.url)))) {
    const spec = await loadSpec(files);
    for (const [name, { parameters }] of Object.entries(readManifest(files)?.models ?? {})) {
      const subject = spec.build(setting(spec, null, name, parameters).parameters);
      expect.soft(prefixWarnings(subject), `${files.name}:${name}`).toEqual([]);
    }
  }
});
