/** Steps that are computed before the search comes to a state in which they can happen. */

import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import type { Cluster } from "../cluster/cluster.ts";
import { run } from "../run.ts";
import { automata } from "../testing/automaton.ts";
import type { AutomataOptions, Automaton } from "../testing/automaton.ts";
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
