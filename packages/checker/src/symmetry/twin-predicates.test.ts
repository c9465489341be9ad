/** A search with symmetry explores one state of each pair of twins. It must not miss what a property finds in the other one. */

import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import type { Cluster, ClusterState, NodeEvent } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { run } from "../run.ts";
import { automata } from "../testing/automaton.ts";
import type { AutomataOptions, Automaton } from "../testing/automaton.ts";

type State = ClusterState<Automaton, { readonly seen: number }>;

const names = ["ada", "bob"];
const symmetry = { interchangeable: [names] };
const send = (to: string) => ({ type: "send", to: nodeId(to), message: { type: "go" }, after: "now" }) as const;
const toEither = (...types: string[]) => ({ to: names.map(nodeId), requests: types.map((type) => ({ type })) });

/** One node is told to lead, and makes the other one count to two. The same node leads in all explored states. */
function leaderAndFollower(options: AutomataOptions): Cluster {
  const table = (other: string): Automaton["config"] => ({
    "new lead": ["LEADER", send(other)],
    "new go": ["ONE", send(other)],
    "LEADER go": ["LEADER", send(other)],
    "ONE go": ["TWO"],
  });
  const clients = { operator: toEither("lead") };
  return automata({ ada: table("bob"), bob: table("ada") }, { clients, symmetry, ...options });
}

/** A model that begins with `first`, and may change to any of `later` at any time. */
const only = (first: string, ...later: string[]) =>
  model({ at: value(first) }, { actions: (action) => ({ change: action(() => later.map((at) => ({ at }))) }) });

async function refusalOf(subject: Cluster | Model): Promise<string | undefined> {
  const { failure } = await run(subject, { reduce: "symmetry" });
  expect(failure?.error.name).toBe("AsymmetryError");
  return failure?.error.message;
}

describe.each(names)("symmetry is refused if only %s is read", (name) => {
  const isBelowTwo = (state: State): boolean => state.node(name).disk !== "TWO";
  const belowTwo = { model: only("new", "LEADER", "ONE"), as: (state: State) => ({ at: state.node(name).disk }) };

  test.each<[string, AutomataOptions]>([
    ["step property claim", { step: { claim: (_, after) => isBelowTwo(after) } }],
    ["quiescent property claim", { quiescent: { claim: isBelowTwo } }],
    ["sometimes property claim", { sometimes: { claim: (state) => !isBelowTwo(state) } }],
    ["refinement claim", { refines: { claim: belowTwo } }],
    ["the constraint", { constraint: isBelowTwo }],
  ])("by %s", async (reader, options) => {
    expect(await refusalOf(leaderAndFollower(options))).toContain(reader);
  });

  test("by a refinement, in an initial state", async () => {
    const subject = model(
      { owner: value("") },
      {
        initial: () => names.map((owner) => ({ owner })),
        actions: (action) => ({ keep: action(({ owner }) => ({ owner })) }),
        refines: { claim: { model: only(name), as: ({ owner }) => ({ at: owner }) } },
        symmetry,
      },
    );
    expect(await refusalOf(subject)).toContain("refinement claim");
  });

  test("by a refinement, in a step that a sleep set would skip", async () => {
    const table = (other: string): Automaton["config"] => ({
      "new lead": ["LEADER", send(other), send("cyn")],
      "new go": ["FOLLOWER"],
    });
    // Both orders of the two deliveries lead to the same state, but the follower must not be the second.
    const order = model(
      { follows: value(false), isClosed: value(false) },
      {
        actions: (action) => ({
          follow: action(({ isClosed }) => (isClosed ? undefined : { follows: true })),
          close: action(() => ({ isClosed: true })),
        }),
      },
    );
    const as = (state: State) => ({
      follows: state.node(name).disk === "FOLLOWER",
      isClosed: state.node("cyn").disk === "CLOSED",
    });
    const subject = automata(
      { ada: table("bob"), bob: table("ada"), cyn: { "new go": ["CLOSED"] } },
      { clients: { operator: toEither("lead") }, refines: { claim: { model: order, as } }, symmetry },
    );
    expect((await run(subject)).verdict).toBe("violated");
    expect(await refusalOf(subject)).toContain("refinement claim");
  });

  test("by a refinement that reads a node only in the twin of a history", async () => {
    const table: Automaton["config"] = {
      "new lead": ["LEADER", { type: "setTimer", timer: "win" }],
      "LEADER win": ["WINNER"],
    };
    const observe = (winner: string, event: NodeEvent<Automaton>): string =>
      event.type === "input" && event.input.type === "timeout" ? event.node : winner;
    const counter = model({ n: value(0) }, { actions: (action) => ({ up: action(({ n }) => ({ n: n + 1 })) }) });
    // This node must not win once cyn has stopped.
    const as = (state: State) => {
      const winner: unknown = Reflect.get(state.history, "winner");
      return { n: winner === "" ? 0 : winner === name && !state.node("cyn").up ? 2 : 1 };
    };
    const subject = automata(
      { ada: table, bob: table, cyn: {} },
      {
        clients: { operator: toEither("lead") },
        faults: { crashStop: 1, mayCrash: ["cyn"] },
        observers: { winner: { initial: "", observe } } as never,
        refines: { claim: { model: counter, as } },
        symmetry,
      },
    );
    expect((await run(subject)).verdict).toBe("violated");
    expect(await refusalOf(subject)).toContain("refinement claim");
  });
});

test("an invariant that reads messages is tested in states that differ only in their messages", async () => {
  const subject = automata(
    { ada: { "new ask": ["new", send("bob")] }, bob: { "new ask": ["new", send("ada")] } },
    {
      clients: { operator: toEither("ask", "ask", "ask") },
      always: { few: ({ messages }) => messages.length < 3 },
      symmetry,
    },
  );
  expect(await run(subject, { reduce: "symmetry" })).toMatchObject({
    verdict: "violated",
    reduction: { on: ["symmetry"] },
  });
});

test("a state whose only step leads to its twin is not quiescent", async () => {
  const subject = model(
    { owner: value("") },
    {
      actions: (action) => ({ pass: action({ to: names }, (_, { to }) => ({ owner: to })) }),
      quiescent: { claim: () => true },
      deadlock: "allowed",
      symmetry,
    },
  );
  expect(await run(subject, { reduce: "symmetry" })).toMatchObject({
    properties: [{ name: "claim", verdict: "unreached" }],
    reduction: { on: ["symmetry"] },
  });
});
