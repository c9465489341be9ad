/** The interface between the search and a flat loop, which expands many states in one call. */

import type { Candidates } from "./candidates.ts";
import type { Frontier } from "./frontier.ts";
import type { PropertyEvaluator } from "./property-evaluator.ts";
import type { TraceLog } from "./trace-log.ts";

/** Expands states for which all is remembered: faster than `System.successors`, and with the same result. It never calls a spec. */
export interface FlatLoop {
  /** Stops when the candidates are full, or before the first state that needs anything else. */
  expand(stretch: Stretch): void;
}

/** A loop that keeps refusing states is tried again after at most so many. */
const PAUSE_MAX = 64;

/** Waiting states, one after the other, and the parts of the search that their expansion needs. */
export class Stretch {
  /** The number of the next state, which the loop advances, and that of the first state after the stretch. */
  next = 0;
  end = 0;
  /** Whether another search had found some of them before. The loop leaves those out. */
  hasTakenBack = false;
  /** By action, how often it was taken. */
  taken: Float64Array = new Float64Array(0);
  /** What the loop has counted: states, their successors, and those among these that it has written. The others sleep. */
  expanded = 0;
  generated = 0;
  written = 0;
  readonly frontier: Frontier;
  readonly candidates: Candidates;
  readonly judge: PropertyEvaluator;
  readonly log: TraceLog;
  /** Whether the loop has to refuse a state without successors. */
  readonly forbidsDeadlock: boolean;
  /** The number of stretches in a row that were refused, and the number of the state at which the loop is tried again. */
  #refused = 0;
  #pauseEnd = 0;

  constructor(search: Pick<Stretch, "frontier" | "candidates" | "judge" | "log" | "forbidsDeadlock">) {
    this.frontier = search.frontier;
    this.candidates = search.candidates;
    this.judge = search.judge;
    this.log = search.log;
    this.forbidsDeadlock = search.forbidsDeadlock;
  }

  /** Whether to try the loop from this state on. Each try takes time, and in some models the loop refuses nearly all. */
  isWorthTrying(first: number): boolean {
    return first >= this.#pauseEnd;
  }

  /** Lets the loop expand as many states as it can, from `first` to before `end`. */
  tryWith(loop: FlatLoop, first: number, end: number): void {
    this.next = first;
    this.end = end;
    this.expanded = 0;
    this.generated = 0;
    this.written = 0;
    loop.expand(this);
    this.#refused = this.next > first ? 0 : this.#refused + 1;
    this.#pauseEnd = first + Math.min(this.#refused, PAUSE_MAX);
  }
}
