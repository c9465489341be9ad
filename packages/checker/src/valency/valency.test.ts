/** Small consensus protocols whose labels can be worked out by hand. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterOptions } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import type { Model, ModelOptions } from "../model/model.ts";
import { naiveCluster, naiveExplore } from "../naive/index.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { replay } from "../trace/replay.ts";
import { labelLines, settledText } from "./text.ts";

interface First extends Signature {
  readonly config: null;
  readonly durable: { readonly value: string };
  readonly volatile: { readonly decision: string | null };
  readonly message: { readonly type: "vote"; readonly value: string };
}

const ada = nodeId("ada");

/** Bob and cyn send their values to ada, who decides on the one that arrives first. */
const first: Protocol<First> = {
  name: "first",
  initial: () => ({ value: "" }),
  start: (_, durable) => ({
    state: { durable, volatile: { decision: null } },
    effects:
      durable.value === ""
        ? []
        : [{ type: "send", to: ada, message: { type: "vote", value: durable.value }, after: "now" }],
  }),
  step: (_, state, input) =>
    input.type !== "receive" || state.volatile.decision !== null
      ? { state, effects: [] }
      : { state: { ...state, volatile: { decision: input.message.value } }, effects: [] },
};

type Options = ClusterOptions<First, Record<never, never>>;

function firstWins(options: Partial<Options> = {}): Cluster {
  const voter = { protocol: first, config: null, disks: [{ value: "x" }, { value: "y" }] };
  return cluster<First, Record<never, never>>({
    nodes: { ada: { protocol: first, config: null }, bob: voter, cyn: voter },
    valency: { bivalence: { decisions: ({ nodes }) => nodes.flatMap(({ state }) => state?.volatile.decision ?? []) } },
    ...options,
  });
}

test("an arbiter settles the decision by one step, and blocks all others by its silence", async () => {
  const result = await run(firstWins());
  expect(result.verdict).toBe("violated");
  const [property] = result.properties;
  expect(property).toMatchObject({
    verdict: "violated",
    valency: {
      labels: [
        { decisions: ["x", "y"], initial: 2, states: 2 },
        { decisions: ["x"], initial: 1 },
        { decisions: ["y"], initial: 1 },
      ],
      lemma: 3,
      event: { name: "deliver vote" },
      silent: "ada",
    },
  });
  expect(property?.trace).toHaveLength(1);
  const valency = property?.valency ?? { labels: [] };
  expect(labelLines(valency).slice(0, 2)).toEqual([
    "possible decisions  initial states  all states",
    '"x" or "y"                       2           2',
  ]);
  expect(settledText(valency, 1)).toContain("from state 1 on, no process decides if ada is silent");
  const origin = { property: "bivalence", kind: "valency" };
  expect(replay(systemOf(firstWins()), property?.trace ?? [], origin).verdict).toBe("violated");
});

test("each combination of disks is an initial state, also for the naive explorer", async () => {
  const subject = firstWins({ valency: {} });
  const { distinct, generated, depth } = await run(subject);
  expect(naiveExplore(naiveCluster(subject))).toMatchObject({ distinct, generated, depth });
  expect(() => firstWins({ nodes: { ada: { protocol: first, config: null, disks: [] } } })).toThrow(
    "nodes.ada.disks is empty",
  );
});

type Race = { readonly winner: ReturnType<typeof value<string>> };

/** The first process to take a step wins: they share a variable, which processes with messages alone can't have. */
function race(valency: ModelOptions<Race>["valency"], more: Partial<ModelOptions<Race>> = {}): Model {
  return model(
    { winner: value("") },
    {
      actions: (action) => ({
        win: action({ who: ["ada", "bob"] }, ({ winner }, { who }) => (winner === "" ? { winner: who } : undefined)),
      }),
      deadlock: "allowed",
      ...more,
      ...(valency === undefined ? {} : { valency }),
    },
  );
}

const winners = { decisions: ({ winner }: { readonly winner: string }) => (winner === "" ? [] : [winner]) };

test("a shared variable decides without a process that can block the other", async () => {
  const [property] = (await run(race({ winner: { ...winners, process: "who" } }))).properties;
  expect(property?.valency).toMatchObject({ lemma: 3, event: { name: "win" } });
  expect(property?.valency).not.toHaveProperty("silent");
  expect(settledText(property?.valency ?? { labels: [] }, 1)).toContain("No process can block the others");
});

test("initial states with one possible decision each break Lemma 2, and a single decision tests nothing", async () => {
  const decided = (names: readonly string[]): Model =>
    race({ winner: { ...winners, process: "who" } }, { initial: () => names.map((winner) => ({ winner })) });
  const both = decided(["ada", "bob"]);
  const [property] = (await run(both)).properties;
  expect(property).toMatchObject({ verdict: "violated", valency: { lemma: 2 } });
  expect(replay(systemOf(both), property?.trace ?? [], { property: "winner", kind: "valency" }).verdict).toBe(
    "violated",
  );
  expect((await run(decided(["ada"]))).properties).toMatchObject([{ verdict: "unreached" }]);
});

test("an initial state that the constraint excludes may have two possible decisions", async () => {
  const initial = (): readonly { readonly winner: string }[] => ["", "ada", "bob"].map((winner) => ({ winner }));
  const bounded = race({ winner: { ...winners, process: "who" } }, { initial, constraint: (s) => s.winner !== "" });
  expect((await run(bounded)).properties).toMatchObject([{ verdict: "unreached", isBounded: true }]);
});

test("decisions outside the model's bounds are not judged", async () => {
  const [property] = (
    await run(race({ winner: { ...winners, process: "who" } }, { constraint: ({ winner }) => winner !== "bob" }))
  ).properties;
  expect(property).toMatchObject({ verdict: "unreached", isBounded: true });
});

test.each<readonly [string, () => unknown, RegExp]>([
  ["a crash", () => firstWins({ faults: { crashStop: 1 } }), /valency\.bivalence needs a cluster without crashStop/],
  ["lost messages", () => firstWins({ network: { loss: 1 } }), /needs a cluster without loss/],
  ["a model without a process", () => race({ winner: winners }), /valency\.winner lacks process/],
  [
    "an unknown parameter",
    () => race({ winner: { ...winners, process: "node" } }),
    /node, which is not a parameter of action win/,
  ],
  [
    "no function",
    () => race({ winner: {} as never }),
    /valency\.winner\.decisions is undefined, and should be a function/,
  ],
])("%s is an error", (_, make, message) => {
  expect(make).toThrow(message);
});

test("a counterexample that ends in a state without successors still breaks when it is replayed", async () => {
  const stuck = model(
    { outcome: value<string>("open") },
    {
      deadlock: "allowed",
      actions: (action) => ({
        end: action({ by: ["ada", "bob"], to: ["x", "y", "stuck"] }, ({ outcome }, { to }) =>
          outcome === "open" ? { outcome: to } : undefined,
        ),
      }),
      valency: {
        bivalence: { process: "by", decisions: ({ outcome }) => (outcome.length === 1 ? [outcome] : []) },
      },
    },
  );
  const trace = (await run(stuck)).properties[0]?.trace ?? [];
  expect(trace.at(-1)?.state).toEqual({ outcome: "stuck" });
  expect(replay(systemOf(stuck), trace, { property: "bivalence", kind: "valency" }).verdict).toBe("violated");
});

test("Lemma 3 is marked as bounded if the constraint excludes a state, which may break it", async () => {
  const coin = (isCut: boolean) =>
    model(
      { at: value<string>("open"), side: value<number>(0) },
      {
        actions: (action) => ({
          step: action({ who: ["ada", "bob"] }, ({ at, side }, { who }) => {
            if (at === "open") return [{ side: 1 - side }, { at: who === "ada" ? `${side}` : "last" }];
            return at === "last" ? { at: who === "ada" ? "0" : "1" } : undefined;
          }),
        }),
        deadlock: "allowed",
        constraint: ({ at }) => !isCut || at !== "last",
        valency: { bivalence: { process: "who", decisions: ({ at }) => (at.length === 1 ? [at] : []) } },
      },
    );
  expect((await run(coin(false))).properties).toMatchObject([{ verdict: "violated" }]);
  expect((await run(coin(true))).properties).toMatchObject([{ verdict: "holds", isBounded: true }]);
});

test("a replay does not say that valency holds if only one decision is left", async () => {
  const claim = { winner: { ...winners, process: "who" } };
  const [property] = (await run(race(claim))).properties;
  const single = race({ winner: { process: "who", decisions: () => ["ada"] } });
  const again = replay(systemOf(single), property?.trace ?? [], { property: "winner", kind: "valency" });
  expect(again).toMatchObject({ verdict: "diverged", reason: "there are no two decisions to choose from." });
});

test("a state with two decisions does not pass for an undecided one", async () => {
  const selfish = model(
    { decided: value<readonly string[]>([]) },
    {
      actions: (action) => ({ decide: action({ who: ["ada"] }, () => ({ decided: ["x", "y"] })) }),
      valency: { bivalence: { decisions: ({ decided }) => decided, process: "who" } },
    },
  );
  const result = (await run(selfish)).properties.find(({ kind }) => kind === "valency");
  expect([result?.verdict, result?.trace?.length]).toEqual(["violated", 2]);
  expect(settledText(result?.valency ?? { labels: [] }, 2)).toContain('in state 2, "x" and "y" are decided');
  const replayed = replay(systemOf(selfish), result?.trace ?? [], { property: "bivalence", kind: "valency" });
  expect(replayed.verdict).toBe("violated");
});
