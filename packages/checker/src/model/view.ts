/** A model's state for its actions and properties. Each part is read separately, and the reads are recorded. */

import type { Plain } from "@quorate/core";
import { namedGetters } from "../engine/named.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { MembershipRead, SlotRead } from "../engine/reads.ts";
import type { Recorder } from "../engine/recorder.ts";
import type { Tuples } from "../engine/tuples.ts";
import { bagList, GivenValues, perEvaluation } from "../engine/views.ts";
import type { ViewContext } from "../engine/views.ts";
import { copyOf } from "../values/copy.ts";
import type { Layout } from "./layout.ts";
import type { ModelState, Variables } from "./model.ts";
import { SetFields } from "./set-fields.ts";

/** By slot, the values that all functions share. */
export function givenSlots(layout: Layout, recorder: Recorder): readonly GivenValues<unknown>[] {
  return Array.from(
    { length: layout.slots },
    (_, slot) => new GivenValues(recorder, (id) => recorder.give(layout.table(slot).value(id))),
  );
}

/** The state at the cursor, for one function. */
export function modelView(
  layout: Layout,
  tuples: Tuples,
  context: ViewContext,
  given: readonly GivenValues<unknown>[] = givenSlots(layout, context.recorder),
): ModelState<Variables> {
  const { cursor, recorder } = context;
  const state = {};
  const define = (target: object, name: string, get: () => unknown): void => {
    Object.defineProperty(target, name, { enumerable: true, get });
  };
  const slotGetter = (slot: number): (() => unknown) => {
    const read = new SlotRead(cursor, slot);
    const values = given[slot] as GivenValues<unknown>;
    return () => recorder.places.at(slot, values.value(recorder.take(read)));
  };
  for (const place of layout.places) {
    const { name } = place;
    switch (place.kind) {
      case "value":
        define(state, name, slotGetter(place.slot));
        break;
      case "function": {
        const mapping = {};
        for (const [index, key] of place.keys.entries()) define(mapping, key, slotGetter(place.slot + index));
        const guarded = namedGetters(name, mapping);
        define(state, name, () => guarded);
        break;
      }
      case "set": {
        const contains = membershipIn(name, layout, context);
        const onOtherOrder = (): void => recorder.onSetOrder(name);
        define(
          state,
          name,
          perEvaluation(recorder, () => setOf(name, layout, tuples, context, contains, onOtherOrder)),
        );
        break;
      }
    }
  }
  return namedGetters("the state", state);
}

type Contains = (item: Plain) => boolean;

/** A set variable's `has`. */
function membershipIn(variable: string, { elements, slots }: Layout, { cursor, recorder }: ViewContext): Contains {
  const readOf = (item: Plain): MembershipRead => {
    const known = elements.find({ variable, item });
    // A new item is stored, so it is copied: its creator must not change it later, and must not find it frozen.
    const element = known === ABSENT ? elements.intern({ variable, item: copyOf(item, "same") }) : known;
    return new MembershipRead(cursor, slots, element);
  };
  // Many sets contain names, and a map finds them faster than the table does.
  const byName = new Map<string, MembershipRead>();
  return (item) =>
    recorder.take(typeof item === "string" ? byName.getOrInsertComputed(item, readOf) : readOf(item)) === 1;
}

/** A set variable: the elements of the bag with its name. */
function setOf(
  name: string,
  layout: Layout,
  tuples: Tuples,
  context: ViewContext,
  contains: Contains,
  onOtherOrder: () => void,
): readonly Plain[] {
  const { elements } = layout;
  const { recorder } = context;
  const set: readonly Plain[] = bagList(
    context,
    {
      name,
      at: layout.slots,
      tuples,
      belongs: (element) => elements.value(element).variable === name,
      value: (element) => recorder.give(elements.value(element).item),
      encoding: (element) => elements.encoding(element),
    },
    new SetFields(() => set, contains, onOtherOrder),
  );
  return set;
}
