import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { SpecFiles } from "./catalog.ts";
import { scriptIn } from "./misnamed-files.ts";
import { filesLoadedFor } from "./spec-scope.ts";

const SCRIPT = /(?<!\.test)\.[cm]?[jt]sx?$/;
const SPEC = /^export default spec\(/m;

/** The scripts below `root` that contain a spec, but are not among `specs` nor imported by one. These have to be loaded first. */
export function straySpecs(root: string, specs: readonly SpecFiles[]): readonly string[] {
  const loaded = new Set(specs.flatMap(({ specFile }) => filesLoadedFor(specFile)));
  // Then all specs are shipped.
  if (loaded.size === 0) return [];
  return otherScripts(root).filter((file) => SPEC.test(readFileSync(file, "utf8")) && !loaded.has(realpathSync(file)));
}

function otherScripts(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const { name } = entry;
    if (entry.isDirectory()) return name === "node_modules" ? [] : otherScripts(join(folder, name));
    return entry.isFile() && SCRIPT.test(name) && scriptIn([name], "spec") === null ? [join(folder, name)] : [];
  });
}
