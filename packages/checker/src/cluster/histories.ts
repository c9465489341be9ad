/** The observers' histories; all histories of a state together have one id. */

import type { Signature } from "@quorate/core";
import { copyWords } from "../engine/copy-words.ts";
import { IdMap } from "../engine/id-map.ts";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import { EMPTY_TUPLE, Tuples } from "../engine/tuples.ts";
import { RowMap } from "../engine/row-map.ts";
import { grown, Table } from "../engine/table.ts";
import { stepsOf } from "../observers/observer-of.ts";
import type { ObserverSteps } from "../observers/observer-of.ts";
import { keepCopyByParts } from "../values/copy.ts";
import { isEqual } from "../values/equal.ts";
import type { Hasher } from "../values/hash.ts";
import { callOnce, callTwice, internResult } from "../values/purity.ts";
import type { Cluster, NodeEvent } from "./cluster.ts";
import type { Outcomes } from "./outcomes.ts";

/** An observer, with the interned values of its history. */
export interface ObserverSlot {
  readonly name: string;
  readonly table: Table<unknown>;
  observe(history: unknown, event: NodeEvent<Signature>): unknown;
  /** If `observerOf` has made it: its steps, with what the first one has found so far. */
  readonly steps: (ObserverSteps & { readonly found: Table<unknown> }) | null;
}

/** The observers of a cluster, in their order. */
export function observerSlots(
  observers: NonNullable<Cluster["options"]["observers"]>,
  hasher: Hasher,
): readonly ObserverSlot[] {
  return Object.entries(observers).map(([name, observer]) => {
    const steps = stepsOf(observer);
    return {
      name,
      table: new Table(`history ${name}`, hasher),
      observe: (history, event) => observer.observe(history as never, event),
      steps:
        steps === null
          ? null
          : { ...steps, found: new Table(`what observer ${name} finds`, hasher, { keepsOrders: true }) },
    };
  });
}

/**
 * The histories of all observers, interned together. There are few different combinations, so the effect of an outcome on all
 * of them is cached as one entry. No id is 0, so 0 can mean "not looked up yet".
 */
export class Histories {
  /** The number of observers. */
  readonly count: number;
  /** By id, `count` words each: the history of each observer. */
  words: Int32Array;
  /** By id: their part of the fingerprint. */
  lo: Int32Array = new Int32Array(16);
  hi: Int32Array = new Int32Array(16);
  /** How often an observer that works in steps has seen an outcome with new histories. It may have needed no call for that. */
  combined = 0;
  readonly #outcomes: Outcomes;
  readonly #observers: readonly ObserverSlot[];
  readonly #tuples = new Tuples();
  /** (histories, outcome) to histories. */
  #after = new RowMap();
  /** By observer: (history, outcome) to history, or (history, what was found) to history if it works in steps. */
  readonly #observed: readonly PairMap[];
  /** By observer: outcome to what was found, if it works in steps. */
  readonly #found: readonly IdMap[];
  /** The observers that see no events. */
  #paused: readonly number[] = [];
  /** Scratch space for new histories. */
  readonly #words: Int32Array;

  constructor(observers: readonly ObserverSlot[], outcomes: Outcomes) {
    this.count = observers.length;
    this.words = new Int32Array(16 * this.count);
    this.#outcomes = outcomes;
    this.#observers = observers;
    this.#observed = observers.map(() => new PairMap());
    this.#found = observers.map(() => new IdMap());
    this.#words = new Int32Array(this.count);
  }

  /** From now on, these observers see no events, so that their histories stay as they are. All others do. */
  pause(observers: readonly number[]): void {
    if (observers.length === 0 && this.#paused.length === 0) return;
    this.#paused = observers;
    this.#after = new RowMap();
  }

  /** The id of the histories at `at`. */
  idOf(words: Int32Array, at: number): number {
    const known = this.#tuples.size;
    // Starts with their number, so that even no histories differ from the empty tuple, whose id is 0.
    let id = this.#tuples.extend(EMPTY_TUPLE, this.count);
    for (let index = 0; index < this.count; index++) id = this.#tuples.extend(id, words[at + index] as number);
    if (id >= known) this.#keep(id, words, at);
    return id;
  }

  /** Writes the history of each observer to `words`, from `at` on. */
  write(histories: number, words: Int32Array, at: number): void {
    copyWords(this.words, histories * this.count, (histories + 1) * this.count, words, at);
  }

  /** The histories after an outcome. */
  after(histories: number, outcome: number): number {
    const known = this.#after.get(histories, outcome);
    return known === ABSENT ? this.#observe(histories, outcome) : known;
  }

  /** The same, but only from the cache; ABSENT if it is not there. */
  recall(histories: number, outcome: number): number {
    return this.#after.get(histories, outcome);
  }

  /** Whether an event that may never happen would change an observer's history. An error counts as a change. */
  wouldHear(observer: number, history: number, event: NodeEvent<Signature>): boolean {
    const before = this.preview(observer, history, null);
    try {
      const after = this.preview(observer, history, event);
      return after !== before && !isEqual(after, before);
    } catch {
      return true;
    }
  }

  /** An observer's history after an event that may never happen, also if the observer is paused. Keeps nothing. */
  preview(observer: number, history: number, event: NodeEvent<Signature> | null): unknown {
    const slot = this.#observers[observer] as ObserverSlot;
    const before = slot.table.value(history);
    return event === null ? before : slot.observe(before, event);
  }

  #observe(histories: number, outcome: number): number {
    const from = histories * this.count;
    let isHeard = false;
    for (let index = 0; index < this.count; index++) {
      const history = this.words[from + index] as number;
      this.#words[index] = this.#paused.includes(index) ? history : this.#observeOne(index, history, outcome);
      isHeard ||= this.#words[index] !== history;
    }
    const after = isHeard ? this.idOf(this.#words, 0) : histories;
    this.#after.add(histories, outcome, after);
    return after;
  }

  #observeOne(index: number, history: number, outcome: number): number {
    const memory = this.#observed[index] as PairMap;
    const observer = this.#observers[index] as ObserverSlot;
    if (observer.steps !== null) this.combined++;
    const added = observer.steps === null ? outcome : this.#foundIn(index, outcome);
    const known = memory.get(history, added);
    if (known !== ABSENT) return known;
    const observed = this.#reallyObserve(observer, history, added);
    memory.add(history, added, observed);
    return observed;
  }

  /** What the first step of an observer finds in an outcome's event. */
  #foundIn(index: number, outcome: number): number {
    const memory = this.#found[index] as IdMap;
    const known = memory.get(outcome);
    if (known !== ABSENT) return known;
    const { name, steps } = this.#observers[index] as ObserverSlot;
    const reader = `observer ${name}`;
    const { found, read } = steps as NonNullable<ObserverSlot["steps"]>;
    const inputs: [NodeEvent<Signature>] = [this.#eventOf(outcome)];
    const result = this.#call(reader, inputs, read);
    const id = internResult(reader, inputs, found, result);
    memory.set(outcome, id);
    return id;
  }

  /** An outcome's event as the input of an observer. The state in it is also the input of the node's next steps. */
  #eventOf(outcome: number): NodeEvent<Signature> {
    const event = this.#outcomes.events[outcome] as NodeEvent<Signature>;
    if (this.#outcomes.checksPurity) keepCopyByParts(event);
    return event;
  }

  /** @param added an outcome, or what was found in one if the observer works in steps */
  #reallyObserve(observer: ObserverSlot, earlier: number, added: number): number {
    const { name, table, steps } = observer;
    const reader = `observer ${name}`;
    const before = table.value(earlier);
    const inputs: [unknown, unknown] = [before, steps === null ? this.#eventOf(added) : steps.found.value(added)];
    const call = (history: unknown, what: unknown): unknown =>
      steps === null ? observer.observe(history, what as NodeEvent<Signature>) : steps.add(history, what);
    const observed = this.#call(reader, inputs, call);
    return observed === before ? earlier : internResult(reader, inputs, table, observed, before);
  }

  #call<I extends readonly unknown[]>(reader: string, inputs: I, call: (...inputs: I) => unknown): unknown {
    const { checksPurity, fieldOrders: orders } = this.#outcomes;
    return checksPurity ? callTwice(reader, inputs, call, { orders }) : callOnce(reader, inputs, call);
  }

  /** Stores new histories, and their part of the fingerprint. */
  #keep(id: number, words: Int32Array, at: number): void {
    while (id >= this.lo.length) {
      this.lo = grown(this.lo);
      this.hi = grown(this.hi);
      this.words = grown(this.words);
    }
    for (let index = 0; index < this.count; index++) {
      const history = words[at + index] as number;
      const { table } = this.#observers[index] as ObserverSlot;
      this.words[id * this.count + index] = history;
      this.lo[id] = (this.lo[id] as number) + (table.lo[history] as number);
      this.hi[id] = (this.hi[id] as number) + (table.hi[history] as number);
    }
  }
}
