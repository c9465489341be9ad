import { expect, test } from "vitest";
import { run } from "../run.ts";
import { automata, neverSeen } from "../testing/automaton.ts";
import type { AutomataOptions } from "../testing/automaton.ts";
import { compareReduced } from "../testing/reduced.ts";
import { send, set } from "../testing/scripted.ts";

const holds = { claim: () => true };
const COVERED = "covered states";
const EQUIVALENT = "equivalent local states";
const DEPENDENT = `immediate restarts, ${COVERED}, unread histories and ${EQUIVALENT}: they need the removal of dead messages`;
/** Its two local states are equivalent. With it, no run ends. */
const blinking = {
  "new start": ["on", set("tick")],
  "on tick": ["off", set("tick")],
  "off tick": ["on", set("tick")],
} as const;
const compared = (options: AutomataOptions) =>
  compareReduced(automata({ ada: blinking, bob: {}, cyn: {} }, options), 10_000);

test("without an obstacle, no reduction is off", () => {
  expect(compared({})).toMatchObject({ on: ["dead messages", COVERED, EQUIVALENT], off: [] });
});

test.each<[reason: string, reductions: string[], AutomataOptions]>([
  ["claim is about the ends of runs", [COVERED, EQUIVALENT], { quiescent: holds }],
  [
    "claim is about the ends of runs",
    [COVERED, "unread histories", EQUIVALENT],
    { ...neverSeen(["nothing"]), quiescent: holds },
  ],
  ["deadlocks are forbidden", [COVERED, EQUIVALENT], { deadlock: "forbidden" }],
  [
    "claim is about whole transitions",
    ["immediate restarts", EQUIVALENT],
    { step: holds, faults: { crashRecovery: 1 } },
  ],
  ["effects may wait for the disk", [EQUIVALENT], { persistence: "asynchronous" }],
  ["symmetry is used", [EQUIVALENT], { symmetry: { interchangeable: [["bob", "cyn"]] } }],
  ["a property reads nodes", [EQUIVALENT], { always: { claim: (s) => s.node("ada").up } }],
])("if %s, the report says that it is not reduced by %j", (reason, reductions, options) => {
  const { on, off } = compared(options) ?? {};
  expect(off).toEqual(reductions.map((reduction) => `${reduction}: ${reason}`));
  for (const reduction of reductions) expect(on).not.toContain(reduction);
});

test.each<[reason: string, AutomataOptions]>([
  ["links keep the order of messages", { network: { order: "fifo" } }],
  ["claim reads the messages in flight", { always: { claim: (s) => s.messages.length === 0 } }],
])("if %s, the report also names the reductions that depend on dead messages", (reason, options) => {
  expect(compared(options)).toMatchObject({ on: [], off: [`dead messages: ${reason}`, DEPENDENT] });
});

test("if messages may be forged, the report says that dead ones stay", async () => {
  const liar = automata(
    { ada: {}, bob: { "new start": ["new", send("ada", "go")] } },
    { faults: { byzantine: ["bob"] } },
  );
  expect((await run(liar, { reduce: true })).reduction?.off).toEqual([
    "dead messages: messages may be forged",
    DEPENDENT,
  ]);
});
