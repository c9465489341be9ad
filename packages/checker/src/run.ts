/** Runs one model to its end or to a limit, and returns the results. */

import { setImmediate as yieldToEvents } from "node:timers/promises";
import { prepare, resultBeforeSearch } from "./before-search.ts";
import type { Bounds } from "./before-search.ts";
import type { Cluster } from "./cluster/cluster.ts";
import { strayTimeout } from "./cluster/timers.ts";
import { Explorer } from "./engine/explorer.ts";
import type { Limits } from "./engine/limits.ts";
import type { System } from "./engine/system.ts";
import { isMemoryFull } from "./free-memory.ts";
import { fullHeapSentence, isHeapFull } from "./heap.ts";
import { DiskError, withDisk } from "./disk/disk-errors.ts";
import { DiskSearch } from "./disk/disk-search.ts";
import { keepEngineWarm } from "./keep-engine-warm.ts";
import { judgeAgain } from "./kept-messages.ts";
import { RecordedSystem } from "./liveness/recorded-system.ts";
import { resultsOfRuns, unknownRuns } from "./liveness/results.ts";
import { oddOptionsOf } from "./odd-options.ts";
import type { Model } from "./model/model.ts";
import { Checkpoints, withCheckpoint } from "./checkpoint/checkpoints.ts";
import { LateGuess, Reduction } from "./reductions/reduction.ts";
import { unreadIn } from "./reductions/unread-histories.ts";
import { CALL_MILLISECONDS_MAX, latenessOf, returnsWithin, runUntilStopped } from "./call-timeout.ts";
import type { RunLimits } from "./run-limits.ts";
import { resultOf } from "./run-result.ts";
import type { Progress, PropertyResult, RunResult } from "./run-result.ts";
import { pileIn } from "./report/pile.ts";
import { systemOf } from "./subject.ts";
import { reasonOf, settingUp, SubjectError } from "./subject-error.ts";
import { hasPrefix } from "./cluster/prefix.ts";
import { givenLimits } from "./given-limits.ts";
import { RUN_LIMITS } from "./run-limits.ts";
import { prefixWarnings } from "./cluster/prefix-warnings.ts";
import { ClusterSystem } from "./cluster/system.ts";
import { constraintName } from "./cluster/unwritten-max.ts";
import { symmetryReduction } from "./symmetry/index.ts";
import type { SymmetryReduction } from "./symmetry/index.ts";
import { samplePathsOf } from "./trace/sample-paths.ts";
import { forgetCopies } from "./values/copy.ts";
import { NotPlainError } from "./values/encode.ts";
import { forgetFrozen } from "./values/freeze.ts";
import { lastCall, SpecError } from "./values/purity.ts";
import { ordersOf } from "./workers/compared-orders.ts";
import { SharedSearch } from "./workers/share.ts";
import type { Share } from "./workers/share.ts";

export { isComplete } from "./run-result.ts";
export type { Progress, PropertyResult, RunResult } from "./run-result.ts";
export { SubjectError };
export type { RunLimits };

/** At most so many states are expanded between two checks of the clock, and for about so many milliseconds. */
const SLICE_STATES_MAX = 2_000;
const SLICE_MILLISECONDS = 20;
/** After so many milliseconds the event loop runs, which also reports progress. Shorter turns cost time, see `returnsWithin`. */
const TURN_MILLISECONDS = 200;
/** How far a call may exceed the time limit. */
const GRACE_MILLISECONDS = 500;

/**
 * Explores `subject`. Calls `onProgress` a few times a second.
 *
 * @param share if several searches divide the work: the result then has only what this one found
 * @throws SubjectError if `subject` does not consist of plain data, its initial states lack something, or a function fails outside the search
 */
export async function run(
  subject: Cluster | Model,
  given: RunLimits = {},
  onProgress: (progress: Progress) => void = () => {},
  signal?: AbortSignal,
  share?: Share,
): Promise<RunResult> {
  const limits = givenLimits("run(...)", given, RUN_LIMITS);
  try {
    return await runAllSearches(subject, { started: performance.now(), limits, onProgress, signal, share });
  } catch (error) {
    // Paths are run again for traces and reductions. A function that is not pure may show that only then.
    throw error instanceof SpecError ? new SubjectError(error.message, false, error) : error;
  }
}

async function runAllSearches(subject: Cluster | Model, begun: Call): Promise<RunResult> {
  const { started, limits, signal } = begun;
  const { prepared, stop, warnings } = await prepare(subject, begun);
  const checksPurity = limits.checksPurity !== false || limits.checkpoint !== undefined;
  const opened = (): System => open(prepared, limits.seed, limits.noticesMissingFields, checksPurity);
  if (stop !== null) return resultBeforeSearch(opened(), stop, started, limits.isBrief);
  const { system, ...first } = await firstSearch(subject, opened, begun);
  const judged = await judgeAgain(subject, system, first.result, async (variant, bounds) => {
    const now = performance.now();
    const left = (limits.millisecondsMax ?? Number.POSITIVE_INFINITY) - (now - started);
    const own = {
      ...bounds,
      isBrief: true,
      noticesMissingFields: false,
      // This search is not saved, so each later run would be stopped in it again.
      millisecondsMax: limits.checkpoint === undefined ? left : Number.POSITIVE_INFINITY,
    };
    const call = { started: now, limits: own, onProgress: () => {}, signal };
    return (await search(variant, open(variant, limits.seed, false), call)).result;
  });
  const isBroken = judged.failure !== null || judged.properties.some(({ verdict }) => verdict === "violated");
  const isToWarn = warnings.length > 0 && !isBroken;
  const result = isToWarn ? { ...judged, oddOptions: [...(judged.oddOptions ?? []), ...warnings] } : judged;
  const fault = result.limit === null ? first.forget() : null;
  return fault === null ? result : { ...result, fileFaults: [...(result.fileFaults ?? []), fault] };
}

/** A search that has ended. */
interface Searched {
  readonly result: RunResult;
  /** Removes its checkpoint, unless that may still be of use. @returns a sentence if that fails, else null */
  readonly forget: () => string | null;
}

/** The arguments of `run`, and when the search began. */
interface Call extends Bounds {
  readonly onProgress: (progress: Progress) => void;
  /** Why the search does without the reductions that guess, see `LateGuess`. */
  readonly againstGuessing?: string;
}

/**
 * A function need not be at fault if it hangs in the extra call of a `SharingCheck`, or in a call that a reduction has made. The search then
 * begins again without such calls.
 */
async function firstSearch(
  subject: Cluster | Model,
  opened: () => System,
  call: Call,
): Promise<Searched & { readonly system: System }> {
  const spared: string[] = [];
  for (let own = call; ;) {
    const system = opened();
    for (const name of spared) system.missingFields?.onSharing(name);
    const searched = await search(subject, system, own).catch((error: unknown) => {
      if (error instanceof LateGuess) return error;
      throw error;
    });
    const hung = system.missingFields?.inExtraCall ?? null;
    if (searched instanceof LateGuess) {
      if (hung === null) own = { ...call, againstGuessing: searched.message };
    } else if (hung === null || searched.result.failure === null || call.share !== undefined) {
      return { ...searched, system };
    }
    if (hung !== null) spared.push(hung);
  }
}

async function search(subject: Cluster | Model, system: System, call: Call): Promise<Searched> {
  const { started, limits, onProgress, signal, share } = call;
  const { checkpoint, disk: diskPlace } = limits;
  const recorded = system.runs.length === 0 ? null : new RecordedSystem(system);
  if (recorded !== null && (share !== undefined || diskPlace !== undefined)) {
    throw new SubjectError("its properties of runs need all states in one search, in memory", true);
  }
  const explored = recorded ?? system;
  const isAlone = share === undefined && checkpoint === undefined && diskPlace === undefined;
  const reduction =
    (limits.reduce ?? false) !== false && isAlone
      ? new Reduction(explored, limits, symmetryOf(subject, system, limits), limits.reduce === "symmetry")
      : null;
  if (call.againstGuessing !== undefined) reduction?.keepMessages(call.againstGuessing);
  const own: Limits = {
    ...limits,
    // On the disk, the number of states is only certain after each level.
    ...(diskPlace === undefined ? {} : { statesMax: Number.POSITIVE_INFINITY }),
    // Before the division, each of several searches has few states, and they would be far apart in memory.
    ...(share === undefined ? {} : { statesExpected: 0 }),
  };
  let explorer = reduction?.begin() ?? new Explorer(explored, own, !isAlone);
  const disk = diskPlace === undefined ? null : new DiskSearch(explorer, diskPlace, limits.statesMax);
  const shared =
    share === undefined ? null : new SharedSearch(explorer, share, limits.statesExpected, system.fieldOrders);
  const checkpoints =
    checkpoint === undefined ? null : withCheckpoint(() => new Checkpoints(checkpoint, explored, explorer));
  const hasUnwrittenMax = subject.kind === "cluster" && subject.options.unwrittenMax !== undefined;
  const progress = (): Progress => {
    const pile =
      explorer.done && explorer.ending?.type !== "limit" ? null : pileIn(explorer.latest ?? {}, hasUnwrittenMax);
    return {
      generated: explorer.generated,
      distinct: explorer.distinct,
      queued: explorer.queued,
      depth: explorer.depth,
      seconds: (checkpoints?.secondsBefore ?? 0) + (performance.now() - started) / 1000,
      ...(typeof checkpoints?.failure === "string" ? { notSaved: checkpoints.failure } : {}),
      ...(pile === null ? {} : { pile }),
    };
  };
  // To load a search may take longer than the limit.
  const end =
    (checkpoints === null ? started : performance.now()) + (limits.millisecondsMax ?? Number.POSITIVE_INFINITY);
  let yielded = performance.now();
  let slice = 1;
  let hasFullHeap = false;
  /** Begins the next level, unless it has to wait for something. A search may have tens of thousands, so it does not end its turn. */
  const hasGoneOn = (): boolean => {
    if (reduction !== null) explorer = reduction.follow(explorer);
    else if (shared?.isDue === true || checkpoints?.isDue === true || disk?.isDue === true) return false;
    else explorer.resume(disk?.room ?? Number.POSITIVE_INFINITY);
    return true;
  };
  const expand = (): void => {
    let now = performance.now();
    // At least once, since on a busy machine the time may be over before this begins.
    do {
      const begun = now;
      advance(explorer, slice, begun + SLICE_MILLISECONDS);
      if (explorer.isPaused && !hasGoneOn()) return;
      if (shared?.hasToWait === true) return;
      now = performance.now();
      // A spec's functions may be slow; then expand fewer states at a time.
      slice = now - begun > SLICE_MILLISECONDS ? Math.max(1, slice >> 1) : Math.min(2 * slice, SLICE_STATES_MAX);
      if (now > end) return;
      // Within a whole turn, large states could fill what is left of a small heap.
      hasFullHeap = isHeapFull();
      if (hasFullHeap) explorer.stop("memory");
    } while (!explorer.done && now < yielded + TURN_MILLISECONDS);
  };
  const work = (): void => {
    expand();
    // A reduction calls the spec's functions too.
    if (reduction !== null) explorer = reduction.follow(explorer);
  };
  /** Saves the search if it is due, or can't be saved later. States on the disk are never saved. */
  const save = (isLast: boolean): void => {
    if (explorer.isBetweenStates && disk?.isInUse !== true) withCheckpoint(() => checkpoints?.save(isLast));
  };
  let wasOnDisk = false;
  let isLate = false;
  try {
    // A search that a checkpoint continues may have more states than fit into memory with those of the next level.
    if (explorer.depth > 0) withDisk(() => disk?.pass());
    while (!explorer.done) {
      // However little time it has, a search that is saved has to get further in each run.
      const timeLeftMin = checkpoints === null || explorer.isBetweenStates ? 0 : CALL_MILLISECONDS_MAX;
      const timeLeft = Math.max(timeLeftMin, end - performance.now() + GRACE_MILLISECONDS);
      const late = latenessOf(Math.min(CALL_MILLISECONDS_MAX, timeLeft), work, slowPart);
      isLate = late !== null && timeLeft >= CALL_MILLISECONDS_MAX;
      if (late !== null && !isLate) reduction?.abandon(explorer);
      if (late !== null && isLate) {
        if (reduction?.isGuessing === true) throw new LateGuess(late);
        explorer.giveUp(late);
      }
      await shared?.keepInStep();
      if (reduction === null && share === undefined) {
        if (!explorer.done) save(disk !== null && disk.room <= 0);
        if (explorer.isPaused) {
          if (disk === null) explorer.resume(Number.POSITIVE_INFINITY);
          else withDisk(() => disk.pass());
        }
      }
      if ((disk?.failure ?? null) !== null) explorer.stop("disk");
      const now = performance.now();
      if (now > end) explorer.stop("time-limit");
      if (now - yielded < TURN_MILLISECONDS) continue;
      yielded = now;
      onProgress(progress());
      await yieldToEvents();
      if (signal?.aborted === true) explorer.stop("interrupted");
      if (isMemoryFull()) explorer.stop("memory");
    }
    // What is left of the memory is needed for the report.
    if (explorer.ending?.type === "limit" && explorer.ending.limit !== "memory") save(true);
    wasOnDisk = disk?.isInUse === true;
    disk?.end();
    await shared?.end();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    const found = `no violation was found before that, at depth ${explorer.depth}`;
    throw new SubjectError(`${error.message}; ${found}`, true, error);
  } finally {
    disk?.close();
  }
  if (explorer.depth === 0 && explorer.ending === null) {
    const bound = constraintName(system);
    const why = explorer.generated === 0 ? "it has no initial state" : `its ${bound} excludes every initial state`;
    throw new SubjectError(`${why}, so no property would be checked`, false);
  }
  // One of several searches has not seen everything that nodes do, so it can't judge this.
  const fault = explorer.ending === null && shared?.isDivided !== true ? strayTimeout(system.timers()) : null;
  if (fault !== null) throw new SubjectError(fault, true);
  const runs = recorded === null ? [] : judgedRuns(system, recorded, explorer, end + GRACE_MILLISECONDS);
  reduction?.end(explorer, (calls) => returnsWithin(GRACE_MILLISECONDS, calls));
  const found = resultOf(system, explorer, runs, progress(), reduction, limits.isBrief);
  // What a function has read is not noted if it has never returned.
  const tellsReads = limits.isBrief === true && isAlone && reduction === null && found.failure === null;
  const isStopped = found.failure !== null || (found.limit !== null && found.limit !== "max-depth");
  const testsPrefix = !isStopped && limits.noticesMissingFields !== false;
  const oddOptions = [...oddOptionsOf(subject), ...(testsPrefix ? prefixWarnings(subject, found.properties) : [])];
  const expanded = explorer.ending === null ? explorer.depth : found.limit === "max-depth" ? explorer.depth - 1 : 0;
  const result: RunResult = {
    ...found,
    ...(shared?.isDivided === true ? { samplePaths: samplePathsOf(system, expanded, explorer.distinct) } : {}),
    ...(oddOptions.length === 0 ? {} : { oddOptions }),
    ...(subject.kind === "cluster" && hasPrefix(subject.options) ? { hasPrefix: true } : {}),
    ...(shared?.isDivided === true && system.missingFields ? { fieldsSeen: system.missingFields.seen() } : {}),
    ...(shared?.comparesOrders === true && system.fieldOrders ? { fieldOrders: ordersOf(system.fieldOrders) } : {}),
    ...(tellsReads && system instanceof ClusterSystem ? { unreadHistories: unreadIn(system) } : {}),
    ...(checkpoints?.hadReadMessages === true ? { readsMessages: true } : {}),
    ...(checkpoints !== null && wasOnDisk ? { notSaved: "a search on the disk is not saved" } : {}),
    ...(found.limit === "memory" && hasFullHeap ? { fullHeap: fullHeapSentence() } : {}),
    ...(found.limit === "disk" ? { notStored: disk?.failure ?? "" } : {}),
    ...(disk !== null && disk.faults.length > 0 ? { fileFaults: disk.faults } : {}),
  };
  keepEngineWarm(subject.kind);
  forgetCopies();
  forgetFrozen();
  // The process may only have been paused.
  return { result, forget: () => (isLate ? null : (checkpoints?.remove() ?? null)) };
}

/** Judges the properties of runs. If that takes until after `end`, or Ctrl-C stops it, they are unknown. */
function judgedRuns(
  system: System,
  { graph }: RecordedSystem,
  explorer: Explorer,
  end: number,
): readonly PropertyResult[] {
  // Otherwise a time limit that is over by now could replace the violation or the failure that has ended the search.
  if (explorer.ending !== null) return unknownRuns(system);
  let results: readonly PropertyResult[] = [];
  const stop = runUntilStopped(end - performance.now(), () => {
    results = resultsOfRuns(system, graph, explorer);
  });
  if (stop === null) return results;
  explorer.ending = { type: "limit", limit: stop };
  return resultsOfRuns(system, graph, explorer);
}

/** Names the slow part: one call that has not returned, or the many calls that find a state's successors. */
function slowPart(): string {
  const limit = `${CALL_MILLISECONDS_MAX / 1000} s`;
  // The timer and the call start at slightly different times.
  if (performance.now() - lastCall.at > CALL_MILLISECONDS_MAX - TURN_MILLISECONDS - SLICE_MILLISECONDS) {
    return `${lastCall.name} has not returned for ${limit}`;
  }
  return `it takes more than ${limit} to find what comes after this state, by many calls, the last one of ${lastCall.name}`;
}

/** A state space in the engine's form. @throws SubjectError if it can't be set up */
export function open(
  subject: Cluster | Model,
  seed?: number,
  noticesMissingFields?: boolean,
  checksPurity?: boolean,
): System {
  return settingUp(() => systemOf(subject, seed, noticesMissingFields, checksPurity));
}

/** The symmetry that a state space declares, or why there is none to use; null if it is not wanted. */
function symmetryOf(
  subject: Cluster | Model,
  system: System,
  { seed, reduce }: RunLimits,
): SymmetryReduction | string | null {
  if (reduce !== "symmetry" && reduce !== "all") return null;
  // These need every transition.
  const [claim] = system.runs;
  if (claim !== undefined) return `${claim.name} is about whole runs`;
  try {
    if (system instanceof ClusterSystem && system.hasForgeries) return "messages may be forged";
    return symmetryReduction(subject, system, seed) ?? "the spec declares none";
  } catch (error) {
    throw new SubjectError(`its symmetry can't be used: ${reasonOf(error)}`, true, error);
  }
}

/** Expands the next states. Errors in the spec's functions end the search; other errors are reported separately. */
function advance(explorer: Explorer, states: number, until: number): void {
  try {
    withDisk(() => explorer.advance(states, until));
  } catch (error) {
    if (error instanceof DiskError || error instanceof SubjectError) throw error;
    if (explorer.depth === 0) {
      throw new SubjectError(`its initial states can't be read: ${reasonOf(error)}`, false, error);
    }
    if (error instanceof RangeError || error instanceof NotPlainError) {
      throw new SubjectError(`it can't be explored: ${reasonOf(error)}`, false, error);
    }
    throw error;
  }
}
