/**
 * The twins of a node's steps. A step is computed once, and two different ones may lead to the same state where they are first met: a
 * message that is sent again may still be in flight. So steps are compared with their twins too, not only states.
 */

import type { Effect, Signature } from "@quorate/core";
import { networkOf } from "../cluster/cluster.ts";
import { IS_BROKEN, NEXT, NOTHING_HAPPENS, RECORD, SENDS_FROM, SENDS_TO } from "../cluster/outcomes.ts";
import type { Outcomes } from "../cluster/outcomes.ts";
import type { ClusterSystem } from "../cluster/system.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { RowMap } from "../engine/row-map.ts";
import { encode } from "../values/encode.ts";
import { AsymmetryError } from "./asymmetry-error.ts";
import { namesText } from "./asymmetry.ts";
import { renamedHappening } from "./cluster-records.ts";
import type { Images } from "./images.ts";
import { renamed } from "./renaming.ts";
import type { Permutation } from "./renaming.ts";

/** Something that happens to a node in a local state. `what` is a message or another happening, as in `Outcomes.recall`. */
export type NodeStep = { readonly node: number; readonly local: number; readonly what: number };

export class TwinSteps {
  readonly #system: ClusterSystem;
  readonly #outcomes: Outcomes;
  readonly #images: Images;
  readonly #isFifo: boolean;
  /** The first outcome that has not been looked at. */
  #next: number = NOTHING_HAPPENS + 1;
  /** The earlier ones, by the forms of their local states and of what has happened. */
  readonly #known = new RowMap();
  /** By happening and permutation: the number of its form. */
  readonly #happenings: (readonly number[])[] = [];
  readonly #happeningForms = new Map<string, number>();

  constructor(system: ClusterSystem, images: Images) {
    this.#system = system;
    this.#outcomes = system.outcomes;
    this.#images = images;
    this.#isFifo = networkOf(system.options).order === "fifo";
  }

  /** The number of permutations. */
  get count(): number {
    return this.#images.count;
  }

  /** The delivery of a message after a permutation. Its sets may have another order than the spec would give them. */
  twinOf({ node, local, what }: NodeStep, permutation: number): NodeStep {
    const images = this.#images;
    const twin = images.places.placeAfter(node, this.#names(permutation));
    return {
      node: twin,
      local: images.valueOf(twin, this.#formAfter(node, local, permutation)),
      what: images.valueOf(images.places.slots, this.messageAfter(what, permutation)),
    };
  }

  /** The form of a message after a permutation. */
  messageAfter(message: number, permutation: number): number {
    return this.#formAfter(this.#images.places.slots, message, permutation);
  }

  /**
   * Compares the outcomes that were computed since the last call with those of their twins that are known. The others follow when
   * the twins of states are expanded: only there do inputs have their sets in the spec's order.
   *
   * @throws AsymmetryError
   */
  check(): void {
    const outcomes = this.#outcomes;
    for (; this.#next < outcomes.events.length; this.#next++) {
      const outcome = this.#next;
      const row = outcomes.before[outcome] as number;
      const node = row % outcomes.nodes;
      const step = { node, local: (row - node) / outcomes.nodes, what: outcomes.causes[outcome] as number };
      this.#noteRestart(step, outcome);
      const own = this.#placeOf(step, 0);
      if (this.#known.get(own.row, own.column) === ABSENT) this.#known.add(own.row, own.column, outcome);
      for (let permutation = 1; permutation < this.count; permutation++) {
        const place = this.#placeOf(step, permutation);
        const twin = this.#known.get(place.row, place.column);
        if (twin === ABSENT) {
          if (this.#isIgnoredInTwin(step, permutation)) throw this.#difference(outcome, NOTHING_HAPPENS, permutation);
          continue;
        }
        this.#compare(outcome, twin, permutation);
        // That one was compared with all earlier ones.
        if (twin !== outcome) break;
      }
    }
  }

  /** An ignored message has no outcome of its own. States may not show the difference: in a partition, or with `network.consumes`. */
  #isIgnoredInTwin(step: NodeStep, permutation: number): boolean {
    if (step.what < 0) return false;
    const { node, local, what } = this.twinOf(step, permutation);
    return this.#outcomes.recall(node, local, what) === NOTHING_HAPPENS;
  }

  /** A node that restarts at once is never down in an expanded state, so only its outcome shows the order of its sets afterwards. */
  #noteRestart({ node, local }: NodeStep, outcome: number): void {
    if (this.#outcomes.events[outcome]?.type !== "start" || !this.#images.isFound(node, local)) return;
    this.#images.form(node, this.#outcomes.records[outcome * RECORD + NEXT] as number);
  }

  /** Where a step is in `#known` after a permutation. */
  #placeOf({ node, local, what }: NodeStep, permutation: number): { readonly row: number; readonly column: number } {
    const twin = this.#images.places.placeAfter(node, this.#names(permutation));
    const column =
      what >= 0 ? 2 * this.messageAfter(what, permutation) : 2 * this.#happeningAfter(~what, permutation) + 1;
    return { row: this.#outcomes.rowOf(twin, this.#formAfter(node, local, permutation)), column };
  }

  #happeningAfter(happening: number, permutation: number): number {
    const { places } = this.#images;
    const forms = (this.#happenings[happening] ??= places.permutations.all.map((names) => {
      const after = renamedHappening(this.#outcomes.happenings.value(happening), names);
      const form = encode(places.inOrder(places.slots, after));
      if (!this.#happeningForms.has(form)) this.#happeningForms.set(form, this.#happeningForms.size);
      return this.#happeningForms.get(form) as number;
    }));
    return forms[permutation] as number;
  }

  #compare(outcome: number, twin: number, permutation: number): void {
    if (this.#keyOf(outcome, permutation) === this.#keyOf(twin, 0)) return;
    throw this.#difference(outcome, twin, permutation);
  }

  #difference(outcome: number, twin: number, permutation: number): AsymmetryError {
    const [own, other] = [outcome, twin].map((of) =>
      of === NOTHING_HAPPENS ? "the message is ignored" : encode(this.#outcomes.events[of] ?? null),
    );
    return new AsymmetryError(
      `symmetry declares names as interchangeable, but they are not (${namesText(this.#names(permutation))}). A node's next state, ` +
        `its messages that can arrive, or its timers differ.\nOne step:\n  ${own}\nWith exchanged names:\n  ${other}`,
    );
  }

  /** All that the search uses of an outcome, after a permutation. Observers are compared in states. */
  #keyOf(outcome: number, permutation: number): string {
    const { records, sends, receivers, before, nodes } = this.#outcomes;
    const node = (before[outcome] as number) % nodes;
    const at = outcome * RECORD;
    const names = this.#names(permutation);
    const sent = sends.slice(records[at + SENDS_FROM], records[at + SENDS_TO]).map((message) => {
      const form = this.messageAfter(message, permutation);
      // Only the order on one link matters, and only if the link keeps it.
      return { form, rank: this.#isFifo ? this.#images.places.placeAfter(receivers[message] as number, names) : form };
    });
    const forms = sent.sort((a, b) => a.rank - b.rank).map(({ form }) => form);
    const next = this.#formAfter(node, records[at + NEXT] as number, permutation);
    return `${next} ${records[at + IS_BROKEN]} ${forms.join()} ${this.#timersSet(outcome, names)}`;
  }

  /** A timer that is set while it runs begins again, which only shows if time passes. */
  #timersSet(outcome: number, names: Permutation): string {
    const event = this.#outcomes.events[outcome] ?? null;
    if (this.#system.options.synchrony === undefined || event === null || event.type === "crash") return "";
    const effects: readonly Effect<Signature>[] = event.effects;
    const timers = effects.flatMap((effect) => (effect.type === "setTimer" ? [renamed(effect.timer, names)] : []));
    return encode([...new Set(timers)].sort());
  }

  #formAfter(place: number, value: number, permutation: number): number {
    const images = this.#images;
    const { isOfImage } = images;
    // The search may never find the value.
    images.isOfImage = true;
    const form = images.form(place, value);
    images.isOfImage = isOfImage;
    return images.at(place).images[form * images.count + permutation] as number;
  }

  #names(permutation: number): Permutation {
    return this.#images.places.permutations.all[permutation] as Permutation;
  }
}
