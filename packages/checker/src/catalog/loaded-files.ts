/** The files of a user's project that this thread has loaded, also by computed names. Shipped specs and packages are left out. */

import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { followImports } from "./follow-imports.ts";
import { importing } from "./importing.ts";
import { isInstalled } from "./shipped.ts";

/** Node's table of the modules in the older format. */
const { cache } = createRequire(import.meta.url);
/** As by `node --require`. */
const PRELOADED: ReadonlySet<string> = new Set(Object.keys(cache));

/** With all that they import, of which some versions of Node don't tell. */
export async function loadedFiles(): Promise<readonly string[]> {
  const names = [...(importing.files?.() ?? []), ...Object.keys(cache).filter((name) => !PRELOADED.has(name))];
  // Some names are made up by tsx.
  const files = new Set(names.filter((name) => isSource(name) && existsSync(name)).map((name) => realpathSync(name)));
  if (files.size === 0) return [];
  const stdin = { contents: [...files].map((file) => `import(${JSON.stringify(file)});`).join(""), resolveDir: "." };
  await followImports({ stdin, external: ["@quorate/*"] }, (file) => {
    if (isSource(file)) files.add(file);
    return files.has(file);
  });
  return [...files];
}

/** Native addons differ from machine to machine. */
function isSource(file: string): boolean {
  return !isInstalled(file) && !file.endsWith(".node");
}
