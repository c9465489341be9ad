import type { Plugin } from "esbuild";
import { esbuild } from "../esbuild.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { AS_IN_NODE } from "../catalog/resolving.ts";
import { FINDING } from "../mutants/compile.ts";

export interface Sources {
  /** The files that could be found, with those of installed packages. In a clone these include the protocols and the checker. */
  readonly files: ReadonlySet<string>;
  /** False if an import leads nowhere, or a file has a syntax error. */
  readonly isComplete: boolean;
}

/** The files that a spec consists of. */
export async function sourcesOf({ specFile, manifestFile }: SpecFiles): Promise<Sources> {
  const files = new Set([specFile, manifestFile]);
  // A build that fails has no list of its inputs.
  const noting: Plugin = {
    name: "sources",
    setup: (bundler) => bundler.onLoad({ filter: /./, namespace: "file" }, ({ path }) => void files.add(path)),
  };
  try {
    await esbuild().build({
      ...FINDING,
      entryPoints: [specFile],
      bundle: true,
      format: "esm",
      loader: { ".node": "empty" },
      plugins: [noting, AS_IN_NODE],
    });
    return { files, isComplete: true };
  } catch {
    // Loading the spec reports the reason.
    return { files, isComplete: false };
  }
}
