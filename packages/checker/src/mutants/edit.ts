import { existsSync, readFileSync, realpathSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join, relative, resolve } from "node:path";
import type { Plugin } from "esbuild";
import { EXIT, UserError } from "../exit.ts";
import type { Mutant } from "./mutant.ts";

/** One edit of one file, made while the file is compiled. */
export class Edit {
  applied = false;
  fault: UserError | null = null;
  readonly file: string;
  readonly #mutant: Mutant;

  constructor(mutantsFile: string, mutant: Mutant) {
    this.file = fileOf(mutantsFile, mutant.file);
    this.#mutant = mutant;
  }

  /** Gives esbuild the text of each file that it loads. `change` is applied after the edit. */
  plugin(change: (source: string, path: string) => string = (source) => source): Plugin {
    return {
      name: "mutant",
      setup: (bundler) => {
        bundler.onLoad({ filter: /./, namespace: "file" }, async ({ path }) => {
          const source = await readFile(path, "utf8");
          return { contents: change(path === this.file ? this.#applyTo(source) : source, path), loader: "default" };
        });
      },
    };
  }

  /** The text of its file with the edit. @throws UserError if the text to replace is not there exactly once */
  editedText(): string {
    return this.#applyTo(readFileSync(this.file, "utf8"));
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

/** The real path of the file that a mutant edits, as esbuild has it. It is beside the list of mutants, or in a package. */
function fileOf(mutantsFile: string, file: string): string {
  const beside = resolve(dirname(mutantsFile), file);
  const packageFolders = createRequire(resolve(mutantsFile)).resolve.paths(file) ?? [];
  const found = [beside, ...packageFolders.map((folder) => join(folder, file))].find((path) => existsSync(path));
  return found === undefined ? beside : realpathSync(found);
}
