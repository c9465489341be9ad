import type { Graph } from "./graph.ts";

/** The states in which a run can be after a property's condition and before its goal. */
export interface Waiting {
  /** In the order in which a search from the initial states meets them. */
  readonly states: Int32Array;
  /** By state: the one before it on the shortest path, or CONDITION if its own condition holds. */
  readonly before: Int32Array;
}

/** In place of a state before: the path begins here, since the condition holds. */
export const CONDITION = -1;
const UNREACHED = -2;

export function isWaiting({ before }: Waiting, state: number): boolean {
  return before[state] !== UNREACHED;
}

/** Finds the states in which a run waits for the goal of a property. */
export function waitingStates(graph: Graph, property: number): Waiting {
  const { size, levels } = graph;
  const first = graph.first.words;
  const targets = graph.targets.words;
  const before = new Int32Array(size).fill(UNREACHED);
  const states = new Int32Array(size);
  let found = 0;
  const reach = (state: number, from: number): void => {
    if (before[state] !== UNREACHED || graph.isGoal(property, state)) return;
    before[state] = from;
    states[found++] = state;
  };
  // Level by level, so that a path through the condition and on to a state is as short as possible as a whole.
  for (let level = 0, at = 0, known = 0; known < size || at < found; level++) {
    const levelEnd = levels[level + 1] ?? size;
    for (; known < levelEnd; known++) if (graph.isCondition(property, known)) reach(known, CONDITION);
    for (const end = found; at < end; at++) {
      const state = states[at] as number;
      for (let transition = first[state] as number; transition < (first[state + 1] as number); transition++) {
        const target = targets[transition] as number;
        if (target >= 0) reach(target, state);
      }
    }
  }
  return { states: states.subarray(0, found), before };
}
