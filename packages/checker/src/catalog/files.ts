import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { EXIT, UserError } from "../exit.ts";
import { scriptIn, scriptNames } from "./misnamed-files.ts";

/**
 * The files with one of these names below the folder of specs, in the order of their paths.
 *
 * @throws UserError if there is no such folder
 */
export function filesNamed(root: string, names: readonly string[]): readonly string[] {
  if (!isFolder(root)) throw new UserError(EXIT.load, `There is no folder ${root}.`);
  const entries = readdirSync(root, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  return entries.flatMap((entry) => {
    if (entry.name === "node_modules") return [];
    if (entry.isDirectory()) return filesNamed(join(root, entry.name), names);
    return names.includes(entry.name) ? [join(root, entry.name)] : [];
  });
}

/** The same for scripts named `stem`, with any extension that a spec can have, and one in each folder: see `scriptIn`. */
export function scriptsNamed(root: string, stem: string): readonly string[] {
  return filesNamed(root, scriptNames(stem)).filter(
    (file) => basename(file) === scriptIn(readdirSync(dirname(file)), stem),
  );
}

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}
