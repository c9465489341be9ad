import { expect, test } from "vitest";
import { run } from "../run.ts";
import { automata } from "../testing/automaton.ts";
import type { AutomataOptions } from "../testing/automaton.ts";
import { set } from "../testing/scripted.ts";

/** A property throws at the second timeout. */
function ticking(options: AutomataOptions) {
  const ada = { "new start": ["new", set("tick")], "new tick": ["one", set("tick")], "one tick": ["two"] } as const;
  const nodeSteps: AutomataOptions["nodeSteps"] = {
    isKnown: (_, after) => {
      if (after.state?.volatile === "two") throw new Error("a bug");
      return true;
    },
  };
  return automata(
    { ada, bob: ada },
    { clients: {}, symmetry: { interchangeable: [["ada", "bob"]] }, nodeSteps, ...options },
  );
}

test.each<[string, AutomataOptions]>([
  ["no other", {}],
  ["an eventually", { eventually: { never: (s) => s.nodes.length === 0 } }],
  ["a quiescent", { quiescent: { isFine: () => true } }],
])(
  "with %s property, an error in a property of node steps counts just if the budget allows the step",
  async (_, others) => {
    for (const reduce of [false, "symmetry"] as const) {
      expect((await run(ticking({ timeouts: 1, ...others }), { reduce })).failure).toBeNull();
      expect((await run(ticking({ timeouts: 2, ...others }), { reduce })).failure?.error.message).toContain("a bug");
    }
  },
);
