import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { VisitedSet } from "../engine/visited-set.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { ModelSystem } from "../model/system.ts";
import { run, SubjectError } from "../run.ts";
import { systemOf } from "../subject.ts";
import { countingCluster } from "../testing/counting.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { randomModel } from "../testing/random-model.ts";
import { replay } from "../trace/replay.ts";
import { simulate } from "./simulate.ts";
import type { SimulationResult } from "./simulate.ts";

const RUNS = { runsMax: 12, stepsMax: 30 };
const STATES_MAX = 400;

const brokenBy = ({ properties }: Pick<SimulationResult, "properties">) =>
  properties.find(({ verdict }) => verdict === "violated");

function asSubjectError(error: unknown): SubjectError {
  if (error instanceof SubjectError) return error;
  throw error;
}

/** Two counters up to 9; the claim is about the first alone. */
function counters(claims: Partial<Model["options"]> = {}): Model {
  const bounded = model(
    { a: value<number>(0), b: value<number>(0) },
    {
      actions: (action) => ({
        countA: action(({ a }) => (a < 9 ? { a: a + 1 } : undefined)),
        countB: action(({ b }) => (b < 9 ? { b: b + 1 } : undefined)),
      }),
      deadlock: "allowed",
    },
  );
  return { ...bounded, options: { ...bounded.options, ...claims } };
}

/** Compares random runs with the whole search; returns the name of the kind that both found broken. */
async function compare(subject: Cluster | Model): Promise<string | null> {
  const search = await run(subject, { statesMax: STATES_MAX }).catch(asSubjectError);
  const simulation = await simulate(subject, RUNS).catch(asSubjectError);
  if (search instanceof SubjectError) {
    expect(simulation).toEqual(search);
    return null;
  }
  // Only the whole search knows all timers. One that a violation has ended does not ask for them.
  if (simulation instanceof SubjectError) {
    expect(search.limit !== null || brokenBy(search) !== undefined).toBe(true);
    return null;
  }
  const [known, found] = [brokenBy(search), brokenBy(simulation)];
  if (search.limit === null) {
    expect(simulation.distinct).toBeLessThanOrEqual(search.verdict === "holds" ? search.distinct : Infinity);
    if (found !== undefined) expect(known).toBeDefined();
  }
  if (found?.trace === undefined || found.trace === null) return null;
  const again = replay(systemOf(subject), found.trace, { property: found.name, kind: found.kind });
  expect(again.verdict).toBe("violated");
  if (known?.name === found.name) expect(found.trace.length).toBeGreaterThanOrEqual(known.trace?.length ?? 0);
  return found.kind;
}

test("random models: what runs find broken is broken, and their traces can be replayed", async () => {
  const kinds: (string | null)[] = [];
  const property = fc.property(randomModel, async ({ subject }) => void kinds.push(await compare(subject())));
  await assertUntilEnough(property, 400, (samples) => {
    for (const kind of ["always", "step", "quiescent", "deadlock", null])
      expect(kinds.filter((its) => its === kind).length, String(kind)).toBeGreaterThanOrEqual(samples);
  });
});

test("the same for random clusters", async () => {
  const kinds: (string | null)[] = [];
  const network = { order: "none", duplication: 1, loss: 1 } as const;
  const property = fc.property(
    randomCluster(network),
    async ({ subject }) => void kinds.push(await compare(subject())),
  );
  await assertUntilEnough(property, 100, (samples) => {
    expect(kinds.filter((kind) => kind !== null).length).toBeGreaterThan(10 * samples);
  });
});

test("a constraint may exclude the initial states of all runs, but not of the model", async () => {
  const initial = () => [0, 1, 2, 3].map((a) => ({ a, b: 0 }));
  const begin = (constraint: NonNullable<Model["options"]["constraint"]>) => {
    const subject = counters({ initial, constraint });
    const seeds = Array.from({ length: 20 }, (_, seed) => seed);
    return Promise.all(seeds.map((seed) => simulate(subject, { runsMax: 1, seed }).catch(asSubjectError)));
  };
  for (const result of await begin((state) => state["a"] === 3)) expect(result).not.toBeInstanceOf(SubjectError);
  for (const result of await begin(() => false)) expect(result).toBeInstanceOf(SubjectError);
});

test("each run chooses among all initial states", async () => {
  const initial = () => [0, 1, 2, 3].map((a) => ({ a }));
  const subject = model({ a: value(0) }, { initial, actions: () => ({}), deadlock: "allowed" });
  expect((await simulate(subject, { runsMax: 50 })).distinct).toBe(4);
});

test("a trace is shortened to the steps that matter", async () => {
  const result = await simulate(counters({ always: { isSmall: ({ a }) => (a as number) < 7 } }), { runsMax: 100 });
  const actions = brokenBy(result)?.trace?.map(({ action }) => action?.name);
  expect(actions).toEqual([undefined, ...Array.from({ length: 7 }, () => "countA")]);
  expect(result.found?.steps).toBeGreaterThan(7);
});

test("a step that is not one of the abstract model is found, and shown as the model sees it", async () => {
  const abstract = model(
    { n: value(0) },
    { actions: (action) => ({ add: action(({ n }) => (n < 5 ? { n: n + 1 } : undefined)) }) },
  );
  const refines = {
    sum: { model: abstract, as: ({ a, b }: { readonly [name: string]: unknown }) => ({ n: Number(a) + Number(b) }) },
  };
  const found = brokenBy(await simulate(counters({ refines }), { runsMax: 10 }));
  expect(found).toMatchObject({ name: "sum", kind: "refines", misfit: { before: { n: 5 }, after: { n: 6 } } });
  expect(found?.trace).toHaveLength(7);
});

test("a run depends on its seed alone, not on the runs before it", async () => {
  const subject = counters({ always: { isOdd: ({ a, b }) => a !== 8 || b !== 1 } });
  const first = await simulate(subject, { runsMax: 1_000 });
  const seed = first.found?.seed ?? -1;
  expect(seed).toBeGreaterThan(0);
  const again = await simulate(subject, { runsMax: 1, seed });
  expect(again.found).toEqual(first.found);
  expect(brokenBy(again)?.trace).toEqual(brokenBy(first)?.trace);
});

test("states, steps and the values of each part are counted", async () => {
  const result = await simulate(counters({ sometimes: { isFull: ({ a, b }) => a === 9 && b === 9 } }), {
    runsMax: 300,
  });
  expect(result).toMatchObject({ runs: 300, steps: 300 * 18, distinct: 100, found: null, failure: null });
  expect(result.coverage.map(({ part, values }) => [part, values])).toEqual([
    ["a", 10],
    ["b", 10],
  ]);
  expect(result.properties).toMatchObject([{ name: "isFull", verdict: "reached" }]);
});

test("a function that throws ends the simulation, with the steps that lead there", async () => {
  const subject = countingCluster({
    always: {
      isBelow: ({ nodes }) => {
        if (nodes.some(({ state }) => (state?.durable.count ?? 0) > 2)) throw new Error("too many");
        return true;
      },
    },
  });
  const { failure } = await simulate(subject, { runsMax: 10 });
  expect(failure?.error.message).toContain("too many");
  expect(failure?.trace.at(-1)?.action?.name).toBe("deliver count");
});

test("random runs go on when memory is too short to count more states", async () => {
  const add = vi.spyOn(VisitedSet.prototype, "add").mockImplementation(() => {
    throw new RangeError("The allocation of larger tables would take all memory.");
  });
  const { runs } = await simulate(counters(), RUNS);
  expect([runs, add.mock.calls.length]).toEqual([RUNS.runsMax, 1]);
  add.mockRestore();
});

test("steps are taken however little time there is", async () => {
  // By this clock, finding the initial state takes longer than a turn.
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 30));
  const { steps } = await simulate(counters(), { millisecondsMax: 0 }).finally(() => clock.mockRestore());
  expect(steps).toBeGreaterThan(0);
});

test("a property of node steps is not asked about the end of one run and the beginning of the next", async () => {
  const effects = [{ type: "setTimer", timer: "tick" }] as const;
  const protocol: Protocol<Signature> = {
    name: "ticking",
    initial: () => 0,
    start: (_, durable) => ({ state: { durable, volatile: null }, effects }),
    step: (_, state, { type }) =>
      type === "timeout"
        ? { state: { ...state, durable: Number(state.durable) + 1 }, effects }
        : { state, effects: [] },
  };
  const subject = cluster({
    nodes: { a: { protocol, config: null } },
    timeouts: 1,
    // For this, a run's last state tries a timeout beyond the budget, which breaks the property below.
    quiescent: { anything: () => true },
    nodeSteps: {
      isSmall: (before, after) => {
        if (Number(after.disk) < Number(before.disk)) throw new Error("no step does that");
        return Number(after.disk) <= 1;
      },
    },
  });
  expect(await simulate(subject, { runsMax: 3 })).toMatchObject({ runs: 3, failure: null });
});

test("a timer that only longer runs set is not taken for a misspelt one", async () => {
  const protocol: Protocol<Signature> = {
    name: "late",
    initial: () => 0,
    start: (_, durable) => ({ state: { durable, volatile: null }, effects: [{ type: "setTimer", timer: "election" }] }),
    step(_, state, { type }) {
      if (type !== "request") return { state, effects: [] };
      const durable = Number(state.durable) + 1;
      return { state: { ...state, durable }, effects: durable === 4 ? [{ type: "setTimer", timer: "heartbeat" }] : [] };
    },
  };
  const clients = { client: { to: [nodeId("a")], requests: Array.from({ length: 4 }, () => ({ type: "count" })) } };
  const briefly = (timeouts: { readonly [timer: string]: number }) =>
    simulate(cluster({ nodes: { a: { protocol, config: null } }, clients, timeouts }), { runsMax: 1, stepsMax: 1 });
  const { coverage, ...counts } = await briefly({ heartbeat: 1 });
  expect(counts).toMatchObject({ runs: 1, steps: 1, distinct: 2 });
  expect(coverage.find(({ part }) => part === "nodes.a")?.values).toBe(2);
  await expect(briefly({ hartbeat: 1 })).rejects.toThrow("names hartbeat, a timer that no node sets");
});

test("progress tells how short a trace has become", async () => {
  const lengths: (number | undefined)[] = [];
  await simulate(counters({ always: { isLow: ({ a }) => (a as number) < 5 } }), RUNS, (now) =>
    lengths.push(now.shortenedTo),
  );
  expect([lengths[0], lengths.at(-1)]).toEqual([undefined, 5]);
});

test("the long trace of a reached property is only computed once a step is read", async () => {
  const subject = model(
    { n: value<number>(0) },
    {
      actions: (action) => ({ count: action(({ n }) => ({ n: n + 1 })) }),
      sometimes: { isFar: ({ n }) => n === 1_200 },
    },
  );
  const describeState = vi.spyOn(ModelSystem.prototype, "describeState");
  onTestFinished(() => describeState.mockRestore());
  const { properties } = await simulate(subject, { runsMax: 1, stepsMax: 1_300 });
  const trace = properties.find(({ name }) => name === "isFar")?.trace;
  expect([trace?.length, describeState.mock.calls.length]).toEqual([1_201, 0]);
  expect(trace?.at(-1)?.state).toEqual({ n: 1_200 });
});
