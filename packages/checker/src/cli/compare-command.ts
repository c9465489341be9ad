/** `quorate-check compare`: the same scenarios through every total order protocol, side by side. */

import { findRoot } from "../catalog/catalog.ts";
import { findComparisons } from "../catalog/comparisons.ts";
import { playInTime } from "../comparison/play.ts";
import { SCENARIOS } from "../comparison/scenarios.ts";
import { introduction, scenarioText } from "../comparison/text.ts";
import { didYouMean } from "@quorate/core/words";
import { openConsole } from "../report/console.ts";
import { printJson } from "../report/stdout.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";

export type CompareOptions = { readonly specs?: string; readonly json?: true };

/** Longer lines are hard to read. */
const WIDTH_MAX = 110;
const WIDTH_WITHOUT_TERMINAL = 80;

/** @param words the names of protocols, or none for all */
export async function compareCommand(words: readonly string[], options: CompareOptions): Promise<ExitCode> {
  const all = await findComparisons(options.specs ?? findRoot("."));
  const names = all.map(({ protocol }) => protocol);
  const unknown = words.find((word) => !names.includes(word));
  if (unknown !== undefined) {
    const near = didYouMean(unknown, names) || ` There are ${names.join(", ")}.`;
    throw new UserError(EXIT.usage, `There is no protocol ${unknown} to compare.${near}`);
  }
  const chosen = words.length === 0 ? all : all.filter(({ protocol }) => words.includes(protocol));
  const results = SCENARIOS.map((scenario) => ({ scenario, outcomes: chosen.map((of) => playInTime(of, scenario)) }));
  if (options.json === true) {
    for (const { scenario, outcomes } of results) {
      const { name, about } = scenario;
      printJson(JSON.stringify({ scenario: name, about, protocols: outcomes }));
    }
    return EXIT.ok;
  }
  const console = openConsole(false);
  const text = { colors: console.colors, width: Math.min(process.stdout.columns || WIDTH_WITHOUT_TERMINAL, WIDTH_MAX) };
  for (const line of introduction(text)) console.report(line);
  for (const { scenario, outcomes } of results) {
    console.report("");
    for (const line of scenarioText(scenario, outcomes, text)) console.report(line);
  }
  return EXIT.ok;
}
