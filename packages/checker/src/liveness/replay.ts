import { Explorer } from "../engine/explorer.ts";
import type { RunProperty, System } from "../engine/system.ts";
import type { Successor } from "../trace/trace.ts";
import { judgeValency } from "../valency/judge.ts";
import { judgeRuns } from "./judge.ts";
import type { RunVerdict } from "./judge.ts";
import { RecordedSystem } from "./recorded-system.ts";
import type { Scope } from "./recorded-system.ts";

/** Runs a part of a replay that is short unless a function of the spec does not return. */
export type InTime = <T>(work: () => T) => T;

/** The length of such a part of a search. */
const PART_MILLISECONDS = 500;

/**
 * Judges whether a trace still breaks a property of runs: whether a run that is fair and stays in its states never meets the goal. For
 * `alwaysPossible`, whether the goal can't be reached from its last state. The lemmas of `valency` are about all states, so
 * the whole model is judged again.
 *
 * @param states those of the trace, in order
 */
export function judgeInRun(
  system: System,
  property: RunProperty,
  states: readonly Successor[],
  inTime: InTime,
): RunVerdict["verdict"] {
  const recorded = new RecordedSystem(system, { property, ...scopeOf(property, states) });
  const explorer = new Explorer(recorded);
  while (!explorer.done) {
    inTime(() => explorer.advance(Number.POSITIVE_INFINITY, performance.now() + PART_MILLISECONDS));
  }
  if (explorer.ending?.type === "failed") throw explorer.ending.error;
  recorded.graph.close();
  if (property.kind === "valency") return judgeValency(system, recorded.graph, property, 0).verdict;
  const { verdict } = judgeRuns(recorded.graph, system.tasks, property, 0);
  // A trace need not have the condition and the goal, if the model has. `alwaysPossible` was judged in all that follows the trace.
  return verdict === "unreached" && property.kind !== "alwaysPossible" ? "holds" : verdict;
}

function scopeOf({ kind }: RunProperty, states: readonly Successor[]): Omit<Scope, "property"> {
  switch (kind) {
    case "eventually":
    case "leadsTo":
      return within(states);
    case "alwaysPossible":
      return from(states.at(-1));
    case "valency":
      return {};
  }
}

function from(start: Successor | undefined): Omit<Scope, "property"> {
  return start === undefined ? {} : { start };
}

function within(states: readonly Successor[]): Omit<Scope, "property"> {
  const known = new Set(states.map(({ lo, hi }) => `${lo} ${hi}`));
  return { isWithin: (lo, hi) => known.has(`${lo} ${hi}`) };
}
