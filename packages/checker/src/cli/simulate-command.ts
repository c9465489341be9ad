/** `quorate-check simulate` makes random runs through a state space that no search ends. */

import { readManifest, selectIn } from "../catalog/catalog.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { loadSpec } from "../catalog/load.ts";
import { singleSetting } from "../catalog/settings.ts";
import type { Setting } from "../catalog/settings.ts";
import { drawingOf } from "../diagram/drawing.ts";
import { ShardRun } from "../gate/shard.ts";
import type { ShardOptions, Work } from "../gate/shard.ts";
import { commandLine } from "../report/command-line.ts";
import { reportSimulation, simulationJson } from "../report/simulation.ts";
import { reportTrace, titleOf } from "../report/text.ts";
import { SubjectError } from "../run.ts";
import { divideSeeds } from "../simulation/seeds.ts";
import type { SeedRange } from "../simulation/seeds.ts";
import { simulate, STEPS_MAX } from "../simulation/simulate.ts";
import type { SimulationLimits, SimulationResult } from "../simulation/simulate.ts";
import { exitCodeOf, partVerdictOf } from "../simulation/verdict.ts";
import type { Spec } from "../spec.ts";
import { count, openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { printJson } from "../report/stdout.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { interruption } from "./interruption.ts";
import { buildSpec } from "../run-spec.ts";
import { afterUncaught } from "../uncaught.ts";
import { savePictures } from "./pictures.ts";
import type { PictureOptions } from "./pictures.ts";
import { reportSaved, saveTraces, shareTraceFolder } from "./traces.ts";
import { userErrorAsResult } from "./user-error.ts";
import { separateWords } from "./words.ts";

export interface SimulateOptions extends Pick<ShardOptions, "shard" | "results">, PictureOptions {
  readonly specs?: string;
  readonly set?: readonly string[];
  readonly runs?: number;
  readonly maxDepth?: number;
  readonly timeLimit?: number;
  readonly seed?: number;
  readonly json?: true;
  readonly trace?: string;
}

/** Without `--runs` and `--time-limit`, a simulation ends after a minute. */
const MILLISECONDS_MAX = 60_000;

/** The model to simulate. */
interface Planned extends Setting {
  readonly files: SpecFiles;
  readonly spec: Spec;
  /** The name of the spec and the model. */
  readonly title: string;
  /** The words that named it on the command line. */
  readonly names: readonly string[];
}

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

function limitsOf({ seed, maxDepth, runs, timeLimit }: SimulateOptions): SimulationLimits {
  return {
    ...(seed === undefined ? {} : { seed }),
    ...(maxDepth === undefined ? {} : { stepsMax: maxDepth - 1 }),
    ...(runs === undefined ? {} : { runsMax: runs }),
    ...(timeLimit === undefined && runs !== undefined ? {} : { millisecondsMax: timeLimit ?? MILLISECONDS_MAX }),
  };
}

/** Makes this machine's share of the runs, and saves its result for `merge`. */
async function simulatePart(plain: Console, planned: Planned, options: SimulateOptions): Promise<ExitCode> {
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

async function simulateAndReport(
  console: Console,
  { files: { name }, spec, title, names, model, parameters }: Planned,
  limits: SimulationLimits,
  options: SimulateOptions,
): Promise<SimulationResult> {
  // Until here Ctrl-C ends the process, also if a spec's module never returns.
  const signal = interruption();
  const subject = buildSpec(title, spec, parameters);
  const simulation = simulate(
    subject,
    limits,
    ({ runs, steps, distinct, seconds }) =>
      console.progressLine(
        `${title}  ${count(runs)} runs, ${count(steps)} steps, ${count(distinct)} distinct, ${seconds.toFixed(0)} s`,
      ),
    signal,
  );
  const result = await afterUncaught(simulation).catch((error: unknown) => {
    if (error instanceof SubjectError || error instanceof RangeError) {
      throw new UserError(EXIT.load, `${title}: ${error.message}.`);
    }
    throw error;
  });
  console.clearProgress();
  console.report(console.colors.bold(titleOf(title, spec, parameters)));
  reportTrace(console, result);
  const traces = saveTraces(console, result, { spec: name, model, parameters, file: options.trace ?? null });
  const pictures = await savePictures(console, result, traces, {
    title: titleOf(title, spec, parameters),
    subject: () => subject,
    options,
  });
  reportSaved(console, traces, pictures, options.specs);
  reportSimulation(console, result, commandLine(["simulate", ...names, ...repeated(options)], options.specs));
  if (options.json === true) printJson(simulationJson(name, model, parameters, result, traces, pictures));
  return result;
}

/** The options on which a run depends, as on the command line. */
function repeated({ set = [], maxDepth }: SimulateOptions): readonly string[] {
  return [
    ...set.flatMap((word) => ["--set", word]),
    ...(maxDepth === undefined ? [] : ["--max-depth", String(maxDepth)]),
  ];
}
