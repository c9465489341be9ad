/**
 * Sleep sets contain the transitions of a state that need not be computed, since they lead to states that are found before this
 * one is expanded. They are deliveries, by place in the bag or by link, and options of nodes. See docs/decisions/0012.
 */

import { Notes, wake } from "../engine/notes.ts";
import { ABSENT } from "../engine/pair-map.ts";
import type { FingerprintedCursor } from "../engine/system.ts";
import { PLACES_A_WORD } from "./bag.ts";
import type { Histories } from "./histories.ts";
import type { Links } from "./links.ts";
import { OPTION_BITS } from "./options.ts";
import type { NodeOptions, Option } from "./options.ts";
import { HI, IS_BROKEN, LO, NEXT, NOTHING_HAPPENS, RECORD, SENDS_FROM, SENDS_TO } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import type { RefinedParts } from "./refined-parts.ts";

/** Half of the word has a bit for each sleeping option; the other half marks those that an observer sees. */
const OPTIONS_MASK = (1 << OPTION_BITS) - 1;

/** A transition that may sleep: the node, the happening, its outcome, and the conditions afterwards. */
type Transition = { node: number; what: number; outcome: number; conditions: number };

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
  readonly #histories: Histories;
  /** The steps that refinements still have to test: these never sleep. */
  refined: RefinedParts | null = null;
  /** Whether an observer sees the last transition. */
  #heard = false;
  /** The transition that leads to the successor. */
  readonly #by: Transition = { node: 0, what: 0, outcome: 0, conditions: 0 };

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
    this.#histories = parts.histories;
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
    this.#by.node = node;
    this.#by.what = what;
    this.#by.outcome = outcome;
    this.#by.conditions = conditions;
    if (this.now.asleep !== 0) this.#followPlaces();
    if (this.now.asleepOptions !== 0) this.#followOptions();
  }

  /** A message leaves the bag: the sleeping places behind it move up by one. */
  takeOut(place: number): void {
    const { after } = this;
    if (place >= PLACES_A_WORD || after.asleep === 0) return;
    const before = (1 << place) - 1;
    after.asleep = (after.asleep & before) | ((after.asleep >>> 1) & ~before);
    after.needsComparison = (after.needsComparison & before) | ((after.needsComparison >>> 1) & ~before);
  }

  /** A message enters the bag: the sleeping places from there on move back by one. */
  putIn(place: number): void {
    const { after } = this;
    if (place >= PLACES_A_WORD || after.asleep === 0) return;
    const before = (1 << place) - 1;
    after.asleep = (after.asleep & before) | ((after.asleep & ~before) << 1);
    after.needsComparison = (after.needsComparison & before) | ((after.needsComparison & ~before) << 1);
  }

  #followPlaces(): void {
    const { words, at } = this.#from;
    const { receivers } = this.#outcomes;
    const { now, after } = this;
    for (let left = now.asleep; left !== 0; left &= left - 1) {
      const bit = left & -left;
      const envelope = this.#messageAt(31 - Math.clz32(bit));
      const receiver = receivers[envelope] as number;
      if (!this.#heard && receiver !== this.#by.node && (now.needsComparison & bit) === 0) {
        after.asleep |= bit;
        continue;
      }
      const outcome = this.#outcomes.receive(receiver, words[at + receiver] as number, envelope);
      const order = this.#order(receiver, envelope, outcome);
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

  #followOptions(): void {
    const { words, at } = this.#from;
    const { now, after } = this;
    const by = this.#by;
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
      const option = this.#options.withBit(bit, node, local, by.conditions);
      if (option === null || (node === by.node && !this.#hasAfter(bit, option))) continue;
      const order = this.#order(node, ~option.happening, this.#outcomes.happen(node, local, option.happening));
      if (order === DIFFERENT) continue;
      after.asleepOptions |= order === HEARD ? bit | (bit << OPTION_BITS) : bit;
    }
  }

  /** Whether the same bit stands for the same option after the transition, since its node may then have others. */
  #hasAfter(bit: number, { happening }: Option): boolean {
    const { node, outcome, conditions } = this.#by;
    const local = this.#outcomes.records[outcome * RECORD + NEXT] as number;
    return this.#options.withBit(bit, node, local, conditions)?.happening === happening;
  }

  /**
   * Whether the transition and a sleeping one lead to the same state in either order, and if so, whether an observer sees the
   * sleeping one when it comes second.
   *
   * @param what the sleeping happening at `node`
   * @param outcome of the sleeping one if it comes first
   */
  #order(node: number, what: number, outcome: number): Order {
    const by = this.#by;
    if (node !== by.node) return this.#orderHeard(outcome, outcome, by.outcome);
    const { records } = this.#outcomes;
    const second = this.#outcomes.recall(node, records[by.outcome * RECORD + NEXT] as number, what);
    // A step that breaks a property must be emitted once. It may have been computed while a partition prevented it.
    if (second <= NOTHING_HAPPENS || records[second * RECORD + IS_BROKEN] === 1) return DIFFERENT;
    const bySecond = this.#outcomes.recall(node, records[outcome * RECORD + NEXT] as number, by.what);
    if (bySecond <= NOTHING_HAPPENS) return DIFFERENT;
    if (this.#links !== null && this.#sendsAny(outcome, second, bySecond)) return DIFFERENT;
    const isSame = this.#isSameSum(LO, outcome, bySecond, second) && this.#isSameSum(HI, outcome, bySecond, second);
    return isSame ? this.#orderHeard(outcome, second, bySecond) : DIFFERENT;
  }

  /** Whether either order sends a message. A link might then carry two messages in different orders. */
  #sendsAny(outcome: number, second: number, bySecond: number): boolean {
    return this.#sends(this.#by.outcome) || this.#sends(outcome) || this.#sends(second) || this.#sends(bySecond);
  }

  #sends(outcome: number): boolean {
    const { records } = this.#outcomes;
    return records[outcome * RECORD + SENDS_FROM] !== records[outcome * RECORD + SENDS_TO];
  }

  /** Whether both orders add the same to one half of the fingerprint. */
  #isSameSum(lane: number, outcome: number, bySecond: number, second: number): boolean {
    const { records } = this.#outcomes;
    const one = (records[this.#by.outcome * RECORD + lane] as number) + (records[second * RECORD + lane] as number);
    const other = (records[outcome * RECORD + lane] as number) + (records[bySecond * RECORD + lane] as number);
    return ((one - other) | 0) === 0;
  }

  /**
   * Whether all histories are the same in either order.
   *
   * @param outcome of the sleeping transition if it comes first, and `second` if it comes second
   * @param bySecond the outcome of the transition if it comes second
   */
  #orderHeard(outcome: number, second: number, bySecond: number): Order {
    const histories = this.#histories;
    const { after } = this;
    const other = histories.recall(this.#from.notes.histories, outcome);
    if (other === ABSENT) return DIFFERENT;
    const last = histories.recall(after.histories, second);
    if (last === ABSENT || last !== histories.recall(other, bySecond)) return DIFFERENT;
    if (last === after.histories) return UNHEARD;
    return this.refined?.hasToTestHistories(after.histories, last) === true ? DIFFERENT : HEARD;
  }
}

/** The result of comparing both orders: different states, as far as is known, or the same one, without or with an observer. */
const DIFFERENT = 0;
const UNHEARD = 1;
const HEARD = 2;
type Order = typeof DIFFERENT | typeof UNHEARD | typeof HEARD;
