/** Properties of whole runs of a cluster, case by case; worked out by hand. */

import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { collected } from "../report/console.ts";
import { reportProperties } from "../report/text.ts";
import { run } from "../run.ts";
import { greeters } from "../testing/greeting.ts";
import type { Greeting, Options } from "../testing/greeting.ts";

const heard: Options = { quiescent: {}, eventually: { heard: (s) => s.node("ben").disk.heard } };
/** A set of messages, any of which may be lost at any time. */
const lossy = { duplication: "unlimited", loss: "unlimited" } as const;
const crash = { faults: { crashRecovery: 1 } } as const;
const partition = { faults: { partitions: 1 } } as const;

test.each<[string, Partial<Greeting["config"]>, Options, "holds" | "violated", string]>([
  ["once the client has asked and the message has arrived", {}, {}, "holds", ""],
  ["unless the client need not ask", {}, { fairness: { request: "none" } }, "violated", ""],
  ["unless messages need not arrive", {}, { fairness: { deliver: "none" } }, "violated", "request greet"],
  ["unless the message is lost", {}, { network: { loss: 1 } }, "violated", "request greet, lose hello"],
  [
    "not if each message is lost, and weak fairness asks for no more than that it could have arrived",
    { insists: true },
    { network: lossy },
    "violated",
    "request greet, lose hello, timeout again; from 2",
  ],
  [
    "if a message arrives that is sent again and again",
    { insists: true },
    { network: lossy, fairness: { deliver: "strong" } },
    "holds",
    "",
  ],
  ["unless a node stays down", {}, crash, "violated", "crash"],
  ["if each node restarts", {}, { ...crash, fairness: { restart: "weak" } }, "holds", ""],
  ["unless a partition lasts", {}, partition, "violated", "request greet, partition"],
  ["if the partition heals", {}, { ...partition, fairness: { heal: "weak" } }, "holds", ""],
  ["once the disk has caught up", {}, { persistence: "asynchronous" }, "holds", ""],
  [
    "unless the disk need not catch up",
    {},
    { persistence: "asynchronous", fairness: { persist: "none" } },
    "violated",
    "request greet, deliver hello",
  ],
])("ben hears the greeting in the end %s", async (_, config, options, verdict, steps) => {
  const [property] = (await run(greeters(config, { ...heard, ...options }))).properties;
  expect(property).toMatchObject({ name: "heard", kind: "eventually", verdict });
  expect(property?.isBounded).toBeUndefined();
  const { trace, ending } = property ?? {};
  const taken = (trace ?? []).flatMap(({ action }) => (action === null ? [] : [action.name])).join(", ");
  const loop = ending === undefined || ending.loop === (trace?.length ?? 0) - 1 ? "" : `; from ${ending.loop}`;
  expect(taken + loop).toBe(steps);
});

test("a timer that only its budget keeps from firing is not a counterexample, and the result says so", async () => {
  const network = { duplication: "unlimited", loss: 1 } as const;
  const bounded = await run(greeters({ insists: true }, { ...heard, network, timeouts: 1 }));
  expect(bounded.properties[0]).toMatchObject({ verdict: "holds", isBounded: true });
  expect(collected((console) => reportProperties(console, bounded)).at(-1)).toMatch(
    /^ {2}Not judged: .* With synchrony,/,
  );
  // Timers that are not part of the model are not missed.
  const [without] = (await run(greeters({ insists: true }, { ...heard, network, timeouts: 0 }))).properties;
  expect(without).toMatchObject({ verdict: "violated" });
});

test("leadsTo is not tested if its goal only comes before its condition, and the bounds end each run", async () => {
  const options: Options = {
    quiescent: {},
    constraint: (s) => !s.node("ben").disk.heard,
    leadsTo: { arrives: [(s) => s.messages.length > 0, (s) => s.messages.length === 0] },
  };
  expect((await run(greeters({}, options))).properties).toMatchObject([{ verdict: "unreached" }]);
});

test("the goal stays possible if a node may restart, and not if it has stopped", async () => {
  const possible: Options = { quiescent: {}, alwaysPossible: { hears: (s) => s.node("ben").disk.heard } };
  expect(await run(greeters({}, { ...possible, ...crash }))).toMatchObject({ verdict: "holds" });
  const [lost] = (await run(greeters({}, { ...possible, faults: { crashStop: 1 } }))).properties;
  expect(lost).toMatchObject({ verdict: "violated" });
  expect(lost?.trace?.map(({ action }) => action?.name)).toEqual([undefined, "stop"]);
});

const deaf = model({ heard: value(false) }, { actions: (action) => ({ wait: action(() => undefined) }) });

test.each<[string, Options]>([
  ["always", { always: { deaf: (s) => !s.node("ben").disk.heard } }],
  ["step", { step: { deaf: (_, after) => !after.node("ben").disk.heard } }],
  ["step", { nodeSteps: { deaf: (_, after) => !after.disk.heard } }],
  ["refines", { refines: { deaf: { model: deaf, as: (s) => ({ heard: s.node("ben").disk.heard }) } } }],
  ["quiescent", { quiescent: { deaf: (s) => !s.node("ben").disk.heard } }],
  ["deadlock", { deadlock: "forbidden" }],
])("a property of whole runs does not hide a violation of another kind: %s (%#)", async (kind, options) => {
  const { properties } = await run(greeters({}, { ...heard, ...options }));
  expect(properties.filter(({ verdict }) => verdict === "violated")).toMatchObject([{ kind }]);
});
