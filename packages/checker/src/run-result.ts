/** The result of a run, with the verdict and the trace of each property. */

import type { Explorer } from "./engine/explorer.ts";
import type { ActionCount, LimitName } from "./engine/limits.ts";
import type { Predicate, System, TimerUse } from "./engine/system.ts";
import type { RunEnding } from "./liveness/run-trace.ts";
import { isAboutRuns } from "./properties.ts";
import type { PropertyKind } from "./properties.ts";
import type { Findings, Reduction, ReductionReport } from "./reductions/reduction.ts";
import type { Misfit } from "./refinement/abstract-model.ts";
import type { Pile } from "./report/pile.ts";
import { varietyOf } from "./report/variety.ts";
import type { Variety } from "./report/variety.ts";
import type { SamplePaths } from "./trace/sample-paths.ts";
import type { Trace } from "./trace/trace.ts";
import { enterLastStep, traceOf, traceOnDemand } from "./trace/trace.ts";
import type { ValencyFindings } from "./valency/result.ts";
import type { OrdersOfPart } from "./workers/compared-orders.ts";
import type { FieldsSeen } from "./values/missing-fields.ts";

/** A run's progress. */
export interface Progress {
  readonly generated: number;
  readonly distinct: number;
  readonly queued: number;
  readonly depth: number;
  readonly seconds: number;
  /** Why the latest states could not be saved as a checkpoint. */
  readonly notSaved?: string;
  /** If equal messages pile up in the latest state: the search may then have no end. */
  readonly pile?: Pile;
}

export interface PropertyResult {
  readonly name: string;
  readonly kind: PropertyKind;
  /** Set for a property of `nodeSteps`. Its kind is `step`, and one of `step` may have the same name. */
  readonly isOfNode?: true;
  /**
   * `unknown`: the run ended before every state was seen. `unreached`: no state satisfies a `sometimes` property, or no state
   * is quiescent for a `quiescent` one.
   */
  readonly verdict: "holds" | "violated" | "reached" | "unreached" | "unknown";
  /** The shortest path to the violation, or to the first state where a `sometimes` property holds. */
  readonly trace: Trace | null;
  /** How the run of `trace` goes on, for a violated `eventually` or `leadsTo`. */
  readonly ending?: RunEnding;
  /**
   * For a property of runs that holds: some runs need more than the model allows, so they were not judged. A constraint excludes
   * their states, or the budget of a timer is used up that would have to fire. The latter counts for a `quiescent` property too, also if
   * it is `unreached`.
   */
  readonly isBounded?: true;
  /** For a property that holds: it was not shown to hold if each delivery consumes its message, see `Network.consumes`. */
  readonly keepsMessages?: true;
  /** For a violated refinement: the last step as the abstract model sees it. */
  readonly misfit?: Misfit;
  /** For a property of valency, if all states were seen. */
  readonly valency?: ValencyFindings;
}

export interface RunResult extends Progress {
  /** `failed`: a function of the spec or of a protocol threw or is not pure. */
  readonly verdict: "holds" | "violated" | "incomplete" | "failed";
  readonly properties: readonly PropertyResult[];
  readonly actions: readonly ActionCount[];
  /** The number of states by their number of new successors. */
  readonly outdegrees: readonly number[];
  readonly limit: LimitName | null;
  /** Sentences on fields that functions look for in states, and that none has: these are always undefined. Also on functions that tell equal records apart by ===. */
  readonly missingFields?: readonly string[];
  /** The same if `depthMax` ended the search. Deeper states may have these fields. */
  readonly missingToDepth?: readonly string[];
  /** Sentences on options that probably check less than they seem to. Absent if there is none. */
  readonly oddOptions?: readonly string[];
  /** Only in the result of one of several searches: from these, `missingFields` is found for all together. */
  readonly fieldsSeen?: FieldsSeen;
  /** Only there too, and only if a function depends on the order of fields. */
  readonly fieldOrders?: OrdersOfPart;
  /** Only there too. There are none if it was stopped, or has found a violation. */
  readonly samplePaths?: SamplePaths;
  /** Set if the second search was left out, since a property has read the messages. One of several searches may not notice that. */
  readonly readsMessages?: true;
  /** Set in place of a failure of the second search, if violations of other properties are the result. */
  readonly needsMessagesAgain?: true;
  /**
   * The observers on which only the number of states has depended. Only in a brief result for a cluster, and not after a failure, nor
   * with reductions, workers, a checkpoint or a disk.
   */
  readonly unreadHistories?: readonly string[];
  /** A sentence on how to get further, if the memory that ended the run was Node's heap. */
  readonly fullHeap?: string;
  /** Why the disk took no more states, if that ended the run. */
  readonly notStored?: string;
  /** Sentences on files that failed after the search had ended. The verdict does not depend on them. */
  readonly fileFaults?: readonly string[];
  readonly failure: {
    readonly error: Error;
    readonly trace: Trace;
    /** Set if a property fails only where deliveries consume their messages. The trace is then not one of this model. */
    readonly isOfSecondSearch?: true;
    /** Set if only the values of several threads together show it. The trace is then empty. */
    readonly isAmongThreads?: true;
  } | null;
  /** TLC's two estimates of the probability that two states had the same fingerprint. */
  readonly collisionProbability: { readonly optimistic: number; readonly actual: number };
  readonly memory: Explorer["memory"];
  /** Transitions that were counted but not computed, since they were known to lead to known states. */
  readonly passedOver: number;
  /** How often a function was called to compute a transition. */
  readonly calls: number;
  /** Whether the constraint kept states from being explored. Their successors are unknown. */
  readonly isConstrained: boolean;
  /** What reports call the constraint, if `unwrittenMax` is a part of it. */
  readonly constraintName?: string;
  /** Present if the search began after a cluster's prefix. */
  readonly hasPrefix?: true;
  /** The number of quiescent states; 0 if no property is about them. */
  readonly quiescent: number;
  /** The budgets of timers by name, and the timers that were set. */
  readonly timers: TimerUse;
  /** The number of threads that shared the states. */
  readonly workers: number;
  /** If a limit ended the run: which parts of the state vary most. */
  readonly variety?: readonly Variety[];
  /** The reductions, if the run was to be reduced. */
  readonly reduction: ReductionReport | null;
}

/** Whether all states were seen. A violation ends the search, except of a property of runs, which comes after it. */
export function isComplete({ limit, failure, properties }: RunResult): boolean {
  const hasEnded = properties.some(({ kind, verdict }) => verdict === "violated" && !isAboutRuns(kind));
  return limit === null && failure === null && !hasEnded;
}

/**
 * The result of a search that has ended.
 *
 * @param runs the results of the properties of whole runs
 * @param isBrief see `RunLimits`
 */
export function resultOf(
  system: System,
  explorer: Explorer,
  runs: readonly PropertyResult[],
  progress: Progress,
  reduction: Reduction | null,
  isBrief = false,
): RunResult {
  const findings = reduction?.findings(explorer) ?? explorer;
  const { ending } = findings;
  const properties = [...propertiesOf(system, findings, explorer, isBrief), ...runs];
  const distinct = explorer.distinct;
  const { full, queued } = explorer;
  return {
    ...progress,
    // Symmetry alone keeps the counts: each state stands for a known number, and one that waits for one at least.
    ...(reduction?.report.isCounted === true ? { distinct: full.distinct + queued, generated: full.generated } : {}),
    verdict: verdictOf(findings, properties),
    properties,
    actions: reduction?.actionsOf(explorer) ?? explorer.actionCounts,
    outdegrees: explorer.outdegrees,
    limit: ending?.type === "limit" ? ending.limit : null,
    failure: ending?.type === "failed" ? { error: ending.error, trace: traceOf(system, ending.path) } : null,
    collisionProbability: {
      optimistic: (distinct * Math.max(0, explorer.generated - distinct)) / 2 ** 64,
      actual: isBrief ? Number.NaN : 1 / explorer.smallestGap(),
    },
    memory: explorer.memory,
    passedOver: explorer.passedOver,
    calls: system.calls,
    isConstrained: explorer.isConstrained,
    ...(system.constraint?.name ? { constraintName: system.constraint.name } : {}),
    // Other states might have them.
    ...(ending === null ? { missingFields: system.missingFields?.sentences() ?? [] } : {}),
    ...(ending?.type === "limit" && ending.limit === "max-depth"
      ? { missingToDepth: system.missingFields?.sentences() ?? [] }
      : {}),
    quiescent: reduction?.report.isCounted === true ? full.quiescent : explorer.quiescent,
    timers: system.timers(),
    workers: 1,
    ...(ending?.type === "limit" && !isBrief ? { variety: varietyOf(system.parts) } : {}),
    reduction: reduction?.report ?? null,
  };
}

function verdictOf({ ending }: Pick<Findings, "ending">, properties: readonly PropertyResult[]): RunResult["verdict"] {
  if (ending?.type === "failed") return "failed";
  if (ending?.type === "violated") return "violated";
  if (ending?.type === "limit") return "incomplete";
  return properties.some(({ verdict }) => verdict === "unreached" || verdict === "violated") ? "violated" : "holds";
}

function propertiesOf(
  system: System,
  { ending, reached }: Findings,
  ends: Pick<Explorer, "quiescent" | "outOfBudget">,
  isBrief: boolean,
): readonly PropertyResult[] {
  const violated = ending?.type === "violated" ? ending : null;
  const trace = violated === null ? null : traceOf(system, violated.path);
  const unbroken = ending === null ? "holds" : "unknown";
  const safety = (kind: "always" | "step" | "nodeStep", predicates: readonly Predicate[]) =>
    predicates.map(({ name }): PropertyResult => {
      const broken = violated !== null && violated.kind === kind && violated.name === name;
      const reported = kind === "nodeStep" ? ({ kind: "step", isOfNode: true } as const) : { kind };
      return { name, ...reported, verdict: broken ? "violated" : unbroken, trace: broken ? trace : null };
    });
  const refines = system.refines.map((refinement): PropertyResult => {
    const { name } = refinement;
    if (violated?.kind !== "refines" || violated.name !== name) {
      return { name, kind: "refines", verdict: unbroken, trace: null };
    }
    enterLastStep(system, violated.path);
    return { name, kind: "refines", verdict: "violated", trace, misfit: refinement.misfit(violated.path.length === 1) };
  });
  const sometimes = system.sometimes.map(({ name }): PropertyResult => {
    const path = reached.get(name);
    if (path === undefined)
      return { name, kind: "sometimes", verdict: ending === null ? "unreached" : "unknown", trace: null };
    const shown = isBrief ? null : traceOnDemand(path.length, () => traceOf(system, path));
    return { name, kind: "sometimes", verdict: "reached", trace: shown };
  });
  const quiescent = system.quiescent.map(({ name }): PropertyResult => {
    const broken = violated?.kind === "quiescent" && violated.name === name;
    const held = ending === null && ends.quiescent === 0 ? "unreached" : unbroken;
    const bounded = ending === null && ends.outOfBudget > 0 ? ({ isBounded: true } as const) : {};
    return { name, kind: "quiescent", verdict: broken ? "violated" : held, trace: broken ? trace : null, ...bounded };
  });
  const deadlock = violated?.kind === "deadlock";
  const forbidden: readonly PropertyResult[] =
    system.deadlock === "forbidden"
      ? [
          {
            name: "deadlock",
            kind: "deadlock",
            verdict: deadlock ? "violated" : unbroken,
            trace: deadlock ? trace : null,
          },
        ]
      : [];
  return [
    ...safety("always", system.always),
    ...safety("step", system.step),
    ...safety("nodeStep", system.nodeStep),
    ...refines,
    ...quiescent,
    ...forbidden,
    ...sometimes,
  ];
}
