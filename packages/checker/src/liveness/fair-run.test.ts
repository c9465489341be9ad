import { expect, test } from "vitest";
import { NO_TASK } from "../engine/system.ts";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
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
  const waiting = waitingStates(graph, 0);
  expect(findFairRun(graph, tasks, waiting, waiting.states, true)).toEqual({ path: [0], loop: [0] });
});

/** The steps of each action, from one letter to another. A run begins at a, and its goal is z. */
type Steps = { readonly [action in "walk" | "weak" | "strong" | "alsoStrong"]?: readonly string[] };

test.each<[string, Steps, string]>([
  ["a weak task is possible now and then", { walk: ["ab", "ba", "bc", "cb"], weak: ["bz"], strong: ["cz"] }, "ab"],
  [
    "avoiding one strong task means avoiding another",
    { walk: ["ab", "ba", "bc", "cb", "dc"], strong: ["cd"], alsoStrong: ["dz"] },
    "ab",
  ],
  [
    "a later component has no such loop",
    { walk: ["ab", "ba", "bc", "cb", "cd", "de", "ed"], strong: ["cz", "ez"] },
    "ab",
  ],
  ["an earlier one has none", { walk: ["ab", "ba", "bc", "cd", "dc", "de", "ed"], strong: ["bz", "ez"] }, "cd"],
])("a loop that avoids all strong tasks is found although %s", async (_, steps, loop) => {
  const next = (name: keyof Steps, at: string) =>
    (steps[name] ?? []).filter((step) => step.startsWith(at)).map((step) => ({ at: step.slice(1) }));
  const subject = model(
    { at: value("a") },
    {
      actions: (action) => ({
        walk: action(({ at }) => next("walk", at)),
        weak: action(({ at }) => next("weak", at)),
        strong: action(({ at }) => next("strong", at)),
        alsoStrong: action(({ at }) => next("alsoStrong", at)),
      }),
      fairness: { walk: "weak", weak: "weak", strong: "strong", alsoStrong: "strong" },
      eventually: { arrives: ({ at }) => at === "z" },
      deadlock: "allowed",
    },
  );
  const [property] = (await run(subject)).properties;
  expect(property?.verdict).toBe("violated");
  expect(new Set(property?.trace?.slice(property.ending?.loop).map(({ state }) => state["at"]))).toEqual(new Set(loop));
});
