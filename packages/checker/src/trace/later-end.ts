/** A run that once ended with a broken `quiescent` property may now take further steps, and end as badly. */

import { Quiescence } from "../engine/quiescence.ts";
import type { System } from "../engine/system.ts";
import type { InTime } from "../liveness/replay.ts";
import { enter, successorsOf } from "./trace.ts";
import type { Successor, Trace, TraceStep } from "./trace.ts";

/** A replay should be quick, even if the model is far too large for a search. */
const STATES_MAX = 1_000;

export function unjudgedEndText(property: string): string {
  return `the run now goes on, and ${property} was not tested at all its ends: some are too far away, or beyond the constraint.`;
}

type Reached = { readonly state: Successor; readonly before: Reached | null };

/**
 * The steps from `last` to the nearest quiescent state that is broken. Null if there is none, or if runs still end in `last`.
 *
 * @param isBroken judges the system's current state
 */
export function laterEnd(
  system: System,
  last: Successor,
  isBroken: () => boolean,
  inTime: InTime,
): Trace | "unjudged" | null {
  enter(system, last);
  if (inTime(() => new Quiescence(system).isHere())) return null;
  const reached = new Map<string, Reached>([[keyOf(last), { state: last, before: null }]]);
  const excluded = new Set<string>();
  const brokenAfter = (before: Reached): Reached | null => {
    enter(system, before.state);
    for (const state of successorsOf(system, false)) {
      if (reached.has(keyOf(state))) continue;
      Object.assign(system.to, { words: state.words, at: 0, length: state.length });
      if (system.constraint?.test() === false) {
        excluded.add(keyOf(state));
        continue;
      }
      enter(system, state);
      if (isBroken()) return { state, before };
      reached.set(keyOf(state), { state, before });
    }
    return null;
  };
  // A map's loop also visits what is added during it.
  for (const before of reached.values()) {
    if (reached.size > STATES_MAX) return "unjudged";
    const end = inTime(() => brokenAfter(before));
    if (end !== null) return stepsTo(system, end);
  }
  return excluded.size > 0 ? "unjudged" : null;
}

function keyOf({ lo, hi }: Successor): string {
  return `${lo} ${hi}`;
}

function stepsTo(system: System, end: Reached): Trace {
  const steps: TraceStep[] = [];
  for (let { state, before } = end; before !== null; { state, before } = before) {
    enter(system, before.state);
    steps.push({ action: system.describeAction(state.action, state.detail), state: system.describeState(state) });
  }
  return steps.reverse();
}
