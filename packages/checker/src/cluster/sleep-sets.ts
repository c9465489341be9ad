/**
 * Sleep sets contain the transitions of a state that need not be computed, since they lead to states that are found before this
 * one is expanded. They are deliveries, by place in the bag or by link, and options of nodes. See docs/decisions/0012.
 */

import { Notes, wake } from "../engine/notes.ts";
import type { FingerprintedCursor } from "../engine/system.ts";
import { lowestPlace, withoutPlace, withPlace } from "./bag.ts";
import type { Histories } from "./histories.ts";
import type { Links } from "./links.ts";
import { OPTION_BITS } from "./options.ts";
import type { NodeOptions, Option } from "./options.ts";
import { NEXT, RECORD } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import type { RefinedParts } from "./refined-parts.ts";
import { DIFFERENT, HEARD, Swaps } from "./swaps.ts";

/** Half of the word has a bit for each sleeping option; the other half marks those that an observer sees. */
const OPTIONS_MASK = (1 << OPTION_BITS) - 1;

export class SleepSets {
  /** The sleep set of the state at `from`, which grows during expansion, and the notes for the successor being written. */
  readonly now: Notes = new Notes();
  readonly after: Notes = new Notes();
  readonly #from: FingerprintedCursor;
  /** The place at which the bag or the links begin. */
  readonly #placesAt: number;
  readonly #links: Links | null;
  readonly #outcomes: Outcomes;
  readonly #options: NodeOptions;
  readonly #swaps: Swaps;
  /** Whether an observer sees the last transition. */
  #heard = false;

  constructor(parts: {
    readonly from: FingerprintedCursor;
    readonly placesAt: number;
    readonly links: Links | null;
    readonly outcomes: Outcomes;
    readonly options: NodeOptions;
    readonly histories: Histories;
  }) {
    this.#from = parts.from;
    this.#placesAt = parts.placesAt;
    this.#links = parts.links;
    this.#outcomes = parts.outcomes;
    this.#options = parts.options;
    this.#swaps = new Swaps(parts.outcomes, parts.histories, parts.links !== null);
  }

  /** See `Swaps.refined`. */
  get refined(): RefinedParts | null {
    return this.#swaps.refined;
  }

  set refined(parts: RefinedParts | null) {
    this.#swaps.refined = parts;
  }

  /** Starts with the next state at `from` and its sleep set. */
  begin({ asleep, needsComparison, asleepOptions }: Notes): void {
    this.now.asleep = asleep;
    this.now.needsComparison = needsComparison;
    this.now.asleepOptions = asleepOptions;
  }

  /** Starts with the next transition: whether an observer sees it, and the histories after it. */
  transition(heard: boolean, histories: number): void {
    this.#heard = heard;
    this.after.histories = histories;
  }

  /** The last transition delivered the message at a place, and led to a state that has been found: it sleeps. */
  putPlaceToSleep(place: number): void {
    this.now.asleep |= 1 << place;
    if (this.#heard) this.now.needsComparison |= 1 << place;
  }

  /** The last transition was the option with this bit, and led to a state that has been found: it sleeps. */
  putOptionToSleep(bit: number): void {
    this.now.asleepOptions |= this.#heard ? bit | (bit << OPTION_BITS) : bit;
  }

  /** Nothing sleeps after a duplicate, or after a transition that is not a node's. */
  wakeAll(): void {
    wake(this.after);
  }

  /**
   * Finds the sleeping transitions that still sleep after this transition: those that lead to the same state before it as after
   * it, as far as outcomes are cached. Either the transition is another node's, or the order does not matter to the node.
   * Places are still those of `from`.
   *
   * @param what the happening at the node, as for `Outcomes.recall`
   * @param conditions after the transition
   */
  follow(node: number, what: number, outcome: number, conditions: number): void {
    this.wakeAll();
    if ((this.now.asleep | this.now.asleepOptions) === 0) return;
    this.#swaps.begin(node, what, outcome, this.#from.notes.histories, this.after.histories);
    if (this.now.asleep !== 0) this.#followPlaces();
    if (this.now.asleepOptions !== 0) this.#followOptions(conditions);
  }

  /** A message leaves the bag. */
  takeOut(place: number): void {
    const { after } = this;
    if (after.asleep === 0) return;
    after.asleep = withoutPlace(after.asleep, place);
    after.needsComparison = withoutPlace(after.needsComparison, place);
  }

  /** A message enters the bag. */
  putIn(place: number): void {
    const { after } = this;
    if (after.asleep === 0) return;
    after.asleep = withPlace(after.asleep, place);
    after.needsComparison = withPlace(after.needsComparison, place);
  }

  #followPlaces(): void {
    const { words, at } = this.#from;
    const { receivers } = this.#outcomes;
    const { now, after } = this;
    for (let left = now.asleep; left !== 0; left &= left - 1) {
      const bit = left & -left;
      const envelope = this.#messageAt(lowestPlace(left));
      const receiver = receivers[envelope] as number;
      if (!this.#heard && receiver !== this.#swaps.node && (now.needsComparison & bit) === 0) {
        after.asleep |= bit;
        continue;
      }
      const outcome = this.#outcomes.receive(receiver, words[at + receiver] as number, envelope);
      const order = this.#swaps.order(receiver, envelope, outcome);
      if (order === DIFFERENT) continue;
      after.asleep |= bit;
      if (order === HEARD) after.needsComparison |= bit;
    }
  }

  /** The message at a place of the bag, or at the head of a link. */
  #messageAt(place: number): number {
    const { words, at } = this.#from;
    const word = words[at + this.#placesAt + place] as number;
    return this.#links === null ? word : this.#links.head(place, word);
  }

  /** @param conditions after the transition */
  #followOptions(conditions: number): void {
    const { words, at } = this.#from;
    const { now, after } = this;
    const by = this.#swaps;
    const options = now.asleepOptions & OPTIONS_MASK;
    // Another node's transition does not affect options that no observer sees. If the budget no longer allows one, its bit is
    // never read.
    const needsComparison = now.asleepOptions >>> OPTION_BITS;
    const untouched = this.#heard ? 0 : options & ~needsComparison & ~this.#options.bitsOf(by.node);
    after.asleepOptions = untouched;
    for (let left = options & ~untouched; left !== 0; left &= left - 1) {
      const bit = left & -left;
      const node = this.#options.nodeOf(bit);
      const local = words[at + node] as number;
      // Only options that the budget still allows after the transition: otherwise the two can't be swapped.
      const option = this.#options.withBit(bit, node, local, conditions);
      if (option === null || (node === by.node && !this.#hasAfter(bit, option, conditions))) continue;
      const order = this.#swaps.order(node, ~option.happening, this.#outcomes.happen(node, local, option.happening));
      if (order === DIFFERENT) continue;
      after.asleepOptions |= order === HEARD ? bit | (bit << OPTION_BITS) : bit;
    }
  }

  /** Whether the same bit stands for the same option after the transition, since its node may then have others. */
  #hasAfter(bit: number, { happening }: Option, conditions: number): boolean {
    const { node, outcome } = this.#swaps;
    const local = this.#outcomes.records[outcome * RECORD + NEXT] as number;
    return this.#options.withBit(bit, node, local, conditions)?.happening === happening;
  }
}
