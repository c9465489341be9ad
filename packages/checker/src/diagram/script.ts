/** Bundles code for browsers, from a clone and from an installed package. */

import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { esbuild } from "../esbuild.ts";

/** The code at `path`, from the folder `src`, with everything that it imports, as one script. */
export async function browserScript(path: `${string}.ts`): Promise<string> {
  // An installed package has compiled files for Node, and all sources beside them.
  const [inClone, installed] = [`../${path}`, `../../src/${path}`].map((from) =>
    fileURLToPath(new URL(from, import.meta.url)),
  ) as [string, string];
  const { outputFiles } = await esbuild().build({
    entryPoints: [existsSync(inClone) ? inClone : installed],
    bundle: true,
    write: false,
    minify: true,
    format: "iife",
    // Modules are strict by themselves, a script is not.
    banner: { js: `"use strict";` },
    platform: "browser",
    target: "es2022",
    charset: "utf8",
    jsx: "automatic",
    jsxImportSource: "preact",
    logLevel: "silent",
    // The user's tsconfig.json must not apply.
    tsconfigRaw: {},
  });
  return outputFiles[0]?.text ?? "";
}
