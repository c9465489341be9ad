/** Random runs through a system, one after the other, until a property breaks. */

import { brokenBeginning, PropertyEvaluator } from "../engine/property-evaluator.ts";
import { Quiescence } from "../engine/quiescence.ts";
import { firstFalse, move } from "../engine/system.ts";
import type { System } from "../engine/system.ts";
import { VisitedSet } from "../engine/visited-set.ts";
import type { PropertyId } from "../properties.ts";
import { enter } from "../trace/trace.ts";
import { EvaluationError, ImpureError } from "../values/purity.ts";
import { CoverageLog } from "./coverage.ts";
import { RandomStep } from "./random-step.ts";
import type { Move } from "./path.ts";

/** States are no longer counted from here on, since each takes memory. If there is less memory, fewer are counted. */
const COUNTED_MAX = 50_000_000;

/** The reason for the end of the last run, and of all further ones. */
export type Fault = ({ readonly type: "violated" } & PropertyId) | { readonly type: "failed"; readonly error: Error };

export class Runs {
  /** The number of finished runs, and of all their steps. */
  count = 0;
  steps = 0;
  /** The number of runs that the constraint has ended. */
  constrained = 0;
  fault: Fault | null = null;
  /** Whether any state satisfied the constraint. */
  hasEntered = false;
  /** The last run so far: its initial state, then a move for each step. */
  path: Move[] = [];
  /** The path to the first state found in which each `sometimes` property holds. */
  readonly reached: Map<string, readonly Move[]> = new Map();
  readonly coverage: CoverageLog;
  readonly #system: System;
  readonly #stepsMax: number;
  readonly #seed: number;
  readonly #step: RandomStep;
  readonly #quiescence: Quiescence;
  readonly #judge: PropertyEvaluator;
  readonly #visited = new VisitedSet();
  #countedMax = COUNTED_MAX;
  /** The words of the current state, which the next choice must not overwrite. */
  #words = new Int32Array(256);
  #isRunning = false;

  /** @param seed of the first run; each further one has the next number */
  constructor(system: System, stepsMax: number, seed: number) {
    this.coverage = new CoverageLog(system.parts);
    this.#system = system;
    this.#stepsMax = stepsMax;
    this.#seed = seed;
    this.#step = new RandomStep(system);
    this.#quiescence = new Quiescence(system);
    this.#judge = new PropertyEvaluator(system);
  }

  /** The seed of the last run. */
  get seed(): number {
    return this.#seed + (this.#isRunning || this.fault !== null ? this.count : this.count - 1);
  }

  /** The number of different states that were seen. */
  get distinct(): number {
    return this.#visited.size;
  }

  /** Takes one step: begins a run, continues it, or ends it. */
  advance(): void {
    try {
      if (!this.#isRunning) this.#begin();
      else if (this.path.length > this.#stepsMax || !this.#go()) this.#end();
    } catch (error) {
      if (!(error instanceof EvaluationError || error instanceof ImpureError)) throw error;
      this.fault ??= { type: "failed", error };
    }
  }

  /** Ends all runs, since a step took too long. `late` blames the function that was called last. */
  onLate(late: string): void {
    this.fault = { type: "failed", error: this.#step.excess ?? new Error(late) };
  }

  #begin(): void {
    this.path = [];
    this.#isRunning = true;
    this.#step.begin(this.#seed + this.count);
    if (!this.#step.choose(true)) throw new RangeError("it has no initial state");
    if (!this.#arrive(true)) this.#end();
  }

  #end(): void {
    this.#isRunning = false;
    if (this.fault === null) this.count++;
  }

  /** Takes a step if one is possible. @returns whether the run goes on */
  #go(): boolean {
    const system = this.#system;
    const isPossible = this.#step.choose(false);
    if (system.quiescent.length > 0) {
      if (this.#step.mayBeQuiescent && this.#quiescence.isHere()) {
        const broken = this.#quiescence.firstBroken();
        if (broken !== null) return this.#violate({ kind: "quiescent", name: broken.name });
      }
    } else if (!isPossible && system.deadlock === "forbidden") {
      return this.#violate({ kind: "deadlock", name: "deadlock" });
    }
    if (!isPossible) return false;
    this.steps++;
    return this.#arrive(false);
  }

  /** Judges the chosen state and moves there. @returns whether the run goes on from it */
  #arrive(isInitial: boolean): boolean {
    const system = this.#system;
    const { chosen, broken } = this.#step;
    const { words, length, lo, hi, action, detail } = chosen;
    this.path.push({ action, detail, lo, hi });
    move(system.to, chosen);
    if (!this.#visited.has(lo, hi)) this.coverage.note(chosen, this.seed);
    if (!isInitial) {
      if (broken !== null) return this.#violate({ kind: "step", name: broken, isOfNode: true });
      const step = firstFalse(system.step);
      if (step !== null) return this.#violate({ kind: "step", name: step.name });
    }
    const { reached, violated } = this.#judge.judge(isInitial);
    for (const { name } of reached) this.reached.set(name, [...this.path]);
    if (violated !== null) return this.#violate({ kind: "always", name: violated.name });
    const misfit = isInitial ? brokenBeginning(system) : firstFalse(system.refines);
    if (misfit !== null) return this.#violate({ kind: "refines", name: misfit.name });
    if (system.constraint?.test() === false) {
      this.constrained++;
      return false;
    }
    this.hasEntered = true;
    if (this.#visited.size < this.#countedMax) this.#countState(lo, hi);
    if (length > this.#words.length) this.#words = new Int32Array(2 * length);
    for (let word = 0; word < length; word++) this.#words[word] = words[word] as number;
    enter(system, { words: this.#words, at: 0, length, lo, hi });
    system.from.notes.histories = chosen.notes.histories;
    return true;
  }

  #countState(lo: number, hi: number): void {
    try {
      this.#visited.add(lo, hi);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#countedMax = this.#visited.size;
    }
  }

  #violate(property: PropertyId): boolean {
    this.fault = { type: "violated", ...property };
    return false;
  }
}
