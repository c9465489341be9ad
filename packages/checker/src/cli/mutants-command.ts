/**
 * `quorate-check mutants` runs the bug zoo: each mutant reintroduces a documented bug, and its property must break. With
 * `--guards`, each removes one guard from the code.
 */

import { errorText } from "@quorate/core/words";
import { findRoot, isPath, leftOutWarnings, listSpecs, selectIn } from "../catalog/catalog.ts";
import { loadSpec } from "../catalog/load.ts";
import { strayWarnings } from "../catalog/stray-files.ts";
import type { Mutant, MutantReference } from "../mutants/mutant.ts";
import type { RunResult } from "../run.ts";
import { reportTrace } from "../report/text.ts";
import { boundOf } from "../report/unjudged.ts";
import { count, openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { EXIT, gravest, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { briefly, catchOf, jobTitle, mutantJobs, workFor } from "../gate/jobs.ts";
import type { Job, JobResult, MutantChoice } from "../gate/jobs.ts";
import { Pool } from "../gate/pool.ts";
import { interruption } from "./interruption.ts";
import { ShardRun } from "../gate/shard.ts";
import type { ShardOptions, Verdict, Work } from "../gate/shard.ts";
import { reportSaved, saveTraces, shareTraceFolder } from "./traces.ts";

export interface MutantsOptions extends ShardOptions {
  readonly specs?: string;
  /** Runs the mutants with these ids, of either kind. */
  readonly only?: readonly string[];
  /** Whether to run the mutants that remove a guard, instead of the bug zoo. */
  readonly guards?: true;
  /** Whether to print and save each mutant's trace. */
  readonly show?: true;
}

export async function mutantsCommand(spec: string | undefined, given: MutantsOptions): Promise<ExitCode> {
  const plain = openConsole(false);
  const root = (): string => given.specs ?? findRoot(".");
  const { word, options } = separated(spec, given, root);
  const selections = word === undefined ? null : selectIn(given.specs, word);
  for (const sentence of leftOutWarnings(selections ?? [])) plain.note(`quorate-check: warning: ${sentence}`);
  const model = selections?.[0]?.model ?? null;
  if (model !== null) {
    plain.note(`quorate-check: warning: each mutant has its own parameters, so ":${model}" chooses none. Use --only.`);
  }
  const specs = selections?.map(({ files }) => files) ?? listSpecs(root());
  const jobs: Job[] = [];
  for (const files of specs) for (const job of await mutantJobs(files, choiceOf(options))) jobs.push(job);
  const strays = word === undefined ? await strayWarnings(root(), specs) : [];
  for (const sentence of strays) plain.note(`quorate-check: warning: ${sentence}`);
  const ids = new Set(jobs.map((job) => (job.type === "mutant" ? job.mutant.id : "")));
  const missing = options.only?.find((id) => !ids.has(id));
  if (missing !== undefined) throw new UserError(EXIT.load, `There is no mutant ${missing} ${among(word)}.`);
  if (jobs.length === 0)
    throw new UserError(EXIT.load, `There are no ${options.guards === true ? "guards" : "mutants"} ${among(word)}.`);
  const work: Work[] = [];
  for (const job of jobs) work.push(options.results === undefined ? workFor(job) : await loadedWorkFor(job));
  const run = await ShardRun.open(plain, work, options);
  shareTraceFolder(options.shard, run.others);
  const { console } = run;
  const own = run.indices.map((index) => jobs[index] as Job);
  const codes: ExitCode[] = [];
  const signal = interruption();
  await new Pool(own.length).doJobs(console, own.map(briefly), signal, (job, end) => {
    if (job.type !== "mutant") return;
    if (end instanceof UserError) console.report(`${console.colors.red("FAIL")}  ${end.message}`);
    const verdict =
      end instanceof UserError
        ? { exitCode: end.exitCode, reason: end.message, seconds: 0 }
        : reportMutant(console, job, end, options);
    run.end(run.indices[codes.push(verdict.exitCode) - 1] as number, verdict);
  });
  await run.close();
  if (codes.length < own.length) return reportInterruption(console, codes, own.length);
  const caught = codes.filter((code) => code === EXIT.ok).length;
  console.report(`\n${caught} of ${own.length} mutants caught, each by the property named for it.`);
  return gravest(codes);
}

/** The results have a hash of all that the specs load. A spec with a fault is reported with its mutants. */
async function loadedWorkFor(job: Job): Promise<Work> {
  const loadError = await loadSpec(job.files).then(() => null, errorText);
  return loadError === null ? workFor(job) : { ...workFor(job), loadError };
}

/** Separates the ids of `--only` from a spec that follows them: `--only 4 raft/election`. */
function separated(
  word: string | undefined,
  options: MutantsOptions,
  root: () => string,
): { readonly word: string | undefined; readonly options: MutantsOptions } {
  const last = options.only?.at(-1);
  if (word !== undefined || last === undefined || options.only?.length === 1) return { word, options };
  const isSpec = isPath(last) || listSpecs(root()).some(({ name }) => `${name}/`.startsWith(`${last}/`));
  return isSpec ? { word: last, options: { ...options, only: options.only?.slice(0, -1) ?? [] } } : { word, options };
}

function choiceOf({ only, guards }: MutantsOptions): MutantChoice {
  if (only !== undefined) return { ids: only };
  return guards === true ? "guards" : "zoo";
}

function among(word: string | undefined): string {
  return `among those of ${word ?? "all specs"}`;
}

/** Reports how many jobs had ended when the user stopped the run. */
export function reportInterruption(console: Console, codes: readonly ExitCode[], jobs: number): ExitCode {
  console.report(console.colors.yellow(`\nIncomplete: stopped after ${codes.length} of ${jobs} models and mutants.`));
  return gravest([...codes, EXIT.incomplete]);
}

/** Prints one mutant's line; with `show` also prints and saves its trace. */
export function reportMutant(
  console: Console,
  job: Extract<Job, { type: "mutant" }>,
  { parameters, result, breaksUnedited }: JobResult,
  { show, specs }: Pick<MutantsOptions, "show" | "specs"> = {},
): Verdict {
  const { colors } = console;
  const { files, mutant } = job;
  const fault = faultOf(mutant, result, breaksUnedited);
  const mark = fault === null ? colors.green("ok  ") : colors.red("FAIL");
  const caught = catchOf(mutant, result);
  const depth = caught?.trace?.length ?? result.depth;
  const found = `${count(result.distinct)} states, depth ${depth}, ${result.seconds.toFixed(2)} s`;
  const uncaught = result.failure === null ? "survived" : "failed";
  const verdict = caught === null ? uncaught : `caught by ${caught.text}`;
  console.report(`${mark}  ${jobTitle(job).padEnd(58)} ${verdict}  ${colors.dim(found)}`);
  console.report(colors.dim(`        ${mutant.about} ${mutant.source}.`));
  if (mutant.reference !== undefined) console.report(colors.dim(`        ${referenceText(mutant.reference)}`));
  // A typing error in the edit throws too, and only the reader can tell.
  const [thrown] = caught === null ? [] : (result.failure?.error.message.split("\n") ?? []);
  if (thrown !== undefined) console.report(colors.dim(`        ${thrown}`));
  if (fault !== null) console.report(colors.red(`        ${fault}`));
  if (show === true && caught?.trace) {
    reportTrace(console, result);
    const target = { spec: files.name, model: "", parameters, mutant: mutant.id, file: null };
    reportSaved(console, saveTraces(console, result, target), new Map(), specs);
  }
  return { exitCode: fault === null ? EXIT.ok : EXIT.expectation, reason: fault ?? "", seconds: result.seconds };
}

/** The reports of others about the same bug, in the same form as our own result. */
function referenceText({ by, distinct, depth, seconds }: MutantReference): string {
  const found = `${count(distinct)} states, depth ${depth}`;
  return `${by} reports ${seconds === null ? found : `${found}, ${seconds} s`}.`;
}

/** Why a mutant was not caught; null if it was. */
function faultOf(mutant: Mutant, result: RunResult, breaksUnedited: boolean): string | null {
  const { property } = mutant;
  const caught = catchOf(mutant, result);
  const breaks = caught?.isUnreached === true ? "is not reached" : "breaks";
  if (breaksUnedited) return `It shows nothing: ${property} ${breaks} without the edit too, under the same parameters.`;
  if (caught !== null) return null;
  if (result.failure !== null) return `It fails before ${property} can break: ${result.failure.error.message}`;
  const isReached = result.properties.some(({ verdict }) => verdict === "reached");
  if (isReached) return `It survives: ${property} is still reached.`;
  const bound = boundOf(result);
  const cut = bound === null ? "" : ` The ${bound} has cut the search, so the bug may lie beyond it.`;
  return `It survives: ${property} does not break (${result.verdict}).${cut}`;
}
