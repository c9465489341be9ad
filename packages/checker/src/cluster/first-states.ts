/** A search of a cluster's first states that prefers those with something new, and ends soon however the states grow. */

import { successorsIfAny } from "../trace/trace.ts";
import type { Successor } from "../trace/trace.ts";
import type { ClusterSystem } from "./system.ts";

/**
 * The search ends if the states found have so many words and queued messages in all, or if the system has cached as much. Where each
 * message leads to several others, a state soon has thousands, and as many successors.
 */
const WORDS_MAX = 2_000_000;

/** A step that waits for the disk counts as so many words, since it has a durable state and effects. */
const UNWRITTEN_WORDS = 30;

/** A released effect counts as so many words, since it is checked, and copied for observers. */
const EFFECT_WORDS = 10;

/**
 * Expands states, one in each step. Those with something new in them, such as a message, are first, since they lead to further messages.
 *
 * @param onCut called if states are left
 */
export function* expansions(system: ClusterSystem, expandedMax: number, onCut: () => void): Generator<void, void> {
  const seen = new SeenParts(system);
  const cached = new CachedWords(system);
  const news: Successor[] = [];
  const others: Successor[] = [];
  let words = 0;
  const look = (state: Successor): void => {
    words += state.length + queuedIn(system, state) + UNWRITTEN_WORDS * unwrittenIn(system, state);
    (seen.add(state) ? news : others).push(state);
  };
  for (const state of successorsIfAny(system, null)) look(state);
  const found = new Set<string>();
  for (let [fresh, old] = [0, 0]; ;) {
    const state = fresh < news.length ? news[fresh++] : others[old++];
    if (state === undefined) return;
    const name = `${state.lo} ${state.hi}`;
    if (found.has(name)) continue;
    if (found.size >= expandedMax || words >= WORDS_MAX || cached.count() >= WORDS_MAX) return onCut();
    found.add(name);
    Object.assign(system.to, { words: state.words, at: 0, length: state.length });
    if (system.constraint?.test() === false) continue;
    for (const next of successorsIfAny(system, state)) if (!found.has(`${next.lo} ${next.hi}`)) look(next);
    yield;
  }
}

/** The number of messages in the queues of fifo links, each of which is a single word of the state. */
function queuedIn({ slots, linksAt, links }: ClusterSystem, { words }: Successor): number {
  if (links === null) return 0;
  return words.subarray(linksAt, slots).reduce((sum, queue, link) => sum + links.table(link).value(queue).length, 0);
}

/** The number of steps that wait for the disks of all nodes. */
function unwrittenIn({ outcomes }: ClusterSystem, { words }: Successor): number {
  return outcomes.locals.reduce((sum, table, node) => {
    const local = table.value(words[node] as number);
    return sum + (local.status === "up" ? (local.behind?.unwritten.length ?? 0) : 0);
  }, 0);
}

/**
 * The size of the outcomes and queues that a system has cached. States alone don't show it: one step that waits for the disk can collect
 * any number of effects, and releasing them makes a new queue for each message.
 */
class CachedWords {
  readonly #system: ClusterSystem;
  /** The numbers of outcomes, and of each link's queues, that have been counted. */
  #outcomes = 0;
  readonly #queues: number[];
  #words = 0;

  constructor(system: ClusterSystem) {
    this.#system = system;
    this.#queues = Array.from({ length: system.links?.count ?? 0 }, () => 0);
  }

  count(): number {
    const { outcomes, links } = this.#system;
    for (const event of outcomes.events.slice(this.#outcomes)) {
      if (event !== null && event.type !== "crash") this.#words += EFFECT_WORDS * event.effects.length;
    }
    this.#outcomes = outcomes.events.length;
    if (links === null) return this.#words;
    for (const [link, counted] of this.#queues.entries()) {
      const table = links.table(link);
      for (let queue = counted; queue < table.size; queue++) this.#words += table.value(queue).length;
      this.#queues[link] = table.size;
    }
    return this.#words;
  }
}

/** The parts of states, and the messages in flight, that have been seen. */
class SeenParts {
  readonly #system: ClusterSystem;
  /** The values of each slot. */
  readonly #values: readonly Set<number>[];
  /** Equal messages are the same object. */
  readonly #messages = new Set<unknown>();

  constructor(system: ClusterSystem) {
    this.#system = system;
    this.#values = Array.from({ length: system.slots }, () => new Set());
  }

  /** Returns whether the state has something new. A new queue of known messages is not. */
  add({ words }: Successor): boolean {
    const { slots, linksAt, links, outcomes } = this.#system;
    const before = this.#messages.size;
    let isNew = false;
    for (const [slot, values] of this.#values.entries()) {
      const id = words[slot] as number;
      if (values.has(id)) continue;
      values.add(id);
      if (slot < linksAt) isNew = true;
      else for (const message of links?.table(slot - linksAt).value(id) ?? []) this.#messages.add(message);
    }
    if (links === null) for (const id of words.subarray(slots)) this.#messages.add(outcomes.envelopes.value(id));
    return isNew || this.#messages.size > before;
  }
}
