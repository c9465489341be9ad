/** Turns a trace into the data of its drawing. */

import type { StateDescription } from "../engine/system.ts";
import { changeLines, stepTitle } from "../trace/text.ts";
import { isArray, isRecord } from "../trace/show.ts";
import type { Trace } from "../trace/trace.ts";
import { encode } from "../values/encode.ts";
import type { Diagram, DiagramStep, Entry, Finding } from "./diagram.ts";
import { withHistories } from "./histories.ts";
import { clusterEvents } from "./nodes.ts";
import type { Events } from "./nodes.ts";
import { fieldsOf } from "./values.ts";
import { modelEvents } from "./variables.ts";

/** How a trace breaks a property. */
export interface Claim extends Omit<Finding, "state"> {
  /** See `RunEnding`. */
  readonly loop?: number;
}

/** The drawing of a path, or of a counterexample if there is a claim that it breaks. */
export function diagramOf(trace: Trace, claim: Claim | null = null): Diagram {
  const isCluster = isOfCluster(trace);
  const events = isCluster ? withHistories(clusterEvents(trace), trace, claim?.code ?? "") : modelEvents(trace);
  const steps = trace.map(({ action, state }, step): DiagramStep => {
    const before = trace[step - 1]?.state ?? null;
    return {
      title: stepTitle(action, before),
      cards: events.cardsOf(step),
      band: events.bandOf(step),
      changes: before === null ? [] : changeLines(before, state),
      parts: changedParts(before, state, isCluster),
    };
  });
  const { lanes, arrows, spans } = events;
  return { lanes, steps, arrows, spans, finding: findingOf(claim, events), loop: loopOf(trace, claim?.loop) };
}

/** A model may have variables with the names of a cluster's parts, but not with their content. */
function isOfCluster(trace: Trace): boolean {
  const { nodes, network } = trace[0]?.state ?? {};
  if (!isRecord(nodes) || network === undefined || !isArray(network)) return false;
  return Object.values(nodes).every((node) => isRecord(node) && ("durable" in node || "disk" in node));
}

function findingOf(claim: Claim | null, events: Events): Finding | null {
  if (claim === null) return null;
  const { loop: _loop, ...finding } = claim;
  return { ...finding, state: claim.label === null ? [] : events.lastState() };
}

/**
 * The state that the last one repeats. A run that ends in its last state has none.
 *
 * @param next see `loop` of `RunEnding`
 */
export function loopOf(trace: Trace, next: number = trace.length): number | null {
  return next < trace.length - 1 ? next - 1 : null;
}

function changedParts(
  before: StateDescription | null,
  state: StateDescription,
  isCluster: boolean,
): DiagramStep["parts"] {
  const known = before === null ? {} : partsOf(before, isCluster);
  const changed = Object.entries(partsOf(state, isCluster)).filter(([part, value]) => {
    const old = Object.hasOwn(known, part) ? known[part] : undefined;
    return old === undefined || encode(old) !== encode(value);
  });
  return Object.fromEntries(changed.map(([part, value]): [string, readonly Entry[]] => [part, fieldsOf(value)]));
}

/** The parts of a state; each node is one. */
function partsOf(state: StateDescription, isCluster: boolean): StateDescription {
  const own = Object.entries(state).filter(([name]) => !(isCluster && name === "network"));
  const parts = own.flatMap(([name, value]) =>
    isCluster && name === "nodes" && isRecord(value)
      ? Object.entries(value).map(([node, local]) => [`nodes.${node}`, local] as const)
      : [[name, value] as const],
  );
  return Object.fromEntries(parts);
}
