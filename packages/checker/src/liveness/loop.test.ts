import { expect, test, vi } from "vitest";
import { Graph } from "./graph.ts";
import { loopThrough } from "./loop.ts";
import { TaskTable } from "./tasks.ts";

test("with a task for each state, a state's tasks are not looked at again for each transition to it", () => {
  const size = 40;
  const states = Int32Array.from({ length: size }, (_, state) => state);
  const tasks = new TaskTable((action) => ({ name: `${action}`, strength: "weak" }));
  const goal = { name: "goal", parts: 0, test: () => false };
  const graph = new Graph([{ kind: "eventually", name: "goal", when: null, goal }]);
  for (let state = 0; state < size; state++) {
    graph.addState([{ condition: true, goal: false, decided: 0 }]);
    for (const target of states) graph.addTransition(target, tasks.taskOf(target, 0), 0, 0);
  }
  graph.close();
  const isStrong = vi.spyOn(tasks, "isStrong");
  expect(loopThrough(graph, tasks, states, 0).map((transition) => transition % size)).toEqual([...states, 0]);
  expect(isStrong.mock.calls.length).toBeLessThan(3 * size ** 2);
});
