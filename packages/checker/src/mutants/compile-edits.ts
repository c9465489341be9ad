/** Compiles the edits of many mutants together. Most of the time for a single one goes to starting esbuild's build. */

import type { Plugin } from "esbuild";
import { codesOf, compileEdited } from "./compile.ts";
import type { Edit } from "./edit.ts";

/**
 * For each edit the compiled module, as `compileEdited` gives it. A build can have only one text of a file, so they are compiled in
 * rounds, the first edits of each file first.
 *
 * @param ready the work begins when this is fulfilled
 * @param signal once it is aborted, all further results are null
 */
export function compileEdits(
  edits: readonly Edit[],
  ready: Promise<unknown>,
  signal: AbortSignal,
): readonly Promise<string | null>[] {
  const codes = new Map<Edit, Promise<string | null>>();
  let last = ready;
  for (const round of roundsOf(edits)) {
    const compiled = last.then(() => (signal.aborted ? [] : compileRound(round)));
    for (const [index, edit] of round.entries()) {
      codes.set(
        edit,
        compiled.then((all) => all[index] ?? null),
      );
    }
    last = compiled;
  }
  return edits.map((edit) => codes.get(edit) as Promise<string | null>);
}

function roundsOf(edits: readonly Edit[]): readonly (readonly Edit[])[] {
  const rounds: Edit[][] = [];
  const counts = new Map<string, number>();
  for (const edit of edits) {
    const round = counts.get(edit.file) ?? 0;
    counts.set(edit.file, round + 1);
    (rounds[round] ??= []).push(edit);
  }
  return rounds;
}

/** One faulty edit fails the whole build. Each is then compiled alone. */
async function compileRound(edits: readonly Edit[]): Promise<readonly (string | null)[]> {
  const files = edits.map(({ file }) => file);
  try {
    return await codesOf(files, [editing(edits)]);
  } catch {
    return await Promise.all(edits.map((edit) => compileEdited(edit.file, edit.plugin())));
  }
}

function editing(edits: readonly Edit[]): Plugin {
  const texts = new Map(edits.map((edit) => [edit.file, edit.editedText()]));
  return {
    name: "mutants",
    setup: (bundler) => {
      bundler.onLoad({ filter: /./, namespace: "file" }, ({ path }) => {
        const contents = texts.get(path);
        // Without its edit, a mutant would seem to survive.
        if (contents === undefined) throw new Error(`${path} has no edit.`);
        return { contents, loader: "default" };
      });
    },
  };
}
