/** Builds the program that members run: the node's present source as one file, which starts in a third of the time. */

import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import type { Plugin } from "esbuild";
import { z } from "zod";
import { editOf } from "./edit.ts";
import type { Edit } from "./edit.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const NODE = join(ROOT, "packages/node");

const manifest = z.object({ dependencies: z.record(z.string(), z.string()) });

/**
 * Writes the program to `directory`, with these edits, and returns its path. The source itself does not change.
 *
 * @throws Error (by rejection) if an edit does not apply
 */
export async function buildMember(directory: string, edits: readonly Edit[]): Promise<string> {
  const folder = join(directory, "member");
  mkdirSync(folder);
  // The program finds these relative to itself, as the node's source does.
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
  symlinkSync(join(NODE, "package.json"), join(directory, "package.json"));
  symlinkSync(join(NODE, "src/api/proto"), join(folder, "proto"));
  const { dependencies } = manifest.parse(JSON.parse(readFileSync(join(NODE, "package.json"), "utf8")));
  const program = join(folder, "program.mjs");
  await build({
    entryPoints: [fileURLToPath(new URL("member.ts", import.meta.url))],
    outfile: program,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20",
    external: Object.keys(dependencies).filter((name) => !name.startsWith("@quorate/")),
    plugins: [withEdits(edits)],
    logLevel: "silent",
  });
  return program;
}

function withEdits(all: readonly Edit[]): Plugin {
  return {
    name: "edits",
    setup(bundler) {
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const edits = all.filter(({ file }) => join(NODE, "src", file) === path);
        return edits.length === 0
          ? undefined
          : { contents: edits.reduce(editOf, readFileSync(path, "utf8")), loader: "ts" };
      });
    },
  };
}
