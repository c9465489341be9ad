/** The files of a user's project that this thread has loaded, also by computed names. */

import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { followImports } from "./follow-imports.ts";
import { importing } from "./importing.ts";
import { isInstalled } from "./shipped.ts";

/** Node's table of the modules in the older format. */
const { cache } = createRequire(import.meta.url);
/** As by `node --require`. */
const PRELOADED: ReadonlySet<string> = new Set(Object.keys(cache));

/** Without installed packages, and so without shipped specs. */
export function loadedFiles(): Promise<readonly string[]> {
  const names = loads().map(([file]) => file);
  return withImports(names, (file) => isSource(file) && !isInstalled(file));
}

/** The files of installed packages that these files have loaded, also through each other. Those of the checker's own code are not among them. */
export function loadedPackageFiles(importers: readonly string[]): Promise<readonly string[]> {
  const byImporter = new Map<string | null, string[]>();
  for (const [file, importer] of loads()) {
    if (!byImporter.has(importer)) byImporter.set(importer, []);
    byImporter.get(importer)?.push(file);
  }
  const reached = new Set(importers);
  for (const importer of reached) for (const file of byImporter.get(importer) ?? []) reached.add(file);
  return withImports([...reached], (file) => isSource(file) && isInstalled(file));
}

/** Takes less time than `loadedFiles`, and may miss some of them. */
export function seenFiles(): readonly string[] {
  return loads().flatMap(([file]) => (isSource(file) && !isInstalled(file) ? [file] : []));
}

export function loadedAddons(): readonly string[] {
  return loads().flatMap(([file]) => (isSource(file) || !existsSync(file) ? [] : [file]));
}

/** Each loaded file with a file that has loaded it. */
function loads(): readonly (readonly [file: string, importer: string | null])[] {
  const required = Object.entries(cache).filter(([name]) => !PRELOADED.has(name));
  // Only `parent` leads to a caller of `createRequire`, which is not in the table.
  return [
    ...(importing.imports?.() ?? []),
    ...required.map(([name, module]) => [name, module?.parent?.filename ?? null] as const),
  ];
}

/** The wanted files with all that they import, of which some versions of Node don't tell. */
async function withImports(names: readonly string[], isWanted: (file: string) => boolean): Promise<readonly string[]> {
  // Some names are made up by tsx.
  const files = new Set(names.filter((name) => isWanted(name) && existsSync(name)).map((name) => realpathSync(name)));
  if (files.size === 0) return [];
  const stdin = { contents: [...files].map((file) => `import(${JSON.stringify(file)});`).join(""), resolveDir: "." };
  await followImports({ stdin, external: ["@quorate/*"] }, (file) => {
    if (isWanted(file)) files.add(file);
    return files.has(file);
  });
  return [...files];
}

/** Native addons differ from machine to machine. */
function isSource(file: string): boolean {
  return !file.endsWith(".node");
}
