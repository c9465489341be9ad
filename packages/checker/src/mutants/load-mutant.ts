/** Loads a spec with one edit of the source. The edit is made in memory; no file changes. */

import { existsSync, realpathSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, extname, join, relative, resolve } from "node:path";
import { errorText } from "@quorate/core/words";
import type { Loader, Plugin } from "esbuild";
import { esbuild } from "../esbuild.ts";
import { asSpec } from "../catalog/load.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { EXIT, UserError } from "../exit.ts";
import type { Spec } from "../spec.ts";
import { compileEdited, FINDING } from "./compile.ts";
import { UnknownImport } from "./linker.ts";
import type { Linker } from "./linker.ts";
import type { Mutant } from "./mutant.ts";

/** The compiled module that a mutant edits; null if the spec has to be bundled with it, which also reports a fault. */
export function compileMutant({ mutantsFile }: SpecFiles, mutant: Mutant): Promise<string | null> {
  const edit = new Edit(fileOf(mutantsFile, mutant.file), mutant);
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
    return linker.load(realpathSync(files.specFile), fileOf(files.mutantsFile, mutant.file), code);
  } catch (error) {
    if (error instanceof UnknownImport) return null;
    throw unusable(mutant, error);
  }
}

/** The module of a spec, evaluated with copies of all that it imports. */
async function loadBundled(files: SpecFiles, mutant: Mutant): Promise<Loaded> {
  const edit = new Edit(fileOf(files.mutantsFile, mutant.file), mutant);
  const bundle = await esbuild()
    .build({
      ...FINDING,
      entryPoints: [files.specFile],
      bundle: true,
      format: "esm",
      plugins: [edit.plugin()],
    })
    .catch((error: unknown) => {
      throw edit.fault ?? unusable(mutant, error);
    });
  if (edit.fault !== null) throw edit.fault;
  if (!edit.applied) {
    throw new UserError(
      EXIT.expectation,
      `Mutant ${mutant.id}: ${files.name} never loads ${relative(".", edit.file)}.`,
    );
  }
  const text = Buffer.from(bundle.outputFiles[0]?.contents ?? []).toString("base64");
  return await (import(`data:text/javascript;base64,${text}`) as Promise<Loaded>).catch((error: unknown) => {
    throw unusable(mutant, error);
  });
}

/** The file that a mutant edits: beside the list of mutants, or in a package. */
function fileOf(mutantsFile: string, file: string): string {
  const beside = resolve(dirname(mutantsFile), file);
  const [, name, path] = /^(@[^/]+\/[^/]+)\/(.+)$/.exec(file) ?? [];
  if (name === undefined || path === undefined || existsSync(beside)) return beside;
  const folders = createRequire(mutantsFile).resolve.paths(name) ?? [];
  const found = folders.map((folder) => join(folder, name)).find((folder) => existsSync(folder));
  // esbuild uses real paths, which differ if a package is linked.
  return found === undefined ? beside : join(realpathSync(found), path);
}

/** The edited source can't be loaded. */
function unusable({ id }: Mutant, error: unknown): UserError {
  return new UserError(EXIT.expectation, `Mutant ${id} can't be loaded with its edit: ${errorText(error)}`);
}

/** One edit of one file, made while the file is bundled. */
class Edit {
  applied = false;
  fault: UserError | null = null;
  readonly file: string;
  readonly #mutant: Mutant;

  constructor(file: string, mutant: Mutant) {
    this.file = file;
    this.#mutant = mutant;
  }

  plugin(): Plugin {
    return {
      name: "mutant",
      setup: (bundler) => {
        bundler.onLoad({ filter: /\.[cm]?[jt]s$/ }, async ({ path }) => {
          if (path !== this.file) return undefined;
          return { contents: this.#applyTo(await readFile(path, "utf8")), loader: extname(path).slice(1) as Loader };
        });
      },
    };
  }

  #applyTo(content: string): string {
    const { id, find, replace } = this.#mutant;
    // Git may have written Windows' line ends, and a mutant need not know.
    const source = withUnixLines(content);
    const original = withUnixLines(find);
    const times = source.split(original).length - 1;
    if (times !== 1) {
      const found = times === 0 ? "is not there any more" : `is there ${times} times`;
      const file = relative(".", this.file);
      this.fault = new UserError(
        EXIT.expectation,
        `Mutant ${id} no longer applies: the text that it edits in ${file} ${found}:\n${find}`,
      );
      throw this.fault;
    }
    this.applied = true;
    return source.replace(original, () => replace);
  }
}

function withUnixLines(text: string): string {
  return text.replaceAll("\r\n", "\n");
}
