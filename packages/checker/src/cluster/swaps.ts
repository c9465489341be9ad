/** Finds out whether two transitions of a state can be swapped, as far as their outcomes are remembered. See docs/decisions/0012. */

import { ABSENT } from "../engine/pair-map.ts";
import type { Histories } from "./histories.ts";
import { HI, IS_BROKEN, LO, NEXT, NOTHING_HAPPENS, RECORD, SENDS_FROM, SENDS_TO } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import type { RefinedParts } from "./refined-parts.ts";

/** The result of comparing both orders: different states, as far as is known, or the same one, without or with an observer. */
export const DIFFERENT = 0;
const UNHEARD = 1;
export const HEARD = 2;
type Order = typeof DIFFERENT | typeof UNHEARD | typeof HEARD;

export class Swaps {
  /** The transition that leads to the successor, see `begin`. */
  node = 0;
  what = 0;
  outcome = 0;
  before = 0;
  after = 0;
  /** The steps that refinements still have to test: these never sleep. */
  refined: RefinedParts | null = null;
  readonly #outcomes: Outcomes;
  readonly #histories: Histories;
  readonly #hasLinks: boolean;

  constructor(outcomes: Outcomes, histories: Histories, hasLinks: boolean) {
    this.#outcomes = outcomes;
    this.#histories = histories;
    this.#hasLinks = hasLinks;
  }

  /**
   * Names the transition that leads to the successor.
   *
   * @param what the happening at the node, as for `Outcomes.recall`
   * @param before the histories before it, and `after` those after it
   */
  begin(node: number, what: number, outcome: number, before: number, after: number): void {
    this.node = node;
    this.what = what;
    this.outcome = outcome;
    this.before = before;
    this.after = after;
  }

  /**
   * Whether the transition and a sleeping one lead to the same state in either order, and if so, whether an observer sees the
   * sleeping one when it comes second.
   *
   * @param what the sleeping happening at `node`
   * @param outcome of the sleeping one if it comes first
   */
  order(node: number, what: number, outcome: number): Order {
    if (node !== this.node) return this.#orderHeard(outcome, outcome, this.outcome);
    const { records } = this.#outcomes;
    const second = this.#outcomes.recall(node, records[this.outcome * RECORD + NEXT] as number, what);
    // A step that breaks a property must be emitted once. It may have been computed while a partition prevented it.
    if (second <= NOTHING_HAPPENS || records[second * RECORD + IS_BROKEN] === 1) return DIFFERENT;
    const bySecond = this.#outcomes.recall(node, records[outcome * RECORD + NEXT] as number, this.what);
    if (bySecond <= NOTHING_HAPPENS) return DIFFERENT;
    if (this.#hasLinks && this.#sendsAny(outcome, second, bySecond)) return DIFFERENT;
    const isSame = this.#isSameSum(LO, outcome, bySecond, second) && this.#isSameSum(HI, outcome, bySecond, second);
    return isSame ? this.#orderHeard(outcome, second, bySecond) : DIFFERENT;
  }

  /** Whether either order sends a message. A link might then carry two messages in different orders. */
  #sendsAny(outcome: number, second: number, bySecond: number): boolean {
    return this.#sends(this.outcome) || this.#sends(outcome) || this.#sends(second) || this.#sends(bySecond);
  }

  #sends(outcome: number): boolean {
    const { records } = this.#outcomes;
    return records[outcome * RECORD + SENDS_FROM] !== records[outcome * RECORD + SENDS_TO];
  }

  /** Whether both orders add the same to one half of the fingerprint. */
  #isSameSum(lane: number, outcome: number, bySecond: number, second: number): boolean {
    const { records } = this.#outcomes;
    const one = (records[this.outcome * RECORD + lane] as number) + (records[second * RECORD + lane] as number);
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
    const other = histories.recall(this.before, outcome);
    if (other === ABSENT) return DIFFERENT;
    const last = histories.recall(this.after, second);
    if (last === ABSENT || last !== histories.recall(other, bySecond)) return DIFFERENT;
    if (last === this.after) return UNHEARD;
    return this.refined?.hasToTestHistories(this.after, last) === true ? DIFFERENT : HEARD;
  }
}
