/** `quorate-check run` runs one or several specs with a full report. */

import { existsSync } from "node:fs";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { errorText } from "@quorate/core/words";
import { readManifest, leftOutWarnings, selectIn } from "../catalog/catalog.ts";
import type { Selection, SpecFiles } from "../catalog/catalog.ts";
import { loadSpec } from "../catalog/load.ts";
import { cellSettings, gateSettings, modelSetting, readAssignments, setting } from "../catalog/settings.ts";
import type { Setting } from "../catalog/settings.ts";
import { hashOfAddons, hashOfSources } from "../catalog/sources.ts";
import type { CheckpointPlace } from "../checkpoint/checkpoints.ts";
import type { DiskPlace } from "../disk/disk-search.ts";
import { removeLeftovers } from "../disk/search-folders.ts";
import { drawingOf } from "../diagram/drawing.ts";
import { judge, reasonOf, skipsReducedCounts } from "../expectation.ts";
import type { Outcome } from "../expectation.ts";
import type { Expectation } from "../manifest.ts";
import { resultJson } from "../report/json.ts";
import { cellOf, joinTables, matrixJson, reportMatrix, unknownCellOf } from "../report/matrix.ts";
import type { Table } from "../report/matrix.ts";
import { reportModelLine } from "../report/model-line.ts";
import { reportReduction } from "../report/reduction.ts";
import { reportActions, reportCounts, reportProperties, reportTrace, titleOf } from "../report/text.ts";
import { unjudgedNotes } from "../report/unjudged.ts";
import { warningsOf } from "../report/warnings.ts";
import type { Progress, RunLimits, RunResult } from "../run.ts";
import type { Matrix, ParameterValues, Spec } from "../spec.ts";
import { runTogether } from "../workers/run-together.ts";
import { rejectUnknownClaims } from "./claims.ts";
import { needsOnePlace, rejectCombinations } from "./combinations.ts";
import { findAllViolations } from "../all-violations.ts";
import { openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { printJson } from "../report/stdout.ts";
import { EXIT, gravest, UserError } from "../exit.ts";
import { freeMemory } from "../free-memory.ts";
import type { ExitCode } from "../exit.ts";
import { engineMaker, engineSupply } from "../workers/fresh-engine.ts";
import type { Engines } from "../workers/fresh-engine.ts";
import { interruption } from "./interruption.ts";
import { buildSpec, roomFor, runSpec } from "../run-spec.ts";
import { afterUncaught } from "../uncaught.ts";
import { ShardRun } from "../gate/shard.ts";
import type { ShardOptions, Verdict, Work } from "../gate/shard.ts";
import { setUpForLongSearches } from "../workers/v8-settings.ts";
import { continuationLines } from "./continuation.ts";
import { savePictures } from "./pictures.ts";
import type { PictureOptions } from "./pictures.ts";
import { reportSaved, saveTraces, shareTraceFolder } from "./traces.ts";
import { userErrorAsResult } from "./user-error.ts";
import { separateWords } from "./words.ts";

export interface RunOptions extends ShardOptions, PictureOptions {
  readonly specs?: string;
  readonly set?: readonly string[];
  readonly maxStates?: number;
  readonly maxDepth?: number;
  readonly timeLimit?: number;
  readonly seed?: number;
  readonly workers?: number;
  readonly json?: true;
  readonly trace?: string;
  readonly continue?: true;
  readonly checkpoint?: string;
  readonly disk?: string;
  readonly symmetry?: true;
  readonly reduce?: true;
}

/** One model to run. */
interface Planned {
  readonly selection: Selection;
  readonly spec: Spec;
  readonly setting: Setting;
  /** The table that shows its result, if there is one. */
  readonly matrix: Matrix | undefined;
}

/** Runs the selected specs and returns the exit code. */
export async function runCommand(words: readonly string[], given: RunOptions): Promise<ExitCode> {
  const plain = openConsole(given.json === true);
  const { specs: names, assignments } = separateWords(words, given.set ?? [], given.specs);
  const options = { ...given, set: assignments };
  const selections = names.flatMap((word) => selectIn(options.specs, word));
  for (const sentence of leftOutWarnings(selections)) plain.note(`quorate-check: warning: ${sentence}`);
  const settings: Planned[] = [];
  for (const selection of selections) {
    const spec = await loadSpec(selection.files);
    const matrix = selection.model === null && assignments.length === 0 ? spec.matrix : undefined;
    for (const found of settingsOf(spec, selection, assignments))
      settings.push({ selection, spec, setting: found, matrix });
    if (matrix !== undefined) rejectUnknownClaims(selection.files, spec);
  }
  // They may fill the disk, which would then be refused.
  if (options.disk !== undefined)
    for (const text of removeLeftovers(options.disk)) plain.note(`quorate-check: ${text}`);
  // Opening the run replaces the files of earlier results.
  rejectOptions(plain, options, settings);
  const run = await ShardRun.open(plain, settings.map(workFor), options);
  shareTraceFolder(options.shard, run.others);
  const { console, indices } = run;
  // Until here Ctrl-C ends the process, also if a spec's module never returns.
  const signal = interruption();
  setUpForLongSearches();
  if (indices.length === 0) console.note(`quorate-check: there is no model for ${run.of}.`);
  const codes: ExitCode[] = [];
  const tables: Table[] = [];
  for (const index of indices) {
    const { selection, spec, setting: found, matrix } = settings[index] as Planned;
    if (codes.length > 0 && matrix === undefined) console.report("");
    const done = await runOne(console, selection.files, spec, found, options, signal, matrix !== undefined).catch(
      userErrorAsResult,
    );
    const isFault = done instanceof UserError;
    const table = matrix && {
      spec: selection.files.name,
      ...(options.specs === undefined ? {} : { specs: options.specs }),
      matrix,
      cells: [isFault ? unknownCellOf(matrix, found) : cellOf(matrix, { ...found, result: done.result })],
    };
    if (table !== undefined) tables.push(table);
    if (isFault) run.fail(index, done, table);
    else run.end(index, done.verdict, table);
    const ended = codes.push(isFault ? done.exitCode : done.verdict.exitCode);
    const isStopped = signal.aborted || (!isFault && done.result.limit === "interrupted");
    if (isStopped && ended < indices.length) {
      console.report(console.colors.yellow(`\nStopped after ${ended} of ${indices.length} models.`));
      codes.push(EXIT.incomplete);
      break;
    }
  }
  for (const table of joinTables(tables)) {
    console.report("");
    reportMatrix(console, table);
    if (options.json === true) printJson(matrixJson(table));
  }
  await run.close();
  return gravest(codes);
}

/** @throws UserError if the options don't fit each other or the models */
function rejectOptions(console: Console, options: RunOptions, models: readonly Planned[]): void {
  const flag = (["trace", "html", "svg", "mermaid"] as const).find((name) => options[name] !== undefined);
  if (flag !== undefined && models.length > 1) {
    throw new UserError(
      EXIT.usage,
      `--${flag} names one file, and ${models.length} models are to run; name one model.`,
    );
  }
  rejectCombinations(options, models.length);
  if (options.checkpoint === undefined) return;
  for (const {
    selection,
    spec,
    setting: { model, parameters },
  } of models) {
    const title = `${selection.files.name}:${model}`;
    // This refuses a search that can't be saved.
    needsOnePlace(console, title, () => buildSpec(title, spec, parameters), options);
  }
}

/** One setting as work that can be divided among machines. */
function workFor({ selection, spec: loaded, setting: { model, parameters, expect } }: Planned): Work {
  const { name: spec, specFile: file, manifestFile: expectations } = selection.files;
  const title = titleOf(`${spec}:${model}`, loaded, parameters);
  return { title, cost: expect?.generated ?? 1, spec, model, file, expectations };
}

/** The runs that one word of the command line selects, with `--set` applied. */
function settingsOf(spec: Spec, { files, model }: Selection, assignments: readonly string[]): readonly Setting[] {
  const manifest = readManifest(files);
  const values = readAssignments(spec, files.name, assignments);
  if (model !== null) {
    const base = modelSetting(spec, manifest, files.name, model);
    return [assignments.length === 0 ? base : setting(spec, manifest, files.name, { ...base.parameters, ...values })];
  }
  if (assignments.length > 0) return [setting(spec, manifest, files.name, values)];
  if (manifest === null && spec.matrix !== undefined) return cellSettings(spec, files.name);
  return gateSettings(spec, manifest, files.name);
}

async function runOne(
  console: Console,
  files: SpecFiles,
  spec: Spec,
  { model, parameters, expect }: Setting,
  options: RunOptions,
  signal: AbortSignal,
  isInTable: boolean,
): Promise<{ readonly verdict: Verdict; readonly result: RunResult }> {
  const { name } = files;
  const title = `${name}:${model}`;
  const onProgress = (progress: Progress): void => console.progress(title, progress);
  const place = await checkpointOf(options, files, parameters);
  const checkpoint = place === null ? {} : { checkpoint: place };
  const isInOnePlace = needsOnePlace(console, title, () => buildSpec(title, spec, parameters), options);
  const disk = isInOnePlace ? {} : diskOf(options);
  const full: RunLimits = { ...roomFor(expect), ...limitsOf(options), ...checkpoint, ...disk };
  const limits = options.symmetry === true ? withSymmetry(full) : full;
  const workers = isInOnePlace ? 1 : (options.workers ?? 1);
  const engines = workers === 1 ? await enginesFor(expect, console, signal) : undefined;
  const started = performance.now();
  const explore = (given: Spec): Promise<RunResult> => {
    const { millisecondsMax = Number.POSITIVE_INFINITY } = limits;
    const left = { ...limits, millisecondsMax: Math.max(0, millisecondsMax - (performance.now() - started)) };
    return afterUncaught(runSpec(title, given, parameters, left, { onProgress, signal, engines }));
  };
  const laterErrors: UserError[] = [];
  const exploreAll = (): Promise<RunResult> =>
    findAllViolations(spec, explore, expect?.property, (error) => laterErrors.push(error));
  const result =
    workers > 1
      ? await runTogether({ title, files, parameters, limits }, workers, onProgress, signal)
      : await (options.continue === true ? exploreAll() : explore(spec));
  console.clearProgress();
  const outcome = judge(result, options.continue === true ? withoutCounts(expect) : expect);
  if (isInTable) reportModelLine(console, title, expect, result, outcome);
  else console.report(console.colors.bold(titleOf(title, spec, parameters)));
  const isBrief = isInTable && (outcome.exitCode === EXIT.ok || outcome.exitCode === EXIT.expectation);
  if (!isBrief) reportTrace(console, result);
  // Print the results first: writing the file may take long and may fail.
  const traces = saveTraces(console, result, { spec: name, model, parameters, file: options.trace ?? null });
  const pictures = await savePictures(console, result, traces, {
    title: titleOf(title, spec, parameters),
    subject: () => buildSpec(title, spec, parameters),
    options,
  });
  if (!isBrief) reportSaved(console, traces, pictures, options.specs);
  if (!isInTable) reportWhole(console, result, expect, outcome);
  const places = {
    checkpoint: place?.file ?? null,
    isUnsaved: place !== null && !existsSync(place.file),
    disk: options.disk ?? null,
    mayUseDisk: options.disk === undefined && !isInOnePlace && limits.reduce === false && workers === 1,
  };
  for (const fault of result.fileFaults ?? []) console.note(`quorate-check: warning: ${fault}`);
  if (skipsReducedCounts(result, expect))
    console.note(
      `quorate-check: warning: with --symmetry or --max-depth, the reduced counts of ${title} are not compared.`,
    );
  for (const line of continuationLines(result, places)) console.report(line);
  if (options.json === true) {
    printJson(resultJson(name, model, parameters, result, outcome, traces, pictures));
  }
  const [later] = laterErrors;
  if (later !== undefined)
    throw new UserError(later.exitCode, `The search for further violations has failed. ${later.message}`);
  const { exitCode } = outcome;
  const verdict = {
    exitCode,
    reason: reasonOf(result, outcome),
    seconds: result.seconds,
    notes: unjudgedNotes(result),
    warnings: warningsOf(result),
    draw: drawingOf(result, () => buildSpec(title, spec, parameters)),
  };
  return { verdict, result };
}

/** Prints everything about a run after its counterexamples. */
function reportWhole(console: Console, result: RunResult, expect: Expectation | null, outcome: Outcome): void {
  reportProperties(console, result);
  for (const difference of outcome.differences) console.report(console.colors.red(`  Not as expected: ${difference}.`));
  if (result.properties.some(({ name: broken, verdict }) => broken === expect?.property && verdict === "violated")) {
    console.report(console.colors.green(`  As expected: ${expect?.property} breaks.`));
  }
  reportActions(console, result);
  reportCounts(console, result);
  reportReduction(console, result);
}

function withSymmetry(limits: RunLimits): RunLimits {
  return { ...limits, reduce: limits.reduce === true ? "all" : "symmetry" };
}

/** An expected violation comes with the counts of a search that it ended. */
function withoutCounts(expect: Expectation | null): Expectation | null {
  return expect?.property === undefined ? expect : { verdict: expect.verdict, property: expect.property };
}

/** The memory that a state takes, with its fingerprint, its entry in the log, and its share of those that wait. */
const BYTES_A_STATE = 100;

/** The place on the disk for a search whose states fill half of the memory that is free now. */
function diskOf({ disk }: RunOptions): { readonly disk?: DiskPlace } {
  return disk === undefined
    ? {}
    : { disk: { folder: disk, statesInMemory: Math.ceil(freeMemory() / 2 / BYTES_A_STATE) } };
}

/** The file for the search; null if it is not to be saved. */
async function checkpointOf(
  { checkpoint, seed = 0 }: RunOptions,
  files: SpecFiles,
  parameters: ParameterValues,
): Promise<CheckpointPlace | null> {
  if (checkpoint === undefined) return null;
  const sources = await hashOfSources([files.specFile], "the checkpoint");
  const identity = { sources, addons: hashOfAddons(), parameters: JSON.stringify(parameters), seed: String(seed) };
  return { file: checkpoint, identity };
}

let supply: Promise<ReturnType<typeof engineSupply>> | null = null;

/** The engines for a run; undefined if they can't be made, since this process's own engine works as well. */
async function enginesFor(
  expect: Expectation | null,
  console: Console,
  signal: AbortSignal,
): Promise<Engines | undefined> {
  try {
    return (await (supply ??= engineMaker().then(engineSupply)))(expect);
  } catch (error) {
    // Ctrl-C also reaches the bundler's process, which may end before this process gets the signal.
    await yieldToEvents();
    const reason = errorText(error);
    if (!signal.aborted)
      console.note(`quorate-check: warning: this run may be slower, since its engine can't be bundled: ${reason}`);
    return undefined;
  }
}

function limitsOf({ maxStates, maxDepth, timeLimit, seed, reduce }: RunOptions): RunLimits {
  return {
    reduce: reduce === true,
    ...(maxStates === undefined ? {} : { statesMax: maxStates }),
    ...(maxDepth === undefined ? {} : { depthMax: maxDepth }),
    ...(timeLimit === undefined ? {} : { millisecondsMax: timeLimit }),
    ...(seed === undefined ? {} : { seed }),
  };
}
