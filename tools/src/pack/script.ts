/**
 * Makes scripts of many modules: of the command `quorate`, since loading hundreds of them takes as long as the rest of a start, and
 * of the checker's engine, which long runs load a second time.
 */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { bundleEngine, bundleScript } from "../../bundle.mjs";
import { licencesOf } from "./licences.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

/**
 * Packages that each start loads. Their 200 modules would take a fifth of it. npm installs all others, with its own updates of
 * them.
 */
const INCLUDED: readonly string[] = [
  "@opentelemetry/api",
  "commander",
  "picocolors",
  "pino",
  "prom-client",
  "protobufjs",
  "zod",
];

/**
 * Replaces the compiled modules of the command by the script.
 *
 * @param folder the package with the compiled modules in `dist`
 * @param dependencies the names of the packages that it needs
 */
export async function compileCommand(folder: string, dependencies: readonly string[]): Promise<void> {
  const commands = join(folder, "dist/cli");
  rmSync(commands, { recursive: true });
  const { inputs } = await bundleScript({
    sources: [join(folder, "src/cli/main.ts")],
    base: join(folder, "src"),
    folder: join(folder, "dist"),
    external: installed(dependencies).filter((name) => !INCLUDED.includes(name)),
  });
  writeFileSync(join(commands, "main.cjs.LICENSE.txt"), licencesOf(Object.keys(inputs), ROOT, "main.cjs"));
}

/** Adds the checker's engine as a script, see `packages/checker/src/workers/fresh-engine.ts`. The parameters are as above. */
export async function compileEngine(folder: string, dependencies: readonly string[]): Promise<void> {
  await bundleEngine({
    sources: [join(folder, "src/run.ts")],
    base: join(folder, "src"),
    folder: join(folder, "dist"),
    external: installed(dependencies),
  });
}

/** The packages that npm installs from its registry. */
function installed(dependencies: readonly string[]): readonly string[] {
  return dependencies.filter((name) => !name.startsWith("@quorate/"));
}

/** The packed package's manifest with the place of the script. */
export function withCommand(manifest: object): object {
  return { ...manifest, imports: { "#main": "./dist/cli/main.cjs" } };
}
