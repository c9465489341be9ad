/**
 * The twins of a node's steps. A step is computed once, and two different ones may lead to the same state where they are first met: a
 * message that is sent again may still be in flight. So steps are compared with their twins too, not only states.
 */

import type { Effect, Signature } from "@quorate/core";
import { networkOf } from "../cluster/cluster.ts";
import { IS_BROKEN, NEXT, NOTHING_HAPPENS, RECORD, SENDS_FROM, SENDS_TO } from "../cluster/outcomes.ts";
import type { Outcomes } from "../cluster/outcomes.ts";
import type { ClusterSystem } from "../cluster/system.ts";
import { encode } from "../values/encode.ts";
import { AsymmetryError } from "./asymmetry-error.ts";
import { namesText } from "./asymmetry.ts";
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
  /** The first outcome that has not been looked at, and later ones that were compared as twins of others. */
  #next: number = NOTHING_HAPPENS + 1;
  readonly #compared = new Set<number>();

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

  /** The step after a permutation. */
  twinOf({ node, local, what }: NodeStep, permutation: number): NodeStep {
    const { happenings } = this.#outcomes;
    const names = this.#names(permutation);
    const twin = this.#images.places.placeAfter(node, names);
    return {
      node: twin,
      local: this.#images.valueOf(twin, this.#formAfter(node, local, permutation)),
      what:
        what >= 0
          ? this.#images.valueOf(this.#images.places.slots, this.messageAfter(what, permutation))
          : ~happenings.intern(renamed(happenings.value(~what), names)),
    };
  }

  /** The form of a message after a permutation. */
  messageAfter(message: number, permutation: number): number {
    return this.#formAfter(this.#images.places.slots, message, permutation);
  }

  /** Compares the outcomes that were computed since the last call. @throws AsymmetryError */
  check(): void {
    const outcomes = this.#outcomes;
    for (; this.#next < outcomes.events.length; this.#next++) {
      const outcome = this.#next;
      if (this.#compared.delete(outcome)) continue;
      const row = outcomes.before[outcome] as number;
      const node = row % outcomes.nodes;
      const step = { node, local: (row - node) / outcomes.nodes, what: outcomes.causes[outcome] as number };
      for (let permutation = 1; permutation < this.count; permutation++) this.#compare(step, outcome, permutation);
    }
  }

  #compare(step: NodeStep, outcome: number, permutation: number): void {
    const { node, local, what } = this.twinOf(step, permutation);
    const twin = what >= 0 ? this.#outcomes.receive(node, local, what) : this.#outcomes.happen(node, local, ~what);
    if (twin > outcome) this.#compared.add(twin);
    const isSame =
      twin > NOTHING_HAPPENS && this.#keyOf(node, twin, 0) === this.#keyOf(step.node, outcome, permutation);
    if (isSame) return;
    const [own, other] = [outcome, twin].map((of) => this.#outcomes.events[of] ?? null);
    throw new AsymmetryError(
      `symmetry declares names as interchangeable, but they are not (${namesText(this.#names(permutation))}). A node's next state, ` +
        `its messages that can arrive, or its timers differ.\nOne step:\n  ${encode(own)}\nWith exchanged names:\n  ` +
        (other === null ? "nothing happens" : encode(other)),
    );
  }

  /** All that the search uses of an outcome, after a permutation. Observers are compared in states. */
  #keyOf(node: number, outcome: number, permutation: number): string {
    const { records, sends, receivers } = this.#outcomes;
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
