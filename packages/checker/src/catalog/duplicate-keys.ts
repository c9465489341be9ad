import { readFile } from "node:fs/promises";
import { relative } from "node:path";
import { esbuild } from "../esbuild.ts";

/** A sentence for each name that stands twice in one record of a script. JavaScript drops the first, be it a property or a fault. */
export async function duplicateKeysIn(file: string): Promise<readonly string[]> {
  const { warnings } = await esbuild().transform(await readFile(file), { loader: "ts", logLevel: "silent" });
  return warnings.flatMap(({ id, text, location }) => {
    if (id !== "duplicate-object-key" || location === null) return [];
    const name = /".*"/.exec(text)?.[0] ?? "a name";
    return [`${relative(".", file)}:${location.line}: ${name} stands twice in one record, and only the last counts.`];
  });
}
