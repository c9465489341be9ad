/**
 * A few fixed paths through a state space, which show whether two copies of a spec mean the same by a state.
 *
 * Each thread and each later process loads its own copy. If that keeps a table, such as one that numbers logs as they appear, every call gives
 * the same result twice and seems pure. But the copies have met the logs in other orders, so equal states are different ones, and some are missed.
 */

import { move } from "../engine/system.ts";
import type { System } from "../engine/system.ts";
import { scrambled } from "../values/hash.ts";
import { successorsIfAny } from "./trace.ts";
import type { Successor } from "./trace.ts";

/** For each path, and each state on it: the sum of the fingerprints of that state and the others that could have come in its place. */
export type SamplePaths = readonly (readonly number[])[];

/** What the user can do about paths that differ. */
export const SAMPLE_ADVICE: string =
  "A step may depend on nothing but its inputs: not on chance, the time, or a table that the spec fills as it runs, such as one of ids. " +
  "Put the values themselves into the state";

/** Another path is begun while all together are a small part of the search, within these bounds. No path is longer than the upper one. */
const [STATES_MIN, STATES_MAX] = [30, 300];
const SEARCHED_A_STATE = 20;

/**
 * Paths through the first `levels` of a search with so many states. It has expanded those, so the paths take no step that it has not
 * taken. Call it between the expansions of two states.
 */
export function samplePathsOf(system: System, levels: number, distinct: number): SamplePaths {
  const statesMax = Math.min(STATES_MAX, Math.max(STATES_MIN, distinct / SEARCHED_A_STATE));
  const paths: (readonly number[])[] = [];
  for (let states = 0; states < statesMax && levels > 0;) {
    const path = pathOf(system, paths.length, Math.min(1 + levels, STATES_MAX));
    paths.push(path);
    states += path.length;
  }
  return paths;
}

/** Whether a system has the same paths as that of another copy of the spec. */
export function hasPaths(system: System, paths: SamplePaths): boolean {
  const own = paths.map(({ length }, number) => pathOf(system, number, length));
  return areAlike(own, paths);
}

/** Whether two samples are equal as far as both go. */
export function areAlike(one: SamplePaths, other: SamplePaths): boolean {
  return one.every((sums, number) => sums.every((sum, step) => (other[number]?.[step] ?? sum) === sum));
}

function pathOf(system: System, number: number, statesMax: number): readonly number[] {
  const sums: number[] = [];
  // Reports describe the state that the search has expanded last.
  const { words, at, length } = system.from;
  for (let state: Successor | null = null; sums.length < statesMax;) {
    const choices = successorsIfAny(system, state);
    sums.push(choices.reduce((sum, { lo }) => (sum + lo) | 0, 0));
    state = chosen(choices, scrambled(scrambled(number + 1) + sums.length));
    if (state === null || !isWithinConstraint(system, state)) break;
  }
  move(system.from, { words, at, length });
  return sums;
}

/** Chooses by fingerprints, since the order of successors depends on what a system has computed before. */
function chosen(choices: readonly Successor[], salt: number): Successor | null {
  const rank = ({ lo }: Successor): number => scrambled(lo ^ salt);
  return choices.reduce<Successor | null>((best, one) => (best === null || rank(one) < rank(best) ? one : best), null);
}

function isWithinConstraint(system: System, state: Successor): boolean {
  move(system.to, state);
  try {
    return system.constraint?.test() !== false;
  } catch {
    // The search reports that.
    return false;
  }
}
