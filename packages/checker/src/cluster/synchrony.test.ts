/** The steps of a cluster once it is synchronous, worked out by hand. */

import { nodeId } from "@quorate/core";
import type { Effect, Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { run } from "../run.ts";
import type { RunResult } from "../run.ts";
import { cluster } from "./cluster.ts";
import type { ClusterOptions } from "./cluster.ts";

interface Scripted extends Signature {
  /** The node's effects when it starts, and after each event. */
  readonly config: { readonly [event: string]: readonly Effect<Scripted>[] };
  readonly durable: null;
  readonly volatile: { readonly events: readonly string[] };
  readonly message: { readonly type: "hello" };
  readonly timer: "short" | "long";
  readonly request: { readonly type: "none" };
  readonly output: never;
}
type Options = Partial<ClusterOptions<Scripted, Record<never, never>>>;

/** Keeps its last events, and follows its script. */
const scripted: Protocol<Scripted> = {
  name: "scripted",
  initial: () => null,
  start: (script) => ({ state: { durable: null, volatile: { events: [] } }, effects: script["start"] ?? [] }),
  step(script, state, input) {
    if (input.type === "persisted") return { state, effects: [] };
    const event = input.type === "timeout" ? input.timer : input.type === "request" ? "request" : input.message.type;
    const events = [...state.volatile.events, event].slice(-4);
    return { state: { ...state, volatile: { events } }, effects: script[event] ?? [] };
  },
};

const set = (timer: Scripted["timer"]) => ({ type: "setTimer", timer }) as const;
const clear = (timer: Scripted["timer"]) => ({ type: "clearTimer", timer }) as const;
const greet = { type: "send", to: nodeId("ben"), message: { type: "hello" }, after: "now" } as const;

/** The events of each node that can be its last ones, in all runs that only begin once the cluster is synchronous. */
async function endings(
  scripts: { readonly [node: string]: Scripted["config"] },
  options: Options = {},
): Promise<{ readonly result: RunResult; readonly ends: readonly string[] }> {
  const ends = new Set<string>();
  const subject = cluster<Scripted, Record<never, never>>({
    nodes: Object.fromEntries(Object.entries(scripts).map(([id, config]) => [id, { protocol: scripted, config }])),
    network: { order: "fifo" },
    timeouts: 0,
    synchrony: { timers: { short: 2, long: 3 }, phases: "equal" },
    quiescent: {
      noted: ({ nodes }) => {
        ends.add(nodes.map(({ id, state }) => `${id}: ${state?.volatile.events.join(" ") ?? "down"}`).join(", "));
        return true;
      },
    },
    ...options,
  });
  return { result: await run(subject, { statesMax: 5_000 }), ends: [...ends].sort() };
}

test("a shorter timer fires before a longer one, and a longer one in its turn, however often the shorter begins again", async () => {
  const { ends } = await endings({
    ann: { start: [set("short"), set("long")], short: [set("short")], long: [clear("short")] },
  });
  expect(ends).toEqual(["ann: short long"]);
});

test("timers that are due at the same time fire in any order", async () => {
  const both = { start: [set("short"), set("long")] };
  const { ends } = await endings(
    { ann: { ...both, short: [clear("long")], long: [clear("short")] } },
    { synchrony: { timers: { short: 2, long: 2 }, phases: "equal" } },
  );
  expect(ends).toEqual(["ann: long", "ann: short"]);
});

test("timers that run already have any time left, unless all begin again", async () => {
  const scripts = { ann: { start: [set("short"), set("long")], long: [clear("short")] } };
  const endsWith = async (phases: "any" | "equal") =>
    (await endings(scripts, { synchrony: { timers: { short: 2, long: 3 }, phases } })).ends;
  expect(await endsWith("equal")).toEqual(["ann: short long"]);
  expect(await endsWith("any")).toEqual(["ann: long", "ann: short long"]);
});

test("nodes that work for a while after each long timer need never work at the same time", async () => {
  const worker = { start: [set("long")], long: [set("short"), set("long")] };
  const verdictFor = async (phases: "any" | "equal", since: "sometime" | "start") => {
    const { result } = await endings(
      { ann: worker, ben: worker },
      {
        quiescent: {},
        synchrony: { timers: { short: 1, long: 4 }, phases, since },
        eventually: { together: ({ nodes }) => nodes.every(({ timers }) => timers.includes("short")) },
      },
    );
    return result.verdict;
  };
  for (const since of ["sometime", "start"] as const) {
    // They only meet since their timers begin at the same moment.
    expect(await verdictFor("equal", since)).toBe("holds");
    expect(await verdictFor("any", since)).toBe("violated");
  }
});

test("lengths in milliseconds make a search no larger", async () => {
  const worker = { start: [set("short"), set("long")], long: [set("short"), set("long")] };
  const countsFor = async (unit: number, phases: "any" | "equal") => {
    const { result } = await endings(
      { ann: worker, ben: worker },
      { synchrony: { timers: { short: unit, long: 3 * unit }, phases } },
    );
    return [result.distinct, result.generated, result.limit];
  };
  expect(await countsFor(1_000_000_000, "any")).toEqual(await countsFor(1, "any"));
  expect(await countsFor(1_000_000_000, "equal")).toEqual(await countsFor(1, "equal"));
});

test("a request comes at any time between two timeouts", async () => {
  // After the request, the long timer only fires before the short one if the request came late.
  const scripts = { ann: { start: [set("short")], short: [set("long")], request: [set("short")] } };
  const clients = { client: { to: [nodeId("ann")], requests: [{ type: "none" }] } } as const;
  const late = "ann: request long short long";
  const endsWith = async (phases: "any" | "equal") =>
    (await endings(scripts, { clients, synchrony: { timers: { short: 2, long: 3 }, since: "start", phases } })).ends;
  expect(await endsWith("equal")).not.toContain(late);
  expect(await endsWith("any")).toContain(late);
});

test("a message arrives before the next timer fires, unless the link is cut", async () => {
  const scripts = { ann: { start: [greet] }, ben: { start: [set("short")], hello: [clear("short")] } };
  expect((await endings(scripts)).ends).toEqual(["ann: , ben: hello"]);
  const cut = await endings(scripts, { network: { order: "fifo", cut: [["ben", "ann"]] } });
  expect(cut.ends).toEqual(["ann: , ben: short"]);
});

test("messages to a node that is down do not pile up, and no timer waits for them", async () => {
  const insisting = { start: [set("short")], short: [greet, set("short")] };
  const { result } = await endings(
    { ann: insisting, ben: {} },
    {
      quiescent: {},
      faults: { crashStop: 1 },
      eventually: { goesOn: (s) => s.node("ann").state?.volatile.events.length === 4 || !s.node("ann").up },
    },
  );
  expect(result).toMatchObject({ verdict: "holds", limit: null });
});

test("a timer without a length does not fire any more", async () => {
  const { ends } = await endings(
    { ann: { start: [set("short"), set("long")] } },
    { synchrony: { timers: { short: 1 } } },
  );
  expect(ends).toEqual(["ann: short"]);
});

test("every run becomes synchronous in the end, and has no faults from then on", async () => {
  const { result } = await endings(
    { ann: { start: [greet] }, ben: {} },
    {
      quiescent: {},
      network: { order: "fifo", loss: 1 },
      faults: { crashRecovery: 1, partitions: 1 },
      eventually: { synchronous: (s) => s.synchronous },
      step: {
        faultless: (before, after) =>
          !before.synchronous || (!after.partitioned && before.nodes.every(({ id, up }) => !up || after.node(id).up)),
      },
      sometimes: { partitioned: (s) => s.partitioned, down: (s) => s.synchronous && s.nodes.some(({ up }) => !up) },
    },
  );
  expect(result.verdict).toBe("holds");
});

test("since the start: no timer fires before a message arrives, and nodes may still crash", async () => {
  const scripts = { ann: { start: [greet], hello: [greet] }, ben: { start: [set("short")], hello: [clear("short")] } };
  const early = await endings(scripts, { timeouts: "unlimited" });
  expect(early.ends).toEqual(["ann: , ben: hello", "ann: , ben: short hello"]);
  const always = await endings(scripts, {
    timeouts: "unlimited",
    synchrony: { timers: { short: 2 }, since: "start" },
    faults: { crashStop: 1 },
    always: { synchronous: (s) => s.synchronous },
  });
  expect(always.result.properties[0]?.verdict).toBe("holds");
  // The report lists these, and those that never happen as a likely mistake.
  expect(always.result.actions.map(({ name }) => name)).not.toContain("synchronise");
  // Without ann's message, ben's timer fires; ann can't crash before she has sent it.
  expect(always.ends).toEqual(["ann: , ben: hello", "ann: , ben: down", "ann: down, ben: hello"].sort());
});

test("since the recovery: no node is down that may restart", async () => {
  const { result } = await endings(
    { ann: {}, ben: {} },
    {
      quiescent: {},
      faults: { crashRecovery: 1, crashStop: 1 },
      synchrony: { timers: {}, since: "recovery" },
      sometimes: { stopped: (s) => s.synchronous && !s.node("ann").up },
      step: { restarted: (before, after) => !before.synchronous || before.node("ann").up || !after.node("ann").up },
    },
  );
  expect(result.verdict).toBe("holds");
});

test.each<[string, Options, string]>([
  [
    "with losses since the start",
    { network: { order: "fifo", loss: 1 }, synchrony: { timers: {}, since: "start" } },
    "the network has no faults: leave out network.loss",
  ],
  [
    "with fair-loss links since the start",
    { network: { order: "fifo", links: "fair-loss", duplication: 0 }, synchrony: { timers: {}, since: "start" } },
    'the network has no faults: leave out network.links "fair-loss"',
  ],
  ["without order", { network: { order: "none" } }, "synchrony needs links that keep the order"],
  ["without lengths", { synchrony: {} as never }, "synchrony lacks timers"],
  [
    "with a length of 0",
    { synchrony: { timers: { short: 0 } } },
    "synchrony.timers.short is 0, and should be an integer from 1 on",
  ],
  [
    "with an unknown node",
    { network: { order: "fifo", cut: [["ann", "bem"]] } },
    "network.cut has bem, which is not a node. Did you mean ben?",
  ],
  [
    "with a node's link to itself",
    { network: { order: "fifo", cut: [["ann", "ann"]] } },
    "network.cut has a pair of ann and itself.",
  ],
  [
    "with no pair",
    { network: { order: "fifo", cut: ["ann"] as never } },
    "network.cut has an item that is not a pair of nodes",
  ],
])("%s, it is refused", async (_, options, message) => {
  await expect(endings({ ann: {}, ben: {} }, options)).rejects.toThrow(message);
});

test("a goal that can never be reached is lost from the start, also if a timeout has several results", async () => {
  const ticking = { protocol: scripted, config: { start: [set("short")], short: [set("short")] } };
  const { properties } = await run(
    cluster<Scripted, Record<never, never>>({
      nodes: { ann: ticking, ben: ticking },
      network: { order: "fifo" },
      synchrony: { timers: { short: 2 }, since: "start" },
      alwaysPossible: { never: () => false },
    }),
  );
  expect(properties.find(({ name }) => name === "never")?.trace).toHaveLength(1);
});

test("with arbitrary links too, messages arrive and timers fire from then on", async () => {
  const { result } = await endings(
    { ann: { start: [greet, set("short")] }, ben: {} },
    {
      quiescent: {},
      network: { order: "fifo", links: "arbitrary" },
      eventually: { fired: (s) => s.node("ann").timers.length === 0 },
    },
  );
  expect(result.verdict).toBe("holds");
});
