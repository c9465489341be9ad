/** All that a delivery does to a state, side by side, so that the flat loop finds it with one look-up. */

import { ABSENT } from "../engine/pair-map.ts";
import type { Histories } from "./histories.ts";
import {
  AFTER,
  BEFORE,
  CAPACITY_BITS,
  CHANGE_HI,
  CHANGE_LO,
  ENVELOPE,
  LOCAL,
  NEXT_LOCAL,
  NO_TRANSITION,
  OUTCOME,
  SENT_FROM,
  SENT_TO,
  WORDS,
} from "./move-words.ts";
import { HI, IS_BROKEN, LO, NEXT, NOTHING_HAPPENS, RECORD, SENDS_FROM, SENDS_TO } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import type { RefinedParts } from "./refined-parts.ts";

/** A cache of moves. Each has one place, and replaces the one that was there. */
export class Moves {
  readonly words: Int32Array = new Int32Array(WORDS << CAPACITY_BITS);
  readonly #outcomes: Outcomes;
  readonly #histories: Histories;
  readonly #refined: RefinedParts | null;

  constructor(outcomes: Outcomes, histories: Histories, refined: RefinedParts | null) {
    this.#outcomes = outcomes;
    this.#histories = histories;
    this.#refined = refined;
  }

  /** The place of a move in `words`, until the next call; NO_TRANSITION; or ABSENT if the step has to be computed or tested. */
  find(envelope: number, local: number, before: number): number {
    const mixed = Math.imul(envelope, 0x9e3779b1) ^ Math.imul(local, 0x85ebca77) ^ Math.imul(before, 0x27d4eb2f);
    const at = Math.imul(mixed >>> (32 - CAPACITY_BITS), WORDS);
    const { words } = this;
    const isThere = words[at + ENVELOPE] === envelope && words[at + LOCAL] === local && words[at + BEFORE] === before;
    return isThere ? at : this.#gather(envelope, local, before, at);
  }

  #gather(envelope: number, local: number, before: number, at: number): number {
    const { records, receivers, envelopes } = this.#outcomes;
    const histories = this.#histories;
    const outcome = this.#outcomes.recall(receivers[envelope] as number, local, envelope);
    if (outcome <= NOTHING_HAPPENS) return outcome === ABSENT ? ABSENT : NO_TRANSITION;
    const record = outcome * RECORD;
    const after = histories.recall(before, outcome);
    if (after === ABSENT || records[record + IS_BROKEN] === 1) return ABSENT;
    if (after !== before && this.#refined?.hasToTestHistories(before, after) === true) return ABSENT;
    const heardLo = (histories.lo[after] as number) - (histories.lo[before] as number);
    const heardHi = (histories.hi[after] as number) - (histories.hi[before] as number);
    const lo = ((records[record + LO] as number) - (envelopes.lo[envelope] as number) + heardLo) | 0;
    const hi = ((records[record + HI] as number) - (envelopes.hi[envelope] as number) + heardHi) | 0;
    // A step back to the same state is only counted.
    if ((lo | hi) === 0) return ABSENT;
    const { words } = this;
    words[at + ENVELOPE] = envelope;
    words[at + LOCAL] = local;
    words[at + BEFORE] = before;
    words[at + OUTCOME] = outcome;
    words[at + NEXT_LOCAL] = records[record + NEXT] as number;
    words[at + AFTER] = after;
    words[at + CHANGE_LO] = lo;
    words[at + CHANGE_HI] = hi;
    words[at + SENT_FROM] = records[record + SENDS_FROM] as number;
    words[at + SENT_TO] = records[record + SENDS_TO] as number;
    return at;
  }
}
