import type { BuildOptions, Plugin } from "esbuild";
import { esbuild } from "../esbuild.ts";
import { FINDING } from "../mutants/compile.ts";
import { AS_IN_NODE } from "./resolving.ts";

/**
 * Calls `visit` for each file that imports lead to, as Node would find it. A file's own imports are followed if that returns true.
 *
 * @param beginning the files to begin with, and further options of esbuild
 * @returns false if an import leads nowhere, or a file has a syntax error. The others are visited even then
 */
export async function followImports(beginning: BuildOptions, visit: (file: string) => boolean): Promise<boolean> {
  // A build that fails has no list of its inputs.
  const visiting: Plugin = {
    name: "follow-imports",
    setup: (bundler) =>
      bundler.onLoad({ filter: /./, namespace: "file" }, ({ path }) => (visit(path) ? undefined : { contents: "" })),
  };
  try {
    await esbuild().build({ ...FINDING, ...beginning, bundle: true, format: "esm", plugins: [visiting, AS_IN_NODE] });
    return true;
  } catch {
    return false;
  }
}
