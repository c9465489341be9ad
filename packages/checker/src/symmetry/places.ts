import type { Cursor } from "../engine/frontier.ts";
import type { ActionDescription } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import type { Permutations } from "./permutations.ts";
import type { Permutation } from "./renaming.ts";

/** A value of a place, by its id. */
export type PlacedValue = { readonly place: number; readonly value: number };

/**
 * The effect of exchanged names on the states of a cluster or a model. A place is a slot of the state, by its number, or the bag,
 * whose number is that of the slots.
 */
export interface Places {
  readonly permutations: Permutations;
  /** The names of lists that are declared as sets. */
  readonly sets: readonly string[];
  /** The number of slots, and the number of the bag. */
  readonly slots: number;
  /** The values that can be in a place. */
  table(place: number): Table<unknown>;
  /** The place that has the content of `place` afterwards: a node's state moves to the node that gets its name. */
  placeAfter(place: number, names: Permutation): number;
  /** A value of `place` with other names. */
  renamed(place: number, value: unknown, names: Permutation): unknown;
  /**
   * A value of `place` with all sets in an order that depends on their items only.
   *
   * @param isDeclared whether this applies only to the lists that the declaration names. Otherwise it also applies to effects that
   * wait for the disk: protocols send to all nodes in the order of names
   */
  inOrder(place: number, value: unknown, isDeclared?: boolean): unknown;
  /** Whether a value of `place` might also have its sets in another order. */
  hasOtherOrders(place: number, value: unknown): boolean;
  /** The id of a value in the table of `place`. */
  intern(place: number, value: unknown): number;
  /** The message or the node's local state that a transition from `state` is about, if any. */
  subjectOf(state: Cursor, action: number, detail: number): PlacedValue | null;
  /** An action with other names. */
  renamedAction(action: ActionDescription, names: Permutation): ActionDescription;
}
