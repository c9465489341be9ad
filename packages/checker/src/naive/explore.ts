/**
 * The naive explorer searches breadth first over whole states, compared by their structure. It interns, caches and hashes
 * nothing, so it is slow and easy to verify. The engine must agree with it.
 */

import type { Properties } from "../properties.ts";
import { encode } from "../values/encode.ts";
import { misfittingStart, misfittingStep } from "./refinement.ts";

export interface NaiveTransition<S> {
  readonly action: string;
  readonly state: S;
  /** The task that must be done in the end if it stays possible; absent if it need never be done. */
  readonly task?: NaiveTask | undefined;
  /** Whether time passes in it, and has to go on passing. */
  readonly takesTime?: boolean;
  /** The tasks of the timers that are due at its moment, by name. Such a timer is only possible then, not in the state before. */
  readonly due?: readonly string[];
}

/** Transitions with tasks of equal names are one task, see naive/runs.ts. */
export interface NaiveTask {
  readonly name: string;
  readonly isStrong: boolean;
}

/** The interface of a front end. `view` converts a state for the properties. */
export interface NaiveSystem<S, View> {
  initial(): readonly S[];
  successors(state: S): readonly NaiveTransition<S>[];
  view(state: S): View;
  readonly properties: Properties<View>;
  constraint(state: View): boolean;
  /** A further constraint, on what views don't show. */
  isWithinBounds?(state: S): boolean;
  /** Whether the initial states are in the middle of a run, so that an abstract model need not begin in them. */
  readonly hasPrefix?: boolean;
  readonly deadlock: "forbidden" | "allowed";
  /**
   * Whether nothing more happens by itself in `state`. Needed only if the transitions alone can't tell; by default, a state is
   * quiescent if every transition leads back to it.
   */
  isQuiescent?(state: S, transitions: readonly NaiveTransition<S>[]): boolean;
  /** Whether something would happen by itself in `state`, but only if budgets of timers were not used up. By default, never. */
  isOutOfBudget?(state: S, transitions: readonly NaiveTransition<S>[]): boolean;
  /** Steps that would be possible if the budgets of timers were not used up, each with its task if it has one. By default, nothing. */
  heldBack?(state: S): readonly (NaiveTask | undefined)[];
}

export interface NaiveResult {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  /** The first `always`, `step` or `refines` property found broken, or `deadlock`; null if there is none. */
  readonly violated: string | null;
  /** The number of states on the shortest path to the violation. */
  readonly violatedAt: number | null;
  /** The number of expanded states that are quiescent, if any property is about them. */
  readonly quiescent: number;
  /** The same for `NaiveSystem.isOutOfBudget`; absent if there are none. */
  readonly outOfBudget?: number;
  /** Whether the constraint kept any state from being explored. */
  readonly isConstrained: boolean;
  /** The `sometimes` properties that were reached, in the spec's order. */
  readonly reached: readonly string[];
  /** The number of times each action was taken; without actions that never were. */
  readonly actions: { readonly [name: string]: number };
}

/**
 * Explores every reachable state of `system`, until a property breaks or `maxStates` are found. States at depth `maxDepth` are
 * not expanded.
 */
export function naiveExplore<S, View>(
  system: NaiveSystem<S, View>,
  maxStates: number = Number.POSITIVE_INFINITY,
  maxDepth: number = Number.POSITIVE_INFINITY,
): NaiveResult {
  const { always = {}, step = {}, sometimes = {}, quiescent = {}, refines = {} } = system.properties;
  const asksOfQuiescent = Object.keys(quiescent).length > 0;
  const visited = new Set<string>();
  const reached = new Set<string>();
  const actions: { [name: string]: number } = {};
  let generated = 0;
  let quiescentStates = 0;
  let outOfBudget = 0;
  let isConstrained = false;
  let depth = 0;
  let level: S[] = [];
  const result = (violated: string | null, violatedAt = depth + 1): NaiveResult => ({
    distinct: visited.size,
    generated,
    depth,
    violated,
    violatedAt: violated === null ? null : violatedAt,
    quiescent: quiescentStates,
    ...(outOfBudget === 0 ? {} : { outOfBudget }),
    isConstrained,
    reached: Object.keys(sometimes).filter((name) => reached.has(name)),
    actions,
  });

  /** Adds a generated state, and returns the name of the property that it breaks, if any. */
  const visit = (state: S, next: S[]): string | null => {
    generated++;
    const view = system.view(state);
    const within = system.isWithinBounds?.(state) !== false && system.constraint(view);
    if (!within) isConstrained = true;
    const encoding = encode(state);
    if (visited.has(encoding)) return null;
    if (within) {
      visited.add(encoding);
      next.push(state);
    }
    for (const [name, holds] of Object.entries(sometimes)) if (holds(view)) reached.add(name);
    return Object.entries(always).find(([, holds]) => !holds(view))?.[0] ?? null;
  };

  const first: S[] = [];
  for (const state of system.initial()) {
    const violated =
      visit(state, first) ?? (system.hasPrefix === true ? null : misfittingStart(refines, system.view(state)));
    if (violated !== null) return result(violated);
  }
  level = first;
  while (level.length > 0 && depth < maxDepth) {
    depth++;
    const next: S[] = [];
    for (const state of level) {
      const transitions = system.successors(state);
      if (transitions.length === 0 && system.deadlock === "forbidden" && !asksOfQuiescent) {
        return result("deadlock", depth);
      }
      for (const transition of transitions) {
        actions[transition.action] = (actions[transition.action] ?? 0) + 1;
        const before = system.view(state);
        const after = system.view(transition.state);
        const broken = Object.entries(step).find(([, holds]) => !holds(before, after));
        const violated = visit(transition.state, next) ?? broken?.[0] ?? misfittingStep(refines, before, after);
        if (violated !== null) return result(violated);
        if (visited.size >= maxStates) return result(null);
      }
      if (asksOfQuiescent && system.isOutOfBudget?.(state, transitions) === true) outOfBudget++;
      if (!asksOfQuiescent || !isQuiescent(system, state, transitions)) continue;
      quiescentStates++;
      const broken = Object.entries(quiescent).find(([, holds]) => !holds(system.view(state)));
      if (broken !== undefined) return result(broken[0], depth);
    }
    level = next;
  }
  return result(null);
}

function isQuiescent<S, View>(
  system: NaiveSystem<S, View>,
  state: S,
  transitions: readonly NaiveTransition<S>[],
): boolean {
  if (system.isQuiescent !== undefined) return system.isQuiescent(state, transitions);
  return transitions.every((transition) => encode(transition.state) === encode(state));
}
