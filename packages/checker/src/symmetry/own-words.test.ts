/** Interchangeable names that also occur in the checker's own records, or in the names of actions. */

import { nodeId } from "@quorate/core";
import type { Effect, Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import type { RunResult } from "../run.ts";

type Greeting = Signature & { config: string; durable: readonly string[]; timer: "tick" };
type Options = Partial<Parameters<typeof cluster<Greeting, Record<never, never>>>[0]>;

/** Greets the other node when its timer fires, and stores its name. */
const greeting: Protocol<Greeting> = {
  name: "greeting",
  initial: () => [],
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [{ type: "setTimer", timer: "tick" }] }),
  step(other, state, input) {
    if (input.type !== "timeout") return { state, effects: [] };
    const effects: readonly Effect<Greeting>[] = [
      { type: "send", to: nodeId(other), message: { type: "hello" }, after: "durable" },
      { type: "output", output: { type: "greeted" } },
    ];
    return { state: { ...state, durable: [other] }, effects };
  },
};

function pair(one: string, other: string, options: Options): Cluster {
  return cluster<Greeting, Record<never, never>>({
    nodes: { [one]: { protocol: greeting, config: other }, [other]: { protocol: greeting, config: one } },
    timeouts: 2,
    symmetry: { interchangeable: [[one, other]] },
    ...options,
  });
}

const counts = ({ verdict, distinct, generated, failure }: RunResult): object => ({
  verdict,
  distinct,
  generated,
  error: failure?.error.message,
});
const explored = ({ outdegrees }: RunResult): number => outdegrees.reduce((sum, states) => sum + (states ?? 0), 0);

const WORDS = [
  "left side timeLeft atMost timeouts crashRecovery",
  "status up down disk memory durable volatile timers behind unwritten effects",
  "from to message after send output timer timeout start crash persist steps isFirst",
].flatMap((line) => line.split(" "));

const SETTINGS: readonly Options[] = [
  { persistence: "asynchronous", faults: { crashRecovery: 1 } },
  { network: { order: "fifo" }, synchrony: { timers: { tick: 2 } } },
];

test.each(WORDS)("a node may be called %s", async (word) => {
  for (const options of SETTINGS) {
    const subject = pair(word, "other", options);
    const [full, reduced] = [await run(subject), await run(subject, { reduce: "symmetry" })];
    expect(full.verdict).toBe("holds");
    expect(counts(reduced)).toEqual(counts(full));
    expect(explored(reduced)).toBeLessThan(explored(full));
  }
});

type Alarm = Signature & { volatile: boolean; request: { type: "set"; timer: string } };

/** Sets the timer that it is asked to, and notes that one has fired. */
const alarm: Protocol<Alarm> = {
  name: "alarm",
  initial: () => null,
  start: (_, durable) => ({ state: { durable, volatile: false }, effects: [] }),
  step(_, state, input) {
    if (input.type === "request") return { state, effects: [{ type: "setTimer", timer: input.request.timer }] };
    return { state: input.type === "timeout" ? { ...state, volatile: true } : state, effects: [] };
  },
};

function alarms(timeouts: NonNullable<Cluster["options"]["timeouts"]>): Cluster {
  const client = (timer: string) => ({ to: [nodeId("clock")], requests: [{ type: "set", timer } as const] });
  return cluster<Alarm, Record<never, never>>({
    nodes: { clock: { protocol: alarm, config: null } },
    clients: { ada: client("x"), bob: client("y") },
    timeouts,
    symmetry: {
      interchangeable: [
        ["ada", "bob"],
        ["x", "y"],
      ],
    },
  });
}

test.each([2, { x: 1, y: 1 }])(
  "timers with interchangeable names are refused, with the budget %j",
  async (timeouts) => {
    const { failure } = await run(alarms(timeouts), { reduce: "symmetry" });
    expect(failure?.error.name).toBe("AsymmetryError");
    expect(failure?.error.message).toMatch(/since the action timeout [xy] is named after one of them/);
  },
);

test.each([{ x: 1, y: 2 }, { y: 1 }])("timers with the budgets %j are not exchanged", async (timeouts) => {
  const reduced = await run(alarms(timeouts), { reduce: "symmetry" });
  expect(counts(reduced)).toEqual(counts(await run(alarms(timeouts))));
  expect(JSON.stringify(reduced)).toContain("other lengths or budgets");
});

test("a name that is also a field's gets a hint, since the step and its twin look the same", async () => {
  const writing = model(
    { written: value<{ readonly v: string } | null>(null) },
    {
      actions: (action) => ({ write: action({ v: ["u", "v"] }, (_, { v }) => ({ written: { v } })) }),
      symmetry: { interchangeable: [["u", "v"]] },
    },
  );
  const { failure } = await run(writing, { reduce: "symmetry" });
  expect(failure?.error.message).toContain("Is one of them also the name of a field");
});
