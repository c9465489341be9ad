import type { Explorer } from "../engine/explorer.ts";
import type { GoalProperty, System } from "../engine/system.ts";
import type { PropertyResult } from "../run.ts";
import { valencyResult } from "../valency/result.ts";
import type { Graph } from "./graph.ts";
import { judgeRuns } from "./judge.ts";
import { runTrace } from "./run-trace.ts";

/**
 * Judges the properties of runs after a search. They are unknown if it did not see all states.
 *
 * @param system the system itself, to compute traces
 */
export function resultsOfRuns(system: System, graph: Graph, explorer: Explorer): readonly PropertyResult[] {
  const unknown = unknownRuns(system);
  if (explorer.ending !== null) return unknown;
  graph.close();
  try {
    return system.runs.map((property, index) =>
      property.kind === "valency"
        ? valencyResult(system, graph, explorer, property, index)
        : resultOf(system, graph, explorer, property, index),
    );
  } catch (error) {
    if (!(error instanceof RangeError && /allocation|array length/i.test(error.message))) throw error;
    // All states were seen, but there is no room to judge the runs through them.
    explorer.ending = { type: "limit", limit: "memory" };
    return unknown;
  }
}

/** The properties of runs, none of which was judged. */
export function unknownRuns({ runs }: System): readonly PropertyResult[] {
  return runs.map(({ name, kind }) => ({ name, kind, verdict: "unknown", trace: null }));
}

function resultOf(
  system: System,
  graph: Graph,
  explorer: Explorer,
  property: GoalProperty,
  index: number,
): PropertyResult {
  const { name, kind } = property;
  const { verdict, run, isBounded } = judgeRuns(graph, system.tasks, property, index);
  if (run === null) return { name, kind, verdict, trace: null, ...(isBounded ? { isBounded: true } : {}) };
  const { trace, ending } = runTrace(system, graph, explorer.pathTo(run.path[0] ?? 0), run);
  return { name, kind, verdict, trace, ...(kind === "alwaysPossible" ? {} : { ending }) };
}
