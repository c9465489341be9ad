/** Finds specs and mutants that nothing would run. */

import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { SpecFiles } from "./catalog.ts";
import { followImports } from "./follow-imports.ts";
import { loadedFiles } from "./loaded-files.ts";
import { sourceOf } from "./resolving.ts";
import { isInstalled } from "./shipped.ts";

const SCRIPT = /(?<!\.test)\.[cm]?[jt]sx?$/;
/** At the start of a line, since one in a function or a text may never be meant to run. */
const DEFINITION = /^(?:export default|(?:export )?const [^=\n]+=) (spec|mutants|guards)\(/m;

/** A sentence for each script below `root` that has a spec or mutants, and that none of `specs` uses. Call it after these were loaded. */
export async function strayWarnings(root: string, specs: readonly SpecFiles[]): Promise<readonly string[]> {
  const used = new Set(await loadedFiles());
  // Then all specs are shipped.
  if (used.size === 0) return [];
  const own = specs.flatMap(({ specFile, mutantsFile }) => [specFile, mutantsFile]).filter(existsSync);
  for (const file of own) used.add(realpathSync(file));
  const isUnused = ({ file }: Definition): boolean => !used.has(realpathSync(file));
  const unloaded = scriptsIn(root).flatMap(definitionIn).filter(isUnused);
  if (unloaded.length === 0) return [];
  // Not each command loads all of them, and a clone has compiled some.
  await followImports(
    { entryPoints: own, outdir: "/", external: ["@quorate/*"] },
    (file) => used.add(file) && !isInstalled(file),
  );
  return unloaded
    .filter(isUnused)
    .map(({ file, isSpec }) =>
      isSpec
        ? `the gate does not run ${file}. Name it spec.ts, in a folder of its own.`
        : `no command runs the mutants in ${file}. Add them to the list of a mutants.ts beside their spec.`,
    );
}

type Definition = { readonly file: string; readonly isSpec: boolean };

function definitionIn(file: string): readonly Definition[] {
  const source = readFileSync(file, "utf8");
  const [line = "", call] = DEFINITION.exec(source) ?? [];
  // A user's own function may have such a name too.
  const isMeant = line.startsWith("export default") || source.includes("@quorate/checker");
  return call === undefined || !isMeant ? [] : [{ file, isSpec: call === "spec" }];
}

/** Without those that were compiled from a source beside them. */
function scriptsIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === "node_modules" ? [] : scriptsIn(file);
    const isCompiled = sourceOf(file) !== file && existsSync(sourceOf(file));
    return entry.isFile() && SCRIPT.test(file) && !isCompiled ? [file] : [];
  });
}
