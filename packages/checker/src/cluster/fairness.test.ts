/** The tasks of a cluster and their default strengths. A task that is too strong hides runs without progress. */

import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { run } from "../run.ts";
import { automata } from "../testing/automaton.ts";
import type { Automata, AutomataOptions } from "../testing/automaton.ts";

const set = (timer: string) => ({ type: "setTimer", timer }) as const;
const asking = (...to: string[]) => ({ one: { to: to.map(nodeId), requests: [{ type: "go" }] } });
const crashing = { faults: { crashRecovery: "unlimited" }, fairness: { restart: "weak" } } as const;

/** Whether some node has `DONE` on its disk in the end. */
async function verdictOf(tables: Automata, options: AutomataOptions): Promise<string | undefined> {
  const eventually: AutomataOptions["eventually"] = { done: ({ nodes }) => nodes.some(({ disk }) => disk === "DONE") };
  const { properties } = await run(
    automata(tables, { clients: {}, network: { order: "fifo" }, eventually, ...options }),
  );
  return properties[0]?.verdict;
}

const alarm = { "new start": ["new", set("alarm")], "new alarm": ["DONE"] } as const;
const server = { "new go": ["DONE"] } as const;

test.each<[string, Automata, AutomataOptions]>([
  ["persist", { ada: { "new start": ["DONE"] } }, { persistence: "asynchronous" }],
  ["request", { ada: server }, { clients: asking("ada") }],
  ["timeout", { ada: alarm }, {}],
])("a node may always crash before the event %s, unless that is strongly fair", async (event, tables, options) => {
  expect(await verdictOf(tables, { ...options, ...crashing })).toBe("violated");
  const fairness = { ...crashing.fairness, [event]: "strong" } as const;
  expect(await verdictOf(tables, { ...options, ...crashing, fairness })).toBe("holds");
});

test("synchrony that waits for recovery need not begin while a node crashes again and again", async () => {
  const options = { ...crashing, synchrony: { timers: { alarm: 1 }, since: "recovery" } } as const;
  expect(await verdictOf({ ada: alarm }, options)).toBe("violated");
  expect(await verdictOf({ ada: alarm }, { ...options, faults: { crashRecovery: 2 } })).toBe("holds");
});

test("a timer has to fire although another one of its node keeps firing", async () => {
  const ada = {
    "new start": ["even", set("tick"), set("alarm")],
    "even tick": ["odd", set("tick")],
    "odd tick": ["even", set("tick")],
    "even alarm": ["DONE"],
    "odd alarm": ["DONE"],
  } as const;
  expect(await verdictOf({ ada }, {})).toBe("holds");
});

test("a client has to ask if one of its nodes is always up, even if not always the same", async () => {
  const constraint: AutomataOptions["constraint"] = ({ nodes }) => nodes.some(({ up }) => up);
  const options = { ...crashing, clients: asking("ada", "bob"), constraint };
  expect(await verdictOf({ ada: server, bob: server }, options)).toBe("holds");
});
