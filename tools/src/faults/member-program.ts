/** Builds the program that members run: the node's present source as one script, which starts as that of `quorate` does. */

import { symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { bundleScript } from "../../bundle.mjs";
import { editOf } from "./edit.ts";
import type { Edit } from "./edit.ts";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const ROOT = join(HERE, "../../..");
const NODE = join(ROOT, "packages/node");

/**
 * Writes the program to `directory`, with these edits, and returns its path. The source itself does not change.
 *
 * @throws Error (by rejection) if an edit does not apply
 */
export async function buildMember(directory: string, edits: readonly Edit[]): Promise<string> {
  const folder = resolve(directory, "member");
  // For the packages that the script loads only when it needs them.
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
  const { inputs } = await bundleScript({
    sources: [fileURLToPath(new URL("member.ts", import.meta.url))],
    base: HERE,
    folder,
    edit: (source, path) => edits.filter(({ file }) => join(NODE, "src", file) === path).reduce(editOf, source),
  });
  const unused = edits.find(({ file }) => !(`packages/node/src/${file}` in inputs));
  if (unused !== undefined) throw new Error(`The edit no longer applies: members do not run ${unused.file}.`);
  const runner = JSON.stringify(join(NODE, "bin/stored-code.cjs"));
  const program = join(folder, "start.cjs");
  writeFileSync(program, `require(${runner}).runStored(${JSON.stringify(join(folder, "member.cjs"))});\n`);
  return program;
}
