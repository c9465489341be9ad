/**
 * The states and transitions that properties of runs depend on, in typed arrays: 8 bytes for a transition, and about 30 for a
 * state.
 */

import type { Race, RunProperty } from "../engine/system.ts";
import { Events } from "../valency/events.ts";
import { NO_RACE, Races } from "./races.ts";
import { StateNumbers } from "./state-numbers.ts";
import { WordList } from "./word-list.ts";

/**
 * In place of a transition's target: it leads out of the model. It is possible in the system, but a constraint or the budget of
 * a timer keeps the model from following it.
 */
export const OUTSIDE = -1;

/** The number of properties whose marks fit into a word, with two bits for each. */
const PROPERTIES_A_WORD = 16;
const GOAL = 1;
const CONDITION = 2;

/** What a property says about one state. */
export interface Mark {
  readonly condition: boolean;
  readonly goal: boolean;
  /** For properties of valency, the bits of the decisions; otherwise 0. */
  readonly decided: number;
}

/** The transitions of a graph. A negative target stands for one that is possible, but is not followed. */
export interface Edges extends Pick<Graph, "size" | "first" | "tasks" | "races" | "hasSelfLoops"> {
  readonly targets: { readonly words: Int32Array };
}

export function transitionsOf({ first }: Edges, state: number): readonly number[] {
  const from = first.words[state] as number;
  return Array.from({ length: (first.words[state + 1] as number) - from }, (_, index) => from + index);
}

/** The transitions from the states of a component that stay in it. */
export function transitionsWithin(
  graph: Edges,
  component: Int32Array,
  isInside: (state: number) => boolean,
): readonly number[] {
  return [...component]
    .flatMap((state) => transitionsOf(graph, state))
    .filter((transition) => isInside(graph.targets.words[transition] as number));
}

export class Graph {
  readonly numbers: StateNumbers = new StateNumbers();
  /** By level of the search: the number of its first state. */
  readonly levels: number[] = [];
  /** By state: its first transition. Those of a state are together, up to the first one of the next state. */
  readonly first: WordList = new WordList();
  /** By transition: the state that it leads to, or OUTSIDE; and its task, or NO_TASK. */
  readonly targets: WordList = new WordList();
  readonly tasks: WordList = new WordList();
  readonly races: Races = new Races();
  /** Only for properties of valency: the event of each transition; and by property, the decisions in each state. */
  readonly events: Events | null;
  readonly decided: readonly (WordList | null)[];
  /** Whether any transition leads out of the model. */
  isBounded = false;
  /** Whether any transition leads back to its own state. Only those are recorded in which time passes. */
  hasSelfLoops = false;
  /** Whether the constraint excludes any initial state. */
  lacksBeginnings = false;
  /** The states with a successor that the constraint excludes, in order. Their transitions need not be recorded. */
  readonly cut: WordList = new WordList();
  readonly #marks: readonly WordList[];
  /** By property: the marks of all states together. */
  readonly #met: number[];

  constructor(properties: readonly RunProperty[]) {
    this.#marks = Array.from({ length: Math.ceil(properties.length / PROPERTIES_A_WORD) }, () => new WordList());
    this.#met = properties.map(() => 0);
    this.decided = properties.map(({ kind }) => (kind === "valency" ? new WordList() : null));
    this.events = this.decided.some((list) => list !== null) ? new Events() : null;
  }

  /** The number of states whose transitions are known. */
  get size(): number {
    return this.#marks[0]?.length ?? 0;
  }

  /** Adds the next state, with a mark for each property. */
  addState(marks: readonly Mark[]): void {
    this.first.push(this.targets.length);
    for (const list of this.#marks) list.push(0);
    for (let property = 0; property < marks.length; property++) {
      const mark = marks[property] as Mark;
      const { words, length } = this.#marks[Math.floor(property / PROPERTIES_A_WORD)] as WordList;
      words[length - 1] = (words[length - 1] as number) | (bitsOf(mark) << (2 * (property % PROPERTIES_A_WORD)));
      this.#met[property] = (this.#met[property] ?? 0) | bitsOf(mark);
      this.decided[property]?.push(mark.decided);
    }
  }

  /** Adds a transition of the last state. */
  addTransition(target: number, task: number, action: number, detail: number, race: Race = NO_RACE): void {
    this.races.add(this.targets.length, race);
    if (target === OUTSIDE) this.isBounded = true;
    else if (target === this.size - 1) this.hasSelfLoops = true;
    this.targets.push(target);
    this.tasks.push(task);
    this.events?.add(action, detail);
  }

  /** Notes that the constraint excludes a successor of the last state. */
  addCut(): void {
    const state = this.size - 1;
    if (this.cut.words[this.cut.length - 1] !== state) this.cut.push(state);
  }

  /** Whether the constraint excludes any state. */
  get isConstrained(): boolean {
    return this.lacksBeginnings || this.cut.length > 0;
  }

  /** Ends the list of transitions, once all states are added. */
  close(): void {
    this.first.push(this.targets.length);
  }

  /** Whether a property's goal holds in a state. */
  isGoal(property: number, state: number): boolean {
    return (this.#markOf(property, state) & GOAL) !== 0;
  }

  /** Whether the goal must follow after a state. */
  isCondition(property: number, state: number): boolean {
    return (this.#markOf(property, state) & CONDITION) !== 0;
  }

  /** Whether a property is about something: its condition holds in some state, and its goal does in some state. */
  isMet(property: number): boolean {
    return this.#met[property] === (GOAL | CONDITION);
  }

  #markOf(property: number, state: number): number {
    const { words } = this.#marks[Math.floor(property / PROPERTIES_A_WORD)] as WordList;
    return (words[state] as number) >>> (2 * (property % PROPERTIES_A_WORD));
  }
}

function bitsOf({ condition, goal }: Mark): number {
  return (condition ? CONDITION : 0) | (goal ? GOAL : 0);
}
