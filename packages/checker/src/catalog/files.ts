import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { EXIT, UserError } from "../exit.ts";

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

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}
