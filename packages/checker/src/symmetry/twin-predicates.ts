import type { Cursor } from "../engine/frontier.ts";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import { REMAINDER, slotsOf } from "../engine/reads.ts";
import { move } from "../engine/system.ts";
import type { Predicate, StatePredicate, System } from "../engine/system.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import { lastCall } from "../values/purity.ts";
import { explainProperty } from "./asymmetry.ts";
import type { Images } from "./images.ts";
import { JudgedOrbits } from "./judged-orbits.ts";
import type { Permutation } from "./renaming.ts";
import { Twins } from "./twins.ts";

/** Predicates that are evaluated in a state and in all its twins, and have to give the same result. */
export class TwinPredicates {
  /** The number of calls that evaluations have taken. */
  calls = 0;
  readonly #system: System;
  readonly #images: Images;
  readonly #from: Twins;
  readonly #to: Twins;
  /** The parts that refinements have read, and whether they are exchanged. */
  #refined = 0;
  #refinesOtherParts = false;

  constructor(system: System, images: Images) {
    this.#system = system;
    this.#images = images;
    this.#from = new Twins(images);
    this.#to = new Twins(images);
  }

  /** Whether a refinement reads parts of a state that are exchanged with others. */
  get refinesOtherParts(): boolean {
    const parts = this.#system.refines.reduce((all, refinement) => all | refinement.parts, 0);
    if (parts !== this.#refined) {
      this.#refined = parts;
      this.#refinesOtherParts = this.#to.partsAfter(parts) !== parts;
    }
    return this.#refinesOtherParts;
  }

  /** All `always` properties as one predicate: together, they need fewer evaluations. */
  ofAlways(always: readonly StatePredicate[]): readonly StatePredicate[] {
    const hold = (predicates: readonly StatePredicate[]): boolean =>
      this.#holdEverywhere(predicates) ||
      // Tests one after the other, so that the first one that does not hold or is not symmetric is reported.
      predicates.every((predicate) => this.#test(`always property ${predicate.name}`, predicate, false));
    return always.length === 0 ? [] : [new AllInTwins(always, hold, this.#system, this.#images, this.#to)];
  }

  ofState(kind: string, predicate: StatePredicate): StatePredicate {
    const twins = this.#to;
    let partsRead = 0;
    let parts = 0;
    return {
      name: predicate.name,
      test: () => this.#test(`${kind} ${predicate.name}`.trim(), predicate, false),
      // The result for a state is known only if that of its twins is known too.
      get parts() {
        if (predicate.parts !== partsRead) {
          partsRead = predicate.parts;
          parts = twins.partsAfter(partsRead);
        }
        return parts;
      },
    };
  }

  ofStep(predicate: StatePredicate): StatePredicate {
    return {
      name: predicate.name,
      test: () => this.#test(`step property ${predicate.name}`, predicate, true),
      get parts() {
        return predicate.parts;
      },
    };
  }

  ofRefinement(refinement: RefinementPredicate): RefinementPredicate {
    const name = `refinement ${refinement.name}`;
    const known = new StepsOfSlot(this.#system, (parts) => this.#to.partsAfter(parts));
    const steps = this.#stepsOf(refinement);
    const beginning: Predicate = { name: refinement.name, test: () => refinement.isBeginning() };
    return {
      name: refinement.name,
      test: () => known.recall(refinement) ?? known.keep(refinement, this.#test(name, refinement, true, steps)),
      look: () => refinement.look(),
      mapped: (state) => refinement.mapped(state),
      allows: (before, after) => refinement.allows(before, after),
      isBeginning: () => this.#test(name, beginning, false),
      misfit: (isInitial) => refinement.misfit(isInitial),
      get parts() {
        return refinement.parts;
      },
    };
  }

  /**
   * Tests the step from the state at `from` to the one at `to`, which are twins by a permutation. All steps from a state have the same
   * abstract states before them, so these are found once.
   */
  #stepsOf(refinement: RefinementPredicate): (permutation: number) => boolean {
    const before = new Int32Array(this.#images.count);
    let version = ABSENT;
    return (permutation) => {
      if (version !== this.#from.version) before.fill(ABSENT);
      version = this.#from.version;
      if (before[permutation] === ABSENT) before[permutation] = refinement.mapped(this.#system.from);
      return refinement.allows(before[permutation] as number, refinement.mapped(this.#system.to));
    };
  }

  /** Whether all predicates hold in the state at `to` and in its twins. */
  #holdEverywhere(predicates: readonly StatePredicate[]): boolean {
    const calls = lastCall.count;
    const { to } = this.#system;
    const after = positionOf(to);
    this.#images.isOfImage = true;
    try {
      for (const twin of this.#to.of(to)) {
        move(to, twin);
        for (let index = 0; index < predicates.length; index++) {
          if (!(predicates[index] as StatePredicate).test()) return false;
        }
      }
      return true;
    } finally {
      // Another search may follow after an error.
      this.#images.isOfImage = false;
      move(to, after);
      this.calls += lastCall.count - calls;
    }
  }

  /** @param testTwin tests the predicate in the twins by a permutation */
  #test(
    name: string,
    predicate: Predicate,
    isOfStep: boolean,
    testTwin: (permutation: number) => boolean = () => predicate.test(),
  ): boolean {
    const calls = lastCall.count;
    const holds = predicate.test();
    const { from, to } = this.#system;
    const [before, after] = [positionOf(from), positionOf(to)];
    this.#images.isOfImage = true;
    try {
      const twins = this.#to.of(to);
      const twinsBefore = isOfStep ? this.#from.of(from) : [];
      for (let permutation = 1; permutation < this.#images.count; permutation++) {
        if (isOfStep) move(from, twinsBefore[permutation] as Cursor);
        move(to, twins[permutation] as Cursor);
        if (testTwin(permutation) === holds) continue;
        const names = this.#images.places.permutations.all[permutation] as Permutation;
        const twin = this.#system.describeState(to);
        throw explainProperty(name, holds, names, [this.#system.describeState(twins[0] as Cursor), twin]);
      }
    } finally {
      // Another search may follow after an error.
      this.#images.isOfImage = false;
      move(from, before);
      move(to, after);
    }
    this.calls += lastCall.count - calls;
    return holds;
  }
}

/** Predicates that read the same parts, and the states in which all of them hold. */
interface Group {
  readonly predicates: readonly StatePredicate[];
  readonly judged: JudgedOrbits;
}

/** Predicates that have to hold in each state and in its twins, as one. */
class AllInTwins implements StatePredicate {
  /** The name of the one that did not hold. */
  name = "";
  /** All that they read in a state or in its twins. */
  parts = 0;
  readonly #predicates: readonly StatePredicate[];
  readonly #hold: (predicates: readonly StatePredicate[]) => boolean;
  readonly #system: Pick<System, "to">;
  readonly #images: Images;
  readonly #twins: Twins;
  /** What each of them has read when the groups were made. */
  #reads: readonly number[] = [];
  #groups: readonly Group[] = [];

  constructor(
    predicates: readonly StatePredicate[],
    hold: (predicates: readonly StatePredicate[]) => boolean,
    system: Pick<System, "to">,
    images: Images,
    twins: Twins,
  ) {
    this.#predicates = predicates;
    this.#hold = hold;
    this.#system = system;
    this.#images = images;
    this.#twins = twins;
    this.#regroup();
  }

  test(): boolean {
    const { to } = this.#system;
    for (const { predicates, judged } of this.#groups) {
      this.#images.isOfImage = true;
      const isKnown = judged.has(to);
      this.#images.isOfImage = false;
      if (isKnown) continue;
      if (!this.#hold(predicates)) return this.#blame();
      judged.add();
    }
    if (this.#predicates.some(({ parts }, index) => parts !== this.#reads[index])) this.#regroup();
    return true;
  }

  /** Finds the first one that does not hold, as a search without symmetry would. */
  #blame(): false {
    this.name = this.#predicates.find((predicate) => !predicate.test())?.name ?? "";
    return false;
  }

  #regroup(): void {
    this.#reads = this.#predicates.map(({ parts }) => parts);
    const all = this.#reads.map((parts) => this.#twins.partsAfter(parts));
    this.parts = all.reduce((sum, parts) => sum | parts, 0);
    this.#groups = [...new Set(all)].map((parts) => ({
      predicates: this.#predicates.filter((_, index) => all[index] === parts),
      judged: new JudgedOrbits(this.#images, parts),
    }));
  }
}

/**
 * The results of a refinement that reads a single slot, by the slot's values before and after the step. Most read one history,
 * which is no other one's when names are exchanged.
 */
class StepsOfSlot {
  readonly #system: Pick<System, "from" | "to">;
  readonly #partsAfter: (parts: number) => number;
  #parts = 0;
  #slot = ABSENT;
  #results = new PairMap();

  constructor(system: Pick<System, "from" | "to">, partsAfter: (parts: number) => number) {
    this.#system = system;
    this.#partsAfter = partsAfter;
  }

  /** The result of the last step; null if it is not known. */
  recall({ parts }: RefinementPredicate): boolean | null {
    if (parts !== this.#parts) this.#watch(parts);
    if (this.#slot === ABSENT) return null;
    const { from, to } = this.#system;
    const known = this.#results.get(valueAt(from, this.#slot), valueAt(to, this.#slot));
    return known === ABSENT ? null : known === 1;
  }

  /** Keeps the result of the last step, which `recall` did not know, unless the refinement has read more for it. */
  keep({ parts }: RefinementPredicate, holds: boolean): boolean {
    if (this.#slot === ABSENT || parts !== this.#parts) return holds;
    const { from, to } = this.#system;
    this.#results.add(valueAt(from, this.#slot), valueAt(to, this.#slot), holds ? 1 : 0);
    return holds;
  }

  #watch(parts: number): void {
    const [slot = ABSENT, ...others] = slotsOf(parts);
    const isAlone = others.length === 0 && (parts & REMAINDER) === 0 && this.#partsAfter(parts) === parts;
    this.#parts = parts;
    this.#slot = isAlone ? slot : ABSENT;
    this.#results = new PairMap();
  }
}

function valueAt({ words, at }: Cursor, slot: number): number {
  return words[at + slot] as number;
}

function positionOf({ words, at, length }: Cursor): Cursor {
  return { words, at, length };
}
