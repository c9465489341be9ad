/** What the user's `tsconfig.json` means for imports. */

import { readFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { errorText } from "@quorate/core/words";
import { createPathsMatcher, getTsconfig } from "get-tsconfig";
import { esbuild } from "../esbuild.ts";

/** Whether the compiler's options for a file forbid imports that end in `.ts`. False if they are not known. */
export function rejectsTsImports(file: string): boolean {
  try {
    const options = getTsconfig(dirname(resolve(file)))?.config.compilerOptions;
    return options !== undefined && !options.allowImportingTsExtensions && !options.rewriteRelativeImportExtensions;
  } catch {
    return false;
  }
}

/** Adds to the reason of a failed import what this folder's `tsconfig.json` has to do with it, if anything. */
export async function withTsconfig(reason: string): Promise<string> {
  const found = await faultFor(reason).catch(
    (error: unknown) => `tsconfig.json can't be used, so its "paths" are not known: ${reasonOf(error)}`,
  );
  return found === null ? reason : `${reason}\n  ${found}`;
}

async function faultFor(reason: string): Promise<string | null> {
  const tsconfig = getTsconfig();
  if (tsconfig === null) return null;
  // The matcher reads invalid JSON as far as it can. esbuild reports the error and its place.
  await esbuild().transform("", { tsconfigRaw: readFileSync(tsconfig.path, "utf8"), logLevel: "silent" });
  const match = createPathsMatcher(tsconfig);
  const specifiers = [...reason.matchAll(/'([^']+)'/g)].map(([, specifier]) => specifier ?? "");
  for (const specifier of [...specifiers, "@quorate/checker", "@quorate/core"]) {
    const [path] = match?.(specifier) ?? [];
    if (path === undefined) continue;
    return `The "paths" in ${relative(".", tsconfig.path)} lead ${specifier} to ${relative(".", path)}.`;
  }
  return null;
}

function reasonOf(error: unknown): string {
  if (error instanceof TypeError) return `they have to be lists by name, such as { "@/*": ["./src/*"] }`;
  const text = errorText(error);
  return text.replace(/^Transform failed with \d+ errors?:\n/, "").replaceAll(/<?tsconfig\.json>?:(?=\d)/g, "line ");
}
