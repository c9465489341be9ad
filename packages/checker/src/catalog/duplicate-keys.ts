import type { BuildFailure } from "esbuild";
import { esbuild } from "../esbuild.ts";

/** Generated code may have hundreds. */
const SENTENCES_MAX = 5;

/** A sentence for each name that stands twice in one record of these scripts. JavaScript drops the first, be it a property or a fault. */
export async function duplicateKeysIn(files: readonly string[]): Promise<readonly string[]> {
  const entryPoints = files.map((file, index) => ({ in: file, out: String(index) }));
  const { warnings = [] } = await esbuild()
    .build({
      entryPoints,
      absWorkingDir: process.cwd(),
      outdir: "/",
      write: false,
      logLevel: "silent",
      tsconfigRaw: {},
    })
    // Node has loaded the files, so it does not matter if esbuild can't read one.
    .catch((failure: Partial<BuildFailure>) => failure);
  const sentences = warnings.flatMap(({ id, text, location }) => {
    if (id !== "duplicate-object-key" || location === null) return [];
    const name = /".*"/.exec(text)?.[0] ?? "a name";
    return [`${location.file}:${location.line}: ${name} stands twice in one record, and only the last counts.`];
  });
  const more = sentences.length - SENTENCES_MAX;
  return more > 1 ? [...sentences.slice(0, SENTENCES_MAX), `${more} more names stand twice.`] : sentences;
}
