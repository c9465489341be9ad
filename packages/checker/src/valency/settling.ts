/** Lemma 3: in a bivalent state, each event can happen so that a bivalent state follows, perhaps after other events. */

import type { Graph } from "../liveness/graph.ts";
import { OUTSIDE } from "../liveness/graph.ts";
import { isBivalent, mayHaveMore } from "./labels.ts";

/** A bivalent state, and an event that settles the decision whatever happens before it. */
export interface Settling {
  readonly state: number;
  readonly event: number;
}

export interface SettlingSearch {
  /** The first one, or null. */
  readonly found: Settling | null;
  /** Whether some event could only be followed by a bivalent state outside the model. */
  readonly isBounded: boolean;
}

export function findSettling(graph: Graph, events: Int32Array, labels: Int32Array): SettlingSearch {
  const first = graph.first.words;
  const targets = graph.targets.words;
  const search = new Postponement(graph, events, labels);
  let isBounded = false;
  for (let state = 0; state < graph.size; state++) {
    if (!isBivalent(labels[state] as number)) continue;
    for (let transition = first[state] as number; transition < (first[state + 1] as number); transition++) {
      const target = targets[transition] as number;
      if (target !== OUTSIDE && isBivalent(labels[target] as number)) continue;
      const event = events[transition] as number;
      const outcome = search.outcome(state, event, isBounded);
      if (outcome === "settled") return { found: { state, event }, isBounded: false };
      if (outcome === "beyond") isBounded = true;
    }
  }
  return { found: null, isBounded };
}

/** Looks for a way to put off an event until a bivalent state can follow it. */
class Postponement {
  readonly #graph: Graph;
  readonly #events: Int32Array;
  readonly #labels: Int32Array;
  /** By state: the last search that has found it. */
  readonly #foundBy: Int32Array;
  readonly #queue: Int32Array;
  #searches = 0;

  constructor(graph: Graph, events: Int32Array, labels: Int32Array) {
    this.#graph = graph;
    this.#events = events;
    this.#labels = labels;
    this.#foundBy = new Int32Array(graph.size);
    this.#queue = new Int32Array(graph.size);
  }

  /**
   * Searches the states that can be reached without the event. It is enough to go through bivalent ones, since no other leads
   * back to them. An event that is no longer possible in one of them has lost its effect, as a message that its receiver ignores.
   *
   * @param takesBeyond whether "beyond" will do, though the rest of the search might find a bivalent state. The search then goes
   * depth first, since that reaches the model's bound far sooner.
   */
  outcome(from: number, event: number, takesBeyond: boolean): "bivalent" | "beyond" | "settled" {
    const first = this.#graph.first.words;
    const targets = this.#graph.targets.words;
    const queue = this.#queue;
    const search = ++this.#searches;
    let found = 0;
    let mayBeBeyond = false;
    queue[found++] = from;
    this.#foundBy[from] = search;
    for (let at = 0; at < found;) {
      const state = queue[takesBeyond ? --found : at++] as number;
      let isPossible = false;
      for (let transition = first[state] as number; transition < (first[state + 1] as number); transition++) {
        const target = targets[transition] as number;
        const label = target === OUTSIDE ? 0 : (this.#labels[target] as number);
        if (target === OUTSIDE || (mayHaveMore(label) && !isBivalent(label))) mayBeBeyond = true;
        if (this.#events[transition] === event) {
          if (isBivalent(label)) return "bivalent";
          isPossible = true;
        } else if (isBivalent(label) && this.#foundBy[target] !== search) {
          this.#foundBy[target] = search;
          queue[found++] = target;
        }
      }
      if (!isPossible) return "bivalent";
      if (mayBeBeyond && takesBeyond) break;
    }
    return mayBeBeyond ? "beyond" : "settled";
  }
}
