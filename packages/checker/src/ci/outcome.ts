/** The result of one model or mutant, for the servers that run a project's checks. */

import { EXIT } from "../exit.ts";
import type { ExitCode } from "../exit.ts";

export interface Outcome {
  readonly spec: string;
  /** The spec's file. */
  readonly file: string;
  readonly title: string;
  readonly exitCode: ExitCode;
  readonly seconds: number;
  /** Why it is not as expected, in a sentence; empty if it is. */
  readonly reason: string;
  /** The command's output. */
  readonly report: string;
  /** Sentences on runs that were not judged, if there are any. */
  readonly notes?: readonly string[];
  /** Sentences on why its verdict may mean less than it seems to, if there are any. */
  readonly warnings?: readonly string[];
}

/** The outcomes so far; if some are missing, with one more that is not good, so that no server takes a part for the whole. */
export function withMissing(outcomes: readonly Outcome[], due: number): readonly Outcome[] {
  if (outcomes.length >= due) return outcomes;
  const reason = `There are results of only ${outcomes.length} of ${due} models and mutants.`;
  const name = "quorate-check";
  const missing = { spec: name, file: "", title: "all have results", exitCode: EXIT.incomplete, seconds: 0, reason };
  return [...outcomes, { ...missing, report: reason }];
}

/** Says that results are of only a part of the gate. */
export function selectionText(grep: readonly string[]): string {
  return `These are only the gate's matches of --grep ${grep.join(" or ")}`;
}

export function isGood({ exitCode }: Outcome): boolean {
  return exitCode === EXIT.ok;
}
