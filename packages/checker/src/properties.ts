import { each, func } from "./options.ts";
import type { Check, Checks } from "./options.ts";
import { checkRefinement } from "./refinement/refinement.ts";
import type { Refinement } from "./refinement/refinement.ts";
import { checkValency } from "./valency/claim.ts";
import type { Valency } from "./valency/claim.ts";

/**
 * The properties of a spec. Their names are those in the papers.
 *
 * - `always`: holds in every reachable state (an invariant).
 * - `step`: holds for every transition, between the state before and the state after it.
 * - `sometimes`: holds in some reachable state, which shows that the model reaches the interesting cases.
 * - `quiescent`: holds in every quiescent state, in which nothing more happens by itself. Faults need not happen. Lynch,
 *   Distributed Algorithms, 1996, section 8.1, uses the word for automata in which only the environment can take a step.
 *
 * The others are about whole runs in which everything happens that must, see `fairness`:
 *
 * - `eventually`: holds in some state of each run.
 * - `leadsTo`: after each state in which the first predicate holds, or in that state, there is one in which the second does.
 * - `alwaysPossible`: from each reachable state, some run leads to a state in which it holds.
 * - `valency`: a consensus protocol can stay undecided for ever, since no process can keep the others from deciding.
 */
export interface Properties<View> {
  readonly always?: { readonly [name: string]: (state: View) => boolean };
  readonly step?: { readonly [name: string]: (before: View, after: View) => boolean };
  readonly sometimes?: { readonly [name: string]: (state: View) => boolean };
  readonly quiescent?: { readonly [name: string]: (state: View) => boolean };
  readonly eventually?: { readonly [name: string]: (state: View) => boolean };
  readonly leadsTo?: {
    readonly [name: string]: readonly [when: (state: View) => boolean, goal: (state: View) => boolean];
  };
  readonly alwaysPossible?: { readonly [name: string]: (state: View) => boolean };
  readonly valency?: { readonly [name: string]: Valency<View> };
  readonly refines?: { readonly [name: string]: Refinement<View> };
}

const twoFunctions: Check = (value, place) => {
  if (Array.isArray(value) && value.length === 2 && value.every((item) => typeof item === "function")) return;
  throw new TypeError(`${place} should be a list of two functions: a condition, and the goal that must follow`);
};

export const PROPERTY_CHECKS: Checks<Properties<unknown>> = {
  always: each(func),
  step: each(func),
  sometimes: each(func),
  quiescent: each(func),
  eventually: each(func),
  leadsTo: each(twoFunctions),
  alwaysPossible: each(func),
  valency: each(checkValency),
  refines: each(checkRefinement),
};

export const PROPERTY_KINDS: readonly PropertyKind[] = [
  "always",
  "step",
  "sometimes",
  "quiescent",
  "refines",
  "eventually",
  "leadsTo",
  "alwaysPossible",
  "valency",
  "deadlock",
];

export type PropertyKind =
  | "always"
  | "step"
  | "sometimes"
  | "quiescent"
  | "refines"
  | "eventually"
  | "leadsTo"
  | "alwaysPossible"
  | "valency"
  | "deadlock";

/** The kinds of properties that are about whole runs. */
const OF_RUNS: readonly string[] = ["eventually", "leadsTo", "alwaysPossible", "valency"] satisfies PropertyKind[];

/** Whether a kind of properties is about whole runs, which only the complete graph of states can show. */
export function isAboutRuns(kind: string): boolean {
  return OF_RUNS.includes(kind);
}

/** The number of levels that a search has to expand to find a violation of this kind at the end of a trace of so many states. */
export function levelsTo(states: number, kind: string): number {
  // A state is checked when it is found, which is one level earlier. Only its expansion shows whether anything can follow.
  return kind === "deadlock" || kind === "quiescent" ? states : Math.max(states - 1, 1);
}

/** The parts of a result that identify its property. */
export interface PropertyId {
  readonly name: string;
  readonly kind: PropertyKind;
  readonly isOfNode?: true;
}

/** The option of a spec that defines the property. */
export function optionOf({ kind, isOfNode }: PropertyId): PropertyKind | "nodeSteps" {
  return isOfNode === true ? "nodeSteps" : kind;
}

/** Tells properties apart: two in different options may have the same name. */
export function keyOf(property: PropertyId): string {
  return `${optionOf(property)} ${property.name}`;
}
