/** Makes `before.votes === after.votes` true if a step leaves a function or a set as it is, as for any other value. */

import type { Cursor } from "../engine/frontier.ts";
import { namedGetters } from "../engine/named.ts";
import { partOf, REMAINDER } from "../engine/reads.ts";
import type { Read } from "../engine/reads.ts";
import type { Recorder } from "../engine/recorder.ts";
import { perEvaluation } from "../engine/views.ts";
import type { Layout, Place } from "./layout.ts";
import type { ModelState, Variables } from "./model.ts";

type View = ModelState<Variables>;
type Step = { readonly from: Cursor; readonly to: Cursor };
type FunctionOrSet = Exclude<Place, { readonly kind: "value" }>;

/** `after`, with those functions and sets of `before` that the step has not changed. */
export function withUnchanged(layout: Layout, recorder: Recorder, step: Step, before: View, after: View): View {
  const getterOf = (place: Place): (() => unknown) => {
    if (place.kind === "value") return () => after[place.name];
    const read = new UnchangedRead(layout, place, step);
    return perEvaluation(recorder, () => (recorder.take(read) === 1 ? before : after)[place.name]);
  };
  const fields = layout.places.map((place) => [place.name, { enumerable: true, get: getterOf(place) }] as const);
  return namedGetters("the state", Object.defineProperties({}, Object.fromEntries(fields)));
}

/** The key is 1 if a variable is the same in both states. */
class UnchangedRead implements Read {
  readonly part: number;
  readonly slot = null;
  number = 0;
  readonly #layout: Layout;
  readonly #place: FunctionOrSet;
  readonly #step: Step;

  constructor(layout: Layout, place: FunctionOrSet, step: Step) {
    this.part = place.kind === "set" ? REMAINDER : place.keys.reduce((all, _, at) => all | partOf(place.slot + at), 0);
    this.#layout = layout;
    this.#place = place;
    this.#step = step;
  }

  key(): number {
    const place = this.#place;
    const isSame = place.kind === "set" ? this.#hasSameElements() : this.#hasSameSlots(place.slot, place.keys.length);
    return isSame ? 1 : 0;
  }

  ask(): number {
    return this.key();
  }

  share(): void {}

  asksAs(other: Read): boolean {
    return other === this;
  }

  #hasSameSlots(first: number, count: number): boolean {
    const { from, to } = this.#step;
    for (let slot = first; slot < first + count; slot++) {
      if (from.words[from.at + slot] !== to.words[to.at + slot]) return false;
    }
    return true;
  }

  /** Each bag has the elements of all sets, in ascending order. */
  #hasSameElements(): boolean {
    const { from, to } = this.#step;
    const { slots, elements } = this.#layout;
    for (let left = slots, right = slots; left < from.length || right < to.length;) {
      const one = left < from.length ? (from.words[from.at + left] as number) : Infinity;
      const other = right < to.length ? (to.words[to.at + right] as number) : Infinity;
      if (one !== other && elements.value(Math.min(one, other)).variable === this.#place.name) return false;
      if (one <= other) left++;
      if (other <= one) right++;
    }
    return true;
  }
}
