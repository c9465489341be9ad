import type { GoalProperty, Tasks } from "../engine/system.ts";
import { statesAfterLoops } from "./after-loops.ts";
import { findFairRun } from "./fair-run.ts";
import type { Run } from "./fair-run.ts";
import { OUTSIDE } from "./graph.ts";
import type { Graph } from "./graph.ts";
import { firstWithoutWay } from "./reachability.ts";
import { isWaiting, waitingStates } from "./waiting.ts";

/** The verdict on a property of runs, once the graph is complete. */
export interface RunVerdict {
  /** `unreached`: no state has its condition, or no run goes on from there to its goal, so it says nothing. */
  readonly verdict: "holds" | "violated" | "unreached";
  /** The run that breaks it. For `alwaysPossible`, a path of one state from which the goal can't be reached. */
  readonly run: Run | null;
  /** Whether a run that could still break it leaves the model, so that it can't be judged. */
  readonly isBounded: boolean;
}

/** Judges the property at `index` of those that the graph was recorded for. */
export function judgeRuns(graph: Graph, tasks: Tasks, { kind }: GoalProperty, index: number): RunVerdict {
  const breaking = breakingRun(graph, tasks, kind, index);
  const run = breaking(true);
  if (run !== null) return { verdict: "violated", run, isBounded: false };
  const isBounded = isCutShort(graph, kind, index) || (graph.isBounded && breaking(false) !== null);
  // Without bounds, each run that waits for the goal reaches it.
  const isMet = graph.isMet(index) && (kind !== "leadsTo" || !isBounded || followsGoal(graph, index));
  return { verdict: isMet ? "holds" : "unreached", run: null, isBounded };
}

/** Whether some run has the goal in a state with the condition, or after it. */
function followsGoal(graph: Graph, index: number): boolean {
  const { first, targets, size } = graph;
  for (let state = 0; state < size; state++) {
    if (graph.isCondition(index, state) && graph.isGoal(index, state)) return true;
  }
  const isGoal = (target: number): boolean => target !== OUTSIDE && graph.isGoal(index, target);
  return waitingStates(graph, index).states.some((state) =>
    targets.words.subarray(first.words[state], first.words[state + 1]).some(isGoal),
  );
}

/** Whether the constraint ends a run that could break the property later. Only `eventually` can't, once its goal was met. */
function isCutShort(graph: Graph, kind: GoalProperty["kind"], index: number): boolean {
  if (kind !== "eventually" || graph.lacksBeginnings || !graph.isConstrained) return graph.isConstrained;
  const waiting = waitingStates(graph, index);
  return graph.cut.words.subarray(0, graph.cut.length).some((state) => isWaiting(waiting, state));
}

/** Finds a run that breaks the property; with or without heed to the model's bounds, see `findFairRun`. */
function breakingRun(
  graph: Graph,
  tasks: Tasks,
  kind: GoalProperty["kind"],
  index: number,
): (heedsBounds: boolean) => Run | null {
  switch (kind) {
    case "alwaysPossible":
      return (heedsBounds) => {
        const state = firstWithoutWay(graph, index, heedsBounds);
        return state === null ? null : { path: [state], loop: [] };
      };
    case "eventually":
    case "leadsTo": {
      const waiting = waitingStates(graph, index);
      const afterLoops = statesAfterLoops(graph, waiting.states);
      return (heedsBounds) => findFairRun(graph, tasks, waiting, afterLoops, heedsBounds);
    }
  }
}
