import { expect, test } from "vitest";
import { warningsOf } from "../report/warnings.ts";
import { run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { scriptedCluster, send, set } from "../testing/scripted.ts";
import type { ScriptedOptions } from "../testing/scripted.ts";

const SCRIPTS = {
  ann: { start: [set("go"), send("bob", "hello")], go: [send("bob", "ping")] },
  bob: { ping: [send("ann", "pong")] },
};
const prefix = [{ lose: "all" }, { node: "ann", timeout: "go" }, { deliver: "all" }, { restart: "bob" }] as const;
const after = (options: ScriptedOptions) => scriptedCluster(SCRIPTS, { eventually: {}, prefix, ...options });
const without = (type: string): ScriptedOptions => ({
  always: { p: (s) => s.messages.every(({ message }) => message.type !== type) },
});

test.each<[string, ScriptedOptions]>([
  ["always.p does not hold before prefix[0]", without("hello")],
  ["always.p does not hold in prefix[2]", without("pong")],
  ["always.p does not hold in prefix[1]", { ...without("ping"), network: { order: "none" } }],
  ["step.p does not hold in prefix[0]", { step: { p: (a, b) => a.messages.length <= b.messages.length } }],
  ["nodeSteps.p does not hold in prefix[3]", { nodeSteps: { p: (a, b) => a.up === b.up } }],
  ["always.p can't be evaluated in prefix[3]", { always: { p: (s) => s.node("bob").up || JSON.parse("{") === 1 } }],
])("a search and random runs warn: %s", async (text, options) => {
  const result = await run(after(options));
  expect([result.verdict, warningsOf(result)]).toEqual(["holds", [expect.stringContaining(text)]]);
  expect((await simulate(after(options), { runsMax: 1 })).warnings).toEqual(warningsOf(result));
});

test("a property gives no warning if it holds in the prefix, or if the search finds it violated", async () => {
  for (const options of [without("other"), { always: { p: () => false } }])
    expect(warningsOf(await run(after(options)))).toEqual([]);
});

test.each([
  [false, []],
  [true, [expect.stringContaining("step.p does not hold in prefix[0]")]],
])("an ignored delivery is a step only if the network consumes it: %s", async (consumes, warnings) => {
  const ignoring = scriptedCluster(
    { ann: { start: [send("bob", "hello")] }, bob: {} },
    {
      eventually: {},
      network: { order: "none", consumes },
      prefix: [{ deliver: "all" }],
      step: { p: (a, b) => a.messages.length <= b.messages.length },
    },
  );
  expect(warningsOf(await run(ignoring))).toEqual(warnings);
});

test("the test of the prefix can be left out", async () => {
  expect(warningsOf(await run(after(without("hello")), { noticesMissingFields: false }))).toEqual([]);
});

test("a search that was stopped takes no more time for the prefix", async () => {
  const result = await run(after({ ...without("hello"), faults: { crashRecovery: 2 } }), { statesMax: 1 });
  expect([result.limit, warningsOf(result)]).toEqual(["max-states", []]);
});

test("a simulation that ends before its first run only warns of a wrong prefix", async () => {
  const wrong = after({ ...without("other"), prefix: [{ node: "bob", timeout: "go" }] });
  const { warnings } = await simulate(wrong, { runsMax: 1 }, undefined, AbortSignal.abort());
  expect(warnings).toEqual([expect.stringContaining("the prefix can't be played")]);
});
