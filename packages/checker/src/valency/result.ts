import type { Plain } from "@quorate/core";
import type { Explorer } from "../engine/explorer.ts";
import type { ActionDescription, System, ValencyProperty } from "../engine/system.ts";
import type { Graph } from "../liveness/graph.ts";
import type { PropertyResult } from "../run.ts";
import { traceOf } from "../trace/trace.ts";
import { judgeValency } from "./judge.ts";
import type { ValencyLabel } from "./judge.ts";

/** What a search has found about valency. */
export interface ValencyFindings {
  /** The states by the decisions that can be reached from them, those with most decisions first. */
  readonly labels: readonly ValencyLabel[];
  /** If the property is violated: the lemma of the paper that does not hold. */
  readonly lemma?: 2 | 3;
  /** For Lemma 3: an event that settles the decision in some bivalent state, whatever happens before it. */
  readonly event?: ActionDescription;
  /** The process without whose steps no decision can be reached from the last state of the trace. */
  readonly silent?: string;
  /** If no lemma is broken, but the agreement that they assume: the decisions in the last state of the trace. */
  readonly disagreement?: readonly Plain[];
}

/** The result of a property of valency after a complete search. */
export function valencyResult(
  system: System,
  graph: Graph,
  explorer: Explorer,
  property: ValencyProperty,
  index: number,
): PropertyResult {
  const { name, kind } = property;
  const { verdict, isBounded, labels, broken, disagreement } = judgeValency(system, graph, property, index);
  if (disagreement !== undefined) {
    const trace = traceOf(system, explorer.pathTo(disagreement.state));
    return { name, kind, verdict, trace, valency: { labels, disagreement: disagreement.decisions } };
  }
  const bounded = isBounded ? ({ isBounded: true } as const) : {};
  if (broken === null) return { name, kind, verdict, trace: null, ...bounded, valency: { labels } };
  const { settling, blocked } = broken;
  const { events } = graph;
  const valency: ValencyFindings = {
    labels,
    lemma: settling === null ? 2 : 3,
    ...(settling === null || events === null
      ? {}
      : { event: system.describeAction(events.actionOf(settling.event), events.detailOf(settling.event)) }),
    ...(blocked === null ? {} : { silent: blocked.process }),
  };
  const trace = traceOf(system, explorer.pathTo(blocked?.state ?? settling?.state ?? 0));
  return { name, kind, verdict, trace, valency };
}
