import { ClusterSystem } from "../cluster/system.ts";
import { EverySuccessor } from "../engine/every-successor.ts";
import { ABSENT } from "../engine/pair-map.ts";
import type { RowMap } from "../engine/row-map.ts";
import type { Sink, System } from "../engine/system.ts";
import { Layer } from "../reductions/layer.ts";
import { successorsOf } from "../trace/trace.ts";
import { lastCall } from "../values/purity.ts";
import { AsymmetryError } from "./asymmetry-error.ts";
import { namesText } from "./asymmetry.ts";
import type { Images } from "./images.ts";
import { Orbits } from "./orbits.ts";
import { StepCheck } from "./step-check.ts";
import type { Steps } from "./step-check.ts";
import { TwinPredicates } from "./twin-predicates.ts";
import type { TwinSteps } from "./twin-steps.ts";
import { Twins } from "./twins.ts";

/** What all searches of one state space have in common. */
export type SharedChecks = {
  /** Null for a model. */
  readonly steps: TwinSteps | null;
  /** The nodes that were down in a compared state, by `Outcomes.rowOf` and the state's histories. */
  readonly down: RowMap;
  /** The first difference between twins. */
  fault: AsymmetryError | null;
};

/**
 * A system that computes the same states as the one below it, and checks on the way that the declared names are interchangeable.
 *
 * A step of a cluster's node depends on the node's local state and its input alone, and is computed once. So it is enough to
 * compare a state with its twins when something was really computed for it. An action of a model may read other parts in a twin, so
 * each of its states is compared. Properties are evaluated in all twins of each state.
 */
export class SymmetricSystem extends Layer<System> {
  /** The system without reductions. */
  readonly #full: System;
  readonly #images: Images;
  readonly #orbits: Orbits;
  readonly #stepCheck: StepCheck;
  readonly #predicates: TwinPredicates;
  /** Null for a model, whose transitions may read any part of the state. */
  readonly #cluster: ClusterSystem | null;
  readonly #shared: SharedChecks;
  readonly #nowhere = new Nowhere();
  /** The numbers of all permutations but the first, which changes nothing. */
  readonly #others: readonly number[];

  /**
   * @param below the system `full`, or a reduced form of it
   * @param orbits finds the orbits of the states that the system emits
   */
  constructor(below: System, full: System, images: Images, orbits: Orbits, shared: SharedChecks) {
    const predicates = new TwinPredicates(full, images);
    super(below, {
      always: predicates.ofAlways(below.always),
      step: below.step.map((one) => predicates.ofStep(one)),
      refines: below.refines.map((one) => predicates.ofRefinement(one)),
      sometimes: below.sometimes.map((one) => predicates.ofState("sometimes property", one)),
      quiescent: below.quiescent.map((one) => predicates.ofState("quiescent property", one)),
      constraint: below.constraint === null ? null : predicates.ofState("the constraint", below.constraint),
    });
    this.#full = full;
    this.#images = images;
    this.#orbits = orbits;
    this.#cluster = full instanceof ClusterSystem ? full : null;
    this.#shared = shared;
    this.#others = Array.from({ length: images.count - 1 }, (_, index) => index + 1);
    this.#stepCheck = new StepCheck(full, images, new Twins(images));
    this.#predicates = predicates;
  }

  /** A step may change nothing that a refinement reads, and yet change it in a twin, if a twin has it in another part. */
  override get isSuspect(): boolean {
    return this.below.isSuspect || this.#comparesAll;
  }

  get #comparesAll(): boolean {
    return this.refines.length > 0 && (this.#cluster === null || this.#predicates.refinesOtherParts);
  }

  override initial(sink: Sink): void {
    // What was computed for it is cached, so a search that begins again would not notice it.
    const { fault } = this.#shared;
    if (fault !== null)
      throw new AsymmetryError(`a first search has found that ${fault.message}`, { cause: fault.cause });
    this.#checkInitial();
    this.#orbits.beginWithout();
    this.below.initial(sink);
  }

  override successors(sink: Sink): void {
    this.#expand("successors", sink);
  }

  override timeouts(sink: Sink): void {
    this.#expand("timeouts", sink);
  }

  #expand(steps: Steps, sink: Sink): void {
    try {
      // Properties are judged in the twins of successors. Only the twins' own steps show in which order the spec keeps their sets.
      if (this.#cluster === null) this.#stepCheck.check(steps);
      else if (this.#images.places.sets.length > 0) this.#compareIfNew(steps, this.#full, this.#nowhere);
      this.#orbits.enter(this.from);
      if (steps === "successors") this.#orbits.needsAll = this.#comparesAll;
      if (this.#cluster === null) this.below[steps](sink);
      else this.#compareIfNew(steps, this.below, sink);
    } catch (error) {
      if (error instanceof AsymmetryError) this.#shared.fault ??= error;
      throw error;
    }
  }

  /** Expands the state, and compares it with its twins if anything had to be computed for that. */
  #compareIfNew(steps: Steps, system: System, sink: Sink): void {
    const computed = this.#computed;
    system[steps](sink);
    if (this.#meetsRestart() || this.#computed !== computed) this.#stepCheck.check(steps);
    this.#shared.steps?.check();
  }

  /**
   * Whether a node is down that never was with this disk and these histories. Nothing may have to be computed for its restart: `Restarts`
   * does that ahead, in other states.
   */
  #meetsRestart(): boolean {
    const { outcomes, histories, historyAt } = this.#cluster as ClusterSystem;
    const { words, at, notes } = this.from;
    let isNew = false;
    for (let node = 0; node < outcomes.nodes; node++) {
      const local = words[at + node] as number;
      if (outcomes.locals[node]?.value(local).status !== "down") continue;
      const row = outcomes.rowOf(node, local);
      notes.histories ||= histories.idOf(words, at + historyAt);
      if (this.#shared.down.get(row, notes.histories) !== ABSENT) continue;
      this.#shared.down.add(row, notes.histories, 0);
      isNew = true;
    }
    return isNew;
  }

  /**
   * The number of calls so far, except for those of properties, and of what nodes and observers have done: a crash calls no function,
   * and a reduction has to know it in the twins too.
   */
  get #computed(): number {
    const cluster = this.#cluster;
    const done = cluster === null ? 0 : cluster.outcomes.events.length + cluster.histories.combined;
    return lastCall.count - this.#predicates.calls + done;
  }

  /** The initial states have to be the same ones after each exchange. */
  #checkInitial(): void {
    const states = successorsOf(this.#full, true);
    const orbits = new Orbits(this.#images);
    const keyOf = (permutation: number): string => `${orbits.sumsLo[permutation]} ${orbits.sumsHi[permutation]}`;
    const keys = new Set(
      states.map((state) => {
        orbits.begin(state);
        return keyOf(0);
      }),
    );
    for (const state of states) {
      orbits.begin(state);
      const permutation = this.#others.find((other) => !keys.has(keyOf(other)));
      const names = permutation === undefined ? undefined : this.#images.places.permutations.all[permutation];
      if (names === undefined) continue;
      throw new AsymmetryError(
        "an initial state is not one any more after names are exchanged that symmetry declares as interchangeable " +
          `(${namesText(names)}): ${JSON.stringify(this.#full.describeState(state))}`,
      );
    }
  }
}

/** Drops all successors. */
class Nowhere extends EverySuccessor {
  override isKnown(): boolean {
    return true;
  }

  emit(): boolean {
    return false;
  }
}
