/** Tests the predicates over single states. Skips those whose result is already known. */

import type { Cursor } from "./frontier.ts";
import { ALL_PARTS, changedSlots, REMAINDER, slotsOf } from "./reads.ts";
import { firstFalse } from "./system.ts";
import type { StatePredicate, System } from "./system.ts";
import { WordsCache } from "./words-cache.ts";

/** The findings in one state. */
export interface Judgement {
  /** The `sometimes` properties that hold here for the first time. */
  readonly reached: readonly StatePredicate[];
  /** The first `always` property that does not hold, if any. */
  readonly violated: StatePredicate | null;
}

/** The result for nearly every state. */
export const UNREMARKABLE: Judgement = { reached: [], violated: null };

/** A predicate, with all parts of the state that it has read so far. */
interface Watched {
  readonly predicate: StatePredicate;
  parts: number;
}

/**
 * In every expanded state, all `always` properties hold, and the unreached `sometimes` properties do not. So the result is the
 * same for a successor with equal values in all parts that a predicate has read so far. It is also the same for a state that
 * agrees in all parts read by any predicate with one judged earlier; the last such states are cached.
 */
export class PropertyEvaluator {
  readonly #from: Cursor;
  readonly #to: Cursor;
  readonly #always: readonly Watched[];
  #unreached: readonly Watched[];
  /** The parts that the predicates have read so far, the slots among them, and the cache of judged states by these slots. */
  #parts = 0;
  #slots: readonly number[] = [];
  #judged = new WordsCache([]);

  constructor({ from, to, always, sometimes }: Pick<System, "from" | "to" | "always" | "sometimes">) {
    this.#from = from;
    this.#to = to;
    this.#always = always.map((predicate) => ({ predicate, parts: 0 }));
    this.#unreached = sometimes.map((predicate) => ({ predicate, parts: 0 }));
  }

  /** The parts that each predicate has read, by its place among all. */
  save(): { readonly always: readonly number[]; readonly unreached: { readonly [name: string]: number } } {
    return {
      always: this.#always.map(({ parts }) => parts),
      unreached: Object.fromEntries(this.#unreached.map(({ predicate, parts }) => [predicate.name, parts])),
    };
  }

  /** Goes on where another one has stopped: what predicates have read before still counts. */
  load({ always, unreached }: ReturnType<PropertyEvaluator["save"]>): void {
    for (const [index, watched] of this.#always.entries()) watched.parts = always[index] ?? 0;
    this.#unreached = this.#unreached.filter(({ predicate }) => Object.hasOwn(unreached, predicate.name));
    for (const watched of this.#unreached) watched.parts = unreached[watched.predicate.name] ?? 0;
    this.#watch([...this.#always, ...this.#unreached].reduce((all, { parts }) => all | parts, 0));
  }

  /**
   * Takes over what the predicates have read in other evaluations. Call it if the state at `from` was not judged here: its results
   * depend on that too.
   */
  catchUp(): void {
    let parts = this.#parts;
    for (const watched of this.#always) {
      watched.parts |= watched.predicate.parts;
      parts |= watched.parts;
    }
    this.#watch(parts);
  }

  /** Judges the state at `to`: an initial state, or a successor of the one at `from`. This runs for nearly every state. */
  judge(isInitial: boolean): Judgement {
    if (isInitial) return this.#testAndKeep(ALL_PARTS);
    if (this.#parts === 0) return UNREMARKABLE;
    // The remainder is not compared, so predicates that read it are tested each time and not cached.
    const remainder = this.#parts & REMAINDER;
    if (this.#judged.has(this.#to, this.#from)) return remainder === 0 ? UNREMARKABLE : this.#test(remainder);
    return this.#testAndKeep(changedSlots(this.#from, this.#to, this.#slots) | remainder);
  }

  /** The parts that the predicates have read so far. A successor that changes none of them is unremarkable. */
  get parts(): number {
    return this.#parts;
  }

  /** Whether `judge` has to test each state, since predicates have read more than slots. */
  get testsAll(): boolean {
    return (this.#parts & REMAINDER) !== 0;
  }

  /**
   * Whether a successor of the state in `before` is known to be unremarkable, unless `testsAll`. Only its slots have to be written.
   *
   * @param changed the parts in which the two may differ
   */
  hasCleared(changed: number, words: Int32Array, at: number, before: Int32Array, atBefore: number): boolean {
    return (this.#parts & changed) === 0 || this.#judged.hasAt(words, at, before, atBefore);
  }

  #testAndKeep(parts: number): Judgement {
    const judgement = this.#test(parts);
    if (judgement.violated === null) this.#judged.add(this.#to);
    return judgement;
  }

  /** Tests the predicates that have read any of these parts. */
  #test(parts: number): Judgement {
    let reached: Watched[] | null = null;
    for (let index = 0; index < this.#unreached.length; index++) {
      const watched = this.#unreached[index] as Watched;
      if ((parts === ALL_PARTS || (watched.parts & parts) !== 0) && this.#holds(watched))
        (reached ??= []).push(watched);
    }
    if (reached !== null) this.#leaveOut(reached);
    for (let index = 0; index < this.#always.length; index++) {
      const watched = this.#always[index] as Watched;
      if ((parts !== ALL_PARTS && (watched.parts & parts) === 0) || this.#holds(watched)) continue;
      return { reached: (reached ?? []).map(({ predicate }) => predicate), violated: watched.predicate };
    }
    return reached === null ? UNREMARKABLE : { reached: reached.map(({ predicate }) => predicate), violated: null };
  }

  #holds(watched: Watched): boolean {
    const holds = watched.predicate.test();
    const parts = watched.parts | watched.predicate.parts;
    if (parts !== watched.parts) {
      watched.parts = parts;
      this.#watch(this.#parts | parts);
    }
    return holds;
  }

  /** Reached properties are not tested any more. */
  #leaveOut(reached: readonly Watched[]): void {
    this.#unreached = this.#unreached.filter((watched) => !reached.includes(watched));
    this.#watch([...this.#always, ...this.#unreached].reduce((all, { parts }) => all | parts, 0));
  }

  /** Clears the cache of judged states, since it was keyed by other parts. */
  #watch(parts: number): void {
    if (parts === this.#parts) return;
    this.#parts = parts;
    this.#slots = slotsOf(parts);
    this.#judged = new WordsCache(this.#slots);
  }
}

/** A property of transitions that does not hold. */
export interface BrokenStep {
  readonly kind: "step" | "nodeStep" | "refines";
  readonly name: string;
}

/** The first transition property that the last step breaks, or null. */
export function brokenStep(system: System): BrokenStep | null {
  const { step } = system;
  const broken = step.length === 0 ? null : firstFalse(step);
  if (broken !== null) return { kind: "step", name: broken.name };
  if (!system.isSuspect) return null;
  const ofNode = system.isNodeStepBroken ? firstFalse(system.nodeStep) : null;
  if (ofNode !== null) return { kind: "nodeStep", name: ofNode.name };
  const misfit = firstFalse(system.refines);
  return misfit === null ? null : { kind: "refines", name: misfit.name };
}

/** The first refinement that does not begin as its abstract model does, in the last initial state; or null. */
export function brokenBeginning({ refines }: System): BrokenStep | null {
  const misfit = refines.find((refinement) => !refinement.isBeginning());
  return misfit === undefined ? null : { kind: "refines", name: misfit.name };
}
