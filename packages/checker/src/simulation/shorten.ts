/** Shortens a path that ends in a violation, since a random run takes many steps that have nothing to do with it. */

import { Quiescence } from "../engine/quiescence.ts";
import type { Predicate, System } from "../engine/system.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import { EvaluationError, ImpureError } from "../values/purity.ts";
import { successorsOf } from "../trace/trace.ts";
import { follow } from "./path.ts";
import type { Goal, Move } from "./path.ts";
import { RandomStep } from "./random-step.ts";
import type { Fault } from "./runs.ts";

/** At most so many shorter paths are tried. */
const TRIES_MAX = 3_000;

/**
 * Tries shorter paths to the same fault, and yields the shortest one so far after each try. No single step can be left out of the
 * last one, unless there were too many to try. Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002):
 * leave out halves, then quarters, and so on.
 */
export function* shorterPaths(system: System, path: readonly Move[], fault: Fault): Generator<readonly Move[], void> {
  const goal = goalOf(fault);
  let best = withoutLoops(path);
  let tries = 0;
  for (let size = best.length >> 1; size >= 1 && tries < TRIES_MAX;) {
    let isShorter = false;
    for (let at = 1; at < best.length && tries < TRIES_MAX; tries++) {
      const found = followed(system, [...best.slice(0, at), ...best.slice(at + size)], goal);
      if (found === null || found.length >= best.length) {
        at += size;
      } else {
        best = withoutLoops(found);
        isShorter = true;
      }
      yield best;
    }
    // One step less may make another one superfluous.
    if (!isShorter || size > 1) size >>= 1;
  }
}

/** Without the steps between two visits of a state. The last step stays, since it may be the fault. */
function withoutLoops(path: readonly Move[]): readonly Move[] {
  const keyOf = ({ lo, hi }: Move): string => `${lo} ${hi}`;
  const lastVisits = new Map(path.slice(0, -1).map((move, index) => [keyOf(move), index]));
  const kept: Move[] = [];
  for (let at = 0; at < path.length; at++) {
    const move = path[at] as Move;
    kept.push(move);
    at = Math.max(at, lastVisits.get(keyOf(move)) ?? at);
  }
  return kept;
}

/** The last of `shorterPaths`, for a caller that need not stop early. */
export function shortened(system: System, path: readonly Move[], fault: Fault): readonly Move[] {
  return [...shorterPaths(system, path, fault)].at(-1) ?? path;
}

/** As `follow`. A path that ends in another error does not lead to the goal. */
function followed(system: System, moves: readonly Move[], goal: Goal): readonly Move[] | null {
  try {
    return follow(system, moves, goal);
  } catch (error) {
    if (isOfSpec(error)) return null;
    throw error;
  }
}

function goalOf(fault: Fault): Goal {
  const never = (): boolean => false;
  if (fault.type === "failed") {
    const { error } = fault;
    return {
      isAt: (system, isInitial) => fails(error, () => testAll(system, isInitial)),
      isIn: (system) => fails(error, () => lookAhead(system)),
    };
  }
  const { kind, name, isOfNode } = fault;
  const breaks = (predicates: readonly Predicate[]): boolean =>
    predicates.some((predicate) => predicate.name === name && !predicate.test());
  switch (kind) {
    case "always":
      return { isAt: ({ always }) => breaks(always), isIn: never };
    case "step":
      return {
        isAt: ({ step, nodeStep }, isInitial) => !isInitial && breaks(isOfNode === true ? nodeStep : step),
        isIn: never,
      };
    case "refines":
      return {
        isAt: ({ refines }, isInitial) => refines.some((of) => of.name === name && !fits(of, isInitial)),
        isIn: never,
      };
    case "quiescent":
      return { isAt: never, isIn: (system) => new Quiescence(system).isHere() && breaks(system.quiescent) };
    case "deadlock":
      return { isAt: never, isIn: (system) => successorsOf(system, false).length === 0 };
    case "sometimes":
      return { isAt: ({ sometimes }) => sometimes.some((p) => p.name === name && p.test()), isIn: never };
    case "eventually":
    case "leadsTo":
    case "alwaysPossible":
    case "valency":
      // No path from one state to another can break them.
      return { isAt: never, isIn: never };
  }
}

function fits(refinement: RefinementPredicate, isInitial: boolean): boolean {
  return isInitial ? refinement.isBeginning() : refinement.test();
}

function testAll({ always, step, sometimes, refines, constraint }: System, isInitial: boolean): void {
  for (const predicate of [...always, ...sometimes]) predicate.test();
  for (const refinement of refines) fits(refinement, isInitial);
  if (!isInitial) for (const predicate of step) predicate.test();
  constraint?.test();
}

/** Calls what a run calls before it leaves a state. */
function lookAhead(system: System): void {
  new RandomStep(system).choose(false);
  const quiescence = new Quiescence(system);
  if (system.quiescent.length > 0 && quiescence.isHere()) quiescence.firstBroken();
}

/** Whether `work` fails with the same message. */
function fails(error: Error, work: () => void): boolean {
  try {
    work();
    return false;
  } catch (other) {
    if (!isOfSpec(other)) throw other;
    return firstLineOf(other as Error) === firstLineOf(error);
  }
}

function isOfSpec(error: unknown): boolean {
  return error instanceof EvaluationError || error instanceof ImpureError;
}

function firstLineOf({ message }: Error): string {
  return message.split("\n", 1).join();
}
