/** The positions of a model's variables in a state's words. */

import type { Plain } from "@quorate/core";
import { bagPart, slotPart } from "../engine/parts.ts";
import type { Part } from "../engine/parts.ts";
import type { SystemMemory } from "../engine/system.ts";
import { Table } from "../engine/table.ts";
import type { Hasher } from "../values/hash.ts";
import type { Model } from "./model.ts";

/** One variable's position: one slot, one slot for each key, or elements of the bag. */
export type Place =
  | { readonly kind: "value"; readonly name: string; readonly slot: number }
  | { readonly kind: "function"; readonly name: string; readonly slot: number; readonly keys: readonly string[] }
  | { readonly kind: "set"; readonly name: string };

/** An item of a set variable. */
export type Element = { readonly variable: string; readonly item: Plain };

export class Layout {
  readonly places: readonly Place[];
  readonly slots: number;
  readonly elements: Table<Element>;
  readonly #tables: readonly Table<unknown>[];

  constructor(variables: Model["variables"], hasher: Hasher) {
    this.elements = new Table("element", hasher);
    const places: Place[] = [];
    const tables: Table<unknown>[] = [];
    for (const [name, variable] of Object.entries(variables)) {
      const slot = tables.length;
      switch (variable.kind) {
        case "value":
          places.push({ kind: "value", name, slot });
          tables.push(new Table(JSON.stringify(["variable", name]), hasher));
          break;
        case "function":
          places.push({ kind: "function", name, slot, keys: variable.keys });
          for (const key of variable.keys) tables.push(new Table(JSON.stringify(["variable", name, key]), hasher));
          break;
        case "set":
          places.push({ kind: "set", name });
      }
    }
    this.places = places;
    this.slots = tables.length;
    this.#tables = tables;
  }

  /** The variables and the keys of functions, each with its values. All sets are one part. */
  get parts(): readonly Part[] {
    const sets = this.places.flatMap(({ kind, name }) => (kind === "set" ? [name] : []));
    const inSlot = (name: string, slot: number): Part => slotPart(name, this.table(slot), slot);
    return [
      ...this.places.flatMap((place): readonly Part[] => {
        if (place.kind === "set") return [];
        if (place.kind === "value") return [inSlot(place.name, place.slot)];
        return place.keys.map((key, index) => inSlot(`${place.name}.${key}`, place.slot + index));
      }),
      ...(sets.length > 0 ? [bagPart(sets.join(", "), this.elements, this.slots)] : []),
    ];
  }

  get memory(): SystemMemory {
    const tables = [...this.#tables, this.elements as Table<unknown>];
    return {
      save: () => tables.map(({ values }) => values),
      load: (saved) => {
        for (const [index, values] of (saved as readonly (readonly unknown[])[]).entries()) tables[index]?.load(values);
      },
    };
  }

  table(slot: number): Table<unknown> {
    return this.#tables[slot] as Table<unknown>;
  }

  place(name: string): Place {
    const place = this.places.find((candidate) => candidate.name === name);
    if (place === undefined) {
      const names = this.places.map((candidate) => candidate.name).join(", ");
      throw new RangeError(`there is no variable ${name}; the variables are ${names}`);
    }
    return place;
  }

  /** A function variable's slot for a key. */
  slotOf(place: Extract<Place, { kind: "function" }>, key: string): number {
    const index = place.keys.indexOf(key);
    if (index >= 0) return place.slot + index;
    if (place.keys.map(String).includes(key)) {
      throw new TypeError(`the keys of ${place.name} have to be texts: write "${key}" in place of ${key}`);
    }
    throw new RangeError(`${place.name} has no key ${key}; its keys are ${place.keys.join(", ")}`);
  }
}
