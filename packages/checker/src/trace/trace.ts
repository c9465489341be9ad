/** A path through a state space from an initial state, in the form for reports and for files. */

import { EverySuccessor } from "../engine/every-successor.ts";
import type { Cursor } from "../engine/frontier.ts";
import { wake } from "../engine/notes.ts";
import type { Notes } from "../engine/notes.ts";
import { move } from "../engine/system.ts";
import type { ActionDescription, Sink, StateDescription, System } from "../engine/system.ts";

/** One state of a path, with the action that led to it; the initial state has none. */
export interface TraceStep {
  readonly action: ActionDescription | null;
  readonly state: StateDescription;
}

export type Trace = readonly TraceStep[];

/** Replays a path. `path` contains the ordinal of the initial state, and then of each successor, see `TraceLog`. */
export function traceOf(system: System, path: readonly number[]): Trace {
  return path.map((ordinal, index): TraceStep => {
    const found = successorWhere(system, index === 0, (_, at) => at === ordinal);
    enter(system, found);
    const action = index === 0 ? null : system.describeAction(found.action, found.detail);
    return { action, state: system.describeState(found) };
  });
}

/** A longer trace may take minutes and gigabytes, if its states grow with each step. */
const STATES_AT_ONCE_MAX = 1_000;

/** A trace of which most reports show only the length. If it is long, `compute` is called when a step is first read. */
export function traceOnDemand(length: number, compute: () => Trace): Trace {
  if (length <= STATES_AT_ONCE_MAX) return compute();
  let whole: Trace | undefined;
  const stepAt = (index: number): TraceStep => (whole ??= compute())[index] as TraceStep;
  return Array.from({ length }, (_, index) => ({
    get action(): TraceStep["action"] {
      return stepAt(index).action;
    },
    get state(): StateDescription {
      return stepAt(index).state;
    },
  }));
}

/** Moves the system to a path's last step: `from` is the state before it, if there is one, and `to` the state after it. */
export function enterLastStep(system: System, path: readonly number[]): void {
  for (const [index, ordinal] of path.entries()) {
    const found = successorWhere(system, index === 0, (_, at) => at === ordinal);
    if (index < path.length - 1) enter(system, found);
    else Object.assign(system.to, { words: found.words, at: 0, length: found.length });
  }
}

/** A state with its fingerprint, stored. */
export interface KeptState extends Cursor {
  readonly lo: number;
  readonly hi: number;
}

/** A computed successor, stored. */
export interface Successor extends KeptState {
  readonly action: number;
  readonly detail: number;
}

/** All successors of the system's current state, or all its initial states. */
export function successorsOf(system: System, initial: boolean): readonly Successor[] {
  return collected((sink) => (initial ? system.initial(sink) : system.successors(sink)));
}

/**
 * The successors of `state`, or the initial states for null. None if a function throws: the search itself finds the shortest way to that,
 * and reports it.
 */
export function successorsIfAny(system: System, state: Successor | null): readonly Successor[] {
  try {
    if (state !== null) enter(system, state);
    return successorsOf(system, state === null);
  } catch {
    return [];
  }
}

/** Everything that `emit` emits. */
export function collected(emit: (sink: Sink) => void): readonly Successor[] {
  const collector = new Collector();
  emit(collector);
  return collector.successors;
}

/** Moves the system to a state, whose successors it then computes. */
export function enter(system: System, state: KeptState): void {
  const { from } = system;
  move(from, state);
  from.lo = state.lo;
  from.hi = state.hi;
  wake(from.notes);
  from.notes.histories = 0;
}

/** The first successor, or initial state, that is wanted. Stops there, since functions for later ones may throw. */
export function successorWhere(
  system: System,
  initial: boolean,
  isWanted: (successor: Successor, ordinal: number) => boolean,
): Successor {
  const collector = new Collector(isWanted);
  try {
    if (initial) system.initial(collector);
    else system.successors(collector);
  } catch (error) {
    if (error instanceof Enough) return error.successor;
    throw error;
  }
  throw new Error(`A path can't be run again: none of ${collector.successors.length} successors is the next one.`);
}

/** Thrown to stop the computation of successors once there are enough. */
class Enough extends Error {
  readonly successor: Successor;

  constructor(successor: Successor) {
    super();
    this.successor = successor;
  }
}

class Collector extends EverySuccessor {
  readonly successors: Successor[] = [];
  readonly #isLast: (successor: Successor, ordinal: number) => boolean;

  constructor(isLast: (successor: Successor, ordinal: number) => boolean = () => false) {
    super();
    this.#isLast = isLast;
  }

  emit(length: number, lo: number, hi: number, _notes: Notes, action: number, detail: number): boolean {
    const successor = { words: this.words.slice(0, length), at: 0, length, lo, hi, action, detail };
    if (this.#isLast(successor, this.successors.push(successor) - 1)) throw new Enough(successor);
    return true;
  }
}
