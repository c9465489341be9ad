/** Loads specs and mutants by path, directly from TypeScript. */

import { existsSync, realpathSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { isMainThread } from "node:worker_threads";
import { EXIT, UserError } from "../exit.ts";
import type { Mutant } from "../mutants/mutant.ts";
import { faultOfMutant, isMutant } from "../mutants/mutant.ts";
import type { Spec } from "../spec.ts";
import type { SpecFiles } from "./catalog.ts";
import { duplicateKeysIn } from "./duplicate-keys.ts";
import { importing } from "./importing.ts";
import { seenFiles } from "./loaded-files.ts";
import { isInstalled, isShipped } from "./shipped.ts";
import { syntaxErrorFrom } from "./syntax-error.ts";
import { withTsconfig } from "./tsconfig.ts";

export async function loadSpec({ specFile }: SpecFiles): Promise<Spec> {
  const spec = asSpec(specFile, await importDefault(specFile));
  await warnOfDuplicates(specFile);
  return spec;
}

/** Loads those specs that a clone has compiled at the same time, so that none waits for the disk in turn. `loadSpec` reports any fault. */
export async function loadCompiled(specs: readonly SpecFiles[]): Promise<void> {
  const load = async ({ specFile, mutantsFile }: SpecFiles): Promise<void> => {
    if (isInstalled(specFile) || !(await isShipped(specFile))) return;
    await Promise.all([specFile, mutantsFile].filter(existsSync).map(importDefault));
  };
  await Promise.allSettled(specs.map(load));
}

const examined = new Set<string>();

/** Looks at a file and at the user's modules that it has loaded, only once for each. */
async function warnOfDuplicates(file: string): Promise<void> {
  if (!isMainThread || (await isShipped(file))) return;
  const files = [...new Set([realpathSync(file), ...seenFiles()]).difference(examined)];
  for (const other of files) examined.add(other);
  if (files.length === 0) return;
  // Some names are made up by tsx. A spec may run although esbuild can't.
  for (const sentence of await duplicateKeysIn(files.filter(existsSync)).catch(() => []))
    process.stderr.write(`quorate-check: warning: ${sentence}\n`);
}

/** Checks that a default export is a spec. @throws UserError if it is not */
export function asSpec(file: string, value: unknown): Spec {
  if (isRecord(value) && value["kind"] === "spec") return value as unknown as Spec;
  const found = value === undefined ? "no default export" : "a default export that is something else";
  throw new UserError(
    EXIT.load,
    `${file} is not a spec: it has ${found}. A spec ends in \`export default spec({ ... })\`.`,
  );
}

/** The mutants in a spec's mutants file. */
export async function loadMutants({ mutantsFile }: SpecFiles): Promise<readonly Mutant[]> {
  const value = await importDefault(mutantsFile);
  await warnOfDuplicates(mutantsFile);
  if (!Array.isArray(value) || !value.every(isMutant)) {
    const wrong = Array.isArray(value) ? value.findIndex((item) => !isMutant(item)) : -1;
    const fault = Array.isArray(value) ? ` ${faultOfMutant(value[wrong], wrong)}` : "";
    throw new UserError(EXIT.load, `${mutantsFile} must end in \`export default mutants([ ... ])\`.${fault}`);
  }
  if (value.length === 0) {
    throw new UserError(EXIT.load, `${mutantsFile} lists no mutant. Without mutants, a spec needs no such file.`);
  }
  const twice = value.find(({ id }, index) => value.findIndex((other) => other.id === id) < index);
  if (twice !== undefined) throw new UserError(EXIT.load, `${mutantsFile} has two mutants with the id ${twice.id}.`);
  return value;
}

/** The default export of a file. @throws UserError if it cannot be loaded */
export async function importDefault(file: string): Promise<unknown> {
  try {
    const url = await importing.urlOf(pathToFileURL(file).href);
    const loaded = (await import(url)) as { readonly default?: unknown };
    // A module may have been compiled to the older format.
    return isRecord(loaded.default) && loaded.default["__esModule"] === true
      ? loaded.default["default"]
      : loaded.default;
  } catch (error) {
    ignoreAgain(error);
    const reason = await withTsconfig(await loadingReason(error, file));
    throw new UserError(EXIT.load, `${file} can't be loaded: ${reason}`);
  }
}

const caught = new Set<unknown>();

/**
 * Node rejects a second promise if a module in the older format has failed and is imported again. Nothing can catch that, and it
 * would end the process.
 */
function ignoreAgain(error: unknown): void {
  if (caught.size === 0) {
    process.on("unhandledRejection", (reason) => {
      if (!caught.has(reason)) throw reason;
    });
  }
  caught.add(error);
}

/** Why an import failed, and where. */
async function loadingReason(error: unknown, file: string): Promise<string> {
  if (!(error instanceof Error)) return String(error);
  // The stack repeats the message, which may name the file too.
  const told = error.message.split("\n").filter((line) => line !== "");
  const place = error.stack
    ?.split("\n")
    .find((line) => line.includes(file) && !told.some((part) => line.includes(part)));
  if (place !== undefined) return `${error.name}: ${error.message}\n  ${place.trim()}`;
  const syntaxError = ["SyntaxError", "TransformError"].includes(error.name) ? await syntaxErrorFrom(file) : null;
  return syntaxError ?? `${error.name}: ${error.message}`;
}

function isRecord(value: unknown): value is { readonly [field: string]: unknown } {
  return typeof value === "object" && value !== null;
}
