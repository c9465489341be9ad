import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { loadedFiles } from "./loaded-files.ts";
import { scriptIn } from "./misnamed-files.ts";

const SCRIPT = /(?<!\.test)\.[cm]?[jt]sx?$/;
const SPEC = /^export default spec\(/m;

/** The scripts below `root` that contain a spec, and were not loaded. */
export async function straySpecs(root: string): Promise<readonly string[]> {
  const loaded = new Set(await loadedFiles());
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
