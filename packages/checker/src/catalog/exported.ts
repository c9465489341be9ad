import { readFileSync } from "node:fs";
import { importDefault } from "./load.ts";

/** A file and its default export. */
export type Exported = { readonly file: string; readonly value: unknown };

/**
 * The default exports of `files`, which should be of one `kind`. A file that is not a `.ts` file may be another script with the same
 * name. So it is run only if it names the checker, and left out if it has another content and any other file is right.
 *
 * @throws UserError if one can't be loaded
 */
export async function exportsOf(files: readonly string[], kind: string): Promise<readonly Exported[]> {
  const all: Exported[] = [];
  for (const file of files.filter(mayBeMeant)) all.push({ file, value: await importDefault(file) });
  const isRight = ({ value }: Exported): boolean =>
    typeof value === "object" && value !== null && "kind" in value && value.kind === kind;
  return all.some(isRight) ? all.filter((one) => isRight(one) || one.file.endsWith(".ts")) : all;
}

function mayBeMeant(file: string): boolean {
  return file.endsWith(".ts") || readFileSync(file, "utf8").includes("@quorate/checker");
}
