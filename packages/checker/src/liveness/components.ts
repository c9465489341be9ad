import type { Edges } from "./graph.ts";

/**
 * Divides sets of states into strongly connected components: from each state of a component there is a path to each other one.
 * Tarjan, Depth-first search and linear graph algorithms, 1972; without recursion, since paths are long.
 */
export class Components {
  /** By state: the number of the last set that it belongs to, from 1 on. */
  readonly setOf: Int32Array;
  readonly #graph: Edges;
  /** By state: its place in the order in which it was found, from 1 on; and the lowest such place that it leads back to. */
  readonly #found: Int32Array;
  readonly #lowest: Int32Array;
  /** By state: the next transition to follow. */
  readonly #next: Int32Array;
  #sets = 0;

  constructor(graph: Edges) {
    this.#graph = graph;
    this.setOf = new Int32Array(graph.size);
    this.#found = new Int32Array(graph.size);
    this.#lowest = new Int32Array(graph.size);
    this.#next = new Int32Array(graph.size);
  }

  /**
   * Divides `states`, as if there were no others.
   *
   * @param visit gets each component, after all components that it leads to, and its number in `setOf`. The list of its states
   *   is valid during the call only
   */
  divide(states: Int32Array, visit: (component: Int32Array, set: number) => void): void {
    const first = this.#graph.first.words;
    const targets = this.#graph.targets.words;
    const { setOf } = this;
    const [found, lowest, next] = [this.#found, this.#lowest, this.#next];
    const whole = ++this.#sets;
    for (let index = 0; index < states.length; index++) {
      const state = states[index] as number;
      setOf[state] = whole;
      found[state] = 0;
    }
    /** Most components are single states, and a list for each would take longer than to find them. */
    const single = new Int32Array(1);
    /** The states on the current path, and those whose component is not complete yet. */
    const path = new Int32Array(states.length);
    const open = new Int32Array(states.length);
    let [deep, opened, order] = [0, 0, 0];
    const enter = (state: number): void => {
      found[state] = lowest[state] = ++order;
      next[state] = first[state] as number;
      path[deep++] = state;
      open[opened++] = state;
    };
    for (let index = 0; index < states.length; index++) {
      const root = states[index] as number;
      if (found[root] !== 0) continue;
      enter(root);
      while (deep > 0) {
        const state = path[deep - 1] as number;
        const transition = next[state] as number;
        if (transition < (first[state + 1] as number)) {
          next[state] = transition + 1;
          const target = targets[transition] as number;
          // States outside the set don't count, nor do those whose component is complete.
          if (target < 0 || setOf[target] !== whole) continue;
          if (found[target] === 0) enter(target);
          else lowest[state] = Math.min(lowest[state] as number, lowest[target] as number);
          continue;
        }
        deep--;
        if (deep > 0) {
          const before = path[deep - 1] as number;
          lowest[before] = Math.min(lowest[before] as number, lowest[state] as number);
        }
        if (lowest[state] !== found[state]) continue;
        const set = ++this.#sets;
        const end = opened;
        do setOf[open[--opened] as number] = set;
        while (open[opened] !== state);
        single[0] = state;
        visit(end - opened === 1 ? single : open.subarray(opened, end), set);
      }
    }
  }
}
