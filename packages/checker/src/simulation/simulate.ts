/**
 * Random runs through a state space that is too large to be searched whole. They find violations, and prove nothing about states
 * that they did not reach.
 */

import { setImmediate as yieldToEvents } from "node:timers/promises";
import { prepare } from "../before-search.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { strayTimeout } from "../cluster/timers.ts";
import type { System } from "../engine/system.ts";
import { fullHeapSentence, isHeapFull } from "../heap.ts";
import type { Model } from "../model/model.ts";
import { oddOptionsOf } from "../odd-options.ts";
import { keyOf } from "../properties.ts";
import type { PropertyId } from "../properties.ts";
import { hasPrefix } from "../cluster/prefix.ts";
import { constraintName } from "../cluster/unwritten-max.ts";
import { givenLimits } from "../given-limits.ts";
import type { LimitKinds } from "../given-limits.ts";
import { prefixWarnings } from "../cluster/prefix-warnings.ts";
import { NO_PROPERTIES } from "../report/warnings.ts";
import type { PropertyResult, RunResult } from "../run.ts";
import { open, SubjectError } from "../run.ts";
import { replay } from "../trace/replay.ts";
import type { ReplayResult } from "../trace/replay.ts";
import { successorsOf, traceOnDemand } from "../trace/trace.ts";
import type { Trace } from "../trace/trace.ts";
import { Turns, watchdogFor } from "../watchdog.ts";
import type { Watchdog } from "../watchdog.ts";
import type { Coverage } from "./coverage.ts";
import { traceOfPath } from "./path.ts";
import type { Move } from "./path.ts";
import { Runs } from "./runs.ts";
import type { Fault } from "./runs.ts";
import { shorterPaths } from "./shorten.ts";

export interface SimulationLimits {
  /** The seed of the first run; each further run has the next number. Defaults to 0. */
  readonly seed?: number;
  /** Defaults to no limit: give at least one of `runsMax` and `millisecondsMax`. */
  readonly runsMax?: number;
  readonly millisecondsMax?: number;
  /** The length of a run that does not end by itself. Defaults to 500. */
  readonly stepsMax?: number;
}

const LIMITS: LimitKinds<SimulationLimits> = {
  seed: "number",
  runsMax: "number",
  millisecondsMax: "number",
  stepsMax: "number",
};

/** A simulation's progress. */
export interface SimulationProgress {
  readonly runs: number;
  readonly steps: number;
  /** The number of different states seen. */
  readonly distinct: number;
  readonly seconds: number;
  /** Only while the trace of a violation or a failure is shortened: its steps so far. */
  readonly shortenedTo?: number;
}

export interface SimulationResult extends SimulationProgress {
  /** Verdicts are never `holds`. */
  readonly properties: readonly PropertyResult[];
  readonly failure: RunResult["failure"];
  /** The seed of the run that ended the simulation, and its number of steps before its trace was shortened. */
  readonly found: { readonly seed: number; readonly steps: number } | null;
  readonly coverage: readonly Coverage[];
  /** Sentences on why these runs may show less than they seem to. Absent if there is none, or if something broke. */
  readonly warnings?: readonly string[];
  /** Present if the runs began after a cluster's prefix. */
  readonly hasPrefix?: true;
  /** The number of runs that the constraint or `unwrittenMax` has ended. Absent if there is none. */
  readonly constrainedRuns?: number;
  /** What reports call that bound. Present together with `constrainedRuns`. */
  readonly constraintName?: string;
}

export const STEPS_MAX = 500;
/** The event loop runs after so many milliseconds. */
const TURN_MILLISECONDS = 50;
/** The time to shorten a trace, if the time limit leaves less. */
const SHORTENING_MILLISECONDS_MIN = 30_000;
/** At most so many further runs look for a timer that seems misspelt, for at most so long. */
const TIMER_RUNS_MAX = 100;
const TIMER_MILLISECONDS_MAX = 3_000;

/** Makes random runs until a property breaks or a limit is reached. @throws SubjectError if the subject can't be explored */
export async function simulate(
  subject: Cluster | Model,
  limits: SimulationLimits,
  onProgress: (progress: SimulationProgress) => void = () => {},
  signal?: AbortSignal,
): Promise<SimulationResult> {
  const given = givenLimits("simulate(...)", limits, LIMITS);
  for (const name of ["runsMax", "stepsMax"] as const) {
    const limit = given[name] ?? Number.POSITIVE_INFINITY;
    // Elsewhere such a number often means no limit.
    if (limit <= 0)
      process.emitWarning(`simulate(...) takes no step with ${name} ${limit}. For no limit, give Infinity.`);
  }
  return simulateWith(watchdogFor(), subject, given, onProgress, signal);
}

/** As `simulate`. Once the subject is set up, its functions are called under `watchdog`, unless they have returned before. */
export async function simulateWith(
  watchdog: Watchdog,
  subject: Cluster | Model,
  limits: SimulationLimits,
  onProgress: (progress: SimulationProgress) => void = () => {},
  signal?: AbortSignal,
): Promise<SimulationResult> {
  const { seed = 0, stepsMax = STEPS_MAX } = limits;
  const { runsMax = Number.POSITIVE_INFINITY, millisecondsMax = Number.POSITIVE_INFINITY } = limits;
  const started = performance.now();
  // After Ctrl-C no run begins. The time limit does not count here, since the first run always takes a step.
  const { prepared, warnings: ofLiars } = await prepare(subject, { started, limits: {}, signal });
  const system = open(prepared, undefined);
  const runs = new Runs(system, stepsMax, seed);
  const progress = (): SimulationProgress => ({
    runs: runs.count,
    steps: runs.steps,
    distinct: runs.distinct,
    seconds: (performance.now() - started) / 1000,
  });
  const isOver = (): boolean => runs.fault !== null || runs.count >= runsMax;
  const work = (): void => {
    const end = performance.now() + TURN_MILLISECONDS;
    while (!isOver() && performance.now() < end) runs.advance();
  };
  let late: string | null = null;
  // However little time there is, the first run takes a step if it has one.
  const hasTime = (): boolean => runs.steps + runs.count === 0 || performance.now() < started + millisecondsMax;
  let hasFullHeap = false;
  while (late === null && !isOver() && hasTime() && signal?.aborted !== true) {
    hasFullHeap = isHeapFull();
    if (hasFullHeap) break;
    late = watchdog(work);
    onProgress(progress());
    await yieldToEvents();
  }
  // Few runs may all have begun in excluded states by chance.
  if (late === null && !runs.hasEntered && runs.fault === null && runs.count > 0) {
    runs.path = [];
    late = watchdog(() => assertCanBegin(system));
  }
  if (late !== null) runs.onLate(late);
  const misspelt = runs.fault === null ? await strayTimerOf(system, watchdog) : null;
  if (misspelt !== null) throw new SubjectError(misspelt, true);
  const { fault, path } = runs;
  // A fault that is found just before the time limit is shortened too.
  const end = Math.max(started + millisecondsMax, performance.now() + SHORTENING_MILLISECONDS_MIN);
  const mayGoOn = (): boolean => signal?.aborted !== true && performance.now() < end;
  // Each try to reach an endless call again would take the watchdog's whole time.
  const isToShorten = fault !== null && late === null;
  const onTurn = (best: readonly Move[] | null): void =>
    onProgress({ ...progress(), shortenedTo: (best ?? path).length - 1 });
  const shortest = isToShorten ? await shortestOf(shorterPaths(system, path, fault), watchdog, mayGoOn, onTurn) : null;
  const trace = fault === null ? null : traceOfPath(system, shortest ?? path);
  const properties = propertiesOf(system, runs.reached, fault, trace, watchdog);
  const ofHeap = hasFullHeap ? [fullHeapSentence()] : [];
  const warnings = fault === null ? [...warningsOf(subject, system, properties), ...ofLiars, ...ofHeap] : [];
  return {
    ...progress(),
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(subject.kind === "cluster" && hasPrefix(subject.options) ? { hasPrefix: true } : {}),
    ...(runs.constrained === 0 ? {} : { constrainedRuns: runs.constrained, constraintName: constraintName(system) }),
    properties,
    failure: fault?.type === "failed" ? { error: fault.error, trace: trace ?? [] } : null,
    found: fault === null ? null : { seed: runs.seed, steps: path.length - 1 },
    coverage: runs.coverage.entries,
  };
}

function warningsOf(
  subject: Cluster | Model,
  { missingFields }: System,
  properties: readonly PropertyResult[],
): readonly string[] {
  // A state that no run has reached may have such a field.
  const ofFields = (missingFields?.sentences() ?? []).map((sentence) => `in these runs, ${sentence}`);
  return [
    ...ofFields,
    ...oddOptionsOf(subject),
    ...prefixWarnings(subject),
    ...(properties.length === 0 ? [NO_PROPERTIES] : []),
  ];
}

/** As `strayTimeout`. Few or short runs may not get to the step that sets a timer, so further runs look for it first. */
async function strayTimerOf(system: System, watchdog: Watchdog): Promise<string | null> {
  if (strayTimeout(system.timers()) === null) return null;
  const turns = new Turns(runsForTimers(system), TURN_MILLISECONDS);
  const end = performance.now() + TIMER_MILLISECONDS_MAX;
  while (!turns.isDone && performance.now() < end && watchdog(() => turns.take()) === null) await yieldToEvents();
  return strayTimeout(system.timers());
}

/** Yields after each step. These runs are not among those that were asked for, so their faults are not reported. */
function* runsForTimers(system: System): Generator<void, void> {
  for (let seed = 0; seed < TIMER_RUNS_MAX && strayTimeout(system.timers()) !== null; seed++) {
    const runs = new Runs(system, STEPS_MAX, seed);
    while (runs.count === 0 && runs.fault === null) yield runs.advance();
  }
}

/** @throws SubjectError if the constraint lets no initial state be explored */
function assertCanBegin(system: System): void {
  const canBegin = successorsOf(system, true).some(({ words, at, length }) => {
    Object.assign(system.to, { words, at, length });
    return system.constraint?.test() !== false;
  });
  if (canBegin) return;
  throw new SubjectError(
    `its ${constraintName(system)} excludes every initial state, so no property would be checked`,
    false,
  );
}

/**
 * The last of the paths that is reached in time; null if there is none. A try visits states that the run did not, so it may meet an
 * endless call: that ends the tries.
 */
async function shortestOf(
  paths: Generator<readonly Move[], void>,
  watchdog: Watchdog,
  mayGoOn: () => boolean,
  onTurn: (shortest: readonly Move[] | null) => void,
): Promise<readonly Move[] | null> {
  const turns = new Turns(paths, TURN_MILLISECONDS);
  while (!turns.isDone && mayGoOn() && watchdog(() => turns.take()) === null) {
    onTurn(turns.last);
    await yieldToEvents();
  }
  return turns.last;
}

function propertiesOf(
  system: System,
  reached: ReadonlyMap<string, readonly Move[]>,
  fault: Fault | null,
  trace: Trace | null,
  watchdog: Watchdog,
): readonly PropertyResult[] {
  const claims: readonly PropertyId[] = [
    ...system.always.map(({ name }) => ({ name, kind: "always" as const })),
    ...system.step.map(({ name }) => ({ name, kind: "step" as const })),
    ...system.nodeStep.map(({ name }) => ({ name, kind: "step" as const, isOfNode: true as const })),
    ...system.refines.map(({ name }) => ({ name, kind: "refines" as const })),
    ...system.quiescent.map(({ name }) => ({ name, kind: "quiescent" as const })),
    // A random run has no end, so it can't judge these.
    ...system.runs.map(({ name, kind }) => ({ name, kind })),
    ...(system.deadlock === "forbidden" ? [{ name: "deadlock", kind: "deadlock" as const }] : []),
  ];
  const broken = fault?.type === "violated" ? fault : null;
  return [
    ...claims.map((claim): PropertyResult => {
      const isBroken = broken !== null && keyOf(claim) === keyOf(broken);
      const result = { ...claim, verdict: isBroken ? "violated" : "unknown", trace: isBroken ? trace : null } as const;
      if (!isBroken || claim.kind !== "refines" || trace === null) return result;
      const replays: ReplayResult[] = [];
      watchdog(() => replays.push(replay(system, trace, { property: claim.name, kind: claim.kind })));
      const [again] = replays;
      return again?.verdict === "violated" && again.misfit !== undefined ? { ...result, misfit: again.misfit } : result;
    }),
    ...system.sometimes.map(({ name }): PropertyResult => {
      const path = reached.get(name);
      const shown = path === undefined ? null : traceOnDemand(path.length, () => traceOfPath(system, path));
      return { name, kind: "sometimes", verdict: path === undefined ? "unknown" : "reached", trace: shown };
    }),
  ];
}
