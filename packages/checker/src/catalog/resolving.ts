/** Lets esbuild find the same file for an import as Node does with the command's hooks. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Plugin, PluginBuild } from "esbuild";
import { createPathsMatcher, getTsconfig } from "get-tsconfig";
import { isInstalled } from "./shipped.ts";

export const AS_IN_NODE: Plugin = {
  name: "as-in-node",
  setup: (bundler) => {
    preferSources(bundler);
    findPackages(bundler);
  },
};

/** The conditions for `exports` and `imports` that the user has given to Node. */
export function usersConditions(): readonly string[] {
  const words = [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" ");
  return Array.from(words.matchAll(/(?:^|\s)(?:--conditions|-C)[=\s]+"?([^\s"]+)/g), ([, name = ""]) => name);
}

/** The file in TypeScript that one in JavaScript would be compiled from. Any other file is its own source. */
export function sourceOf(file: string): string {
  return file.replace(/(?<=\.[cm]?)js(?=x?$)/, "ts");
}

/** In TypeScript, `./a.js` means `./a.ts`, even if a compiled file lies beside it. */
function preferSources(bundler: PluginBuild): void {
  bundler.onResolve({ filter: /^\..*\.[cm]?jsx?$/ }, ({ path, importer, resolveDir, kind }) => {
    const source = sourceOf(path);
    const isMeant = /\.[cm]?tsx?$/.test(importer) && existsSync(resolve(resolveDir, source));
    return isMeant ? bundler.resolve(source, { importer, resolveDir, kind }) : undefined;
  });
}

/**
 * esbuild knows only the `paths` of the `tsconfig.json` that is nearest to a file; those of the current folder come next. And a
 * package that is only loaded when it is needed may be missing, since the spec runs without it too.
 */
function findPackages(bundler: PluginBuild): void {
  const pathsOf = pathsHere();
  bundler.onResolve({ filter: /^[^./]/ }, async ({ path, pluginData, ...place }) => {
    // This function is called for the questions of plugins too.
    if (pluginData !== undefined) return undefined;
    const mayBeMissing = place.kind === "dynamic-import" || place.kind === "require-call";
    const others = isInstalled(place.importer) ? [] : (pathsOf?.(path) ?? []);
    if (!mayBeMissing && others.length === 0) return undefined;
    for (const name of [path, ...others]) {
      const found = await bundler.resolve(name, { ...place, pluginData: AS_IN_NODE });
      if (found.errors.length === 0) return name === path ? undefined : found;
    }
    return mayBeMissing ? { path, external: true } : undefined;
  });
}

function pathsHere(): ((name: string) => readonly string[]) | null {
  try {
    const tsconfig = getTsconfig();
    return tsconfig === null ? null : createPathsMatcher(tsconfig);
  } catch {
    // Loading a spec that needs this file reports its fault.
    return null;
  }
}
