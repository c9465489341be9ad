/** Compares a run with its manifest's expectation, and gives the exit code. */

import { EXIT } from "./exit.ts";
import type { ExitCode } from "./exit.ts";
import type { Expectation } from "./manifest.ts";
import { boundOf } from "./report/unjudged.ts";
import type { RunResult } from "./run.ts";

/** A run's exit code, and its differences from the expectation. */
export interface Outcome {
  readonly exitCode: ExitCode;
  readonly differences: readonly string[];
}

/**
 * Judges a run.
 *
 * An unexpected violation keeps its own exit code, whatever else differs: the user must see it first. An expected violation is
 * success. A run that a limit ended is only checked for violations.
 */
export function judge(result: RunResult, given: Expectation | null): Outcome {
  const hasOwnCounts = result.reduction !== null && !result.reduction.isCounted;
  const expect = hasOwnCounts && given !== null ? withReducedCounts(given) : given;
  if (result.failure !== null) return { exitCode: EXIT.evaluation, differences: [] };
  const violated = result.properties.filter(({ verdict }) => verdict === "violated");
  const unexpected = violated.filter(({ name }) => name !== expect?.property);
  if (unexpected.length > 0) {
    const isDeadlock = unexpected.every(({ kind }) => kind === "deadlock");
    return { exitCode: isDeadlock ? EXIT.deadlock : EXIT.safety, differences: [] };
  }
  const isBroken = violated.length > 0;
  // With `--continue`, a limit may end the run after the expected violation.
  if (result.limit !== null) return { exitCode: EXIT.incomplete, differences: [] };
  const bound = boundOf(result);
  const within = bound === null ? "" : ` within the ${bound}`;
  const differences = [
    ...result.properties.flatMap(({ name, kind, verdict }) => {
      if (verdict !== "unreached") return [];
      const what = kind === "quiescent" ? "was not tested, since no state is quiescent" : "was never reached";
      return [`${name} ${what}${within}`];
    }),
    ...(expect?.property !== undefined && !isBroken ? [notBroken(expect.property, result)] : []),
    ...boundsDifferences(result, expect?.bounded),
    ...countsOf(result, isBroken).flatMap((count) => {
      const expected = expect?.[count];
      return expected === undefined || expected === result[count]
        ? []
        : [`${count} is ${result[count]}, and should be ${expected}`];
    }),
  ];
  return { exitCode: differences.length === 0 ? EXIT.ok : EXIT.expectation, differences };
}

/** Whether the manifest has counts of a reduced search that this one was not compared with, since its options change them. */
export function skipsReducedCounts(result: RunResult, expect: Expectation | null): boolean {
  return expect?.reduced !== undefined && countsOf(result, false).length === 0;
}

function boundsDifferences({ properties, isConstrained }: RunResult, expected: boolean | undefined): readonly string[] {
  if (expected === undefined) return [];
  // A run that the constraint cuts might have led to another quiescent state.
  const bounded = properties.filter(
    ({ kind, isBounded }) => isBounded === true || (kind === "quiescent" && isConstrained),
  );
  if (expected) return bounded.length > 0 ? [] : ["no property depends on the bounds, but the manifest expects that"];
  // A property that was never reached is reported as that.
  return bounded
    .filter(({ verdict }) => verdict === "holds")
    .map(({ name }) => `${name} holds only in the runs that the model's bounds allow to go on, and should hold in all`);
}

function notBroken(property: string, { properties }: RunResult): string {
  const isKnown = properties.some(({ name }) => name === property);
  return `${property} should break and ${isKnown ? "does not" : "is not a property"}`;
}

/** Why a run is not as expected, in a few words; empty if it is. */
export function reasonOf(result: RunResult, { exitCode, differences }: Outcome): string {
  if (exitCode === EXIT.ok) return "";
  if (result.failure !== null) return result.failure.error.message;
  if (exitCode === EXIT.incomplete) return `The search was stopped (${result.limit}).`;
  if (exitCode === EXIT.expectation) return `${differences.join("; ")}.`;
  const broken = result.properties.filter(({ verdict }) => verdict === "violated");
  return broken
    .map(({ name, kind }) => (kind === "deadlock" ? "There is a deadlock." : `${name} does not hold.`))
    .join(" ");
}

/** The counts that a run has in common with the manifest's. Several threads, or symmetry, find a violation earlier or later in its level. */
function countsOf(result: RunResult, isBroken: boolean): readonly ("distinct" | "generated" | "depth")[] {
  const { isVariant = false, isCounted = true } = result.reduction ?? {};
  if (isVariant && !isCounted) return [];
  return isBroken && (result.workers > 1 || isVariant) ? ["depth"] : ["distinct", "generated", "depth"];
}

function withReducedCounts({ verdict, property, bounded, reduced }: Expectation): Expectation {
  return { verdict, property, bounded, ...reduced };
}
