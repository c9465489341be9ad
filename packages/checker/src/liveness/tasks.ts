/** Which transitions must happen in the end: tasks, weak and strong fairness. */

import { ABSENT, PairMap } from "../engine/pair-map.ts";
import { NO_TASK } from "../engine/system.ts";
import type { Race, Tasks } from "../engine/system.ts";
import { NO_RACE } from "./races.ts";

/**
 * Whether something must happen in the end. `"weak"`: it does if it stays possible. `"strong"`: it does if it becomes possible
 * again and again, also if it is not possible in between. `"none"`: it never has to.
 */
export type Strength = "none" | "weak" | "strong";

/** The names of all strengths. */
export const STRENGTHS: readonly Strength[] = ["none", "weak", "strong"];

/** A task by name: transitions with equal names belong to the same task. */
export interface NamedTask {
  readonly name: string;
  readonly strength: Strength;
}

/** The timeouts that are due in the transition that is being emitted. */
export type DueTimeouts = () => readonly { readonly action: number; readonly detail: number }[];

/** Numbers the tasks, and caches the task of each transition. */
export class TaskTable implements Tasks {
  readonly #find: (action: number, detail: number) => NamedTask;
  readonly #takesTime: () => boolean;
  readonly #due: DueTimeouts | null;
  readonly #isOptional: () => boolean;
  readonly #known = new PairMap();
  readonly #numbers = new Map<string, number>();
  /** By task. The first number is NO_TASK. */
  readonly #strong: boolean[] = [false];
  #time = NO_TASK;

  /**
   * @param takesTime whether time passes in the transition that is being emitted
   * @param due null unless timers have lengths and are strongly fair
   * @param isOptional whether that transition need not happen, though others of its action have to
   */
  constructor(
    find: (action: number, detail: number) => NamedTask,
    takesTime: () => boolean = () => false,
    due: DueTimeouts | null = null,
    isOptional: () => boolean = () => false,
  ) {
    this.#find = find;
    this.#takesTime = takesTime;
    this.#due = due;
    this.#isOptional = isOptional;
  }

  taskOf(action: number, detail: number): number {
    if (this.#isOptional()) return NO_TASK;
    const known = this.#known.get(action, detail);
    if (known !== ABSENT) return known;
    const { name, strength } = this.#find(action, detail);
    const task = strength === "none" ? NO_TASK : (this.#numbers.get(name) ?? this.#add(name, strength));
    this.#known.add(action, detail, task);
    return task;
  }

  taskOfTime(): number {
    if (!this.#takesTime()) return NO_TASK;
    if (this.#time === NO_TASK) this.#time = this.#strong.push(true) - 1;
    return this.#time;
  }

  raceOf(action: number, detail: number): Race {
    if (this.#due === null) return NO_RACE;
    const due = this.#due().map((timeout) => this.taskOf(timeout.action, timeout.detail));
    const own = this.taskOf(action, detail);
    return { due, winner: due.includes(own) ? own : NO_TASK };
  }

  isStrong(task: number): boolean {
    return this.#strong[task] === true;
  }

  get size(): number {
    return this.#strong.length;
  }

  #add(name: string, strength: Strength): number {
    const task = this.#strong.push(strength === "strong") - 1;
    this.#numbers.set(name, task);
    return task;
  }
}
