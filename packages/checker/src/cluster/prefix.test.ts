import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Walk } from "../explore/walk.ts";
import { model, value } from "../model/model.ts";
import { naiveCluster } from "../naive/cluster.ts";
import { open, run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { assertAgreement, claimByClaim } from "../testing/agreement.ts";
import { failureOf } from "../testing/failure.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { prefixRules, withPrefix } from "../testing/random-prefix.ts";
import { scriptedCluster, send, set } from "../testing/scripted.ts";
import type { Scripted, ScriptedOptions } from "../testing/scripted.ts";
import { successorsOf } from "../trace/trace.ts";
import { Hasher } from "../values/hash.ts";
import type { Cluster, ClusterNode } from "./cluster.ts";
import { ClusterSystem } from "./system.ts";

/** When her timer fires, ann sends z and then a. Bob answers z with y, and sets his alarm. */
const SCRIPTS = {
  ann: {
    start: [set("go"), set("play")],
    go: [send("bob", "z"), send("bob", "a")],
    play: [send("bob", "ball")],
    ball: [send("bob", "ball")],
  },
  bob: { z: [send("ann", "y"), set("alarm")], ball: [send("ann", "ball")] },
};
const go = { node: "ann", timeout: "go" };
const alarm = [go, { deliver: "all" }, { node: "bob", timeout: "alarm" }] as const;
const is = (type: string) => (envelope: { message: { type: string } }) => envelope.message.type === type;

const after = (prefix: unknown, options: ScriptedOptions = {}) =>
  scriptedCluster(SCRIPTS, {
    network: { order: "none" },
    eventually: {},
    timeouts: 0,
    prefix: prefix as [],
    ...options,
  });

function initialStates(subject: Cluster) {
  const system = open(subject);
  return successorsOf(system, true).map((state) => system.describeState(state));
}

describe("a prefix", () => {
  test.each([
    ["leaves what it does not deliver", "none", [go], ["a", "z"]],
    ["keeps the order of a link", "fifo", [go], ["z", "a"]],
    ["delivers answers too", "none", [go, { deliver: "all" }], []],
    ["lets a message overtake", "none", [go, { deliver: is("a") }], ["z"]],
    ["delivers the oldest message first", "none", [go, { deliver: "all", until: is("a") }], ["a", "y"]],
    ["loses a message behind another", "fifo", [go, { lose: is("a") }], ["z"]],
    ["delivers nothing to a stopped node", "none", [go, { stop: "ann" }, { deliver: "all" }], ["y"]],
  ] as const)("%s", (_, order, prefix, types) => {
    const network = types.map((type) => ({ message: { type } }));
    expect(initialStates(after(prefix, { network: { order } }))).toMatchObject([{ network }]);
  });

  test("uses no budget", () => {
    const subject = after([go, { restart: "ann" }], { timeouts: 1, faults: { crashRecovery: 1 } });
    expect(initialStates(subject)).toMatchObject([{ budgetsLeft: { timeouts: 1, crashRecovery: 1 } }]);
  });

  test("writes to a slow disk at once, and a restart finds it there", () => {
    const subject = after([...alarm, { restart: "bob" }], { persistence: "asynchronous" });
    expect(initialStates(subject)).toMatchObject([{ nodes: { bob: { durable: true } } }]);
  });

  test("is seen by observers", () => {
    const observe = (seen: string, { node, type }: { node: string; type: string }) => `${seen}${node} ${type}, `;
    const subject = after([go, { deliver: is("z") }, { restart: "bob" }], {
      observers: { seen: { initial: "", observe } },
    });
    const seen = "ann start, bob start, ann input, bob input, bob crash, bob start, ";
    expect(initialStates(subject)).toMatchObject([{ history: { seen } }]);
  });

  test("is not part of a trace, in a search or a random run", async () => {
    const subject = after([go], { timeouts: { alarm: 1 }, always: { quiet: (s) => !s.node("bob").disk } });
    for (const { properties } of [await run(subject), await simulate(subject, { runsMax: 1 })]) {
      expect(properties[0]?.trace?.map(({ action }) => action?.name)).toEqual([
        undefined,
        "deliver z",
        "timeout alarm",
      ]);
    }
  });

  test("is named in the result", async () => {
    expect([(await run(after([go]))).hasPrefix, (await run(after([]))).hasPrefix]).toEqual([true, undefined]);
  });

  test("may leave the initial states of an abstract model, whose steps still count", async () => {
    const never = model({ fired: value(false) }, { actions: () => ({}) });
    const options: ScriptedOptions = {
      timeouts: { alarm: 1 },
      refines: { never: { model: never, as: (s) => ({ fired: s.node("bob").disk }) } },
    };
    expect((await run(after(alarm, options))).verdict).toBe("holds");
    expect((await run(after([go], options))).verdict).toBe("violated");
  });

  test("ends in a state that is checked", async () => {
    const { properties } = await run(after(alarm, { always: { quiet: (s) => !s.node("bob").disk } }));
    expect(properties).toMatchObject([{ verdict: "violated", trace: [{ action: null }] }]);
  });

  test("leads the naive explorer to the same states, in random clusters", async () => {
    const networks = fc.record({
      order: fc.constantFrom("none", "fifo"),
      duplication: fc.constantFrom(0, "unlimited" as const),
      loss: fc.constant(0),
    });
    const agree = fc.property(networks.chain(randomCluster), prefixRules, ({ subject }, rules) => {
      const longer = withPrefix(subject(), rules);
      const naive = naiveCluster(longer)
        .initial()
        .map(({ network, history }) => ({ network, history }));
      expect(initialStates(longer).map(({ network, history }) => ({ network, history }))).toEqual(naive);
      assertAgreement(claimByClaim(longer).unclaimed, { depthMax: 2 });
    });
    await fc.assert(agree, { numRuns: 100 });
  });
});

describe("a wrong prefix", () => {
  test.each([
    [go, "prefix is an object, and should be a list"],
    [[[go]], "prefix[0] is a list, and should be a record"],
    [[go, { loose: "all" }], "prefix[1] has no option loose. Did you mean lose?"],
    [[{ timeout: "go" }], "prefix[0] is { timeout }, and should be one of { node, timeout }, "],
    [[{ stop: "bbo" }], "prefix[0].stop names bbo, which is not one of the nodes ann, bob."],
    [[{ stop: undefined }], "prefix[0].stop is undefined"],
    [[{ deliver: "z" }], 'prefix[0].deliver should be "all", or a function that selects messages'],
    [[{ node: "ann", request: {} }], "prefix[0].request.type is undefined, and should be a text"],
  ])("is refused: %j", (prefix, message) => {
    expect(() => after(prefix)).toThrow(message);
  });

  test("is refused with valency if it has faults", () => {
    expect(() => after([{ stop: "bob" }], { valency: { open: { decisions: () => [] } } })).toThrow(
      "without faults in its prefix",
    );
  });

  test("is refused with forged messages", () => {
    expect(() => after([go], { faults: { byzantine: ["bob"] } })).toThrow("can't be combined with forged messages");
  });

  test.each([
    ["ann has no running timer go. It has play", [go, go]],
    ["lose selects no message. In flight: z ann -> bob", [go, { lose: is("b") }]],
    ["ann has stopped", [{ stop: "ann" }, go]],
    ["deliver selects no message that can arrive. In flight: z ann -> bob, a ann -> bob", [go, { deliver: is("a") }]],
    ["until selects none of the delivered messages. None is in flight", [go, { deliver: "all", until: is("b") }]],
    ["the nodes still answer each other after 1000 messages", [{ node: "ann", timeout: "play" }, { deliver: "all" }]],
  ])("ends the run: %s", async (reason, prefix) => {
    const subject = after(prefix, { network: { order: "fifo" } });
    expect(() => new Walk(open(subject), true)).toThrow(reason);
    await expect(run(subject)).rejects.toThrow(`prefix[1] can't happen: ${reason}`);
    await expect(simulate(subject, { runsMax: 1 })).rejects.toThrow(`prefix[1] can't happen: ${reason}`);
  });

  test("names the disks that it does not fit", async () => {
    const { ann, bob } = after([]).options.nodes as Record<"ann" | "bob", ClusterNode<Scripted>>;
    const start: typeof bob.protocol.start = (_, disk) => bob.protocol.start(disk ? {} : { start: [set("go")] }, disk);
    const nodes = { ann, bob: { ...bob, protocol: { ...bob.protocol, start }, disks: [false, true] } };
    await expect(run(after([{ node: "bob", timeout: "go" }], { nodes }))).rejects.toThrow(
      "prefix[0] can't happen with disks[1] of bob: bob has no running timer go",
    );
  });

  test("names the step in which a protocol fails", async () => {
    const scripts = { ...SCRIPTS, bob: { z: [send("cyn", "y")] } };
    const { message } = failureOf(await run(scriptedCluster(scripts, { prefix: [go, { deliver: "all" }] })));
    expect(message).toMatch(/cyn.*\n {2}in prefix\[1\]$/s);
  });

  test("names a filter that returns nothing", async () => {
    const { message } = failureOf(await run(after([go, { lose: () => {} }])));
    expect(message).toMatch(/^prefix\[1\]\.lose .*true or false/);
  });
});

test("the messages that a prefix leaves on a fifo link make one queue, and not one for each length", () => {
  const subject = scriptedCluster(
    { ann: { start: [set("go")], go: [send("bob", "z"), set("go")] }, bob: {} },
    { network: { order: "fifo" }, timeouts: 0, prefix: Array.from({ length: 20 }, () => go) },
  );
  const system = new ClusterSystem(subject, new Hasher(0));
  successorsOf(system, true);
  expect(system.links?.table(1).values.map(({ length }) => length)).toEqual([0, 20]);
});
