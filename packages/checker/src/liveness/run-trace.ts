import { NO_TASK } from "../engine/system.ts";
import type { Race, System } from "../engine/system.ts";
import { enter, successorWhere, traceOf } from "../trace/trace.ts";
import type { Trace, TraceStep } from "../trace/trace.ts";
import type { Run } from "./fair-run.ts";
import type { Graph } from "./graph.ts";
import { isSameRace, NO_RACE } from "./races.ts";

/** How a run without an end breaks a property. States are counted from 0 in its trace. */
export interface RunEnding {
  /** The state after which the goal must follow, and does not. */
  readonly since: number;
  /**
   * The state that follows the last one of the trace. It is the last one itself if the run can end there. Otherwise the last state
   * is the same as the one before this, and the steps from here on repeat for ever.
   */
  readonly loop: number;
}

/** @param stem the ordinals that lead to the first state of the run's path, see `TraceLog` */
export function runTrace(
  system: System,
  { numbers, targets, tasks, races }: Graph,
  stem: readonly number[],
  { path, loop }: Run,
): { readonly trace: Trace; readonly ending: RunEnding } {
  const steps: TraceStep[] = [...traceOf(system, stem)];
  /** Takes a transition to a state, as part of a task and of a race if that matters. */
  const go = (state: number, task: number, race?: Race): void => {
    const found = successorWhere(
      system,
      false,
      ({ lo, hi, action, detail }) =>
        lo === numbers.lo.words[state] &&
        hi === numbers.hi.words[state] &&
        (race === undefined || isSameRace(system.tasks.raceOf?.(action, detail) ?? NO_RACE, race)) &&
        (task === NO_TASK || system.tasks.taskOf(action, detail) === task || system.tasks.taskOfTime?.() === task),
    );
    steps.push({
      action: system.describeAction(found.action, found.detail),
      state: system.describeState(found),
    });
    enter(system, found);
  };
  for (const state of path.slice(1)) go(state, NO_TASK);
  const last = steps.length - 1;
  for (const transition of loop)
    go(targets.words[transition] as number, tasks.words[transition] as number, races.of(transition));
  return { trace: steps, ending: { since: stem.length - 1, loop: loop.length === 0 ? last : last + 1 } };
}
