/** A command may change more than fits into memory. It reports its steps, so that a member can write the changed pages between them. */

import type { Slices } from "./slices.ts";
import { archivedBetween } from "./state.ts";
import type { StoreState } from "./state.ts";

export type OnStep = (before: StoreState, after: StoreState) => void;

/** Most transactions move less into the history, and have no steps. */
const STEP_BYTES = 4 * 1024 * 1024;

/** Divides the changes of a transaction into steps. */
export class Steps {
  readonly #onStep: OnStep | undefined;
  #reported: StoreState;

  constructor(state: StoreState, onStep?: OnStep) {
    this.#reported = state;
    this.#onStep = onStep;
  }

  /** Called after each change. Pauses if that ends a step. */
  *onChanged(state: StoreState): Slices<void> {
    if (this.#onStep === undefined || archivedBetween(this.#reported, state) < STEP_BYTES) return;
    this.#onStep(this.#reported, state);
    this.#reported = state;
    yield;
  }
}
