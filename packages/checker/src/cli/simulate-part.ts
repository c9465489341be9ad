/** `quorate-check simulate` on one of several machines. */

import { drawingOf } from "../diagram/drawing.ts";
import { ShardRun } from "../gate/shard.ts";
import type { Work } from "../gate/shard.ts";
import { titleOf } from "../report/text.ts";
import { divideSeeds } from "../simulation/seeds.ts";
import type { SeedRange } from "../simulation/seeds.ts";
import { STEPS_MAX } from "../simulation/simulate.ts";
import { partVerdictOf } from "../simulation/verdict.ts";
import type { Console } from "../report/console.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { buildSpec } from "../run-spec.ts";
import { shareTraceFolder } from "./traces.ts";
import { userErrorAsResult } from "./user-error.ts";
import { limitsOf, simulateAndReport } from "./simulate-runs.ts";
import type { Planned, SimulateOptions } from "./simulate-runs.ts";

/** Makes this machine's share of the runs, and saves its result for `merge`. */
export async function simulatePart(plain: Console, planned: Planned, options: SimulateOptions): Promise<ExitCode> {
  const { title, spec, parameters, expect } = planned;
  const { shard: { part, parts } = { part: 1, parts: 1 }, seed = 0, runs, maxDepth = STEPS_MAX + 1 } = options;
  const ranges = divideSeeds(parts, seed, runs);
  const index = part - 1;
  const own = ranges[index] as SeedRange;
  const limits = { ...limitsOf(options), seed: own.first, runsMax: own.size };
  const model = titleOf(title, spec, parameters);
  const simulation = { model, seed, runs: runs ?? null, maxDepth, timeLimit: limits.millisecondsMax ?? null };
  const run = await ShardRun.open(
    plain,
    ranges.map((range) => workFor(planned, range)),
    { ...options, simulation },
  );
  shareTraceFolder(options.shard, run.others);
  const { console } = run;
  console.report(`Part ${part} of ${parts} has the ${seedsText(own)}.`);
  const result = await simulateAndReport(console, planned, limits, options).catch(userErrorAsResult);
  if (result instanceof UserError) {
    run.fail(index, result);
    await run.close();
    return result.exitCode;
  }
  const verdict = partVerdictOf(result, limits, expect?.property);
  if (verdict.exitCode === EXIT.incomplete) console.report(console.colors.yellow(verdict.reason));
  run.end(index, { ...verdict, draw: drawingOf(result, () => buildSpec(title, spec, parameters)) });
  await run.close();
  return verdict.exitCode;
}

/** All parts have the same cost, so each machine gets the one with its number. */
function workFor({ files, title, spec, model, parameters }: Planned, range: SeedRange): Work {
  const { name, specFile: file, manifestFile: expectations } = files;
  return {
    title: `${titleOf(title, spec, parameters)}, ${seedsText(range)}`,
    cost: 1,
    spec: name,
    model,
    file,
    expectations,
  };
}

function seedsText({ first, size }: SeedRange): string {
  return `seeds ${first} to ${first + size - 1}`;
}
