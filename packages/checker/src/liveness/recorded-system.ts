/** Keeps the graph of a system's states while the search explores them. */

import type { Cursor } from "../engine/frontier.ts";
import { NO_NOTES } from "../engine/notes.ts";
import type { Part } from "../engine/parts.ts";
import type {
  ActionDescription,
  FingerprintedCursor,
  Predicate,
  RunProperty,
  Sink,
  StateDescription,
  StatePredicate,
  System,
  Tasks,
  TimerUse,
} from "../engine/system.ts";
import { Graph, OUTSIDE } from "./graph.ts";
import type { Mark } from "./graph.ts";
import { TimerSink } from "./timer-sink.ts";
import { TransitionSink } from "./transition-sink.ts";

type Writable<T> = { -readonly [Field in keyof T]: T[Field] };

/** A part of a system: one property, and the states to begin with or to stay in. */
export interface Scope {
  readonly property: RunProperty;
  /** The only initial state. */
  readonly start?: Cursor & { readonly lo: number; readonly hi: number };
  /** Transitions to other states count as possible, but are not followed. */
  readonly isWithin?: (lo: number, hi: number) => boolean;
}

/**
 * A system that records its states and transitions as the search asks for them. The search numbers states in the order in which
 * it finds and expands them, and so does the graph.
 */
export class RecordedSystem implements System {
  readonly graph: Graph;
  readonly from: FingerprintedCursor;
  readonly to: Cursor;
  readonly always: readonly StatePredicate[];
  readonly step: readonly StatePredicate[];
  readonly nodeStep: readonly Predicate[];
  readonly refines: System["refines"];
  readonly sometimes: readonly StatePredicate[];
  readonly quiescent: readonly StatePredicate[];
  readonly constraint: StatePredicate | null;
  readonly deadlock: "forbidden" | "allowed";
  readonly runs: readonly RunProperty[];
  readonly tasks: Tasks;
  readonly isMirrored = false;
  readonly size = 1;
  readonly #system: System;
  readonly #scope: Scope | null;
  readonly #timers: TimerSink;
  readonly #transitions: TransitionSink;
  /** By property: its mark in the expanded state. */
  readonly #marks: readonly Writable<Mark>[];
  #initialStates = 0;
  /** The first state of the next level. */
  #levelEnd = 0;

  /** @param scope without one, the whole system with all its properties */
  constructor(system: System, scope: Scope | null = null) {
    this.#system = system;
    this.#scope = scope;
    this.from = system.from;
    this.to = system.to;
    this.always = scope === null ? system.always : [];
    this.step = scope === null ? system.step : [];
    this.nodeStep = scope === null ? system.nodeStep : [];
    this.refines = scope === null ? system.refines : [];
    this.sometimes = scope === null ? system.sometimes : [];
    this.quiescent = scope === null ? system.quiescent : [];
    this.constraint = system.constraint;
    this.deadlock = scope === null ? system.deadlock : "allowed";
    this.runs = scope === null ? system.runs : [scope.property];
    this.tasks = system.tasks;
    this.graph = new Graph(this.runs);
    this.#marks = this.runs.map(() => ({ condition: false, goal: false, decided: 0 }));
    this.#timers = new TimerSink(system);
    this.#transitions = new TransitionSink(system, this.graph, this.#timers, scope?.isWithin ?? null);
  }

  get actions(): readonly string[] {
    return this.#system.actions;
  }

  get isNodeStepBroken(): boolean {
    return this.#system.isNodeStepBroken;
  }

  get isSuspect(): boolean {
    return this.#system.isSuspect;
  }

  get calls(): number {
    return this.#system.calls;
  }

  initial(sink: Sink): void {
    const start = this.#scope?.start;
    this.#transitions.begin(sink, false);
    if (start === undefined) this.#system.initial(this.#transitions);
    else {
      this.#transitions.reserve(start.length);
      sink.words.set(start.words.subarray(start.at, start.at + start.length), sink.at);
      this.#transitions.emit(start.length, start.lo, start.hi, NO_NOTES, -1, 0);
    }
    this.#initialStates = this.graph.numbers.size;
  }

  successors(sink: Sink): void {
    const { graph, from } = this;
    const state = graph.size;
    // A state may be expanded once more, to see whether it is quiescent. Unused words are 0, as is the fingerprint of empty sets.
    const { size, lo, hi } = graph.numbers;
    if (state === size || lo.words[state] !== from.lo || hi.words[state] !== from.hi) {
      this.#system.successors(sink);
      return;
    }
    if (state === this.#levelEnd) {
      graph.levels.push(state);
      this.#levelEnd = graph.numbers.size;
    }
    // A run that has met every goal needs no further look.
    const isOver = this.#mark(state);
    graph.addState(this.#marks);
    if (!isOver) this.#timers.look();
    this.#transitions.begin(sink, !isOver);
    this.#system.successors(this.#transitions);
    if (isOver) return;
    for (const { action, detail } of this.#timers.heldBack()) {
      graph.addTransition(OUTSIDE, this.tasks.taskOf(action, detail), action, detail);
    }
  }

  isBudgeted(action: number): boolean {
    return this.#system.isBudgeted(action);
  }

  timers(): TimerUse {
    return this.#system.timers();
  }

  timeouts(sink: Sink): void {
    this.#system.timeouts(sink);
  }

  get parts(): readonly Part[] {
    return this.#system.parts;
  }

  describeState(cursor: Cursor): StateDescription {
    return this.#system.describeState(cursor);
  }

  describeAction(action: number, detail: number): ActionDescription {
    return this.#system.describeAction(action, detail);
  }

  /** Tests the properties in the state at `from`, which is the one with this number. @returns whether all goals hold */
  #mark(state: number): boolean {
    const { from, to, runs } = this;
    to.words = from.words;
    to.at = from.at;
    to.length = from.length;
    const isInitial = state < this.#initialStates;
    let isOver = true;
    for (let index = 0; index < runs.length; index++) {
      const property = runs[index] as RunProperty;
      const mark = this.#marks[index] as Writable<Mark>;
      if (property.kind === "valency") {
        // Valency depends on all transitions, so it has no goal after which they don't matter.
        mark.condition = isInitial;
        mark.decided = property.decisions.made();
      } else {
        const { kind, when, goal } = property;
        mark.condition = when === null ? kind === "alwaysPossible" || isInitial : when.test();
        mark.goal = goal.test();
      }
      isOver &&= mark.goal;
    }
    return isOver;
  }
}
