import type { Cursor } from "../engine/frontier.ts";
import { IdMap } from "../engine/id-map.ts";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import { partsFrom } from "../engine/reads.ts";
import type { FingerprintedCursor } from "../engine/system.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import type { Histories } from "./histories.ts";
import { NEXT, NOTHING_HAPPENS, RECORD } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import type { ClusterLayout } from "./successors.ts";

/**
 * Finds the transitions that a refinement still has to test. All others may be skipped like any transition to a known state: they
 * change nothing that a refinement reads, so that the abstract state stays as it is; or they change histories alone, and the same
 * step between the same histories was possible before.
 */
export class RefinedParts {
  /** The refinements. What they find possible is noted here. */
  readonly refinements: readonly RefinementPredicate[];
  readonly #from: FingerprintedCursor;
  readonly #layout: ClusterLayout;
  readonly #outcomes: Outcomes;
  readonly #histories: Histories;
  /** The parts with messages, in links or in the bag. Most transitions change them, so they are not compared. */
  readonly #messages: number;
  /** The parts with histories. */
  readonly #historyParts: number;
  /** (histories before, histories after): the steps that all refinements have found possible. */
  readonly #possible = new PairMap();
  /** The histories that determine the abstract states by themselves, as far as states with them were read. */
  readonly #determining = new IdMap();
  /** The last transition, if it is a step between histories and nothing else that refinements read. */
  #before = ABSENT;
  #after = ABSENT;
  /** Whether all refinements have found it possible. */
  #hasPassed = false;
  /** The parts that were read when the first state was expanded. */
  #first = -1;
  /** The parts that were read when the last one was. They are all on which its abstract states depend. */
  #parts = 0;

  constructor(
    refines: readonly RefinementPredicate[],
    parts: {
      readonly from: FingerprintedCursor;
      readonly layout: ClusterLayout;
      readonly outcomes: Outcomes;
      readonly histories: Histories;
    },
  ) {
    const last = refines.length - 1;
    // They are tested in this order, up to the first that does not hold.
    this.refinements = refines.map((refinement, index) =>
      index === last ? new LastRefinement(refinement, () => (this.#hasPassed = true)) : refinement,
    );
    this.#from = parts.from;
    this.#layout = parts.layout;
    this.#outcomes = parts.outcomes;
    this.#histories = parts.histories;
    this.#messages = partsFrom(parts.layout.linksAt);
    this.#historyParts = partsFrom(parts.layout.historyAt) & ~partsFrom(parts.layout.conditionsAt);
  }

  /**
   * Reads the state that is expanded next, so that all parts on which its abstract states depend are known.
   *
   * @returns whether more parts are read than in the first one. Transitions may then sleep that only seemed to change nothing, so
   *   sleep sets of other states no longer count
   */
  look(): "settled" | "grown" {
    const { histories } = this.#from.notes;
    const isRead = this.hasRead(histories);
    for (let index = 0; index < this.refinements.length; index++) {
      const refinement = this.refinements[index] as RefinementPredicate;
      if (!isRead) refinement.look();
      this.#parts |= refinement.parts;
    }
    if (!isRead && histories !== 0 && (this.#parts & ~this.#historyParts) === 0) this.#determining.set(histories, 1);
    if (this.#first === -1) this.#first = this.#parts;
    return this.#parts === this.#first ? "settled" : "grown";
  }

  /** Notes the last transition if it was found possible. The writer does not always call `keepIfPossible`. */
  catchUp(): void {
    if (this.#hasPassed) this.keepIfPossible();
  }

  /** Whether refinements have read only histories, and no others than in the first state. `hasToTestHistories` then decides alone. */
  get readsOnlyHistories(): boolean {
    let parts = this.#parts;
    for (let index = 0; index < this.refinements.length; index++)
      parts |= (this.refinements[index] as RefinementPredicate).parts;
    return parts === this.#first && (parts & ~this.#historyParts) === 0;
  }

  /** Whether `look` would find nothing new in a state with these histories. */
  hasRead(histories: number): boolean {
    return this.#determining.get(histories) !== ABSENT;
  }

  /**
   * Whether the transition has to be tested.
   *
   * @param before the histories before it, and `after` those after it
   * @param conditions afterwards
   */
  hasToTest(node: number, outcome: number, before: number, after: number, conditions: number): boolean {
    const parts = this.#parts;
    this.catchUp();
    this.#before = ABSENT;
    if ((parts & this.#messages) !== 0) return true;
    const { words, at } = this.#from;
    const { conditionsAt } = this.#layout;
    if ((parts & (1 << conditionsAt)) !== 0 && words[at + conditionsAt] !== conditions) return true;
    if (outcome <= NOTHING_HAPPENS) return false;
    const next = this.#outcomes.records[outcome * RECORD + NEXT] as number;
    if ((parts & (1 << node)) !== 0 && words[at + node] !== next) return true;
    if (before === after || !this.hasToTestHistories(before, after)) return false;
    if ((parts & ~this.#historyParts) === 0) {
      this.#before = before;
      this.#after = after;
    }
    return true;
  }

  /** The same for a transition that changes only histories. */
  hasToTestHistories(before: number, after: number): boolean {
    return this.#areChanged(before, after) && this.#possible.get(before, after) === ABSENT;
  }

  /**
   * Notes that the last transition is possible in all abstract models, if its test has shown that by histories alone. Call it after
   * the transition was emitted: with symmetry, its twins are tested last.
   *
   * @returns whether it was noted
   */
  keepIfPossible(): boolean {
    const isCandidate = this.#hasPassed && this.#before !== ABSENT;
    this.#hasPassed = false;
    if (!isCandidate) return false;
    // The test may have been the first one to read a node.
    const parts = this.refinements.reduce((all, refinement) => all | refinement.parts, 0);
    if ((parts & ~this.#historyParts) !== 0) return false;
    this.#possible.add(this.#before, this.#after, 1);
    this.#before = ABSENT;
    return true;
  }

  /** Whether the refinements read a history that differs between the two. */
  #areChanged(before: number, after: number): boolean {
    const parts = this.#parts;
    const { historyAt } = this.#layout;
    const { count, words: histories } = this.#histories;
    for (let index = 0; index < count; index++) {
      if ((parts & (1 << (historyAt + index))) === 0) continue;
      if (histories[before * count + index] !== histories[after * count + index]) return true;
    }
    return false;
  }
}

/** A refinement that tells when it has found a step possible. */
class LastRefinement implements RefinementPredicate {
  readonly name: string;
  readonly #refinement: RefinementPredicate;
  readonly #onPossible: () => void;

  constructor(refinement: RefinementPredicate, onPossible: () => void) {
    this.name = refinement.name;
    this.#refinement = refinement;
    this.#onPossible = onPossible;
  }

  get parts(): number {
    return this.#refinement.parts;
  }

  test(): boolean {
    const isPossible = this.#refinement.test();
    if (isPossible) this.#onPossible();
    return isPossible;
  }

  look(): void {
    this.#refinement.look();
  }

  mapped(state: Cursor): number {
    return this.#refinement.mapped(state);
  }

  allows(before: number, after: number): boolean {
    return this.#refinement.allows(before, after);
  }

  isBeginning(): boolean {
    return this.#refinement.isBeginning();
  }

  misfit(isInitial: boolean): ReturnType<RefinementPredicate["misfit"]> {
    return this.#refinement.misfit(isInitial);
  }
}
