/** Searches the state space for a witness or a counterexample of each property, while the user walks through it. */

import { findAllViolations } from "../all-violations.ts";
import { loopOf } from "../diagram/from-trace.ts";
import { keyOf } from "../properties.ts";
import type { PropertyKind } from "../properties.ts";
import { REASON, unreachedText, violationText } from "../report/text.ts";
import { boundOf } from "../report/unjudged.ts";
import { warningsOf } from "../report/warnings.ts";
import { open } from "../run.ts";
import type { Progress, PropertyResult, RunResult } from "../run.ts";
import { buildSpec, runSpec } from "../run-spec.ts";
import { actionText } from "../trace/text.ts";
import type { Finding, SearchView } from "./messages.ts";
import { Walk } from "./walk.ts";
import type { Loaded, SearchLimits } from "./work.ts";

/**
 * A search tells what it has found only at its end. So the first one is small, and each further one has so many times as many
 * states: most findings come at once, and the small searches cost little.
 */
const FIRST_STATES = 10_000;
const GROWTH = 8;

export const NOT_SEARCHED: SearchView = {
  isRunning: true,
  distinct: 0,
  depth: 0,
  findings: [],
  limit: "",
  isConstrained: false,
  failure: null,
};

/** @param report gets each new result, and the progress until then */
export async function search(
  { title, spec, parameters }: Loaded,
  limits: SearchLimits,
  report: (view: SearchView) => void,
): Promise<void> {
  const subject = buildSpec(title, spec, parameters);
  const walk = new Walk(open(subject, undefined), subject.kind === "cluster");
  const end = performance.now() + limits.millisecondsMax;
  let view = NOT_SEARCHED;
  let known: RunResult | null = null;
  for (let statesMax = Math.min(FIRST_STATES, limits.statesMax); ; statesMax *= GROWTH) {
    const isLast = statesMax >= limits.statesMax;
    const onProgress = ({ distinct, depth }: Progress): void => {
      // A larger search begins with what the one before has seen.
      if (distinct > view.distinct) report({ ...view, distinct, depth });
    };
    const result = await findAllViolations(spec, (given) => {
      const millisecondsMax = Math.max(0, end - performance.now());
      const own = { ...limits, statesMax: isLast ? limits.statesMax : statesMax, millisecondsMax };
      return runSpec(title, given, parameters, own, { onProgress });
    });
    const isOver = isLast || result.limit !== "max-states";
    known = known === null ? result : withEarlier(result, known);
    view = viewOf(walk, known, !isOver);
    report(view);
    if (isOver) return;
  }
}

/** The time may end a search before it has come as far as the one before. */
function withEarlier(result: RunResult, earlier: RunResult): RunResult {
  const before = new Map(earlier.properties.map((property) => [keyOf(property), property]));
  return {
    ...result,
    distinct: Math.max(result.distinct, earlier.distinct),
    depth: Math.max(result.depth, earlier.depth),
    properties: result.properties.map((own) => (own.verdict === "unknown" ? (before.get(keyOf(own)) ?? own) : own)),
  };
}

function viewOf(walk: Walk, result: RunResult, isRunning: boolean): SearchView {
  const { distinct, depth, failure, properties, isConstrained, constraintName, fullHeap } = result;
  // `limit` tells of a full heap.
  const warnings = warningsOf(result).filter((sentence) => sentence !== fullHeap);
  return {
    isRunning,
    distinct,
    depth,
    findings: properties.map((property) => findingOf(walk, property, isRunning, boundOf(result))),
    limit: isRunning ? "" : endOf(result),
    isConstrained,
    ...(constraintName === undefined ? {} : { constraintName }),
    ...(warnings.length === 0 ? {} : { warnings }),
    failure: failureOf(walk, failure),
  };
}

function failureOf(walk: Walk, failure: RunResult["failure"]): SearchView["failure"] {
  if (failure === null) return null;
  const { error, trace, isOfSecondSearch } = failure;
  if (isOfSecondSearch !== true) return { text: error.message, steps: walk.stepsOf(trace) };
  const steps = trace.flatMap(({ action }) => (action === null ? [] : [actionText(action)]));
  return { text: `After ${steps.length === 0 ? "the start" : steps.join(", ")}, ${error.message}`, steps: null };
}

/** Why the search left states unexplored; empty if it did not. */
function endOf({ limit, queued, fullHeap }: RunResult): string {
  if (fullHeap !== undefined) return "Node's heap is full; --max-old-space-size enlarges it";
  if (limit !== null) return REASON[limit];
  return queued > 0 ? "then every property had its verdict" : "";
}

function findingOf(walk: Walk, property: PropertyResult, isRunning: boolean, bound: string | null): Finding {
  const { kind, isOfNode, name, verdict, trace, ending } = property;
  const steps = trace === null ? null : walk.stepsOf(trace);
  const to = loopOf(trace ?? [], ending?.loop);
  return {
    kind,
    ...(isOfNode === undefined ? {} : { isOfNode }),
    name,
    verdict,
    text: textOf(property, isRunning, bound),
    steps,
    ...(trace === null || to === null ? {} : { loop: { from: trace.length - 1, to } }),
  };
}

/** The meaning of the verdict `holds`. */
const HOLDS: { readonly [kind in PropertyKind]: string } = {
  always: "Holds in all states",
  step: "Holds for all steps",
  sometimes: "Holds in some state",
  quiescent: "Holds in all quiescent states",
  refines: "The abstract model allows all initial states and all steps",
  eventually: "Holds in some state of each run",
  leadsTo: "In each run, its goal follows its condition",
  alwaysPossible: "Can be reached from every state",
  valency: "Holds: the protocol can stay undecided for ever",
  deadlock: "No state is a deadlock",
};

function textOf(property: PropertyResult, isRunning: boolean, bound: string | null): string {
  const { name, kind, verdict, trace, isBounded } = property;
  switch (verdict) {
    case "violated":
      return violationText(property, trace?.length ?? 0);
    case "reached":
      return `Holds in state ${trace?.length ?? 0} of the shortest path to such a state.`;
    case "holds":
      if (isBounded === true) return "Holds in all runs that the model's bounds allow to go on.";
      if (property.keepsMessages === true) return `${HOLDS[kind]}, if a delivered message may arrive once more.`;
      return `${HOLDS[kind]}${bound === null ? "" : ` within the ${bound}`}.`;
    case "unreached":
      return unreachedText(name, kind, bound);
    case "unknown":
      if (isRunning) return "Not known yet.";
      return `Not known: the search ended before it had seen all states${kind === "deadlock" ? ", or a quiescent property is violated" : ""}.`;
  }
}
