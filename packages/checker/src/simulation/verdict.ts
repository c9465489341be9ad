/** Gives a simulation's exit code, and the reason for it. */

import { EXIT } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import type { Verdict } from "../gate/shard.ts";
import type { SimulationLimits, SimulationResult } from "./simulate.ts";

/** @param expected the property that should break, if the model is known to be wrong */
export function exitCodeOf(
  { failure, properties, runs, steps }: SimulationResult,
  expected: string | undefined,
): ExitCode {
  if (failure !== null) return EXIT.evaluation;
  const broken = properties.find(({ verdict }) => verdict === "violated");
  if (broken === undefined && runs + steps === 0) return EXIT.incomplete;
  if (broken === undefined || broken.name === expected) return EXIT.ok;
  return broken.kind === "deadlock" ? EXIT.deadlock : EXIT.safety;
}

/** A part is incomplete if Ctrl-C or a full memory ended it before its limits. Otherwise `merge` would count it as done. */
export function partVerdictOf(
  result: SimulationResult,
  limits: SimulationLimits,
  expected: string | undefined,
): Verdict {
  const { runsMax = Number.POSITIVE_INFINITY, millisecondsMax = Number.POSITIVE_INFINITY } = limits;
  const { found, runs, seconds, warnings = [], constrainedRuns = 0 } = result;
  const isStopped = found === null && runs < runsMax && seconds < millisecondsMax / 1000;
  const exitCode = isStopped ? EXIT.incomplete : exitCodeOf(result, expected);
  return { exitCode, reason: reasonOf(result, exitCode), seconds, warnings, runs, constrainedRuns };
}

function reasonOf({ failure, properties }: SimulationResult, exitCode: ExitCode): string {
  if (exitCode === EXIT.ok) return "";
  if (failure !== null) return failure.error.message;
  const broken = properties.find(({ verdict }) => verdict === "violated");
  if (broken === undefined) return "This part was stopped before its last run or its time limit.";
  return broken.kind === "deadlock" ? "There is a deadlock." : `${broken.name} does not hold.`;
}
