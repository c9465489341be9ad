/**
 * The flat loop of a cluster whose messages have no order. Deep in a search the budgets are used up, so that nothing but deliveries
 * can happen, and nearly all of these are remembered. All other states are left to `ClusterSystem.successors`. Both have to find the
 * same states in the same order, with the same sleeping deliveries: `delivery-loop.test.ts` compares them.
 */

import { copyWords } from "../engine/copy-words.ts";
import {
  ASLEEP_WORD,
  COMPARISON_WORD,
  END_OF_CHUNK,
  HEADER_WORDS,
  HI_WORD,
  HISTORIES_WORD,
  lengthOf,
  LO_WORD,
  OPTIONS_WORD,
} from "../engine/header.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { ALL_PARTS, partOf } from "../engine/reads.ts";
import type { FlatLoop, Stretch } from "../engine/stretch.ts";
import type { ClusterActions } from "./actions.ts";
import { dueAmong, lowestPlace, PLACES_A_WORD, putInOrder, withoutPlace, withPlace } from "./bag.ts";
import type { Histories } from "./histories.ts";
import { AFTER, CHANGE_HI, CHANGE_LO, NEXT_LOCAL, NO_TRANSITION, OUTCOME, SENT_FROM, SENT_TO } from "./move-words.ts";
import { Moves } from "./moves.ts";
import type { OtherSteps } from "./other-steps.ts";
import type { Outcomes } from "./outcomes.ts";
import type { RefinedParts } from "./refined-parts.ts";
import type { ClusterLayout } from "./successors.ts";
import { DIFFERENT, HEARD, Swaps } from "./swaps.ts";

/** The tables of a cluster, and the places of their ids in a state. */
interface Tables extends ClusterLayout {
  readonly outcomes: Outcomes;
  readonly histories: Histories;
}

export class DeliveryLoop implements FlatLoop {
  readonly #cluster: Tables;
  readonly #actions: ClusterActions;
  readonly #otherSteps: OtherSteps;
  readonly #refined: RefinedParts | null;
  readonly #moves: Moves;
  readonly #swaps: Swaps;

  constructor(cluster: Tables, actions: ClusterActions, otherSteps: OtherSteps, refined: RefinedParts | null) {
    this.#cluster = cluster;
    this.#actions = actions;
    this.#otherSteps = otherSteps;
    this.#refined = refined;
    this.#moves = new Moves(cluster.outcomes, cluster.histories, refined);
    this.#swaps = new Swaps(cluster.outcomes, cluster.histories, false);
    this.#swaps.refined = refined;
  }

  // In one piece, so that all it needs is in local variables. As several methods, it was slower.
  expand(stretch: Stretch): void {
    const refined = this.#refined;
    refined?.catchUp();
    if (!this.#otherSteps.areKnown || refined?.readsOnlyHistories === false) return;
    const cluster = this.#cluster;
    const swaps = this.#swaps;
    const moves = this.#moves.words;
    const { outcomes, histories } = cluster;
    const mayDoMore = this.#otherSteps.mayExist;
    const { receivers, ascendingSends: sends } = outcomes;
    const { frontier, candidates, judge, log, taken, end, hasTakenBack } = stretch;
    const { reading: words, words: next } = frontier;
    // With `| 0`, V8 checks once that these are integers, and no sum for an overflow.
    const slots = cluster.slots | 0;
    let header = frontier.readAt | 0;
    let to = frontier.at | 0;
    let state = stretch.next | 0;
    const collected = candidates.size;
    while (state < end && !candidates.isFull && header < words.length && words[header] !== END_OF_CHUNK) {
      const length = words[header] as number;
      const at = (header + HEADER_WORDS) | 0;
      if (length < 0 || (hasTakenBack && log.isTakenBack(state))) {
        // States that were taken out have no number.
        if (length >= 0) state++;
        header = (at + lengthOf(length)) | 0;
        continue;
      }
      const before = words[header + HISTORIES_WORD] as number;
      if (length - slots > PLACES_A_WORD || before === 0 || refined?.hasRead(before) === false) break;
      if (mayDoMore && this.#otherSteps.areIn(words, at)) break;

      const bag = (at + slots) | 0;
      let due = dueAmong(words, at, bag, (length - slots) | 0, outcomes);
      let asleep = words[header + ASLEEP_WORD] as number;
      let compared = words[header + COMPARISON_WORD] as number;
      /** The places whose deliveries are counted, and their number. */
      let counted = 0;
      let ordinal = 0;
      const toBefore = to;
      const collectedBefore = candidates.size;
      // If this loop ends while places are still due, the state is refused.
      for (; due !== 0; due &= due - 1) {
        const place = lowestPlace(due);
        const bit = 1 << place;
        const gap = (bag + place) | 0;
        const envelope = words[gap] as number;
        // Equal messages have the same successor.
        if (place > 0 && envelope === words[(gap - 1) | 0]) continue;
        const action = this.#actions.knownDelivery(envelope);
        const node = receivers[envelope] as number;
        if ((asleep & bit) === 0) {
          const move = this.#moves.find(envelope, words[(at + node) | 0] as number, before);
          if (move === NO_TRANSITION) continue;
          if (move === ABSENT) break;
          const sentTo = moves[move + SENT_TO] as number;
          let sent = moves[move + SENT_FROM] as number;
          if (to + length + sentTo - sent > next.length) break;

          // The slots, and the messages before this one.
          copyWords(words, at, gap, next, to);
          next[(to + node) | 0] = moves[move + NEXT_LOCAL] as number;
          const after = moves[move + AFTER] as number;
          const isHeard = after !== before;
          if (isHeard) histories.write(after, next, to + cluster.historyAt);
          if (!judge.hasCleared(isHeard ? ALL_PARTS : partOf(node), next, to, words, at)) break;

          // As in `SleepSets.follow`.
          let asleepAfter = 0;
          let comparedAfter = 0;
          let left = asleep;
          for (; left !== 0; left &= left - 1) {
            const other = left & -left;
            const sleeper = words[(bag + lowestPlace(left)) | 0] as number;
            const receiver = receivers[sleeper] as number;
            if (isHeard || receiver === node || (compared & other) !== 0) {
              const outcome = outcomes.recall(receiver, words[(at + receiver) | 0] as number, sleeper);
              if (outcome === ABSENT) break;
              swaps.begin(node, envelope, moves[move + OUTCOME] as number, before, after);
              const order = swaps.order(receiver, sleeper, outcome);
              if (order === DIFFERENT) continue;
              if (order === HEARD) comparedAfter |= other;
            }
            asleepAfter |= other;
          }
          if (left !== 0) break;

          // The rest of the bag, and the header.
          copyWords(words, (gap + 1) | 0, (at + length) | 0, next, (to + slots + place) | 0);
          asleepAfter = withoutPlace(asleepAfter, place);
          comparedAfter = withoutPlace(comparedAfter, place);
          let last = (to + length - 1) | 0;
          for (; sent < sentTo; sent++) {
            const added = putInOrder(next, (to + slots) | 0, last++, sends[sent] as number);
            asleepAfter = withPlace(asleepAfter, added);
            comparedAfter = withPlace(comparedAfter, added);
          }
          const lo = ((words[header + LO_WORD] as number) + (moves[move + CHANGE_LO] as number)) | 0;
          const hi = ((words[header + HI_WORD] as number) + (moves[move + CHANGE_HI] as number)) | 0;
          const own = (to - HEADER_WORDS) | 0;
          next[own] = last - to;
          next[own + LO_WORD] = lo;
          next[own + HI_WORD] = hi;
          next[own + ASLEEP_WORD] = asleepAfter;
          next[own + COMPARISON_WORD] = comparedAfter;
          // No option is possible here, so none sleeps.
          next[own + OPTIONS_WORD] = 0;
          next[own + HISTORIES_WORD] = after;
          candidates.add(lo, hi, to, state, ordinal, action);
          to = (last + HEADER_WORDS) | 0;
          asleep |= bit;
          if (isHeard) compared |= bit;
        }
        if (action === ABSENT || action >= taken.length) break;
        taken[action] = (taken[action] as number) + 1;
        counted |= bit;
        ordinal++;
      }

      if (due !== 0 || (ordinal === 0 && stretch.forbidsDeadlock)) {
        this.#uncount(taken, words, bag, counted);
        to = toBefore;
        candidates.size = collectedBefore;
        break;
      }
      stretch.expanded++;
      stretch.generated += ordinal;
      state++;
      header = (at + length) | 0;
    }
    stretch.written += candidates.size - collected;
    frontier.moveOn(header, state - stretch.next, to, candidates.size - collected);
    stretch.next = state;
  }

  /** Takes back the counts of a state that turns out to need more. */
  #uncount(taken: Float64Array, words: Int32Array, bag: number, places: number): void {
    for (let left = places; left !== 0; left &= left - 1) {
      const action = this.#actions.knownDelivery(words[bag + lowestPlace(left)] as number);
      taken[action] = (taken[action] as number) - 1;
    }
  }
}
