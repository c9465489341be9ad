/** For the conditions of each reduction: a violation that a search without the condition would miss, or report with another trace. */

import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import type { ClusterState } from "../cluster/cluster.ts";
import { automata, lateClient, neverSeen } from "../testing/automaton.ts";
import type { Automata, AutomataOptions, Automaton } from "../testing/automaton.ts";
import { compareReduced, searchReduced } from "../testing/reduced.ts";
import { send, set } from "../testing/scripted.ts";

type Case = readonly [condition: string, Automata, AutomataOptions];
type State = Pick<ClusterState<Automaton>, "node" | "messages">;

const goes: Automaton["config"] = { "new go": ["GONE"] };
const hasGone = (s: State, node = "ada"): boolean => s.node(node).disk === "GONE";
const bobStays: AutomataOptions = { always: { claim: (s) => !hasGone(s, "bob") } };

/** `compareReduced` throws unless the reduced search finds the same, with a trace of the same length. */
function isFound(_: string, tables: Automata, options: AutomataOptions): void {
  expect(compareReduced(automata(tables, options), 10_000)?.verdict.violated).toMatch(/^(claim|deadlock)$/);
}

describe("dead messages", () => {
  const ignored: Automata = { ada: { "new go": ["GONE", send("bob", "ping")] }, bob: {} };
  const answered: Automata = { ...ignored, bob: { "new ping": ["new", send("ada", "pong")] } };
  const isSilent = (s: State): boolean => !hasGone(s) || s.messages.length === 0;
  const chain = Object.fromEntries(
    ["go", 1, 2, 3, 4, 5, 6].map((event, at) => [`new ${event}`, ["new", send("ada", `${at + 1}`)] as const]),
  );

  test.each<Case>([
    ["a step property reads them", ignored, { step: { claim: (_, after) => isSilent(after) } }],
    ["a quiescent property reads them", ignored, { quiescent: { claim: isSilent } }],
    ["an answer is a step", answered, { step: { claim: (before) => !hasGone(before) } }],
    ["an answer comes before the end of a run", answered, { quiescent: { claim: () => false } }],
    ["an answer comes before a deadlock", answered, { deadlock: "forbidden" }],
    ["a loss comes before a deadlock", ignored, { network: { loss: 1 }, deadlock: "forbidden" }],
    [
      "one is taken back before a deadlock",
      ignored,
      {
        faults: { crashStop: 1, mayCrash: ["ada"], duringSend: true },
        deadlock: "forbidden",
        constraint: (s) => hasGone(s) || s.node("ada").up,
      },
    ],
    ["a delivery that consumes one is a step", ignored, { network: { consumes: true }, deadlock: "forbidden" }],
    [
      "only the last of many answers changes something",
      { ada: { ...chain, "new 7": ["GONE"] } },
      { always: { claim: (s) => !hasGone(s) } },
    ],
    [
      "an observer hears of an answer only with a later history",
      { ...answered, ada: { "new start": ["new", send("bob", "ping")], ...goes } },
      neverSeen(["go GONE", "ping new"]),
    ],
    [
      "a later answer goes to another node than the sender",
      {
        ada: { ...goes, "GONE ping": ["GONE", send("bob", "go")] },
        bob: goes,
        cyn: { "new start": ["new", send("ada", "ping")] },
      },
      bobStays,
    ],
    [
      "a request leads to the same local state as a timeout, whose budget is used up",
      {
        ada: {
          "new start": ["new", set("tick")],
          "new tick": ["GONE", set("tick")],
          ...goes,
          "GONE ping": ["GONE", send("bob", "go")],
        },
        bob: { "new start": ["new", set("tick")], "new tick": ["new", send("ada", "ping")], ...goes },
      },
      { timeouts: 1, ...neverSeen(["tick new", "go GONE", "ping GONE"]) },
    ],
  ])("%s", isFound);

  test("a timer that only sends one keeps a state from being quiescent", () => {
    const ada: Automaton["config"] = {
      "new start": ["new", set("tick")],
      "new tick": ["new", set("tick"), send("bob", "ping")],
    };
    const subject = automata({ ada, bob: {} }, { timeouts: 1, quiescent: { claim: () => false } });
    expect(compareReduced(subject, 10_000)?.verdict.violated).toBeNull();
  });
});

describe("a node's step that leads back to a known state is checked", () => {
  const ada: Automaton["config"] = {
    "new go": ["UP", set("tick")],
    "UP tick": ["DOWN", set("tick")],
    "DOWN tick": ["UP", set("tick")],
  };
  // With a constraint, each successor is looked up before it is judged, as in a search that finds few new ones.
  const options: AutomataOptions = { constraint: () => true, nodeSteps: { claim: (before) => before.disk !== "DOWN" } };

  test.each<Case>([
    ["without symmetry", { ada }, options],
    ["with symmetry", { ada, bob: {}, cyn: {} }, { ...options, symmetry: { interchangeable: [["bob", "cyn"]] } }],
  ])("%s", isFound);
});

describe("immediate restarts", () => {
  const pair: Automata = { ada: goes, bob: {} };
  const faults = { crashRecovery: 1 };
  const oneIsUp = { claim: (s: State) => !hasGone(s) || s.node("ada").up || s.node("bob").up };

  test.each<Case>([
    [
      "the constraint needs a node to be down",
      { ada: { "new go": ["GONE", set("tick")], "GONE tick": ["LATE"] }, bob: {} },
      {
        faults,
        constraint: (s) => !hasGone(s) || !s.node("bob").up,
        always: { claim: (s) => s.node("ada").disk !== "LATE" },
      },
    ],
    ["a crash is a step", pair, { faults, step: { claim: (_, after) => !hasGone(after) || after.node("ada").up } }],
    ["a deadlock follows the last crash", pair, { faults, deadlock: "forbidden" }],
    [
      "a restart sends something",
      { ada: { ...goes, "GONE start": ["GONE", send("bob", "go")] }, bob: goes },
      { faults, ...bobStays },
    ],
    [
      "a restart changes the disk",
      { ada: { ...goes, "GONE start": ["BACK"] } },
      { faults, always: { claim: (s) => s.node("ada").up || !hasGone(s) } },
    ],
    ["a crash breaks a node's step", pair, { faults, nodeSteps: { claim: (_, { up, disk }) => up || disk === "new" } }],
    ["a restart breaks a node's step", pair, { faults, nodeSteps: { claim: ({ up, disk }) => up || disk === "new" } }],
    ["two nodes are down at once", pair, { faults: { crashRecovery: 2 }, always: oneIsUp }],
    ["the same with unlimited crashes", pair, { faults: { crashRecovery: "unlimited" }, always: oneIsUp }],
    [
      "a node is down during a partition",
      pair,
      {
        faults: { ...faults, partitions: 1 },
        always: { claim: (s) => !s.partitioned || s.node("ada").up || !hasGone(s) },
      },
    ],
  ])("%s", isFound);
});

describe("covered states", () => {
  test.each<Case>([
    ["a last request that changes nothing comes before a deadlock", { ada: {} }, { deadlock: "forbidden" }],
    ["the same before the end of a run", { ada: {} }, { quiescent: { claim: () => false } }],
    ["a last request only sends something", { ada: { "new go": ["new", send("bob", "go")] }, bob: goes }, bobStays],
  ])("%s", isFound);
});

describe("equivalent local states", () => {
  const early = (type: string) => ({ to: [nodeId("ada")], requests: [{ type }] });
  const clients = { one: early("heads"), other: early("tails"), late: lateClient("bob", ["go"]) };
  const coin: Automaton["config"] = { "new heads": ["heads", set("tick")], "new tails": ["tails", set("tick")] };

  test.each<Case>([
    [
      "an observer tells their timeouts apart",
      { ada: coin, bob: goes },
      { clients, ...neverSeen(["go GONE", "tick tails"]) },
    ],
    ...[{ crashRecovery: 1 }, { crashStop: 1 }].map((faults): Case => [
      `only one of them breaks a node's step by ${Object.keys(faults).join()}`,
      { ada: coin, bob: goes },
      { clients, faults, nodeSteps: { claim: ({ state }, { up }) => up || state?.volatile !== "tails" } },
    ]),
  ])("%s", isFound);
});

describe("a property that would throw in a state that only the reduced search has does not fail", () => {
  const tables: Automata = { ada: { "new go": ["GONE", send("bob", "ping")] }, bob: {} };

  test.each<[string, (s: ClusterState<Automaton>) => boolean]>([
    ["without a dead message", (s) => s.messages.length === 1],
    ["with the history of a paused observer", (s) => s.history["seen"] === 1],
  ])("%s", (_, isReal) => {
    const claim = (s: ClusterState<Automaton>): boolean => {
      if (hasGone(s) && !isReal(s)) throw new Error("This state is out of reach.");
      return true;
    };
    const subject = automata(tables, { ...neverSeen(["wait new"]), always: { claim } });
    expect(compareReduced(subject, 10_000)?.verdict.violated).toBeNull();
  });
});

describe("a property of node steps that throws at a restart", () => {
  const crashing = (node: string) =>
    automata(
      { ada: goes, bob: {} },
      {
        faults: { crashRecovery: 1, mayCrash: [nodeId(node)] },
        nodeSteps: {
          claim: ({ up, disk }) => {
            if (!up && disk === "GONE") throw new Error("Ada restarts.");
            return true;
          },
        },
      },
    );

  test("ends the search with a path", () => {
    const { reduction, explorer } = searchReduced(crashing("ada"));
    expect(reduction.findings(explorer).ending).toMatchObject({ type: "failed", path: { length: 7 } });
  });

  test("does not fail if that node never crashes", () => {
    expect(compareReduced(crashing("bob"), 10_000)?.verdict.violated).toBeNull();
  });
});
