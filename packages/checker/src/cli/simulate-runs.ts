/** Makes the random runs of `quorate-check simulate`, and reports them. */

import type { SpecFiles } from "../catalog/catalog.ts";
import type { Setting } from "../catalog/settings.ts";
import type { ShardOptions } from "../gate/shard.ts";
import { commandLine } from "../report/command-line.ts";
import { reportSimulation, simulationJson } from "../report/simulation.ts";
import { reportTrace, titleOf } from "../report/text.ts";
import { SubjectError } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import type { SimulationLimits, SimulationProgress, SimulationResult } from "../simulation/simulate.ts";
import type { Spec } from "../spec.ts";
import { count } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { printJson } from "../report/stdout.ts";
import { EXIT, UserError } from "../exit.ts";
import { interruption } from "./interruption.ts";
import { buildSpec } from "../run-spec.ts";
import { afterUncaught } from "../uncaught.ts";
import { savePictures } from "./pictures.ts";
import type { PictureOptions } from "./pictures.ts";
import { reportSaved, saveTraces } from "./traces.ts";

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
export interface Planned extends Setting {
  readonly files: SpecFiles;
  readonly spec: Spec;
  /** The name of the spec and the model. */
  readonly title: string;
  /** The words that named it on the command line. */
  readonly names: readonly string[];
}

export function limitsOf({ seed, maxDepth, runs, timeLimit }: SimulateOptions): SimulationLimits {
  return {
    ...(seed === undefined ? {} : { seed }),
    ...(maxDepth === undefined ? {} : { stepsMax: maxDepth - 1 }),
    ...(runs === undefined ? {} : { runsMax: runs }),
    ...(timeLimit === undefined && runs !== undefined ? {} : { millisecondsMax: timeLimit ?? MILLISECONDS_MAX }),
  };
}

export async function simulateAndReport(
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
    (progress) => console.progressLine(`${title}  ${progressText(progress)}`),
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

function progressText({ runs, steps, distinct, seconds, shortenedTo }: SimulationProgress): string {
  const work =
    shortenedTo === undefined
      ? `${count(runs)} runs, ${count(steps)} steps, ${count(distinct)} distinct`
      : `shortening a trace of ${count(shortenedTo)} steps`;
  return `${work}, ${seconds.toFixed(0)} s`;
}
