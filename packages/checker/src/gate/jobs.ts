/** The gate's runs. A job is plain data, so that it can be sent to a thread. */

import { existsSync } from "node:fs";
import { absenceText } from "../absent-property.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { readManifest } from "../catalog/catalog.ts";
import { loadMutants, loadSpec } from "../catalog/load.ts";
import { gateSettings, setting } from "../catalog/settings.ts";
import type { Setting } from "../catalog/settings.ts";
import { isShipped } from "../catalog/shipped.ts";
import { loadMutantSpec } from "../mutants/load-mutant.ts";
import type { Linker } from "../mutants/linker.ts";
import type { Mutant } from "../mutants/mutant.ts";
import type { Expectation } from "../manifest.ts";
import { isAboutRuns } from "../properties.ts";
import { boundOf } from "../report/unjudged.ts";
import type { Progress, PropertyResult, RunLimits, RunResult } from "../run.ts";
import type { ParameterValues, Spec } from "../spec.ts";
import type { Trace } from "../trace/trace.ts";
import { EXIT, UserError } from "../exit.ts";
import type { Engines } from "../workers/fresh-engine.ts";
import { roomFor, runSpec } from "../run-spec.ts";
import { isProved } from "./proved-models.ts";
import type { ProvedModel } from "./proved-models.ts";
import type { Work } from "./shard.ts";
import { isQuicklyCleared, searchUnedited } from "./unedited.ts";
import type { Search } from "./unedited.ts";

export type Job = Pick<RunLimits, "isBrief"> &
  (
    | {
        readonly type: "model";
        readonly files: SpecFiles;
        readonly setting: Setting;
        readonly reduce: boolean;
        /** By default false. */
        readonly noticesMissingFields?: boolean;
        /** Added to those of the result. */
        readonly warning?: string;
      }
    | { readonly type: "mutant"; readonly files: SpecFiles; readonly mutant: Mutant }
  );

/** The job with a result that is enough for a line of the gate, and for a counterexample. */
export function briefly(job: Job): Job {
  return { ...job, isBrief: true };
}

const ONE_CELL = "the gate checks only one cell of this matrix, with the defaults. A manifest can name the others.";

/** The gate models of a spec, reduced where the manifest has the counts for it; with `isFull`, none is. */
export async function modelJobs(files: SpecFiles, isFull: boolean): Promise<readonly Job[]> {
  const [spec, manifest] = [await loadSpec(files), readManifest(files)];
  const settings = gateSettings(spec, manifest, files.name);
  const warned = manifest === null && spec.matrix !== undefined ? { warning: ONE_CELL } : {};
  const noticesMissingFields = !(await isShipped(files.specFile));
  return settings.map((found) => {
    const reduce = !isFull && found.expect?.reduced !== undefined;
    return { type: "model", files, setting: found, reduce, noticesMissingFields, ...warned };
  });
}

/** Selects mutants of a spec: the bug zoo, those that remove a guard, or some by their ids. */
export type MutantChoice = "zoo" | "guards" | { readonly ids: readonly string[] };

/** The chosen mutants of a spec. */
export async function mutantJobs(files: SpecFiles, choice: MutantChoice): Promise<readonly Job[]> {
  if (!existsSync(files.mutantsFile)) return [];
  const chosen = (await loadMutants(files)).filter((mutant) => isChosen(mutant, choice));
  return chosen.map((mutant) => ({ type: "mutant", files, mutant }));
}

function isChosen({ id, kind }: Mutant, choice: MutantChoice): boolean {
  if (typeof choice === "object") return choice.ids.includes(id);
  return (kind === "guard") === (choice === "guards");
}

/** A job's name in reports. */
export function jobTitle(job: Job): string {
  return job.type === "model"
    ? `${job.files.name}:${job.setting.model}`
    : `mutant ${job.mutant.id} of ${job.files.name}`;
}

/** Most mutants are found after so many transitions. */
const MUTANT_COST = 20_000;

/** A job as work that can be divided among machines. */
export function workFor(job: Job): Work {
  const cost = job.type === "model" ? (job.setting.expect?.generated ?? MUTANT_COST) : MUTANT_COST;
  const { name, specFile, manifestFile, mutantsFile } = job.files;
  const expectations = job.type === "model" ? manifestFile : mutantsFile;
  const named = job.type === "model" ? { model: job.setting.model } : { mutant: job.mutant.id };
  return { title: jobTitle(job), cost, spec: name, ...named, file: specFile, expectations };
}

/** The counts that a job's search is expected to have, if they are known. */
export function countsOf(job: Job): Pick<Expectation, "generated"> | null {
  if (job.type === "mutant") return null;
  const { expect } = job.setting;
  return job.reduce ? (expect?.reduced ?? null) : expect;
}

/** A job's result, with the parameters of its run. */
export interface JobResult {
  readonly parameters: ParameterValues;
  readonly result: RunResult;
  /** For a caught mutant: whether the property breaks as soon without the edit. The mutant then proves nothing. */
  readonly breaksUnedited: boolean;
}

/**
 * The property name for mutants that make a function throw, on bad input or by a failed assertion. No spec defines it; every
 * run checks it.
 */
const TOTALITY = "totality";

/** How a mutant's run breaks the expected property, with the trace to it. */
export interface Catch {
  /** The property's name, and how it broke if not in a state. */
  readonly text: string;
  readonly trace: Trace | null;
  /** Whether no state was found in which the property says something. */
  readonly isUnreached: boolean;
  /** Whether it is a property of whole runs. */
  readonly isOfRuns: boolean;
}

/** How a run that checks only the mutant's property has caught it; null if it has not. */
export function catchOf({ property }: Mutant, result: RunResult): Catch | null {
  const { failure } = result;
  if (property === TOTALITY && failure !== null) {
    return { text: `${TOTALITY}, a step throws`, trace: failure.trace, isUnreached: false, isOfRuns: false };
  }
  const caught = resultOfOnly(result, property).properties.find(isBroken);
  if (caught === undefined) return null;
  const isUnreached = caught.verdict === "unreached";
  const bound = boundOf(result);
  const within = bound === null ? "" : ` within the ${bound}`;
  const text = isUnreached ? `${caught.name}, never reached${within}` : caught.name;
  return { text, trace: caught.trace, isUnreached, isOfRuns: isAboutRuns(caught.kind) };
}

function isBroken({ verdict }: PropertyResult): boolean {
  return verdict === "violated" || verdict === "unreached";
}

/** No warnings are reported for a mutant. */
const LIMITS: RunLimits = { noticesMissingFields: false };

/** What the jobs of a run have in common, and so need not do again. */
export interface Shared {
  /** Has the specs of mutants; without it, each is compiled with all that it imports. */
  readonly linker: Linker | null;
  /** The models of a mutant's spec that hold. */
  readonly proved: readonly ProvedModel[];
  /** For a mutant: the module with its edit, see `compileMutant`. */
  readonly edited?: string | null;
}

const NOTHING_SHARED: Shared = { linker: null, proved: [] };

/**
 * Runs one job.
 *
 * @param engines by default, this thread's
 */
export async function doJob(
  job: Job,
  onProgress: (progress: Progress) => void,
  engines?: Engines,
  { linker, proved, edited }: Shared = NOTHING_SHARED,
): Promise<JobResult> {
  const original = await loadSpec(job.files);
  const usual = { ...LIMITS, isBrief: job.isBrief ?? false };
  if (job.type === "model") {
    const { parameters, expect } = job.setting;
    const { reduce, noticesMissingFields = false, warning } = job;
    const limits = { ...usual, ...roomFor(expect), reduce, noticesMissingFields };
    const found = await runSpec(jobTitle(job), original, parameters, limits, { onProgress, engines });
    const result = warning === undefined ? found : { ...found, oddOptions: [...(found.oddOptions ?? []), warning] };
    return { parameters, result, breaksUnedited: false };
  }
  const { mutant } = job;
  const { parameters } = setting(original, null, jobTitle(job), mutant.parameters);
  // A user's spec may change what it imports while it is loaded.
  const own = (await isShipped(job.files.specFile)) ? linker : linker?.fresh();
  const whole = await loadMutantSpec(job.files, mutant, own, edited);
  const spec = withOnly(whole, mutant.property);
  const found = await runSpec(jobTitle(job), spec, parameters, usual, { onProgress, engines });
  const result = resultOfOnly(found, mutant.property);
  const isChecked = mutant.property === TOTALITY || result.properties.some(({ name }) => name === mutant.property);
  if (!isChecked && result.failure === null) {
    const absence = absenceText(whole.build(parameters), mutant.property);
    throw new UserError(EXIT.expectation, `${jobTitle(job)} can't be caught. ${absence}`);
  }
  const thrown = result.failure?.error.cause;
  // Edits have no type check, and one may outlive a name that it uses.
  if (mutant.property === TOTALITY && thrown instanceof ReferenceError) {
    throw new UserError(EXIT.expectation, `${jobTitle(job)} does not fit the code that it edits: ${thrown.message}.`);
  }
  const caught = catchOf(mutant, result);
  if (caught === null && result.limit !== null) {
    const why = `its search was stopped (${result.limit}), so ${mutant.property} may still break`;
    throw stoppedError(`${jobTitle(job)} is not caught, but ${why}.`, result);
  }
  if (caught === null || isProved(proved, parameters, mutant.property)) {
    return { parameters, result, breaksUnedited: false };
  }
  const unedited = withOnly(original, mutant.property);
  const search: Search = (variant, limits) =>
    runSpec(jobTitle(job), variant, parameters, { ...LIMITS, isBrief: true, ...limits }, { engines });
  // If a property of states or steps breaks, a search of the same depth is enough to compare. Only a whole search shows that a
  // state is never reached, or judges runs.
  const isWhole = caught.isUnreached || caught.isOfRuns;
  // The quick search would miss that a paused observer throws.
  const mayBeQuick = !isWhole && mutant.property !== TOTALITY;
  if (mayBeQuick && (await isQuicklyCleared(unedited, result.depth, result.unreadHistories ?? [], search))) {
    return { parameters, result, breaksUnedited: false };
  }
  const again = await searchUnedited(unedited, isWhole ? {} : { depthMax: result.depth }, search);
  if (again !== null && again.limit !== null && again.limit !== "max-depth") {
    const why = `the search without its edit was stopped (${again.limit}), so ${mutant.property} may break there too`;
    throw stoppedError(`${jobTitle(job)} is caught, but ${why}.`, again);
  }
  const breaksUnedited = again !== null && catchOf(mutant, again) !== null;
  const failure = breaksUnedited ? null : (again?.failure ?? null);
  // Before its first state, the spec rejects the mutant's parameters. A second search comes after all states.
  if (failure !== null && failure.trace.length > 0 && failure.isOfSecondSearch !== true) {
    const why = `the search without its edit fails: ${failure.error.message}`;
    throw new UserError(EXIT.expectation, `${jobTitle(job)} shows nothing, since ${why}`);
  }
  return { parameters, result, breaksUnedited };
}

/** A mutant is neither caught nor a survivor if a limit has ended one of its searches. */
function stoppedError(sentence: string, { fullHeap }: RunResult): UserError {
  const advice = fullHeap === undefined ? "Give it smaller parameters." : `${fullHeap} Or give it smaller parameters.`;
  return new UserError(EXIT.incomplete, `${sentence} ${advice}`);
}

/**
 * The spec with one property only: a mutant must be caught by its own property.
 *
 * @param judgesEnds whether `quiescent` properties can still break beside `deadlock`
 */
export function withOnly(spec: Spec, property: string, judgesEnds = false): Spec {
  const only = <T>(record: { readonly [name: string]: T } | undefined): { readonly [name: string]: T } =>
    Object.fromEntries(Object.entries(record ?? {}).filter(([name]) => name === property));
  return {
    ...spec,
    build: (parameters) => {
      const subject = spec.build(parameters);
      const { always, step, sometimes, quiescent, eventually, leadsTo, alwaysPossible, valency, refines } =
        subject.options;
      const { nodeSteps } = subject.kind === "cluster" ? subject.options : {};
      const ends = judgesEnds ? quiescent : alwaysTrue(quiescent);
      const options = {
        always: only<unknown>(always),
        step: only<unknown>(step),
        nodeSteps: only<unknown>(nodeSteps),
        sometimes: only<unknown>(sometimes),
        quiescent: property === "deadlock" ? ends : only<unknown>(quiescent),
        eventually: only<unknown>(eventually),
        leadsTo: only<unknown>(leadsTo),
        alwaysPossible: only<unknown>(alwaysPossible),
        valency: only<unknown>(valency),
        refines: only<unknown>(refines),
        deadlock: property === "deadlock" ? subject.options.deadlock : "allowed",
      };
      return { ...subject, options: { ...subject.options, ...options } } as ReturnType<Spec["build"]>;
    },
  };
}

/** The result of a run of `withOnly`, without the stand-ins for `quiescent` properties: it is not a fault if they are unreached. */
export function resultOfOnly(result: RunResult, property: string): RunResult {
  const properties = result.properties.filter(({ name, kind }) => {
    return name === property && !(property === "deadlock" && kind === "quiescent");
  });
  const holds = result.verdict === "violated" && !properties.some(isBroken);
  return { ...result, properties, verdict: holds ? "holds" : result.verdict };
}

/** If a spec has `quiescent` properties, a state without successors is not a deadlock. So they stay, and always hold. */
function alwaysTrue(properties: object = {}): { readonly [name: string]: () => boolean } {
  return Object.fromEntries(Object.keys(properties).map((name) => [name, () => true]));
}
