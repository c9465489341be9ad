/** Common mistakes in clusters: each gives an error that names the fault, or the right verdict. */

import { nodeId } from "@quorate/core";
import type { Effect, Protocol, Signature, State, Step } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { run } from "../run.ts";
import { cluster } from "./cluster.ts";
import type { ClusterOptions, ClusterState, NodeView } from "./cluster.ts";

interface Ticking extends Signature {
  readonly config: null;
  readonly durable: { readonly n: number };
  readonly volatile: null;
  readonly timer: "tick";
}
type Options = ClusterOptions<Ticking, Record<never, never>>;

const tick = { type: "setTimer", timer: "tick" } as const;

/** Counts how often its timer fires. A test sets the answer to the request `go`. */
function ticking(answer: (step: Step<Ticking>) => unknown = (step) => step): Protocol<Ticking> {
  return {
    name: "ticking",
    initial: () => ({ n: 0 }),
    start: (_, durable) => ({ state: { durable, volatile: null }, effects: [tick] }),
    step: (_, state, input) => {
      const next = input.type === "timeout" ? { ...state, durable: { n: state.durable.n + 1 } } : state;
      const step: Step<Ticking> = { state: next, effects: [] };
      return (input.type === "request" ? answer(step) : step) as Step<Ticking>;
    },
  };
}

const a = nodeId("alpha");
const nodes = { alpha: { protocol: ticking(), config: null }, omega: { protocol: ticking(), config: null } };
const go = { type: "go" } as const;

/** Passes options that TypeScript rejects but JavaScript can contain. */
const cast = (options: unknown): Options => options as Options;

test.each<[string, unknown, string]>([
  ["no nodes", { nodes: {} }, "nodes names no node"],
  ["no option nodes", {}, "nodes names no node"],
  ["a client that asks no node", { nodes, clients: { c: { to: [], requests: [go] } } }, "clients.c.to names no node"],
  [
    "a client that asks a misspelt node",
    { nodes, clients: { c: { to: ["alhpa"], requests: [go] } } },
    "clients.c.to names alhpa, which is not a node. Did you mean alpha? There are alpha, omega",
  ],
  [
    "a misspelt node that may crash",
    { nodes, faults: { crashStop: 1, mayCrash: ["omgea"] } },
    "faults.mayCrash names omgea, which is not a node. Did you mean omega? There are alpha, omega",
  ],
  ["a node that may crash, and never does", { nodes, faults: { mayCrash: [a] } }, "says how often"],
  ["a client without requests", { nodes, clients: { c: { to: [a] } } }, "clients.c lacks requests"],
  ["a request without a type", { nodes, clients: { c: { to: [a], requests: ["go"] } } }, "one without a type"],
])("%s", (_, options, message) => {
  expect(() => cluster(cast(options))).toThrow(message);
});

describe("timeouts by name", () => {
  test("for a timer that no node sets, while another one never fires", async () => {
    await expect(run(cluster(cast({ nodes, timeouts: { tikc: 1 } })))).rejects.toThrow(
      "timeouts names tikc, a timer that no node sets, and so tick never fires. Did you mean tick?",
    );
  });

  test("for none of the timers that nodes set", async () => {
    const forgotten = run(cluster(cast({ nodes, timeouts: { election: 1 } })));
    await expect(forgotten).rejects.toThrow(
      "timeouts names election, a timer that no node sets, and so tick never fires.",
    );
  });

  test("for the length of a timer that no node sets, once the cluster is synchronous", async () => {
    const options = { nodes, timeouts: 1, network: { order: "fifo" }, synchrony: { timers: { tikc: 1 } } };
    await expect(run(cluster(cast(options)))).rejects.toThrow(
      "synchrony.timers names tikc, a timer that no node sets, and so tick never fires. Did you mean tick?",
    );
  });

  test.each([
    [{ aa: { tick: 2 } }, "synchrony.timersAt names aa, which is not a node."],
    [
      { alpha: { tikc: 2 } },
      "synchrony.timersAt.alpha names tikc, which has no length in synchrony.timers. Did you mean tick?",
    ],
    [{ alpha: { tick: 0 } }, "synchrony.timersAt.alpha.tick is 0, and should be an integer from 1 on"],
    [{ alpha: 2 }, "synchrony.timersAt.alpha is 2, and should be a record"],
  ])("for a node's own lengths %j", (timersAt, message) => {
    const synchrony = { timers: { tick: 1 }, timersAt };
    expect(() => cluster(cast({ nodes, network: { order: "fifo" }, synchrony }))).toThrow(message);
  });

  test.each([{ tick: 1, tock: 1 }, { tick: 0, election: 1 }, { tock: 0 }])(
    "are fine if they leave out no timer: %j",
    async (timeouts) => {
      expect(await run(cluster(cast({ nodes, timeouts })))).toMatchObject({ verdict: "holds" });
    },
  );
});

const send = (message: unknown): Effect<Ticking> => ({ type: "send", to: a, message, after: "now" }) as Effect<Ticking>;

test.each<[string, (step: Step<Ticking>) => unknown, string]>([
  ["nothing, as where a case is missing", () => undefined, "it returned nothing instead of { state, effects }"],
  ["a promise", async (step) => Promise.resolve(step), "it returned a promise, and can't be async"],
  [
    "a promise that fails",
    async () => Promise.reject(new Error("its own")),
    "it returned a promise, and can't be async",
  ],
  [
    "one effect without a list",
    ({ state }) => ({ state, effects: tick }),
    "the effects that it returned are not a list",
  ],
  ["no state", () => ({ state: null, effects: [] }), "the state that it returned is null\n  on input"],
  ["a state without effects", ({ state }) => state, "it did not return { state, effects }"],
  [
    "a state without a part",
    ({ state }) => ({ state: { durable: state.durable }, effects: [] }),
    "its state lacks volatile",
  ],
  ["a message without a type", ({ state }) => ({ state, effects: [send({ n: 1 })] }), "a message without a type"],
  ["a message that is a text", ({ state }) => ({ state, effects: [send("hello")] }), "a message without a type"],
])("a step that returns %s", async (_, answer, message) => {
  const result = await run(
    cluster<Ticking>({
      nodes: { alpha: { protocol: ticking(answer), config: null } },
      clients: { c: { to: [a], requests: [go] } },
    }),
  );
  expect(result.failure?.error.message).toContain(message);
});

test.each<[string, (node: NodeView<Ticking>) => unknown]>([
  ["a field", ({ state }) => (state as State<Ticking>).volatile],
  [
    "an unpacked field",
    (node) => {
      const { durable } = node.state as State<Ticking>;
      return durable;
    },
  ],
])("a property that reads %s of a node that is down learns that it has no state", async (_, read) => {
  const always = { isRead: (s: ClusterState<Ticking, Record<never, never>>) => s.nodes.every((n) => read(n) !== 7) };
  const { failure } = await run(cluster({ nodes, timeouts: 0, faults: { crashStop: 1 }, always }));
  expect(failure?.error.message).toContain("The state of a node that is down is null: see its `up` and `disk`.");
});

test("an undefined option counts as absent", async () => {
  const given = await run(cluster(cast({ nodes, timeouts: 2, network: { order: undefined, loss: undefined } })));
  const { distinct, generated } = await run(cluster({ nodes, timeouts: 2 }));
  expect(given).toMatchObject({ verdict: "holds", distinct, generated });
});

describe("properties of a node's steps", () => {
  test("are not checked on its first start, but on a later one from the same disk", async () => {
    const wasUp: Options["nodeSteps"] = { wasUp: (before) => before.up };
    expect(await run(cluster({ nodes, nodeSteps: wasUp }))).toMatchObject({ verdict: "holds" });
    const crashing = await run(cluster({ nodes, nodeSteps: wasUp, faults: { crashRecovery: 1 }, timeouts: 0 }));
    expect(crashing.properties).toMatchObject([{ name: "wasUp", verdict: "violated" }]);
    expect(crashing.properties[0]?.trace).toHaveLength(3);
  });

  test("are distinct from `step` properties with the same name", async () => {
    const { properties } = await run(
      cluster({
        nodes,
        step: { stays: () => true },
        nodeSteps: { stays: (before, after) => before.disk.n === after.disk.n },
      }),
    );
    expect(properties.map(({ kind, verdict }) => [kind, verdict])).toEqual([
      ["step", "unknown"],
      ["step", "violated"],
    ]);
  });
});

test("a property of a node's steps that reads a field that nodes lack is an error", async () => {
  type Mistaken = { readonly durable?: { readonly n: number } };
  const stays = (before: Mistaken, after: Mistaken): boolean => before.durable?.n === after.durable?.n;
  const { failure } = await run(cluster(cast({ nodes, nodeSteps: { stays } })));
  expect(failure?.error.message).toContain("a node has no durable.");
});

test("a property of a node's steps may clone the nodes", async () => {
  const clones = (before: object, after: object): boolean => structuredClone([before, after]).length === 2;
  const { failure, properties } = await run(cluster(cast({ nodes, nodeSteps: { clones } })));
  expect(failure).toBe(null);
  expect(properties).toMatchObject([{ name: "clones", verdict: "holds" }]);
});
