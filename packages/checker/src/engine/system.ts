/**
 * The interface between the search and its front ends: a state space of vectors of ids.
 *
 * A state is a row of words. First come a fixed number of slots, each with the id of its value. Then comes the bag: the ids of
 * elements whose number varies (messages in flight, set variables), in ascending order.
 */

import type { Plain } from "@quorate/core";
import type { FieldOrders } from "../values/field-orders.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import type { Cursor } from "./frontier.ts";
import { Notes } from "./notes.ts";
import type { Part } from "./parts.ts";
import type { FlatLoop } from "./stretch.ts";

/** The timers that a spec names, and those that nodes have set so far. */
export interface TimerUse {
  /** Null if all timers share one budget. */
  readonly budgets: { readonly [timer: string]: unknown } | null;
  /** The lengths of a cluster that becomes synchronous; null if it never does. */
  readonly lengths: { readonly [timer: string]: unknown } | null;
  readonly set: readonly string[];
}

/** Receives successors, one for each call. */
export interface Sink {
  /** Write the successor's words here, from `at` on, see `reserve`. */
  readonly words: Int32Array;
  readonly at: number;
  /** Reserves space for so many words. May replace `words` and change `at` without copying what was written: call it first. */
  reserve(length: number): void;
  /** Whether the successor is known and needs no further check. It is then counted and must not be emitted. */
  isKnown(lo: number, hi: number, action: number): boolean;
  /** Whether a state was found before. Absent if the sink keeps no states. */
  hasFound?(state: Cursor, lo: number, hi: number): boolean;
  /** Finds the key of a state, if the sink tells states apart by other keys than their fingerprints. */
  readonly keys?: { readonly lo: number; readonly hi: number; look(state: Cursor): void };
  /** Whether successors that are known to have been found before may be skipped, see `countSleeping`. */
  readonly passesOver: boolean;
  /** A successor that changes none of these parts may be skipped too, see `partOf`. If absent, all parts are wanted. */
  readonly wantedParts?: number;
  /** Counts a successor that is skipped, instead of computing it. */
  countSleeping(action: number): void;
  /**
   * Adds the successor in `words`, from `at` on.
   *
   * @param notes on the successor, to be copied
   * @param action the system's action that led to it
   * @param detail the number from which `describeAction` finds the message, timer or choice
   * @returns whether it is among the states found; false if the constraint excludes it
   */
  emit(length: number, lo: number, hi: number, notes: Notes, action: number, detail: number): boolean;
}

/** A state's words, its fingerprint and its notes. */
export interface FingerprintedCursor extends Cursor {
  lo: number;
  hi: number;
  readonly notes: Notes;
}

/** A predicate over the state at `to`, or over the states at `from` and `to`, cached by its reads. */
export interface Predicate {
  readonly name: string;
  test(): boolean;
}

/** A predicate that records its reads. */
export interface StatePredicate extends Predicate {
  /** The parts of states that it has read so far, see `Tracked.parts`. */
  readonly parts: number;
}

/** A property of whole runs, see src/liveness and src/valency. */
export type RunProperty = GoalProperty | ValencyProperty;

export interface ValencyProperty {
  readonly name: string;
  readonly kind: "valency";
  readonly decisions: Decisions;
}

/** What processes have decided. */
export interface Decisions {
  /** All decisions so far, each of which has a bit. */
  readonly values: readonly Plain[];
  /** The parameter of actions that names the process that takes the step; null if the system knows the nodes. */
  readonly process: string | null;
  /** The parts of states that `made` has read so far, see `Tracked.parts`. */
  readParts?(): number;
  /** The bits of the decisions in the state at `to`. */
  made(): number;
}

export interface GoalProperty {
  readonly name: string;
  readonly kind: "eventually" | "leadsTo" | "alwaysPossible";
  /** For `leadsTo`, the condition after which the goal must follow; otherwise null. */
  readonly when: StatePredicate | null;
  readonly goal: StatePredicate;
}

/** In place of a task: the transition need never happen. */
export const NO_TASK = 0;

/**
 * The tasks of a system: sets of transitions that a run must treat fairly. The term is Lynch's, Distributed Algorithms, 1996,
 * section 8.3.
 */
export interface Tasks {
  /** One more than the greatest task so far. */
  readonly size: number;
  /** The task of a transition, or NO_TASK. */
  taskOf(action: number, detail: number): number;
  /** While a successor is emitted: the strongly fair task that time passes, if it does so in that transition. Otherwise NO_TASK. */
  taskOfTime?(): number;
  /** While a successor is emitted: the strongly fair timers that are due in that transition. */
  raceOf?(action: number, detail: number): Race;
  /** Whether a task must happen even if it is not possible all the time, but again and again. */
  isStrong(task: number): boolean;
}

/** The tasks of the timers that are due at one moment, and of the one that fires then: NO_TASK if another event comes first. */
export interface Race {
  readonly due: readonly number[];
  readonly winner: number;
}

/** One action of a trace, for reports and for replay: equal descriptions are equal actions. */
export interface ActionDescription {
  readonly name: string;
  readonly details: { readonly [name: string]: Plain };
}

/** A state for reports: its parts by name. Parts may be nested once, as the nodes of a cluster are. */
export type StateDescription = { readonly [variable: string]: Plain };

/** The values that a system has computed and its states refer to. A checkpoint keeps it beside the search. */
export interface SystemMemory {
  save(): unknown;
  /** Gives a system that has not been used yet the same memory. */
  load(saved: unknown): void;
}

export interface System {
  /** The state that is being expanded. */
  readonly from: FingerprintedCursor;
  /** The state that predicates are tested on. */
  readonly to: Cursor;
  /** The names of the actions seen so far, by index, including known ones that never happened. */
  readonly actions: readonly string[];
  readonly always: readonly StatePredicate[];
  readonly step: readonly StatePredicate[];
  /** Properties of single nodes' steps. Only steps with `isSuspect` need testing. */
  readonly nodeStep: readonly Predicate[];
  /** Refinements of abstract models. Only steps with `isSuspect` need testing. */
  readonly refines: readonly RefinementPredicate[];
  readonly sometimes: readonly StatePredicate[];
  /** Properties of quiescent states, see `Quiescence`. */
  readonly quiescent: readonly StatePredicate[];
  readonly runs: readonly RunProperty[];
  readonly tasks: Tasks;
  readonly constraint: StatePredicate | null;
  readonly deadlock: "forbidden" | "allowed";
  /** Whether the last emitted successor may break a predicate of `nodeStep` or `refines`. It must then not be skipped as known. */
  readonly isSuspect: boolean;
  /** Whether it breaks a predicate of `nodeStep`. */
  readonly isNodeStepBroken: boolean;
  /** Whether the last successor has the fingerprint of the state at `from` and is another state. Only reduced systems have such. */
  readonly isMirrored: boolean;
  /** The number of states of the full space that the one at `from` stands for: 1 unless the system is reduced. */
  readonly size: number;
  /** Emits the initial states. */
  initial(sink: Sink): void;
  /** Emits the successors of the state at `from`, always in the same order. */
  successors(sink: Sink): void;
  /** Makes a flat loop for one search. Null or absent if the system has none. */
  flatLoop?(): FlatLoop | null;
  /** Whether an action uses up a budget: a fault, which need not happen, or a timeout, which `timeouts` emits as well. */
  isBudgeted(action: number): boolean;
  /** Budgets of timers, and the timers that were set: only all states together show that one is misspelt. */
  timers(): TimerUse;
  /**
   * Emits the result of each running timer in the state at `from`, whatever its budget, and uses none up. In a synchronous state these
   * are the next ones, or none if timers only ever change the clocks.
   */
  timeouts(sink: Sink): void;
  /** Whether clocks decide in the state at `from` which timers fire, and not budgets. */
  readonly isSynchronous?: boolean;
  /** The parts of a state, with all values that were computed for them so far. */
  readonly parts: readonly Part[];
  /** The missing fields that functions have read, if the report needs them. */
  readonly missingFields?: MissingFields | null;
  /** What is known about the order of fields in its values. */
  readonly fieldOrders?: FieldOrders;
  /** Absent if a search of this system can't be continued by another process. */
  readonly memory?: SystemMemory;
  /** The state at `cursor`, for reports. */
  describeState(cursor: Cursor): StateDescription;
  describeAction(action: number, detail: number): ActionDescription;
  /** The number of actual calls of the spec's and the protocols' functions to compute transitions. */
  readonly calls: number;
}

/** A cursor without a state. */
export function emptyCursor(): FingerprintedCursor {
  return { words: new Int32Array(0), at: 0, length: 0, lo: 0, hi: 0, notes: new Notes() };
}

/** Points a cursor at a state. `Object.assign` takes many times as long. */
export function move(cursor: Cursor, { words, at, length }: Cursor): void {
  cursor.words = words;
  cursor.at = at;
  cursor.length = length;
}

/** The first predicate that is false in the system's current states, or null. */
export function firstFalse(predicates: readonly Predicate[]): Predicate | null {
  for (const predicate of predicates) if (!predicate.test()) return predicate;
  return null;
}

/** Whether a property is about every transition, or has a verdict that depends on whether the search is complete. */
export function needsAllSuccessors({ step, sometimes, quiescent, runs, deadlock }: System): boolean {
  return step.length + sometimes.length + quiescent.length + runs.length > 0 || deadlock === "forbidden";
}
