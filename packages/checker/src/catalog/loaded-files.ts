/** The files of a user's project that this thread has loaded, also by computed names. Shipped specs and packages are left out. */

import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import type { Plugin } from "esbuild";
import { esbuild } from "../esbuild.ts";
import { FINDING } from "../mutants/compile.ts";
import { importing } from "./importing.ts";
import { AS_IN_NODE } from "./resolving.ts";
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
  const noting: Plugin = {
    name: "loaded-files",
    setup: (bundler) =>
      bundler.onLoad({ filter: /./, namespace: "file" }, ({ path }) =>
        isSource(path) ? void files.add(path) : { contents: "" },
      ),
  };
  const stdin = { contents: [...files].map((file) => `import(${JSON.stringify(file)});`).join(""), resolveDir: "." };
  const options = { ...FINDING, stdin, bundle: true, external: ["@quorate/*"], plugins: [noting, AS_IN_NODE] };
  // A build that fails has noted its files too.
  await esbuild()
    .build({ ...options, format: "esm" })
    .catch(() => null);
  return [...files];
}

/** Native addons differ from machine to machine. */
function isSource(file: string): boolean {
  return !isInstalled(file) && !file.endsWith(".node");
}
