/** The reduction by symmetry, see README.md. */

import type { Cluster } from "../cluster/cluster.ts";
import { ClusterSystem } from "../cluster/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import { RowMap } from "../engine/row-map.ts";
import type { System } from "../engine/system.ts";
import type { Model } from "../model/model.ts";
import { ModelSystem } from "../model/system.ts";
import { KeyedSystem } from "../reductions/keyed-system.ts";
import { ClusterPlaces } from "./cluster-places.ts";
import type { Symmetry } from "./declaration.ts";
import { Images } from "./images.ts";
import { ModelPlaces } from "./model-places.ts";
import { Orbits } from "./orbits.ts";
import type { Places } from "./places.ts";
import { SymmetricSystem } from "./symmetric-system.ts";
import type { SharedChecks } from "./symmetric-system.ts";
import { TwinSteps } from "./twin-steps.ts";
import { Twins } from "./twins.ts";

const NO_NAMES = "symmetry.interchangeable has no list of two names or more";
const NO_EXCHANGE =
  "a client would make other requests, or to other nodes, or other nodes could crash or be byzantine, or other links would be cut, or timers would have other lengths or budgets, whichever names are exchanged";

/** Explores one state in place of all that differ only in interchangeable names. */
export class SymmetryReduction {
  /** Why no names can be exchanged; null if some can. */
  readonly obstacle: string | null;
  /** The system itself, with the checks that names are interchangeable. */
  readonly checked: System;
  readonly #system: System;
  readonly #images: Images;
  readonly #twins: Twins;
  readonly #shared: SharedChecks;

  constructor(system: System, places: Places, seed: number) {
    this.#system = system;
    const { count, hasNames } = places.permutations;
    this.obstacle = count > 1 ? null : hasNames ? NO_EXCHANGE : NO_NAMES;
    this.#images = new Images(places, seed);
    this.#twins = new Twins(this.#images);
    const steps = system instanceof ClusterSystem ? new TwinSteps(system, this.#images) : null;
    this.#shared = { steps, down: new RowMap(), fault: null };
    this.checked = this.#checked(system, new Orbits(this.#images));
  }

  /** Whether it has turned out to be unsound, see `Images.hasMixedEffects`. */
  get isRefuted(): boolean {
    return this.#images.hasMixedEffects;
  }

  /** The twins of nodes' steps; null for a model. */
  get steps(): TwinSteps | null {
    return this.#shared.steps;
  }

  /**
   * Reduces a system.
   *
   * @param below the system that declares the symmetry, or a reduced form of it
   */
  over(below: System): System {
    const orbits = new Orbits(this.#images);
    return new KeyedSystem(this.#checked(below, orbits), orbits, below === this.#system);
  }

  /** A state of the system, and all that it becomes when names are exchanged. */
  twinsOf(state: Cursor): readonly Cursor[] {
    return this.#twins.of(state);
  }

  #checked(below: System, orbits: Orbits): System {
    return new SymmetricSystem(below, this.#system, this.#images, orbits, this.#shared);
  }
}

/**
 * The symmetry that a cluster or model declares; null if it declares none.
 *
 * @param seed of the states' fingerprints
 * @throws TypeError if the declaration does not fit
 */
export function symmetryReduction(subject: Cluster | Model, system: System, seed = 0): SymmetryReduction | null {
  const { symmetry } = subject.options;
  const places = symmetry === undefined ? null : placesOf(system, symmetry);
  return places === null ? null : new SymmetryReduction(system, places, seed);
}

function placesOf(system: System, symmetry: Symmetry): Places | null {
  if (system instanceof ClusterSystem) return new ClusterPlaces(system, symmetry);
  return system instanceof ModelSystem ? new ModelPlaces(system.layout, symmetry) : null;
}
