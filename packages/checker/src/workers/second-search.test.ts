/** Each of several searches makes the second search of `kept-messages.ts`, although it has seen only a part of the first. */

import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import type { Cluster } from "../cluster/cluster.ts";
import { run } from "../run.ts";
import type { RunLimits, RunResult } from "../run.ts";
import { automata } from "../testing/automaton.ts";
import type { Automata, AutomataOptions } from "../testing/automaton.ts";
import { runInParts } from "../testing/in-parts.ts";
import { send, set } from "../testing/scripted.ts";

const say = (type: string) => send("ada", type) as never;

/** Ada gets `left` or `right` first, and each search follows one of them. */
function forked(table: Automata[string], options: AutomataOptions): Cluster {
  return automata({ ada: { "new start": ["new", say("left"), say("right")], ...table } }, { clients: {}, ...options });
}

/** Leads from the state `0` to the one named by `length`. */
function chain(length: number): Automata[string] {
  return Object.fromEntries(Array.from({ length }, (_, at) => [`${at} next`, [`${at + 1}`, say("next")]]));
}

function findingsOf({ verdict, limit, properties, failure, missingFields, missingToDepth }: RunResult) {
  const verdicts = properties.map(({ trace: _trace, ...property }) => property);
  return { verdict, limit, verdicts, failure: failure?.error.message, missingFields, missingToDepth };
}

/** The result of one search, after a check that two find the same. */
async function agreedOn(subject: Cluster, limits: RunLimits = {}): Promise<RunResult> {
  const [one, two] = [await run(subject, limits), await runInParts(subject, 2, 2, limits)];
  expect(two.workers).toBe(2);
  expect(findingsOf(two)).toEqual(findingsOf(one));
  return one;
}

const long = { "new left": ["0", say("next")], "new right": ["done"], ...chain(30) } as const;

/** On the left, `right` is ignored until the chain has ended, and is needed then. */
const needy = (options: AutomataOptions = {}): Cluster =>
  forked(
    { ...long, "30 right": ["done"] },
    { quiescent: { done: (s) => s.node(nodeId("ada")).state?.volatile === "done" }, ...options },
  );

test("a search whose own part has ended early looks as deep as one search does", async () => {
  const { properties } = await agreedOn(forked(long, { quiescent: { ends: () => true } }));
  expect(properties).toEqual([{ name: "ends", kind: "quiescent", verdict: "holds", trace: null }]);
});

test("it makes no second search if a limit has stopped another one", async () => {
  const table = { "new left": ["0", say("next")], "new right": ["done"], ...chain(5), "5 right": ["done"] } as const;
  const subject = forked(table, { quiescent: { done: (s) => s.node(nodeId("ada")).state?.volatile === "done" } });
  expect(await agreedOn(subject, { depthMax: 4 })).toMatchObject({ verdict: "incomplete", limit: "max-depth" });
});

test("a failure of the second search leaves the other verdicts as they are", async () => {
  const { verdict, properties } = await agreedOn(needy({ always: { a: () => true }, sometimes: { s: () => false } }));
  expect(verdict).toBe("failed");
  expect(properties.map((property) => property.verdict)).toEqual(["holds", "unknown", "unreached"]);
});

test("a budget that ends runs in another part does not put a property in doubt", async () => {
  const tick = set("tick") as never;
  const table = { "new left": ["a", tick], "a tick": ["b", tick], "b tick": ["c"], "new right": ["done"] } as const;
  const { properties } = await agreedOn(forked(table, { timeouts: 1, quiescent: { ends: () => true } }));
  expect(properties).toEqual([{ name: "ends", kind: "quiescent", verdict: "holds", trace: null, isBounded: true }]);
});

test("a constraint that ends runs in another part does not put a property in doubt", async () => {
  const constraint: AutomataOptions["constraint"] = (s) => s.node(nodeId("ada")).state?.volatile !== "3";
  const { properties } = await agreedOn(forked(long, { constraint, quiescent: { ends: () => true } }));
  expect(properties).toEqual([{ name: "ends", kind: "quiescent", verdict: "holds", trace: null }]);
});
