import { expect, test } from "vitest";
import type { StateDescription } from "../engine/system.ts";
import { diagramOf } from "./from-trace.ts";
import { mermaidText } from "./mermaid.ts";

const [ada, bob] = ["ada; #1", "<b>bob</b>"] as const;
const vote = { from: ada, to: bob, message: { type: "vote", term: 1 } };
const state = (votes: number, network: readonly (typeof vote)[]): StateDescription => ({
  nodes: { [ada]: { durable: null, volatile: null }, [bob]: { durable: { votes }, volatile: null } },
  network,
});

// Mermaid's own parser is too large a dependency for this. It accepts these texts.
test("a trace becomes a sequence diagram, in which names can't be mistaken for Mermaid's own signs", () => {
  const trace = [
    { action: null, state: state(0, []) },
    { action: { name: "timeout election", details: { node: ada } }, state: state(0, [vote, vote]) },
    { action: { name: "deliver vote", details: vote }, state: state(1, [vote]) },
    { action: { name: "lose vote", details: vote }, state: state(1, []) },
    { action: { name: "crash", details: { node: bob } }, state: state(1, []) },
  ];
  const claim = { property: "p", sentence: "It breaks. Again.", code: null, label: null, loop: 3 };
  expect(mermaidText(diagramOf(trace, claim))).toBe(`sequenceDiagram
  participant l0 as ada#59; #35;1
  participant l1 as #60;b#62;bob#60;/b#62;
  Note over l0: 2. election
  l0->>l1: 3. vote term: 1
  Note over l1: votes 0 → 1
  loop again and again
  l0-xl1: 4. vote lost
  Note over l1: 5. crash
  end
  Note over l0,l1: It breaks.<br/>Again.
`);
});

test("a node that a prefix has stopped is marked, since no step shows it", () => {
  const nodes = { ada: { durable: null, volatile: null }, bob: { status: "stopped", disk: null } };
  const text = mermaidText(diagramOf([{ action: null, state: { nodes, network: [] } }], null));
  expect(text.match(/Note.*from the start/g)).toEqual(["Note over l1: down from the start"]);
});
