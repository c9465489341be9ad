import * as fc from "fast-check";
import { expect, test } from "vitest";
import { NO_TASK } from "../engine/system.ts";
import { statesAfterLoops } from "./after-loops.ts";
import { Graph, OUTSIDE } from "./graph.ts";

/** @param successors by state */
function graphOf(successors: readonly (readonly number[])[]): Graph {
  const goal = { name: "goal", parts: 0, test: () => false };
  const graph = new Graph([{ kind: "eventually", name: "goal", when: null, goal }]);
  for (const targets of successors) {
    graph.addState([{ condition: true, goal: false, decided: 0 }]);
    for (const target of targets) graph.addTransition(target, NO_TASK, 0, 0);
  }
  graph.close();
  return graph;
}

test.each([
  ["no state without a loop", [[1, 2], [2, 2], [OUTSIDE]], [0, 1, 2], []],
  ["a loop and what follows it, in their order", [[1], [2], [1, 3], []], [0, 3, 2, 1], [3, 2, 1]],
  ["a state that leads to itself", [[1], [1]], [0, 1], [1]],
  ["no loop through another state", [[1], [2], [0]], [0, 1], []],
])("it keeps %s", (_, successors, states, kept) => {
  expect([...statesAfterLoops(graphOf(successors), Int32Array.from(states))]).toEqual(kept);
});

test("it keeps the states that a path longer than their number leads to", async () => {
  const all = [0, 1, 2, 3, 4, 5, 6];
  const targets = fc.array(fc.constantFrom(OUTSIDE, ...all), { maxLength: 3 });
  const graphs = fc.array(targets, { minLength: all.length, maxLength: all.length });
  await fc.assert(
    fc.property(graphs, fc.shuffledSubarray(all), (successors, states) => {
      const step = (ends: number[]) => states.filter((state) => ends.some((end) => successors[end]?.includes(state)));
      expect([...statesAfterLoops(graphOf(successors), Int32Array.from(states))]).toEqual(all.reduce(step, states));
    }),
    { numRuns: 1_000 },
  );
});
