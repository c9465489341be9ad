/**
 * Joins the checker's modules for its command. Each thread of the command would otherwise load hundreds of them, which takes longer
 * than most models. Programs that import the package get the separate ones.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { build } from "esbuild";
import type { Plugin } from "esbuild";
import { z } from "zod";
import { licencesOf } from "./licences.ts";
import type { WorkspaceManifest } from "./manifest.ts";

/** The packages with many modules. npm installs all others, and core, since the command has to check the project's own copy. */
const INCLUDED: readonly string[] = ["commander", "zod"];

/**
 * Writes `dist/command`, with a list for `packages/checker/bin/start.mjs`.
 *
 * @param folder the package with the compiled modules in `dist`
 */
export async function joinCheckerModules(folder: string, manifest: WorkspaceManifest): Promise<void> {
  const [dist, outdir] = [join(folder, "dist"), join(folder, "dist/command")];
  const names = entriesOf(folder, manifest).map((source) => source.replace(/\.ts$/, ""));
  // All are in one folder, so that each has the same path to the separate ones.
  const flat = (name: string): string => name.replaceAll("/", "-");
  const { metafile } = await build({
    absWorkingDir: folder,
    entryPoints: names.map((name) => ({ in: join(dist, `${name}.js`), out: flat(name) })),
    outdir,
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node26",
    external: ["vitest", ...Object.keys(manifest.dependencies ?? {}).filter((name) => !INCLUDED.includes(name))],
    // commander is in the older format.
    banner: {
      js: `import { createRequire as requireOf } from "node:module"; const require = requireOf(import.meta.url);`,
    },
    plugins: [keepingPlaces(dist)],
    metafile: true,
    logLevel: "silent",
    tsconfigRaw: {},
  });
  const modules = Object.fromEntries(names.map((name) => [`../${name}.js`, `${flat(name)}.js`]));
  writeFileSync(join(outdir, "modules.json"), JSON.stringify(modules));
  writeFileSync(join(outdir, "LICENSES.txt"), licencesOf(Object.keys(metafile.inputs), folder, "This folder"));
}

/** The sources that the command and its threads begin with, and those that specs import by the package's name. Paths begin in `src`. */
function entriesOf(folder: string, { exports: exported = {} }: WorkspaceManifest): readonly string[] {
  const beginnings = z.array(z.string()).parse(JSON.parse(readFileSync(join(folder, "bin/beginnings.json"), "utf8")));
  const named = Object.entries(exported).filter(([name, path]) => !name.startsWith("./src/") && path.endsWith(".ts"));
  return [...beginnings, ...named.map(([, path]) => path.slice("./src/".length))];
}

/** A module finds other files by its place, so it keeps the URL of the separate one. */
function keepingPlaces(dist: string): Plugin {
  return {
    name: "keeping-places",
    setup: (bundler) =>
      bundler.onLoad({ filter: /\.js$/ }, ({ path }) => {
        if (!path.startsWith(dist + sep)) return undefined;
        const url = `new URL(${JSON.stringify(`../${relative(dist, path).replaceAll(sep, "/")}`)}, import.meta.url).href`;
        return { contents: readFileSync(path, "utf8").replaceAll("import.meta.url", url) };
      }),
  };
}
