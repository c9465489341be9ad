/** `quorate-check list`: the specs, their models, parameters and bounds. */

import { findRoot, listSpecs, readManifest, selectIn } from "../catalog/catalog.ts";
import { loadSpec } from "../catalog/load.ts";
import { rangeOf } from "../catalog/settings.ts";
import type { Manifest } from "../manifest.ts";
import type { Parameters } from "../spec.ts";
import { count, openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { printJson } from "../report/stdout.ts";
import { EXIT } from "../exit.ts";
import type { ExitCode } from "../exit.ts";

/** Lists the specs that `word` selects, or all. */
export async function listCommand(
  word: string | undefined,
  options: { readonly specs?: string; readonly json?: true },
): Promise<ExitCode> {
  const console = openConsole(false);
  const root = (): string => options.specs ?? findRoot(".");
  const specs = word === undefined ? listSpecs(root()) : selectIn(options.specs, word).map(({ files }) => files);
  for (const files of specs) {
    const { about, parameters } = await loadSpec(files);
    const manifest = readManifest(files);
    const models = manifest?.models ?? {};
    if (options.json === true) {
      const { name: spec } = files;
      printJson(JSON.stringify({ spec, about, source: manifest?.source, parameters, models }));
      continue;
    }
    console.report(`${console.colors.bold(files.name)}  ${about}`);
    listModels(console, models);
    listParameters(console, parameters);
    console.report("");
  }
  return EXIT.ok;
}

/** Prints each model's description, and below it its parameters and expected result. */
function listModels(console: Console, models: Manifest["models"]): void {
  const names = Object.keys(models);
  if (names.length > 0) console.report("  models");
  const width = names.reduce((most, name) => Math.max(most, name.length), 0);
  for (const [name, { about, parameters, gate, expect }] of Object.entries(models)) {
    console.report(`    ${name.padEnd(width)}  ${about}${gate ? "" : " (not in the gate)"}`);
    const settings = Object.entries(parameters).map(([key, value]) => `${key}=${value}`);
    const states = expect?.distinct === undefined ? [] : [`${count(expect.distinct)} states`];
    const broken = expect?.property === undefined ? [] : [`${expect.property} breaks`];
    const details = [settings.join(" ") || "all by default", ...states, ...broken];
    console.report(console.colors.dim(`    ${"".padEnd(width)}  ${details.join("; ")}`));
  }
}

/** Prints each parameter's default, range and description, in columns. */
function listParameters(console: Console, parameters: Parameters): void {
  const rows = Object.entries(parameters).map(([name, parameter]) => [
    name,
    String(parameter.default),
    rangeOf(parameter),
    parameter.about,
  ]);
  if (rows.length > 0) console.report("  parameters, with their defaults and ranges");
  const widths = [0, 1, 2].map((column) => rows.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), 0));
  for (const row of rows)
    console.report(`    ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ")}`);
}
