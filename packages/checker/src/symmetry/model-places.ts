/** The effect of exchanged names on a model's states. */

import type { Element, Layout, Place } from "../model/layout.ts";
import type { ActionDescription } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import type { Symmetry } from "./declaration.ts";
import { Permutations } from "./permutations.ts";
import type { Places } from "./places.ts";
import { byContent, hasOtherOrders, inOrder, renamed } from "./renaming.ts";
import type { Orders, Permutation } from "./renaming.ts";

export class ModelPlaces implements Places {
  readonly permutations: Permutations;
  readonly sets: readonly string[];
  readonly slots: number;
  readonly #layout: Layout;
  readonly #orders: Orders;

  /** @throws TypeError if the declaration does not fit the model */
  constructor(layout: Layout, { interchangeable, sets = [] }: Symmetry) {
    this.sets = sets;
    this.#layout = layout;
    this.slots = layout.slots;
    this.#orders = new Map(sets.map((field) => [field, byContent]));
    for (const place of layout.places) {
      if (place.kind === "function") for (const list of interchangeable) assertAllOrNone(place, list);
    }
    this.permutations = new Permutations(interchangeable, () => true);
  }

  table(place: number): Table<unknown> {
    return place === this.slots ? this.#layout.elements : this.#layout.table(place);
  }

  placeAfter(place: number, names: Permutation): number {
    const of = this.#variableAt(place);
    if (of?.kind !== "function") return place;
    const key = of.keys[place - of.slot] ?? "";
    return of.slot + of.keys.indexOf(names.get(key) ?? key);
  }

  renamed(place: number, value: unknown, names: Permutation): unknown {
    if (place !== this.slots) return renamed(value, names);
    const { variable, item } = value as Element;
    return { variable, item: renamed(item, names) };
  }

  inOrder(place: number, value: unknown): unknown {
    if (place !== this.slots) return inOrder(value, this.#variableAt(place)?.name ?? "", this.#orders);
    const { variable, item } = value as Element;
    return { variable, item: inOrder(item, variable, this.#orders) };
  }

  hasOtherOrders(place: number, value: unknown): boolean {
    if (place !== this.slots) return hasOtherOrders(value, this.#variableAt(place)?.name ?? "", this.#orders);
    const { variable, item } = value as Element;
    return hasOtherOrders(item, variable, this.#orders);
  }

  intern(place: number, value: unknown): number {
    return this.table(place).intern(value);
  }

  /** Each state of a model is compared, so it does not matter which transition leads to which successor. */
  subjectOf(): null {
    return null;
  }

  renamedAction({ name, details }: ActionDescription, names: Permutation): ActionDescription {
    return { name, details: renamed(details, names) };
  }

  /** The variable with this slot; undefined for the bag. */
  #variableAt(place: number): Exclude<Place, { kind: "set" }> | undefined {
    for (const of of this.#layout.places) {
      if (of.kind === "value" && of.slot === place) return of;
      if (of.kind === "function" && of.slot <= place && place < of.slot + of.keys.length) return of;
    }
    return undefined;
  }
}

function assertAllOrNone({ name, keys }: Extract<Place, { kind: "function" }>, list: readonly string[]): void {
  const one = list.find((key) => keys.includes(key));
  const other = list.find((key) => !keys.includes(key));
  if (one === undefined || other === undefined) return;
  throw new TypeError(
    `symmetry declares ${one} and ${other} as interchangeable, but ${name} has a value for ${one} only`,
  );
}
