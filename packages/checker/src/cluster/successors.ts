/**
 * Writes successors: combines the state that is being expanded with one node's outcome and other changes into the successor's
 * fingerprint and words. This is the hot path of every cluster.
 */

import { copyWords } from "../engine/copy-words.ts";
import { ALL_PARTS, partOf, partsFrom } from "../engine/reads.ts";
import type { FingerprintedCursor, Sink } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import { NO_ENVELOPE, putInOrder } from "./bag.ts";
import type { Histories } from "./histories.ts";
import type { Links } from "./links.ts";
import type { NodeOptions } from "./options.ts";
import {
  HI,
  IS_BROKEN,
  LO,
  LOCAL_HI,
  LOCAL_LO,
  NEXT,
  NOTHING_HAPPENS,
  RECORD,
  SENDS_FROM,
  SENDS_TO,
} from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import type { RefinedParts } from "./refined-parts.ts";
import { SleepSets } from "./sleep-sets.ts";

/** The transition changes no node, place or client. */
export const NONE = -1;

/** The positions of the parts in a state's words. */
export interface ClusterLayout {
  readonly clientAt: number;
  readonly historyAt: number;
  readonly conditionsAt: number;
  readonly linksAt: number;
  /** The number of slots; the bag begins after them. */
  readonly slots: number;
}

export class SuccessorWriter {
  readonly #from: FingerprintedCursor;
  readonly #layout: ClusterLayout;
  readonly #outcomes: Outcomes;
  readonly #histories: Histories;
  readonly #conditions: Table<unknown>;
  readonly #counts: readonly Table<number>[];
  readonly #links: Links | null;
  /** Whether the network is a set, so that sending a message again adds nothing. */
  readonly #isSet: boolean;
  readonly sleepers: SleepSets;
  readonly #change: { lo: number; hi: number } = { lo: 0, hi: 0 };
  /** Whether the last successor's step breaks a property of node steps, or may break a refinement. */
  isSuspect = false;
  isNodeStepBroken = false;
  /** The parts that refinements read, if there are any. */
  refined: RefinedParts | null = null;
  /** See `Sink.wantedParts`. */
  wantedParts: number = ALL_PARTS;

  constructor(parts: {
    readonly from: FingerprintedCursor;
    readonly layout: ClusterLayout;
    readonly outcomes: Outcomes;
    readonly histories: Histories;
    readonly conditions: Table<unknown>;
    readonly counts: readonly Table<number>[];
    readonly links: Links | null;
    readonly isSet: boolean;
    readonly options: NodeOptions;
  }) {
    this.#from = parts.from;
    this.#layout = parts.layout;
    this.#outcomes = parts.outcomes;
    this.#histories = parts.histories;
    this.#conditions = parts.conditions;
    this.#counts = parts.counts;
    this.#links = parts.links;
    this.#isSet = parts.isSet;
    this.sleepers = new SleepSets({
      ...parts,
      placesAt: parts.links === null ? parts.layout.slots : parts.layout.linksAt,
    });
  }

  /** From now on, emits each step that changes something that refinements read. */
  refine(parts: RefinedParts): void {
    this.refined = parts;
    this.sleepers.refined = parts;
  }

  /**
   * Emits the successor, unless the sink knows its fingerprint already.
   *
   * @param node whose local state changes, or NONE
   * @param what the happening at the node, as for `Outcomes.recall`, and `outcome` its outcome
   * @param place of the word that contains the message to remove, or the queue with the message at its head; `~place` if it is the queue's last one
   * @param conditions the conditions afterwards
   * @param client whose count changes, and `count` the count afterwards
   * @returns whether it is among the states found, and the step need not be tested in other states
   */
  emit(
    sink: Sink,
    node: number,
    what: number,
    outcome: number,
    place: number,
    conditions: number,
    client: number,
    count: number,
    action: number,
    detail: number,
  ): boolean {
    const layout = this.#layout;
    const from = this.#from;
    const histories = this.#histories;
    const { words, at } = from;
    const { records } = this.#outcomes;
    const record = outcome * RECORD;
    this.isNodeStepBroken = records[record + IS_BROKEN] === 1;
    this.isSuspect = this.isNodeStepBroken;
    let lo = from.lo;
    let hi = from.hi;
    const before = this.#historiesBefore();
    const after = outcome > NOTHING_HAPPENS ? histories.after(before, outcome) : before;
    if (after !== before) {
      lo = (lo + (histories.lo[after] as number) - (histories.lo[before] as number)) | 0;
      hi = (hi + (histories.hi[after] as number) - (histories.hi[before] as number)) | 0;
    }
    if (this.refined?.hasToTest(node, outcome, before, after, conditions) === true) this.isSuspect = true;
    if (this.wantedParts !== ALL_PARTS && !this.#isWanted(node, after !== before)) {
      sink.countSleeping(action);
      return false;
    }
    const { sleepers } = this;
    sleepers.transition(after !== before, after);
    // A duplicate can't change places with the delivery of the same message, which takes that away.
    const wakesAll = node === NONE || (what >= 0 && place === NONE);
    const conditionsBefore = words[at + layout.conditionsAt] as number;
    if (conditions !== conditionsBefore) {
      const table = this.#conditions;
      lo = (lo + (table.lo[conditions] as number) - (table.lo[conditionsBefore] as number)) | 0;
      hi = (hi + (table.hi[conditions] as number) - (table.hi[conditionsBefore] as number)) | 0;
    }
    if (client !== NONE) {
      const table = this.#counts[client] as Table<number>;
      const before = words[at + layout.clientAt + client] as number;
      lo = (lo + (table.lo[count] as number) - (table.lo[before] as number)) | 0;
      hi = (hi + (table.hi[count] as number) - (table.hi[before] as number)) | 0;
    }

    if (this.#links !== null || this.#isSet) {
      lo = (lo + (records[record + LOCAL_LO] as number)) | 0;
      hi = (hi + (records[record + LOCAL_HI] as number)) | 0;
      this.#writeSlots(sink, layout.slots, node, outcome, conditions, client, count);
      if (this.#links === null) {
        sleepers.wakeAll();
        return this.#writeSet(sink, outcome, place, lo, hi, action, detail);
      }
      const links = this.#writeLinks(this.#links, sink, outcome, place);
      lo = (lo + links.lo) | 0;
      hi = (hi + links.hi) | 0;
      if (!this.isSuspect && sink.isKnown(lo, hi, action)) return true;
      if (wakesAll) sleepers.wakeAll();
      else sleepers.follow(node, what, outcome, conditions);
      return sink.emit(layout.slots, lo, hi, sleepers.after, action, detail) && this.#isTested();
    }

    lo = (lo + (records[record + LO] as number)) | 0;
    hi = (hi + (records[record + HI] as number)) | 0;
    if (place !== NONE) {
      const taken = words[at + place] as number;
      lo = (lo - (this.#outcomes.envelopes.lo[taken] as number)) | 0;
      hi = (hi - (this.#outcomes.envelopes.hi[taken] as number)) | 0;
    }
    if (!this.isSuspect && sink.isKnown(lo, hi, action)) return true;
    this.#writeSlots(sink, place === NONE ? from.length : place, node, outcome, conditions, client, count);
    if (wakesAll) sleepers.wakeAll();
    else sleepers.follow(node, what, outcome, conditions);
    const length = this.#writeBag(sink, record, place);
    return sink.emit(length, lo, hi, sleepers.after, action, detail) && this.#isTested();
  }

  /** Whether the last step may change a wanted part, or has to be tested. No property can read the clients' slots. */
  #isWanted(node: number, isHeard: boolean): boolean {
    const { historyAt, conditionsAt } = this.#layout;
    const changed = (node === NONE ? 0 : partOf(node)) | partsFrom(isHeard ? historyAt : conditionsAt);
    return this.isSuspect || (changed & this.wantedParts) !== 0;
  }

  /** Whether the last step need not be tested in other states. */
  #isTested(): boolean {
    return !this.isSuspect || (!this.isNodeStepBroken && this.refined?.keepIfPossible() === true);
  }

  /** @param kept so many words are copied: the slots, and messages that keep their places */
  #writeSlots(
    sink: Sink,
    kept: number,
    node: number,
    outcome: number,
    conditions: number,
    client: number,
    count: number,
  ): void {
    const { words, at, length } = this.#from;
    const { records } = this.#outcomes;
    const record = outcome * RECORD;
    const room = length + (records[record + SENDS_TO] as number) - (records[record + SENDS_FROM] as number);
    if (sink.at + room > sink.words.length) sink.reserve(room);
    const next = sink.words;
    const to = sink.at;
    const layout = this.#layout;
    copyWords(words, at, at + kept, next, to);
    next[to + layout.conditionsAt] = conditions;
    if (client !== NONE) next[to + layout.clientAt + client] = count;
    if (outcome <= NOTHING_HAPPENS) return;
    next[to + node] = records[record + NEXT] as number;
    const after = this.sleepers.after.histories;
    if (after !== this.#from.notes.histories) this.#histories.write(after, next, to + layout.historyAt);
  }

  /**
   * Completes the bag, which is written up to `place`: leaves out the message there, and puts the sent ones in ascending order. Moves
   * the places of sleeping deliveries along.
   *
   * @returns the successor's length
   */
  #writeBag(sink: Sink, record: number, place: number): number {
    const { words, at, length } = this.#from;
    const { slots } = this.#layout;
    const { words: next, at: to } = sink;
    const { records, ascendingSends: sends } = this.#outcomes;
    const bagAt = to + slots;
    let end = to + length;
    if (place !== NONE) {
      copyWords(words, at + place + 1, at + length, next, to + place);
      this.sleepers.takeOut(place - slots);
      end--;
    }
    const sendsEnd = records[record + SENDS_TO] as number;
    for (let sent = records[record + SENDS_FROM] as number; sent < sendsEnd; sent++) {
      this.sleepers.putIn(putInOrder(next, bagAt, end++, sends[sent] as number));
    }
    return end - to;
  }

  /** Writes the bag if the network is a set. */
  #writeSet(
    sink: Sink,
    outcome: number,
    place: number,
    localLo: number,
    localHi: number,
    action: number,
    detail: number,
  ): boolean {
    const { words, at, length } = this.#from;
    const { lo: messageLo, hi: messageHi } = this.#outcomes.envelopes;
    const { records, ascendingSends: sends } = this.#outcomes;
    let sent = records[outcome * RECORD + SENDS_FROM] as number;
    const sendsEnd = records[outcome * RECORD + SENDS_TO] as number;
    const next = sink.words;
    let lo = localLo;
    let hi = localHi;
    const { slots } = this.#layout;
    const bagAt = sink.at + slots;
    let end = bagAt;
    for (let index = slots; index <= length; index++) {
      const envelope = index < length ? (words[at + index] as number) : NO_ENVELOPE;
      for (; sent < sendsEnd && (sends[sent] as number) < envelope; sent++) {
        const fresh = sends[sent] as number;
        if (end > bagAt && next[end - 1] === fresh) continue;
        next[end++] = fresh;
        lo += messageLo[fresh] as number;
        hi += messageHi[fresh] as number;
      }
      if (index === length) break;
      const isSentAgain = sent < sendsEnd && sends[sent] === envelope;
      while (sent < sendsEnd && sends[sent] === envelope) sent++;
      if (index === place && !isSentAgain) {
        lo -= messageLo[envelope] as number;
        hi -= messageHi[envelope] as number;
      } else {
        next[end++] = envelope;
      }
    }
    lo |= 0;
    hi |= 0;
    if (!this.isSuspect && sink.isKnown(lo, hi, action)) return true;
    return sink.emit(end - sink.at, lo, hi, this.sleepers.after, action, detail);
  }

  /** Writes the queues that change, and returns their change of the fingerprint: the same object each time. */
  #writeLinks(links: Links, sink: Sink, outcome: number, place: number): { readonly lo: number; readonly hi: number } {
    const { words: next, at: to } = sink;
    const { linksAt } = this.#layout;
    this.#change.lo = 0;
    this.#change.hi = 0;
    if (place > NONE) {
      const link = place - linksAt;
      this.#replace(links.table(link), next, to + place, links.tail(link, next[to + place] as number));
    } else if (place !== NONE) {
      const link = ~place - linksAt;
      this.#replace(links.table(link), next, to + ~place, links.front(link, next[to + ~place] as number));
    }
    const { records, sends } = this.#outcomes;
    const sendsEnd = records[outcome * RECORD + SENDS_TO] as number;
    for (let sent = records[outcome * RECORD + SENDS_FROM] as number; sent < sendsEnd; sent++) {
      const envelope = sends[sent] as number;
      const link = links.linkOf(envelope);
      const slot = to + linksAt + link;
      this.#replace(links.table(link), next, slot, links.append(link, next[slot] as number, envelope));
    }
    return this.#change;
  }

  /** Puts another queue into a word. */
  #replace({ lo, hi }: Table<unknown>, words: Int32Array, at: number, queue: number): void {
    const before = words[at] as number;
    const change = this.#change;
    change.lo = (change.lo + (lo[queue] as number) - (lo[before] as number)) | 0;
    change.hi = (change.hi + (hi[queue] as number) - (hi[before] as number)) | 0;
    words[at] = queue;
  }

  /** The histories of the state at `from`. */
  #historiesBefore(): number {
    const { notes, words, at } = this.#from;
    if (notes.histories === 0) notes.histories = this.#histories.idOf(words, at + this.#layout.historyAt);
    return notes.histories;
  }
}
