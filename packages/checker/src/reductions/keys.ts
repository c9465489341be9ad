import type { Cursor } from "../engine/frontier.ts";

/**
 * Gives each state a key. States with equal keys count as one: the search explores the first of them that it finds, and its
 * trace replays as it is.
 *
 * This is sound if such states are bisimilar, and the properties can't tell them apart: each transition of one has a counterpart
 * in the other, and the results have equal keys again.
 */
export interface StateKeys {
  /** The name of the reduction, for reports. */
  readonly name: string;
  /** The key of the last state that was looked at. */
  readonly lo: number;
  readonly hi: number;
  /** The number of states of the full space that have this key. */
  readonly size: number;
  /** Whether each transition has to be computed, also if it is known to lead to a state that was found before. */
  readonly needsAll: boolean;
  /** Computes the key of a state. */
  look(state: Cursor): void;
  /** In place of `look` for the state that is expanded next, of which only the size is needed. */
  enter?(state: Cursor): void;
}
