import { expect, test } from "vitest";
import { NO_TASK } from "../engine/system.ts";
import { Graph, OUTSIDE } from "../liveness/graph.ts";
import { labelsOf } from "./labels.ts";
import { findSettling } from "./settling.ts";

test("where two counters go up to a bound, each state needs one way to that, and not all states on the way", () => {
  const side = 30;
  const decisions = [side ** 2, side ** 2 + 1];
  const goal = { name: "goal", parts: 0, test: () => false };
  const graph = new Graph([{ kind: "eventually", name: "goal", when: null, goal }]);
  const events: number[] = [];
  for (let state = 0; state < side ** 2 + 2; state++) {
    graph.addState([{ condition: true, goal: false, decided: 0 }]);
    if (decisions.includes(state)) continue;
    const counted = [(state + 1) % side === 0 ? OUTSIDE : state + 1, state + side < side ** 2 ? state + side : OUTSIDE];
    for (const [event, target] of [...counted, ...decisions].entries()) {
      graph.addTransition(target, NO_TASK, 0, 0);
      events.push(event);
    }
  }
  graph.close();
  const decided = Int32Array.from({ length: graph.size }, (_, state) => decisions.indexOf(state) + 1);
  let reads = 0;
  const labels = new Proxy(labelsOf(graph, decided), { get: (all, state) => (reads++, Reflect.get(all, state)) });
  expect(findSettling(graph, Int32Array.from(events), labels)).toEqual({ found: null, isBounded: true });
  expect(reads).toBeLessThan(10 * side ** 3);
});
