import { expect, test } from "vitest";
import { NO_TASK } from "../engine/system.ts";
import { findFairRun } from "./fair-run.ts";
import { Graph, OUTSIDE } from "./graph.ts";
import { TaskTable } from "./tasks.ts";
import { waitingStates } from "./waiting.ts";

test("a run may stay in the only state of a component in which a missed strong task is not possible", () => {
  const tasks = new TaskTable((action) => ({ name: `${action}`, strength: "strong" }));
  const [time, missed] = [tasks.taskOf(0, 0), tasks.taskOf(1, 0)];
  const goal = { name: "goal", parts: 0, test: () => false };
  const graph = new Graph([{ kind: "eventually", name: "goal", when: null, goal }]);
  const transitions = [
    [
      { target: 0, task: time },
      { target: 1, task: NO_TASK },
    ],
    [
      { target: 0, task: NO_TASK },
      { target: OUTSIDE, task: missed },
    ],
  ];
  for (const ofState of transitions) {
    graph.addState([{ condition: true, goal: false, decided: 0 }]);
    for (const { target, task } of ofState) graph.addTransition(target, task, 0, 0);
  }
  graph.close();
  expect(findFairRun(graph, tasks, waitingStates(graph, 0), true)).toEqual({ path: [0], loop: [0] });
});
