import { dirname } from "node:path";
import { findTsconfig } from "get-tsconfig";
import type { SpecFiles } from "../catalog/catalog.ts";
import { followImports } from "../catalog/follow-imports.ts";
import { sourceOf } from "../catalog/resolving.ts";

export interface Sources {
  /** The files that could be found, with those of installed packages. In a clone these include the protocols and the checker. */
  readonly files: ReadonlySet<string>;
  /** False if an import leads nowhere, or a file has a syntax error. */
  readonly isComplete: boolean;
}

/** The files that a spec consists of. */
export async function sourcesOf({ specFile, manifestFile }: SpecFiles): Promise<Sources> {
  const files = new Set([specFile, manifestFile]);
  const isComplete = await followImports({ entryPoints: [specFile] }, (file) => {
    files.add(file);
    return !file.endsWith(".node");
  });
  return { files, isComplete };
}

/** The files that decide what the imports of these mean: `tsconfig.json`, and for each `a.js` an `a.ts`, which may not exist yet. */
export function filesForImports(files: readonly string[]): readonly string[] {
  const folders = new Set([process.cwd(), ...files.map(dirname)]);
  return [...files.map(sourceOf), ...[...folders].flatMap((folder) => findTsconfig(folder) ?? [])];
}
