/** `quorate-check simulate` makes random runs through a state space that no search ends. */

import { readManifest, selectIn } from "../catalog/catalog.ts";
import { loadSpec } from "../catalog/load.ts";
import { singleSetting } from "../catalog/settings.ts";
import { commandLine } from "../report/command-line.ts";
import { reportSimulation, simulationJson } from "../report/simulation.ts";
import { reportTrace, titleOf } from "../report/text.ts";
import { SubjectError } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import type { SimulationResult } from "../simulation/simulate.ts";
import { count, openConsole } from "../report/console.ts";
import { printJson } from "../report/stdout.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { interruption } from "./interruption.ts";
import { buildSpec } from "../run-spec.ts";
import { afterUncaught } from "../uncaught.ts";
import { savePictures } from "./pictures.ts";
import type { PictureOptions } from "./pictures.ts";
import { reportSaved, saveTraces } from "./traces.ts";
import { separateWords } from "./words.ts";

export interface SimulateOptions extends PictureOptions {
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

export async function simulateCommand(words: readonly string[], given: SimulateOptions): Promise<ExitCode> {
  const { specs: names, assignments } = separateWords(words, given.set ?? [], given.specs);
  const options = { ...given, set: assignments };
  const console = openConsole(options.json === true);
  const selections = names.flatMap((word) => selectIn(options.specs, word));
  const [selection] = selections;
  if (selection === undefined || selections.length > 1) {
    const all = selections.map(({ files }) => files.name).join(", ");
    const who = names.length === 1 ? `${names[0]} names` : "These are";
    throw new UserError(EXIT.usage, `${who} several specs (${all}); a simulation takes one.`);
  }
  const { name } = selection.files;
  const spec = await loadSpec(selection.files);
  const signal = interruption();
  const { model, parameters, expect } = singleSetting(
    spec,
    readManifest(selection.files),
    { name, model: selection.model },
    assignments,
  );
  const title = `${name}:${model}`;
  const subject = buildSpec(title, spec, parameters);
  const limits = {
    ...(options.seed === undefined ? {} : { seed: options.seed }),
    ...(options.maxDepth === undefined ? {} : { stepsMax: options.maxDepth - 1 }),
    ...(options.runs === undefined ? {} : { runsMax: options.runs }),
    ...(options.timeLimit === undefined && options.runs !== undefined
      ? {}
      : { millisecondsMax: options.timeLimit ?? MILLISECONDS_MAX }),
  };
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
  return exitCodeOf(result, expect?.property);
}

/** The options on which a run depends, as on the command line. */
function repeated({ set = [], maxDepth }: SimulateOptions): readonly string[] {
  return [
    ...set.flatMap((word) => ["--set", word]),
    ...(maxDepth === undefined ? [] : ["--max-depth", String(maxDepth)]),
  ];
}

/** @param expected the property that should break, if the model is known to be wrong */
function exitCodeOf({ failure, properties, runs, steps }: SimulationResult, expected: string | undefined): ExitCode {
  if (failure !== null) return EXIT.evaluation;
  const broken = properties.find(({ verdict }) => verdict === "violated");
  if (broken === undefined && runs + steps === 0) return EXIT.incomplete;
  if (broken === undefined || broken.name === expected) return EXIT.ok;
  return broken.kind === "deadlock" ? EXIT.deadlock : EXIT.safety;
}
