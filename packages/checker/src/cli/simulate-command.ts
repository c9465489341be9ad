/** `quorate-check simulate` makes random runs through a state space that no search ends. */

import { readManifest, selectIn } from "../catalog/catalog.ts";
import { loadSpec } from "../catalog/load.ts";
import { singleSetting } from "../catalog/settings.ts";
import { exitCodeOf } from "../simulation/verdict.ts";
import { openConsole } from "../report/console.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { separateWords } from "./words.ts";
import { simulatePart } from "./simulate-part.ts";
import { limitsOf, simulateAndReport } from "./simulate-runs.ts";
import type { Planned, SimulateOptions } from "./simulate-runs.ts";

export type { SimulateOptions };

export async function simulateCommand(words: readonly string[], given: SimulateOptions): Promise<ExitCode> {
  const { specs: names, assignments } = separateWords(words, given.set ?? [], given.specs);
  const options = { ...given, set: assignments };
  const console = openConsole(options.json === true);
  const planned = await plan(names, assignments, options.specs);
  if (options.shard !== undefined || options.results !== undefined)
    return await simulatePart(console, planned, options);
  return exitCodeOf(await simulateAndReport(console, planned, limitsOf(options), options), planned.expect?.property);
}

async function plan(
  names: readonly string[],
  assignments: readonly string[],
  folder: string | undefined,
): Promise<Planned> {
  const selections = names.flatMap((word) => selectIn(folder, word));
  const [selection] = selections;
  if (selection === undefined || selections.length > 1) {
    const all = selections.map(({ files }) => files.name).join(", ");
    const who = names.length === 1 ? `${names[0]} names` : "These are";
    throw new UserError(EXIT.usage, `${who} several specs (${all}); a simulation takes one.`);
  }
  const { files, model } = selection;
  const spec = await loadSpec(files);
  const setting = singleSetting(spec, readManifest(files), { name: files.name, model }, assignments);
  return { ...setting, files, spec, title: `${files.name}:${setting.model}`, names };
}
