/** Loads a spec with one edit of the source. The edit is made in memory; no file changes. */

import { realpathSync } from "node:fs";
import { relative } from "node:path";
import { errorText } from "@quorate/core/words";
import { asSpec } from "../catalog/load.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { EXIT, UserError } from "../exit.ts";
import type { Spec } from "../spec.ts";
import { bundleEdited } from "./bundle.ts";
import { compileEdited } from "./compile.ts";
import { Edit } from "./edit.ts";
import { UnknownImport } from "./linker.ts";
import type { Linker } from "./linker.ts";
import type { Mutant } from "./mutant.ts";

/** The compiled module that a mutant edits; null if the spec has to be bundled with it, which also reports a fault. */
export function compileMutant({ mutantsFile }: SpecFiles, mutant: Mutant): Promise<string | null> {
  const edit = new Edit(mutantsFile, mutant);
  return compileEdited(edit.file, edit.plugin());
}

/**
 * The spec with the mutant's edit.
 *
 * @param linker has the spec's compiled modules, which is much faster for many mutants; null if there is none
 * @param code what `compileMutant` returns, if that is known already
 * @throws UserError if the text to replace is not there exactly once, or the spec does not load the file
 */
export async function loadMutantSpec(
  files: SpecFiles,
  mutant: Mutant,
  linker: Linker | null = null,
  code?: string | null,
): Promise<Spec> {
  const compiled = linker === null || code !== undefined ? code : await compileMutant(files, mutant);
  const linked = linker === null ? null : loadLinked(files, mutant, linker, compiled ?? null);
  return asSpec(files.specFile, (linked ?? (await loadBundled(files, mutant))).default);
}

/** A module that was loaded. */
interface Loaded {
  readonly default?: unknown;
}

/** The spec's module with the edit; null if it has to be bundled, which also reports why it can't be loaded. */
function loadLinked(files: SpecFiles, mutant: Mutant, linker: Linker, code: string | null): Loaded | null {
  if (code === null) return null;
  try {
    return linker.load(realpathSync(files.specFile), new Edit(files.mutantsFile, mutant).file, code);
  } catch (error) {
    if (error instanceof UnknownImport) return null;
    throw unusable(mutant, error);
  }
}

/** The module of a spec, evaluated with copies of what it imports. */
async function loadBundled(files: SpecFiles, mutant: Mutant): Promise<Loaded> {
  const edit = new Edit(files.mutantsFile, mutant);
  const bundle = await bundleEdited(files.specFile, edit).catch((error: unknown) => {
    throw edit.fault ?? unusable(mutant, error);
  });
  if (edit.fault !== null) throw edit.fault;
  if (!edit.applied) {
    throw new UserError(
      EXIT.expectation,
      `Mutant ${mutant.id}: ${files.name} never loads ${relative(".", edit.file)}.`,
    );
  }
  const text = Buffer.from(bundle).toString("base64");
  return await (import(`data:text/javascript;base64,${text}`) as Promise<Loaded>).catch((error: unknown) => {
    throw unusable(mutant, error);
  });
}

/** The edited source can't be loaded. */
function unusable({ id }: Mutant, error: unknown): UserError {
  return new UserError(EXIT.expectation, `Mutant ${id} can't be loaded with its edit: ${errorText(error)}`);
}
