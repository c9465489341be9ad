/** Finds a run that never meets a property's goal although everything happens in it that must. */

import { NO_TASK } from "../engine/system.ts";
import type { Tasks } from "../engine/system.ts";
import { Components } from "./components.ts";
import { OUTSIDE, transitionsWithin } from "./graph.ts";
import type { Edges } from "./graph.ts";
import { loopThrough } from "./loop.ts";
import { CONDITION } from "./waiting.ts";
import type { Waiting } from "./waiting.ts";

/** A run: a path from the state where the condition holds, and then a loop for ever. */
export interface Run {
  /** The states of the path. */
  readonly path: readonly number[];
  /** The transitions of the loop, from the path's last state back to it. Empty if the run ends there. */
  readonly loop: readonly number[];
}

/**
 * A run through waiting states in which every task is treated fairly, or null.
 *
 * @param afterLoops the waiting states that may be on a loop, see `statesAfterLoops`
 * @param heedsBounds whether a transition that leads out of the model counts as possible. It does in the system. Without it, the
 *   result shows whether the model's bounds are the only reason why there is no such run
 */
export function findFairRun(
  whole: Edges,
  tasks: Tasks,
  { states, before }: Waiting,
  afterLoops: Int32Array,
  heedsBounds: boolean,
): Run | null {
  const graph = whole.races.isEmpty ? whole : withOwnTargets(whole);
  const owed = new OwedTasks(graph, tasks, heedsBounds);
  const pathTo = (state: number): readonly number[] => {
    const path: number[] = [];
    for (let at = state; at !== CONDITION; at = before[at] as number) path.push(at);
    return path.reverse();
  };
  const end = states.find((state) => owed.isNothingOwedIn(state));
  if (end !== undefined) return { path: pathTo(end), loop: [] };
  if (afterLoops.length === 0) return null;

  const components = new Components(graph);
  const fair = new Set<number>();
  const left: Int32Array[] = [afterLoops];
  for (let set = left.pop(); set !== undefined; set = left.pop()) {
    components.divide(set, (component, number) => {
      // A run can't end in any of these states, so it has to take some transition between them.
      if (component.length === 1 && !hasSelfLoop(graph, component[0] as number)) return;
      const isInside = (state: number): boolean => components.setOf[state] === number;
      const rest = owed.judge(component, isInside) ?? owed.judgeRaces(component, isInside);
      if (rest === null) fair.add(number);
      else if (rest.length > 0) left.push(rest);
    });
  }
  const entry = afterLoops.find((state) => fair.has(components.setOf[state] as number));
  if (entry === undefined) return null;
  const set = components.setOf[entry];
  const component = afterLoops.filter((state) => components.setOf[state] === set);
  // If bounds were ignored, the loop would owe steps that lead out of the model.
  return { path: pathTo(entry), loop: heedsBounds ? loopThrough(graph, tasks, component, entry) : [] };
}

/** In place of a transition's target: no fair run takes it again and again. */
const AVOIDED = -2;

/** A copy in which transitions can be marked as `AVOIDED`. */
function withOwnTargets({ size, first, targets, tasks, races, hasSelfLoops }: Edges): Edges {
  return { size, first, targets: { words: targets.words.slice() }, tasks, races, hasSelfLoops };
}

function hasSelfLoop({ hasSelfLoops, first, targets }: Edges, state: number): boolean {
  return hasSelfLoops && targets.words.subarray(first.words[state], first.words[state + 1]).includes(state);
}

const NO_STATES = new Int32Array(0);

/** Judges whether a run that stays in a component can treat all tasks fairly. */
class OwedTasks {
  readonly #graph: Edges;
  readonly #tasks: Tasks;
  readonly #heedsBounds: boolean;
  /** By task, within one component: the number of states in which it is possible, the last of them, and whether it happens. */
  readonly #possible: Int32Array;
  readonly #last: Int32Array;
  readonly #happens: Uint8Array;

  constructor(graph: Edges, tasks: Tasks, heedsBounds: boolean) {
    this.#graph = graph;
    this.#tasks = tasks;
    this.#heedsBounds = heedsBounds;
    this.#possible = new Int32Array(tasks.size);
    this.#last = new Int32Array(tasks.size).fill(-1);
    this.#happens = new Uint8Array(tasks.size);
  }

  isNothingOwedIn(state: number): boolean {
    const first = this.#graph.first.words;
    for (let transition = first[state] as number; transition < (first[state + 1] as number); transition++) {
      if (this.#taskOf(transition) !== NO_TASK) return false;
    }
    return true;
  }

  /**
   * Null if a run can stay in the component for ever and be fair, by visiting all of it again and again. Otherwise the states in
   * which it may still be possible: it then has to avoid those in which a strongly fair task is possible that does not happen.
   */
  judge(component: Int32Array, isInside: (state: number) => boolean): Int32Array | null {
    const seen = this.#count(component, isInside);
    const missed = seen.filter((task) => this.#happens[task] === 0);
    const isStarved = missed.some((task) => this.#possible[task] === component.length);
    const avoided = new Set(missed.filter((task) => this.#tasks.isStrong(task)));
    for (const task of seen) {
      this.#possible[task] = 0;
      this.#last[task] = -1;
      this.#happens[task] = 0;
    }
    if (isStarved) return NO_STATES;
    if (avoided.size === 0) return null;
    return component.filter((state) => !this.#isAnyPossible(avoided, state));
  }

  /**
   * The same for the timers of `races.ts`. A run has to avoid the transitions in which a timer is due that does not fire in the
   * component. This marks them, so the same states have to be divided again.
   */
  judgeRaces(component: Int32Array, isInside: (state: number) => boolean): Int32Array | null {
    const { races, targets } = this.#graph;
    if (races.isEmpty) return null;
    const within = transitionsWithin(this.#graph, component, isInside);
    const firing = new Set(within.map((transition) => races.of(transition).winner));
    const avoided = within.filter((transition) => races.of(transition).due.some((task) => !firing.has(task)));
    for (const transition of avoided) targets.words[transition] = AVOIDED;
    return avoided.length === 0 ? null : component.slice();
  }

  /** Counts the tasks in a component, and returns those that are possible somewhere in it. */
  #count(component: Int32Array, isInside: (state: number) => boolean): readonly number[] {
    const first = this.#graph.first.words;
    const targets = this.#graph.targets.words;
    const { races } = this.#graph;
    const seen: number[] = [];
    /** A timer that fires as time passes is only in the transition's race. A simultaneous timeout may have it as its task. */
    const winners = races.isEmpty ? null : new Set<number>();
    for (const state of component) {
      for (let transition = first[state] as number; transition < (first[state + 1] as number); transition++) {
        const task = this.#taskOf(transition);
        if (task === NO_TASK) continue;
        if (this.#last[task] !== state) {
          if (this.#possible[task] === 0) seen.push(task);
          this.#last[task] = state;
          this.#possible[task] = (this.#possible[task] as number) + 1;
        }
        const target = targets[transition] as number;
        if (target === OUTSIDE || !isInside(target)) continue;
        this.#happens[task] = 1;
        winners?.add(races.of(transition).winner);
      }
    }
    if (winners !== null) for (const task of seen) if (winners.has(task)) this.#happens[task] = 1;
    return seen;
  }

  #isAnyPossible(tasks: ReadonlySet<number>, state: number): boolean {
    const first = this.#graph.first.words;
    for (let transition = first[state] as number; transition < (first[state + 1] as number); transition++) {
      if (tasks.has(this.#taskOf(transition))) return true;
    }
    return false;
  }

  #taskOf(transition: number): number {
    return taskAt(this.#graph, transition, this.#heedsBounds);
  }
}

/** A transition's task; NO_TASK if it leads out of the model, and that is not to be heeded. */
function taskAt(graph: Edges, transition: number, heedsBounds: boolean): number {
  if (!heedsBounds && graph.targets.words[transition] === OUTSIDE) return NO_TASK;
  return graph.tasks.words[transition] as number;
}
