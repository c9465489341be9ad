/** Wrong declarations that only show in a state for which nothing has to be computed any more. */

import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import type { Cluster, NodeEvent } from "../cluster/cluster.ts";
import { run } from "../run.ts";
import { automata, neverSeen } from "../testing/automaton.ts";
import type { AutomataOptions, Automaton } from "../testing/automaton.ts";
import { searchReduced } from "../testing/reduced.ts";
import { send, set } from "../testing/scripted.ts";

type Table = Automaton["config"];

/** A client tells ada or bob to `go`, after so many requests that do nothing. The search keeps the states in which it is ada. */
function asked(waits: number): AutomataOptions {
  const requests = [...Array.from({ length: waits }, () => ({ type: "wait" })), { type: "go" }];
  return {
    clients: { client: { to: [nodeId("ada"), nodeId("bob")], requests } },
    symmetry: { interchangeable: [["ada", "bob"]] },
  };
}

async function failureOf(subject: Cluster): Promise<string> {
  const { failure, verdict } = await run(subject, { reduce: "symmetry" });
  return failure?.error.message ?? verdict;
}

describe("a step of the prefix is compared with its twins when the search takes it", () => {
  const go = { node: "ada", request: { type: "go" } };

  test("a timeout", async () => {
    const table = (last: string): Table => ({ "new go": ["busy", set("tick")], "busy tick": [last] });
    const options = { ...asked(0), prefix: [go, { node: "ada", timeout: "tick" }] };
    expect(await failureOf(automata({ ada: table("new"), bob: table("bad") }, options))).toContain("interchangeable");
    expect(await failureOf(automata({ ada: table("new"), bob: table("new") }, options))).toBe("holds");
  });

  test("a message that is ignored", async () => {
    const ada: Table = { "new go": ["new", send("ada", "note")] };
    const bob: Table = { "new go": ["new", send("bob", "note")], "new note": ["bad"] };
    const subject = automata({ ada, bob }, { ...asked(0), prefix: [go, { deliver: "all" }] });
    expect(await failureOf(subject)).toContain("interchangeable");
  });
});

describe("a restart is compared with its twins", () => {
  const late = { ...asked(3), faults: { crashRecovery: 1 } };
  const endOf = (subject: Cluster): string => {
    const { ending } = searchReduced(subject).explorer;
    return ending?.type === "failed" ? ending.error.message : (ending?.type ?? "holds");
  };

  test("if it can't follow the crash at once", () => {
    const table = (last: string): Table => ({ "new go": ["KEPT"], "KEPT start": [last] });
    expect(endOf(automata({ ada: table("BACK"), bob: table("BAD") }, late))).toContain("interchangeable");
    expect(endOf(automata({ ada: table("BACK"), bob: table("BACK") }, late))).toBe("holds");
  });

  test.each([
    { ada: 0, bob: 2, end: "interchangeable" },
    { ada: 1, bob: 2, end: "interchangeable" },
    { ada: 1, bob: 1, end: "holds" },
    { ada: 0, bob: 0, end: "holds" },
  ])("if an observer notes ada's as $ada and bob's as $bob", ({ ada, bob, end }) => {
    const table: Table = { "new go": ["KEPT"], "KEPT start": ["back"] };
    const subject = automata(
      { ada: table, bob: table },
      {
        ...late,
        observers: {
          seen: {
            initial: 0,
            observe: (seen, { type, disk, node }) =>
              type === "start" && disk === "KEPT" ? (node === "ada" ? ada : bob) : seen,
          },
        },
        always: { isLow: ({ history }) => history.seen < 2 },
      },
    );
    expect(endOf(subject)).toContain(end);
  });

  test("if an observer notes bob's only after an alarm", () => {
    const table: Table = { "new go": ["KEPT", send("hub", "alarm")], "KEPT start": ["back"] };
    const observe = (seen: number, { type, node, disk }: NodeEvent<Automaton>): number =>
      disk === "ALARMED" ? 1 : type === "start" && disk === "KEPT" && node === "bob" ? 2 * seen : seen;
    const subject = automata(
      { ada: table, bob: table, hub: { "new alarm": ["ALARMED"] } },
      { ...late, observers: { seen: { initial: 0, observe } }, always: { isLow: ({ history }) => history.seen < 2 } },
    );
    expect(endOf(subject)).toContain("interchangeable");
  });
});

test("one node ignores a message, and the other one has an output that only matters later", async () => {
  const table = (self: string, speaks: boolean): Table => ({
    "new go": ["busy", send(self, "note"), set("tick")],
    "busy tick": ["busy", send("hub", "alarm")],
    ...(speaks ? { "busy note": ["busy", { type: "output", output: { type: "noted" } }] } : {}),
  });
  const hub: Table = { "new alarm": ["alarmed"] };
  const options = { ...asked(0), ...neverSeen(["alarm alarmed", "note busy"]), network: { consumes: true } };
  const endOf = (ada: boolean, bob: boolean): Promise<string> =>
    failureOf(automata({ ada: table("ada", ada), bob: table("bob", bob), hub }, options));
  expect(await endOf(false, true)).toContain("interchangeable");
  expect(await endOf(true, false)).toContain("interchangeable");
  expect([await endOf(true, true), await endOf(false, false)]).toEqual(["violated", "holds"]);
});

describe("an observer overlooks bob, though the first state has the same successors as its twin", () => {
  const noting = (isNoted: (event: NodeEvent<Automaton>) => boolean): AutomataOptions => ({
    observers: { seen: { initial: 0, observe: (seen, event) => (isNoted(event) ? 1 : seen) } },
  });

  test("as the node of a request", async () => {
    const subject = automata(
      { ada: {}, bob: {} },
      {
        ...asked(0),
        ...noting(({ type, node }) => type === "input" && node === "ada"),
        faults: { crashStop: 1 },
        step: {
          calm: (before, after) => before.nodes.every(({ up }) => up) || before.history.seen === after.history.seen,
        },
      },
    );
    expect((await run(subject)).verdict).toBe("violated");
    expect(await failureOf(subject)).toMatch(/In this state:.*request go.*With exchanged names:.*request go/s);
  });

  test("as the sender of a message that stays in flight", async () => {
    const table: Table = { "new start": ["new", send("hub", "note")] };
    const subject = automata(
      { ada: table, bob: table, hub: { "new note": ["done"] } },
      {
        ...asked(0),
        ...noting((event) => event.type === "input" && event.input.type === "receive" && event.input.from === "ada"),
        network: { duplication: "unlimited" },
      },
    );
    expect(await failureOf(subject)).toContain("interchangeable");
  });
});
