/**
 * Reports files in a folder of specs that would be ignored silently: a spec under another name, a manifest or a list of mutants
 * that is not read for the same reason, and symbolic links.
 */

import type { Dirent } from "node:fs";
import { statSync } from "node:fs";
import { join } from "node:path";
import { distance } from "@quorate/core/words";

/** JSON files that are normal beside a spec and are not manifests. */
const OTHER_JSON = /^(package|package-lock|tsconfig(\.\w+)?)\.json$/;

const DATA = /\.(jsonc?|json5|ya?ml)$/i;
const SCRIPT = /\.[cm]?[jt]s$/i;

/**
 * The file named `stem` that Node can run, or null: `spec.ts`, or for instance `spec.mjs` in a JavaScript project. A source
 * comes before the file compiled from it.
 */
export function scriptIn(names: readonly string[], stem: string): string | null {
  return scriptNames(stem).find((name) => names.includes(name)) ?? null;
}

export function scriptNames(stem: string): readonly string[] {
  return ["ts", "mts", "cts", "js", "mjs", "cjs"].map((ending) => `${stem}.${ending}`);
}

/** The faults in the names of `folder`, each a sentence. */
export function misnamedIn(folder: string, entries: readonly Dirent[]): readonly string[] {
  const names = entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name);
  return [
    ...entries.flatMap((entry) => (entry.isSymbolicLink() ? linkFault(folder, entry.name) : [])),
    ...specFaults(folder, names),
    ...manifestFaults(folder, names),
    ...mutantsFaults(folder, names),
  ];
}

function linkFault(folder: string, name: string): readonly string[] {
  const link = join(folder, name);
  const target = statSync(link, { throwIfNoEntry: false });
  if (target === undefined) return [`${link} is a symbolic link to nothing.`];
  if (target.isDirectory()) {
    return [`${link} is a symbolic link, which is not followed. Put the folder itself there, or name it with --specs.`];
  }
  return scriptIn([name], "spec") !== null
    ? [`${link} is a symbolic link, which is not followed. Put the file itself there, and what it imports.`]
    : [];
}

function specFaults(folder: string, names: readonly string[]): readonly string[] {
  if (scriptIn(names, "spec") !== null) return [];
  const misnamed = names.filter((name) => SCRIPT.test(name) && isNearly(stem(name), "spec", 1));
  if (misnamed.length > 0) return misnamed.map((name) => misnaming(folder, name, "a spec", "spec.ts"));
  const orphans = names.filter((name) => name === "manifest.json" || scriptIn([name], "mutants") !== null);
  return orphans.map((name) => `${join(folder, name)} needs a spec beside it, such as spec.ts.`);
}

function manifestFaults(folder: string, names: readonly string[]): readonly string[] {
  if (scriptIn(names, "spec") === null) return [];
  const hasManifest = names.includes("manifest.json");
  const misnamed = names.filter((name) => {
    if (name === "manifest.json" || !DATA.test(name)) return false;
    // Beside a manifest, other data files are fine. Without one, a data file is probably the manifest.
    return hasManifest ? isNearly(stem(name), "manifest", 2) : !OTHER_JSON.test(name);
  });
  return misnamed.map((name) =>
    isNearly(stem(name), "manifest", 2)
      ? misnaming(folder, name, "a manifest", "manifest.json")
      : misnaming(folder, name, "a manifest", "manifest.json", "move it to another folder, or add a manifest"),
  );
}

function mutantsFaults(folder: string, names: readonly string[]): readonly string[] {
  if (scriptIn(names, "spec") === null) return [];
  const misnamed = names.filter(
    (name) => scriptIn([name], "mutants") === null && SCRIPT.test(name) && isNearly(stem(name), "mutants", 1),
  );
  return misnamed.map((name) => misnaming(folder, name, "a list of mutants", "mutants.ts"));
}

function misnaming(
  folder: string,
  name: string,
  what: string,
  rightName: string,
  otherwise = "give it a less similar name",
): string {
  return `${join(folder, name)} looks like ${what}, but is ignored under this name. Rename it to ${rightName}; or, if it is something else, ${otherwise}.`;
}

/** A file's name without its extension, in lower case. */
function stem(name: string): string {
  return name.slice(0, name.lastIndexOf(".")).toLowerCase();
}

function isNearly(word: string, wanted: string, distanceMax: number): boolean {
  return distance(word, wanted) <= distanceMax;
}
