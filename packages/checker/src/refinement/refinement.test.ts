import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import { functionOf, model, setOf, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { run } from "../run.ts";
import type { PropertyResult } from "../run.ts";
import { systemOf } from "../subject.ts";
import { replay } from "../trace/replay.ts";
import type { Refinement } from "./refinement.ts";
import { misfitText } from "./text.ts";

/** An hour hand: it moves by one hour at a time. */
const clock = (hours = 12): Model =>
  model(
    { hour: value(0) },
    {
      actions: (action) => ({
        tick: action(({ hour }) => ({ hour: (hour + 1) % hours })),
        repair: action(({ hour }) => (hour < 0 ? { hour: 0 } : undefined)),
      }),
    },
  );

type Time = { readonly hour: number; readonly minute: number };

/** A clock with two hands, whose minute hand makes steps of `minutes`. */
function twoHands(refinement: Partial<Refinement<Time>>, { minutes = 30, first = 0 } = {}): Model {
  return model(
    { hour: value(first), minute: value(0) },
    {
      actions: (action) => ({
        move: action(({ hour, minute }) => {
          const next = minute + minutes;
          return { hour: (hour + Math.floor(next / 60)) % 12, minute: next % 60 };
        }),
      }),
      refines: { hourHand: { model: clock(), as: ({ hour }) => ({ hour }), ...refinement } },
    },
  );
}

async function verdictOf(subject: Model): Promise<PropertyResult> {
  const result = await run(subject);
  if (result.failure !== null) throw result.failure.error;
  return result.properties[0] as PropertyResult;
}

test("a step that changes nothing in the abstract model, or is a step of it, refines it", async () => {
  expect(await verdictOf(twoHands({}))).toEqual({ name: "hourHand", kind: "refines", verdict: "holds", trace: null });
});

test("a step is judged although the state after it is known", async () => {
  const backAndForth = model(
    { hour: value(0) },
    {
      actions: (action) => ({
        move: action(({ hour }) => ({ hour: 1 - hour })),
        // The engine only looks a state up before it is written if many are known.
        stay: action({ way: [1, 2, 3] }, ({ hour }) => ({ hour })),
      }),
      refines: { hourHand: { model: clock(), as: ({ hour }) => ({ hour }) } },
    },
  );
  const { verdict, trace } = await verdictOf(backAndForth);
  expect([verdict, trace?.length]).toEqual(["violated", 3]);
});

test("the counterexample has the step, the abstract states, and the steps that are possible there", async () => {
  const { verdict, trace, misfit } = await verdictOf(twoHands({}, { minutes: 150 }));
  expect([verdict, trace?.length]).toEqual(["violated", 2]);
  expect(misfit && misfitText(misfit)).toBe(`The state before the step, in the abstract model:
     hour  0

The step in the abstract model:
     hour  0 -> 2

Steps that the model allows there, for each action the closest one:

tick
     hour  0 -> 1

Not possible there: repair`);
});

test("an initial state has to be one of the abstract model's", async () => {
  const { verdict, trace, misfit } = await verdictOf(twoHands({}, { first: 3 }));
  expect([verdict, trace?.length]).toEqual(["violated", 1]);
  expect(misfit && misfitText(misfit)).toBe(`The initial state in the abstract model:
     hour  3

The closest initial state of the model:
     hour  0`);
});

test.each([
  [2, "violated"],
  [3, "holds"],
  ["unlimited", "holds"],
] as const)(
  "a transition may be %s steps, if the refinement says so: three hours at once, %s",
  async (steps, verdict) => {
    expect((await verdictOf(twoHands({ steps }, { minutes: 180 }))).verdict).toBe(verdict);
  },
);

test("a step may be another action's than the last one with the same change", async () => {
  /** A switch that one person turns by day and another one by night. */
  const turned = (byNight: boolean): Model => {
    const variables = { isOn: value(false), isNight: value(false) };
    return model(variables, {
      actions: (action) => ({
        turnByDay: action(({ isOn, isNight }) => (isNight ? undefined : { isOn: !isOn })),
        turnByNight: action(({ isOn, isNight }) => (isNight && byNight ? { isOn: !isOn } : undefined)),
        pass: action(({ isNight }) => ({ isNight: !isNight })),
      }),
    });
  };
  const subject = turned(true);
  const verdictWith = async (byNight: boolean) => {
    const refines = { turns: { model: turned(byNight), as: (state: object) => ({ ...state }) } };
    return (await verdictOf({ ...subject, options: { ...subject.options, refines } })).verdict;
  };
  expect([await verdictWith(true), await verdictWith(false)]).toEqual(["holds", "violated"]);
});

test("no number of steps leads where the abstract model never comes", async () => {
  const subject = twoHands({ steps: "unlimited", model: clock(6) });
  expect((await verdictOf(subject)).verdict).toBe("violated");
});

test("a saved counterexample runs again, and shows why until the fault is mended", async () => {
  const broken = twoHands({}, { minutes: 120 });
  const { trace } = await verdictOf(broken);
  const again = { property: "hourHand", kind: "refines" };
  expect(replay(systemOf(broken), trace ?? [], again)).toMatchObject({
    verdict: "violated",
    misfit: { before: { hour: 0 }, after: { hour: 2 } },
  });
  expect(replay(systemOf(twoHands({ steps: 2 }, { minutes: 120 })), trace ?? [], again).verdict).toBe("holds");
});

const keyed = model({ at: functionOf(["a", "b"], 0), all: setOf<number>() }, { actions: () => ({}) });

describe("a mapping that does not give a state of the abstract model is reported", () => {
  test.each<[string, Partial<Refinement<Time>>, string]>([
    [
      "no record",
      { as: () => [] as never },
      "refinement hourHand threw TypeError: it returned [] instead of a value for",
    ],
    ["no value", { as: () => ({}) }, "it returned no hour, a variable of the abstract model"],
    ["a misspelt name", { as: () => ({ huor: 1 }) }, "has no such variable. Did you mean hour?"],
    ["a text for a set", { model: keyed, as: () => ({ at: { a: 1, b: 1 }, all: "a" }) }, "no list for all"],
    [
      "a missing key",
      { model: keyed, as: () => ({ at: { a: 1 }, all: [] }) },
      "no value for b in at, whose keys are a, b",
    ],
    [
      "a misspelt field",
      { model: keyed, as: () => ({ at: { a: 1, b: undefined as never }, all: [] }) },
      "no value for b in at",
    ],
    ["another key", { model: keyed, as: () => ({ at: { a: 1, b: 1, c: 1 }, all: [] }) }, "a value for c in at"],
    ["a function", { as: () => ({ hour: () => 1 }) }, "its result is not plain data"],
  ])("%s", async (_, refinement, message) => {
    await expect(verdictOf(twoHands(refinement))).rejects.toThrow(message);
  });
});

test.each<[string, unknown, string]>([
  ["steps", { steps: 0 }, "refines.hourHand.steps is 0, and should be an integer from 1 on"],
  ["model", { model: {} }, "refines.hourHand.model should be the result of model(...)"],
  ["as", { as: undefined }, "refines.hourHand.as is"],
  ["option", { spec: 1 }, "refines.hourHand has no option spec"],
])("a wrong %s is rejected at once", (_, refinement, message) => {
  expect(() => twoHands(refinement as Partial<Refinement<Time>>)).toThrow(message);
});

interface Hearing extends Signature {
  readonly config: null;
  readonly durable: null;
  readonly volatile: { readonly heard: number };
  readonly request: { readonly type: "tell" };
}

/** Counts what it is told. */
const hearing: Protocol<Hearing> = {
  name: "hearing",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: { heard: 0 } }, effects: [] }),
  step: (_, state, input) =>
    input.type === "request"
      ? { state: { ...state, volatile: { heard: state.volatile.heard + 1 } }, effects: [] }
      : { state, effects: [] },
};

test("a part that the mapping reads only later counts from then on", async () => {
  const nodes = ["a", "b", "c"];
  const tell = { type: "tell" } as const;
  const subject = cluster<Hearing, Record<never, never>>({
    nodes: Object.fromEntries(nodes.map((id) => [id, { protocol: hearing, config: null }])),
    clients: Object.fromEntries(nodes.map((id) => [id, { to: [nodeId(id)], requests: [tell] }])),
    refines: {
      // It reads c only once both others have heard something, and then c must never change.
      quiet: {
        model: model({ n: value(0) }, { actions: () => ({}) }),
        as: ({ nodes: all }) => {
          const [a = 0, b = 0] = [all[0], all[1]].map((node) => node?.state?.volatile.heard ?? 0);
          return { n: a + b < 2 ? 0 : (all[2]?.state?.volatile.heard ?? 0) };
        },
      },
    },
  });
  expect((await run(subject)).properties[0]).toMatchObject({ verdict: "violated", trace: { length: 4 } });
});

test("steps of nodes are not judged again because a refinement reads what they change", async () => {
  let calls = 0;
  const nodes = ["a", "b", "c"];
  const tell = { type: "tell" } as const;
  const { verdict } = await run(
    cluster<Hearing, Record<never, never>>({
      nodes: Object.fromEntries(nodes.map((id) => [id, { protocol: hearing, config: null }])),
      clients: Object.fromEntries(nodes.map((id) => [id, { to: [nodeId(id)], requests: [tell] }])),
      nodeSteps: { judged: () => ++calls > 0 },
      refines: {
        sum: {
          model: model({ n: value(0) }, { actions: (action) => ({ add: action(({ n }) => ({ n: n + 1 })) }) }),
          as: (state) => ({ n: state.nodes.reduce((sum, node) => sum + (node.state?.volatile.heard ?? 0), 0) }),
        },
      },
    }),
  );
  // Each of the three steps once, again to check that the property is pure, and a third time to find misspelt fields.
  expect([verdict, calls]).toEqual(["holds", 9]);
});

/** Fires its timer once. */
const ringing: Protocol<Hearing> = {
  ...hearing,
  start: (config, durable) => ({
    ...hearing.start(config, durable),
    effects: [{ type: "setTimer", timer: "ring" }],
  }),
};

test("a step is tested after others too, unless it was possible between the same histories", async () => {
  const subject = cluster<Hearing, { readonly rung: readonly string[] }>({
    nodes: { a: { protocol: ringing, config: null }, b: { protocol: ringing, config: null } },
    observers: {
      rung: {
        initial: [],
        observe: (rung, event) =>
          event.type === "input" && event.input.type === "timeout" ? [...rung, event.node].sort() : rung,
      },
    },
    refines: {
      // Both orders lead to the same state, and b must not be the first.
      aFirst: {
        model: model(
          { rung: value<readonly string[]>([]) },
          {
            actions: (action) => ({
              any: action(({ rung }) => (rung.length === 0 ? [{ rung: ["a"] }, { rung: ["b"] }] : undefined)),
              b: action(({ rung }) => (rung[0] === "a" ? { rung: ["a", "b"] } : undefined)),
            }),
          },
        ),
        as: ({ history }) => ({ rung: history.rung }),
      },
    },
  });
  expect((await run(subject)).properties[0]).toMatchObject({
    verdict: "violated",
    misfit: { before: { rung: ["b"] }, after: { rung: ["a", "b"] } },
  });
});

test("a step between the same histories is tested again if the mapping reads a node after it", async () => {
  const [a, b] = [nodeId("a"), nodeId("b")];
  const tell = { type: "tell" } as const;
  const subject = cluster<Hearing, { readonly told: boolean }>({
    nodes: { a: { protocol: hearing, config: null }, b: { protocol: hearing, config: null } },
    clients: { one: { to: [a], requests: [tell] }, other: { to: [b], requests: [tell] } },
    observers: {
      told: { initial: false, observe: (told, { type, node }) => told || (type === "input" && node === a) },
    },
    refines: {
      // The step to 1 comes first, and the one to 2 has the same histories.
      byOne: {
        model: model({ n: value(0) }, { actions: (action) => ({ add: action(({ n }) => ({ n: n + 1 })) }) }),
        as: (state) => ({ n: state.history.told ? 1 + (state.node(b).state?.volatile.heard ?? 0) : 0 }),
      },
    },
  });
  expect((await run(subject)).properties[0]).toMatchObject({
    verdict: "violated",
    misfit: { before: { n: 0 }, after: { n: 2 } },
  });
});

test("a transition does not sleep if it changes a part that the mapping reads only in this state", async () => {
  const subject = cluster<Hearing, Record<never, never>>({
    nodes: { a: { protocol: hearing, config: null }, b: { protocol: hearing, config: null } },
    faults: { crashStop: 2 },
    refines: {
      // It reads a only once b has stopped, and then a must not stop any more.
      aFirst: {
        model: model(
          { stopped: value("") },
          {
            actions: (action) => ({
              stop: action(({ stopped }) => (stopped === "" ? [{ stopped: "b" }, { stopped: "both" }] : undefined)),
            }),
          },
        ),
        as: (state) => {
          if (state.node(nodeId("b")).up) return { stopped: "" };
          return { stopped: state.node(nodeId("a")).up ? "b" : "both" };
        },
      },
    },
  });
  expect((await run(subject)).properties[0]).toMatchObject({
    verdict: "violated",
    misfit: { before: { stopped: "b" }, after: { stopped: "both" } },
  });
});
