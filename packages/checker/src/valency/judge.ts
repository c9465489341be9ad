import type { Plain } from "@quorate/core";
import type { System, ValencyProperty } from "../engine/system.ts";
import type { Graph } from "../liveness/graph.ts";
import { show } from "../trace/show.ts";
import type { Events } from "./events.ts";
import { BEYOND, isBivalent, labelsOf, mayHaveMore } from "./labels.ts";
import { findSettling } from "./settling.ts";
import type { Settling } from "./settling.ts";
import { firstBlocked } from "./silence.ts";
import type { Blocked, Owners } from "./silence.ts";

/** The states from which exactly these decisions can be reached. */
export interface ValencyLabel {
  readonly decisions: readonly Plain[];
  readonly states: number;
  /** How many of them are initial states. */
  readonly initial: number;
}

/** The lemma that does not hold. */
export interface BrokenLemma {
  /** For Lemma 3; null for Lemma 2. */
  readonly settling: Settling | null;
  /** Null if no single process can keep the others from deciding. */
  readonly blocked: Blocked | null;
}

export interface ValencyVerdict {
  /** `unreached`: there are no two decisions to choose from, or the model's bounds hide them. */
  readonly verdict: "holds" | "violated" | "unreached";
  readonly isBounded: boolean;
  readonly labels: readonly ValencyLabel[];
  readonly broken: BrokenLemma | null;
  /** The first state with several decisions, if the lemmas hold. They assume that no state has. */
  readonly disagreement?: { readonly state: number; readonly decisions: readonly Plain[] };
}

/** Judges the property of valency at `index` of those that the graph was recorded for. */
export function judgeValency(
  system: System,
  graph: Graph,
  { decisions }: ValencyProperty,
  index: number,
): ValencyVerdict {
  const { events, decided } = recordOf(graph, index);
  const bits = labelsOf(graph, decided);
  const isInitial = (state: number): boolean => graph.isCondition(index, state);
  const labels = countsOf(bits, isInitial, decisions.values);
  const initial = [...bits.keys()].filter(isInitial).map((state) => bits[state] as number);
  const mayBeMore = graph.lacksBeginnings || initial.some(mayHaveMore);
  const broken = (settling: Settling | null): ValencyVerdict => {
    const blocked = firstBlocked(graph, events.list.words, decided, ownersOf(system, events, decisions.process));
    return { verdict: "violated", isBounded: false, labels, broken: { settling, blocked } };
  };
  if (!initial.some(isBivalent)) {
    const isChoice = isBivalent(initial.reduce((all, label) => all | label, 0));
    if (isChoice && !mayBeMore) return broken(null);
    return { verdict: "unreached", isBounded: mayBeMore, labels, broken: null };
  }
  const { found, isBounded } = findSettling(graph, events.list.words, bits);
  if (found !== null) return broken(found);
  const state = decided.findIndex(isBivalent);
  if (state >= 0) {
    const disagreement = { state, decisions: decisionsIn(decided[state] as number, decisions.values) };
    return { verdict: "violated", isBounded: false, labels, broken: null, disagreement };
  }
  // Lemma 3 is also about the bivalent states that the constraint excludes.
  return { verdict: "holds", isBounded: isBounded || graph.isConstrained, labels, broken: null };
}

function recordOf(graph: Graph, index: number): { readonly events: Events; readonly decided: Int32Array } {
  const decided = graph.decided[index];
  if (graph.events === null || decided === undefined || decided === null) {
    throw new Error("The graph was recorded without events.");
  }
  return { events: graph.events, decided: decided.words.subarray(0, graph.size) };
}

function countsOf(
  bits: Int32Array,
  isInitial: (state: number) => boolean,
  values: readonly Plain[],
): readonly ValencyLabel[] {
  const counts = new Map<number, { states: number; initial: number }>();
  for (const [state, label] of bits.entries()) {
    const made = label & ~BEYOND;
    const count = counts.get(made) ?? { states: 0, initial: 0 };
    counts.set(made, count);
    count.states++;
    if (isInitial(state)) count.initial++;
  }
  const labels = [...counts].map(([made, count]) => ({
    decisions: decisionsIn(made, values),
    ...count,
  }));
  return labels.sort((a, b) => b.decisions.length - a.decisions.length || b.states - a.states);
}

function decisionsIn(label: number, values: readonly Plain[]): readonly Plain[] {
  return values.filter((_, bit) => (label & (1 << bit)) !== 0);
}

/** Which process takes the step of each event: in a cluster the node, in a model the one that the parameter names. */
function ownersOf(system: System, events: Events, process: string | null): Owners {
  const names: string[] = [];
  const ownerOf = Int32Array.from({ length: events.size }, (_, event) => {
    const { details } = system.describeAction(events.actionOf(event), events.detailOf(event));
    const owner = process === null ? (details["to"] ?? details["node"]) : details[process];
    const name = typeof owner === "string" ? owner : show(owner ?? null);
    const known = names.indexOf(name);
    return known < 0 ? names.push(name) - 1 : known;
  });
  return { names, ownerOf };
}
