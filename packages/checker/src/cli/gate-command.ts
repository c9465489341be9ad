/**
 * `quorate-check` without a command is the gate: it runs every spec's gate models and compares the counts, then runs the
 * mutants.
 */

import { existsSync } from "node:fs";
import { findRoot, listSpecs } from "../catalog/catalog.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { loadCompiled, loadSpec } from "../catalog/load.ts";
import type { Setting } from "../catalog/settings.ts";
import { strayWarnings } from "../catalog/stray-files.ts";
import { drawingOf } from "../diagram/drawing.ts";
import { judge, reasonOf } from "../expectation.ts";
import { reportModelLine } from "../report/model-line.ts";
import { reportTrace } from "../report/text.ts";
import { unjudgedNotes } from "../report/unjudged.ts";
import { warningsOf } from "../report/warnings.ts";
import { openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { EXIT, gravest, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { briefly, jobTitle, modelJobs, mutantJobs, workFor } from "../gate/jobs.ts";
import type { Job, JobResult } from "../gate/jobs.ts";
import { reportInterruption, reportMutant } from "./mutants-command.ts";
import { Pool } from "../gate/pool.ts";
import type { JobEnd } from "../gate/pool.ts";
import { ShardRun } from "../gate/shard.ts";
import type { ShardOptions, Verdict, Work } from "../gate/shard.ts";
import { buildSpec } from "../run-spec.ts";
import { interruption } from "./interruption.ts";
import { reportSaved, saveTraces, shareTraceFolder } from "./traces.ts";

export interface GateOptions extends ShardOptions {
  readonly specs?: string;
  readonly full?: true;
}

/** Runs the gate over the specs in a folder, by default the nearest `specs` folder. */
export async function gateCommand(options: GateOptions): Promise<ExitCode> {
  const plain = openConsole(false);
  const started = performance.now();
  const folder = options.specs ?? findRoot(".");
  const pool = new Pool();
  const isFull = options.full === true;
  const all: Job[] = [];
  // One of them must not hide the results of all others.
  const unloadable: { readonly files: SpecFiles; readonly error: UserError }[] = [];
  const specs = listSpecs(folder);
  // Loading the specs keeps this thread busy. The others can compile their engines meanwhile.
  await pool.ready;
  await loadCompiled(specs);
  for (const files of specs) {
    if (!existsSync(files.manifestFile)) {
      plain.note(`quorate-check: warning: ${files.name} has no manifest.json, so its counts are not checked.`);
    }
    try {
      for (const job of await modelJobs(files, isFull)) all.push(job);
      for (const job of await mutantJobs(files, "zoo")) all.push(job);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      // The others may take long.
      plain.note(`quorate-check: ${error.message}`);
      unloadable.push({ files, error });
    }
  }
  for (const sentence of await strayWarnings(folder, specs)) plain.note(`quorate-check: warning: ${sentence}`);
  if (all.length + unloadable.length === 0) throw new UserError(EXIT.load, `No spec below ${folder} has a gate model.`);
  const jobs = all.filter((job) => options.grep?.some((pattern) => pattern.test(jobTitle(job))) ?? true);
  if (jobs.length + unloadable.length === 0) throw noMatch(all);
  for (const pattern of options.grep ?? []) {
    if (jobs.some((job) => pattern.test(jobTitle(job)))) continue;
    plain.note(`quorate-check: warning: --grep ${pattern.source} matches no model or mutant of the gate.`);
  }

  const faults = unloadable.map(({ files: { name, specFile }, error }): Work => {
    return { title: name, cost: 0, spec: name, file: specFile, loadError: error.message };
  });
  const run = await ShardRun.open(plain, [...jobs.map(workFor), ...faults], options);
  shareTraceFolder(options.shard, run.others);
  const { console } = run;
  const own = run.indices.flatMap((index) => jobs[index] ?? []);
  const codes: ExitCode[] = [];
  const signal = interruption();
  await pool.doJobs(console, own.map(briefly), signal, (job, end) => {
    const verdict = reportJob(console, job, end, options.specs);
    run.end(run.indices[codes.push(verdict.exitCode) - 1] as number, verdict);
  });
  for (const index of signal.aborted ? [] : run.indices.slice(own.length)) {
    const { error } = unloadable[index - jobs.length] as (typeof unloadable)[number];
    const verdict = reportFault(console, error);
    codes.push(verdict.exitCode);
    run.end(index, verdict);
  }
  await run.close();
  if (codes.length < run.indices.length) return reportInterruption(console, codes, run.indices.length);
  const good = codes.filter((code) => code === EXIT.ok).length;
  const { green, red } = console.colors;
  const whole = jobs.length === all.length ? "The gate" : "The selection";
  const gate = run.of === "" ? whole : `${whole}'s ${run.of}`;
  const due = run.indices.length;
  const verdict = good === due ? green(`${gate} holds`) : red(`${gate} does not hold`);
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  console.report(`\n${verdict}: ${good} of ${due} models and mutants came out as expected, in ${seconds} s.`);
  if (jobs.length < all.length)
    console.report(`--grep left out ${all.length - jobs.length} of the gate's ${all.length}.`);
  return gravest(codes);
}

function noMatch(jobs: readonly Job[]): UserError {
  const examples = ["model", "mutant"].flatMap((kind) => jobs.find(({ type }) => type === kind) ?? []);
  const names = examples.map((job) => `"${jobTitle(job)}"`).join(" or ");
  return new UserError(EXIT.usage, `--grep matches no model or mutant of the gate. A name looks like ${names}.`);
}

function reportJob(console: Console, job: Job, end: JobEnd, specs: string | undefined): Verdict {
  if (end instanceof UserError) return reportFault(console, end);
  return job.type === "model"
    ? reportModel(console, job.files, job.setting, end, specs)
    : reportMutant(console, job, end);
}

function reportFault(console: Console, { message, exitCode }: UserError): Verdict {
  console.report(`${console.colors.red("FAIL")}  ${message}`);
  return { exitCode, reason: message, seconds: 0 };
}

/** Prints one model's line, and its counterexample if it was not expected. */
function reportModel(
  console: Console,
  files: SpecFiles,
  { model, expect }: Setting,
  { parameters, result }: JobResult,
  specs: string | undefined,
): Verdict {
  const { name } = files;
  const outcome = judge(result, expect);
  const { exitCode } = outcome;
  const ended = {
    exitCode,
    reason: reasonOf(result, outcome),
    seconds: result.seconds,
    notes: unjudgedNotes(result),
    warnings: warningsOf(result),
    draw: drawingOf(result, async () => buildSpec(name, await loadSpec(files), parameters)),
  };
  reportModelLine(console, `${name}:${model}`, expect, result, outcome);
  if (exitCode === EXIT.ok || exitCode === EXIT.expectation) return ended;
  reportTrace(console, result);
  reportSaved(console, saveTraces(console, result, { spec: name, model, parameters, file: null }), new Map(), specs);
  return ended;
}
