import { expect, test } from "vitest";
import { NO_TASK } from "../engine/system.ts";
import { Graph, OUTSIDE } from "../liveness/graph.ts";
import { labelsOf } from "./labels.ts";
import { findSettling } from "./settling.ts";

/** @param rows by state and event: the next state, or null. Two states follow these, with one decision each. */
function searched(rows: readonly (readonly (number | null)[])[]) {
  const goal = { name: "goal", parts: 0, test: () => false };
  const graph = new Graph([{ kind: "eventually", name: "goal", when: null, goal }]);
  const events: number[] = [];
  for (const row of [...rows, [], []]) {
    graph.addState([{ condition: true, goal: false, decided: 0 }]);
    for (const [event, target] of row.entries()) {
      if (target === null) continue;
      graph.addTransition(target, NO_TASK, 0, 0);
      events.push(event);
    }
  }
  graph.close();
  const decided = Int32Array.from([...rows.map(() => 0), 1, 2]);
  let reads = 0;
  const labels = new Proxy(labelsOf(graph, decided), { get: (all, state) => (reads++, Reflect.get(all, state)) });
  return { result: findSettling(graph, Int32Array.from(events), labels), reads };
}

test("where two counters go up to a bound, each state needs one way to that, and not all states on the way", () => {
  const side = 30;
  const rows = Array.from({ length: side ** 2 }, (_, state) => [
    (state + 1) % side === 0 ? OUTSIDE : state + 1,
    state + side < side ** 2 ? state + side : OUTSIDE,
    side ** 2,
    side ** 2 + 1,
  ]);
  const { result, reads } = searched(rows);
  expect(result).toEqual({ found: null, isBounded: true });
  expect(reads).toBeLessThan(10 * side ** 3);
});

test.each([
  ["it is possible in all states that can come first", [1, 3, 4], 1],
  ["another one is not possible in the second of them", [1, null, 4], 2],
])("an event that settles the decision is found after one that leads out of the model, if %s", (_, last, event) => {
  const { result } = searched([[OUTSIDE, 3, 4], [2, 3, 4], last]);
  expect(result).toEqual({ found: { state: 1, event }, isBounded: false });
});
