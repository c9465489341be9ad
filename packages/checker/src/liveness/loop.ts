import { NO_TASK } from "../engine/system.ts";
import type { Tasks } from "../engine/system.ts";
import { transitionsOf, transitionsWithin } from "./graph.ts";
import type { Edges } from "./graph.ts";

/**
 * A short loop through `component`, from `entry` back to it, that treats every task fairly: each weakly fair task happens or is
 * impossible in some state of the loop, and each strongly fair one happens if it is possible anywhere in the component.
 *
 * It always goes to the nearest place that satisfies one more task. The shortest of all such loops would take too long to find.
 *
 * @returns the loop's transitions
 */
export function loopThrough(graph: Edges, tasks: Tasks, component: Int32Array, entry: number): readonly number[] {
  const inside = new Set(component);
  const taskOf = (transition: number): number => graph.tasks.words[transition] as number;
  const targetOf = (transition: number): number => graph.targets.words[transition] as number;
  const possibleIn = (state: number): ReadonlySet<number> => new Set(transitionsOf(graph, state).map(taskOf));

  const owed = new Set(possibleIn(entry));
  for (const state of component) for (const task of possibleIn(state)) if (tasks.isStrong(task)) owed.add(task);
  const racing = graph.races.isEmpty ? [] : transitionsWithin(graph, component, (state) => inside.has(state));
  for (const transition of racing) for (const task of graph.races.of(transition).due) owed.add(task);
  owed.delete(NO_TASK);
  const doneBy = (transition: number): readonly number[] => [taskOf(transition), graph.races.of(transition).winner];
  /** The owed tasks that a state satisfies, since they are weakly fair and impossible there. */
  const excusedIn = (state: number): readonly number[] => {
    const possible = possibleIn(state);
    return [...owed].filter((task) => !tasks.isStrong(task) && !possible.has(task));
  };

  /** The shortest path within the component from a state to the first transition that is wanted. */
  const pathTo = (start: number, isWanted: (transition: number) => boolean): readonly number[] => {
    /** By state: the state before it, and the transition between them. */
    const reached = new Map<number, readonly [number, number] | null>([[start, null]]);
    for (const state of reached.keys()) {
      for (const transition of transitionsOf(graph, state)) {
        const target = targetOf(transition);
        if (!inside.has(target)) continue;
        if (isWanted(transition)) {
          const path = [transition];
          for (let step = reached.get(state); step; step = reached.get(step[0])) path.push(step[1]);
          return path.reverse();
        }
        if (!reached.has(target)) reached.set(target, [state, transition]);
      }
    }
    throw new Error("A component is not connected, or is not fair.");
  };

  const loop: number[] = [];
  let at = entry;
  const follow = (path: readonly number[]): void => {
    for (const transition of path) {
      loop.push(transition);
      at = targetOf(transition);
      for (const task of [...doneBy(transition), ...excusedIn(at)]) owed.delete(task);
    }
  };
  /** The states that satisfy no owed task. They never will, since no task is added. */
  const useless = new Set<number>();
  const satisfiesAny = (transition: number): boolean => {
    if (doneBy(transition).some((task) => owed.has(task))) return true;
    const target = targetOf(transition);
    if (!useless.has(target) && excusedIn(target).length > 0) return true;
    useless.add(target);
    return false;
  };
  while (owed.size > 0) follow(pathTo(at, satisfiesAny));
  if (at !== entry || loop.length === 0) follow(pathTo(at, (transition) => targetOf(transition) === entry));
  return loop;
}
