/** The models that prove something, and their searches. */

import { fileURLToPath } from "node:url";
import { run } from "@quorate/checker";
import { listSpecs, readManifest } from "@quorate/checker/src/catalog/catalog.ts";
import { loadSpec } from "@quorate/checker/src/catalog/load.ts";
import { modelSetting } from "@quorate/checker/src/catalog/settings.ts";

const SPECS = fileURLToPath(new URL("../../../specs", import.meta.url));

export interface Model {
  readonly title: string;
  /** Infinity if only a reduced search has ended. */
  readonly states: number;
  /** @returns whether it holds */
  search(): Promise<boolean>;
}

/** The models of all manifests that are expected to hold, in the gate or not. Those of other checkers run no code of core. */
export function provingModels(): readonly Model[] {
  const specs = listSpecs(SPECS).filter(({ name }) => !name.startsWith("reference/"));
  return specs.flatMap((files) => {
    const manifest = readManifest(files);
    const holding = Object.entries(manifest?.models ?? {}).filter(([, { expect }]) => expect?.verdict === "holds");
    return holding.map(([name, { expect }]) => ({
      title: `${files.name}:${name}`,
      states: expect?.distinct ?? Infinity,
      async search() {
        const spec = await loadSpec(files);
        const { parameters } = modelSetting(spec, manifest, files.name, name);
        // Not reduced: a reduction also tries steps that no run takes.
        const { verdict } = await run(spec.build(parameters), { checksPurity: false, isBrief: true });
        return verdict === "holds";
      },
    }));
  });
}
