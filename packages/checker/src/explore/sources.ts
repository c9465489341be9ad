import type { SpecFiles } from "../catalog/catalog.ts";
import { followImports } from "../catalog/follow-imports.ts";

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
