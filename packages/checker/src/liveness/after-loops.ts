import type { Edges } from "./graph.ts";

/**
 * Those of `states` that a loop among them leads to. The others are on no loop, and often that is all of them. They are struck one by one
 * once no transition to them is left, which is much faster than a search for components.
 */
export function statesAfterLoops(graph: Edges, states: Int32Array): Int32Array {
  const entering = countEntering(graph, states);
  const struck = strike(graph, states, entering);
  return struck === states.length ? new Int32Array(0) : states.filter((state) => entering[state] !== 0);
}

/** By state: the transitions from `states` to it. Any other state has one more, so that it is never struck. */
function countEntering({ size, first, targets }: Edges, states: Int32Array): Int32Array {
  const entering = new Int32Array(size).fill(1);
  for (let index = 0; index < states.length; index++) {
    const state = states[index] as number;
    entering[state] = (entering[state] as number) - 1;
    for (let transition = first.words[state] as number; transition < (first.words[state + 1] as number); transition++) {
      const target = targets.words[transition] as number;
      if (target >= 0) entering[target] = (entering[target] as number) + 1;
    }
  }
  return entering;
}

/** Takes the transitions of struck states out of `entering`. @returns the number of these states */
function strike({ first, targets }: Edges, states: Int32Array, entering: Int32Array): number {
  const struck = new Int32Array(states.length);
  let count = 0;
  for (let index = 0; index < states.length; index++) {
    const state = states[index] as number;
    if (entering[state] === 0) struck[count++] = state;
  }
  for (let index = 0; index < count; index++) {
    const state = struck[index] as number;
    for (let transition = first.words[state] as number; transition < (first.words[state + 1] as number); transition++) {
      const target = targets.words[transition] as number;
      if (target >= 0 && (entering[target] = (entering[target] as number) - 1) === 0) struck[count++] = target;
    }
  }
  return count;
}
