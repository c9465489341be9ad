/** Compares a reduced search with the full one. */

import type { Cluster } from "../cluster/cluster.ts";
import { Explorer } from "../engine/explorer.ts";
import type { System } from "../engine/system.ts";
import { Reduction } from "../reductions/reduction.ts";
import type { Findings } from "../reductions/reduction.ts";
import { systemOf } from "../subject.ts";
import { AsymmetryError } from "../symmetry/asymmetry-error.ts";
import { symmetryReduction } from "../symmetry/index.ts";
import { enterLastStep } from "../trace/trace.ts";

/** The parts that must be the same in both. */
interface Verdict {
  readonly violated: string | null;
  /** The length of the shortest trace, in states. */
  readonly violatedAt: number | null;
  /** The `sometimes` properties that are reached, with the lengths of the shortest traces to them. */
  readonly reached: { readonly [name: string]: number };
}

/** The kinds of properties that can be tested at the end of a path. */
type Kind = "always" | "step" | "nodeStep" | "refines" | "quiescent" | "sometimes";

export interface Comparison {
  readonly verdict: Verdict;
  readonly full: number;
  readonly reduced: number;
  readonly isReduced: boolean;
  /** The reductions that were on in the end. */
  readonly on: readonly string[];
  /** Why others were off. */
  readonly off: readonly string[];
}

/**
 * Explores a cluster in full and reduced. Null if it has more than `statesMax` states, or declares a symmetry that is refused.
 *
 * @param withSymmetry whether a declared symmetry is used, too
 * @throws Error if the results differ
 */
export function compareReduced(subject: Cluster, statesMax: number, withSymmetry = true): Comparison | null {
  const full = searchInFull(subject, statesMax);
  return full === null ? null : compareWithFull(subject, full, { withSymmetry });
}

/** Explores a cluster without reductions. Null if it has more than `statesMax` states. */
export function searchInFull(subject: Cluster, statesMax: number): Explorer | null {
  const full = new Explorer(systemOf(subject), { statesMax });
  while (!full.done) full.advance(100);
  return full.ending?.type === "limit" ? null : full;
}

interface ComparisonOptions {
  /** Whether a declared symmetry is used, too. */
  readonly withSymmetry: boolean;
  /** Whether a function that throws is a result, which both searches must find after as many steps. By default its error is thrown. */
  readonly mayThrow?: boolean;
}

/**
 * Explores a cluster reduced, and compares that with its finished full search. Null if it declares a symmetry that is refused.
 *
 * @throws Error if the results differ
 */
export function compareWithFull(
  subject: Cluster,
  full: Explorer,
  { withSymmetry, mayThrow = false }: ComparisonOptions,
): Comparison | null {
  const { system, reduction, explorer } = searchReduced(subject, withSymmetry);
  const { ending } = explorer;
  if (ending?.type === "failed" && ending.error instanceof AsymmetryError) return null;
  const findings = reduction.findings(explorer);
  const [expected, found] = [verdictOf(full, mayThrow), verdictOf(findings, mayThrow)];
  if (JSON.stringify(expected) !== JSON.stringify(found)) {
    throw new Error(`the full search found ${JSON.stringify(expected)}, the reduced one ${JSON.stringify(found)}`);
  }
  checkTraces(system, findings);
  // The first violation is reported if a limit ends the search for a shorter trace.
  checkTraces(system, reduction.findings({ ending: null, reached: new Map() }));
  const { on, off } = reduction.report;
  if (expected.violated === null) {
    // A limit could have ended the search there, and that violation would then be reported.
    if (off.some((why) => why.includes("the trace is shorter")))
      throw new Error("it had found a violation for a while");
    if (full.quiescent > 0 !== explorer.quiescent > 0) throw new Error("only one search has found a quiescent state");
    if (full.outOfBudget > 0 !== explorer.outOfBudget > 0)
      throw new Error("only in one search do runs stop at a budget");
  }
  return {
    verdict: expected,
    full: full.distinct,
    reduced: explorer.distinct,
    isReduced: on.length > 0,
    on,
    off,
  };
}

/** @throws Error if a path through the full system does not end with the state or the step that it is reported for */
function checkTraces(system: System, { ending, reached }: Findings): void {
  const check = (kind: Kind, name: string, path: readonly number[]): void => {
    enterLastStep(system, path);
    const holds = system[kind].find((property) => property.name === name)?.test();
    if (holds !== (kind === "sometimes")) throw new Error(`the trace of ${name} leads somewhere else`);
  };
  for (const [name, path] of reached) check("sometimes", name, path);
  if (ending?.type !== "violated" || ending.kind === "deadlock") return;
  // A refinement that begins wrongly has no step.
  if (ending.kind !== "refines" || ending.path.length > 1) check(ending.kind, ending.name, ending.path);
}

/** Explores a cluster with reductions from its first state on. */
export function searchReduced(
  subject: Cluster,
  withSymmetry = true,
): { system: System; reduction: Reduction; explorer: Explorer } {
  const system = systemOf(subject);
  const symmetry = withSymmetry ? symmetryReduction(subject, system) : null;
  const reduction = new Reduction(system, {}, symmetry, false, 1);
  let explorer = reduction.begin();
  while (!explorer.done) {
    explorer.advance(100);
    explorer = reduction.follow(explorer);
  }
  return { system, reduction, explorer };
}

function verdictOf({ ending, reached }: Pick<Explorer, "ending" | "reached">, mayThrow: boolean): Verdict {
  if (ending?.type === "failed") {
    if (!mayThrow) throw ending.error;
    return { violated: "totality", violatedAt: ending.path.length, reached: {} };
  }
  const violated = ending?.type === "violated" ? ending : null;
  const lengths = [...reached].map(([name, path]) => [name, path.length] as const).sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    violated: violated?.name ?? null,
    violatedAt: violated?.path.length ?? null,
    reached: violated === null ? Object.fromEntries(lengths) : {},
  };
}
