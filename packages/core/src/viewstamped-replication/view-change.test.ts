/** "Viewstamped Replication Revisited", section 4.2. */

import { describe, expect, test } from "vitest";
import { Cluster } from "../conformance/index.ts";
import { vrMembers } from "../conformance/viewstamped-replication.ts";
import {
  a,
  after,
  b,
  broadcast,
  c,
  command,
  commit,
  configOf,
  delivered,
  disk,
  doViewChange,
  from,
  getState,
  GROUP,
  message,
  newState,
  outputs,
  prepareOk,
  sent,
  started,
  startView,
  timeout,
} from "../conformance/viewstamped-replication-scenario.ts";
import { viewstampedReplication, vrConfig } from "./index.ts";

const startViewChange = { type: "startViewChange" } as const;

describe("a view change", () => {
  const log = [command(1, "x"), command(1, "y")];

  test("is started by a node that misses its primary: the next one gets its log, the others hear of the view", () => {
    const { effects } = viewstampedReplication.step(
      configOf(c),
      started(configOf(c), disk(1, log)).state,
      timeout("silence"),
    );
    expect(effects).toEqual([
      { type: "setTimer", timer: "silence" },
      { type: "setTimer", timer: "heartbeat" },
      { type: "send", to: b, message: message(2, doViewChange(1, 2, 1)), after: "durable" },
      { type: "send", to: a, message: message(2, startViewChange), after: "durable" },
    ]);
  });

  test("is joined by a node that hears of it, which takes nothing from the earlier primary any more", () => {
    const joined = after(configOf(a), started(configOf(a), disk(1, log)), from(c, 2, startViewChange));
    expect(sent(joined.effects)).toEqual([[b, message(2, doViewChange(1, 2, 1))]]);
    expect(after(configOf(a), joined, from(a, 1, commit(2, 2))).state).toBe(joined.state);
    const twice = after(configOf(a), joined, from(c, 2, startViewChange));
    expect(twice.effects).toEqual([]);
  });

  test("gives the new primary the logs of a majority, its own being one of them", () => {
    const config = configOf(b);
    const called = after(config, started(config, disk(1, log)), from(c, 2, startViewChange));
    expect(sent(called.effects)).toEqual([]);
    const led = after(config, called, from(c, 2, doViewChange(1, 1, 1)));
    expect(led.state.durable).toMatchObject({ view: 2, lastNormal: 2, log: disk(1, log).log });
    expect(sent(led.effects)).toEqual([a, c].map((to) => [to, message(2, startView(2, 1))]));
    expect(delivered(after(config, led, from(a, 2, prepareOk(2))).effects)).toEqual([
      [1, "x"],
      [2, "y"],
    ]);
  });

  test("counts the log of a node that was interrupted while it got a later one", () => {
    const config = configOf(b);
    const called = after(config, started(config, disk(1, log)), from(c, 5, startViewChange));
    const { state } = after(config, called, from(c, 5, doViewChange(1, 1, 4)));
    expect(state.durable).toMatchObject({ lastNormal: 5, log: disk(1, log).log });
  });

  test("takes the log of the latest view, even if another one is longer", () => {
    const config = configOf(b);
    const next = { ...disk(1, log), view: 5 };
    const asked = after(config, started(config, next), from(c, 5, doViewChange(4, 1, 4)));
    expect(sent(asked.effects)).toEqual([[c, message(5, getState(0))]]);
    const led = after(config, asked, from(c, 5, newState(0, [command(4, "z")])));
    expect(led.state.durable.log).toEqual(disk(4, [command(4, "z")]).log);
    expect(sent(led.effects)).toEqual([a, c].map((to) => [to, message(5, startView(1, 4))]));
  });

  test("takes as long as parts of that log arrive", () => {
    const config = configOf(b);
    const next = { ...disk(1, log), view: 5 };
    const asked = after(config, started(config, next), from(c, 5, doViewChange(4, 2, 4)));
    const part = from(c, 5, newState(0, [command(4, "z")], 0, 2));
    const { effects } = after(config, asked, part);
    expect(effects).toContainEqual({ type: "setTimer", timer: "silence" });
    expect(after(config, after(config, asked, part), part).effects).toEqual([]);
  });

  test("begins only when the new primary's disk has its log", () => {
    const config = configOf(b);
    const changing = started(config, { ...disk(1, log), view: 2 });
    const { state, effects } = viewstampedReplication.step(config, changing.state, from(c, 2, doViewChange(1, 2, 1)));
    expect(state).toMatchObject({ durable: { lastNormal: 2 }, volatile: { role: { type: "starting" } } });
    expect(sent(effects)).toEqual([]);
  });

  test("ends at a backup that has the log with which the view begins", () => {
    const config = configOf(c);
    const changing = started(config, { ...disk(1, [...log, command(1, "z")]), view: 2 });
    const { state, effects } = after(config, changing, from(b, 2, startView(2, 1, 1)));
    expect(state.durable).toMatchObject({ lastNormal: 2, log: disk(1, log).log });
    expect(delivered(effects)).toEqual([[1, "x"]]);
    expect(sent(effects)).toEqual([[b, message(2, prepareOk(2))]]);
  });

  test("makes a backup with another log ask for the new one, from its commit-number on", () => {
    const config = configOf(c);
    const changing = started(config, { ...disk(1, log, { commitNumber: 1 }), view: 2 });
    const asked = after(config, changing, from(b, 2, startView(3, 1)));
    expect(asked.state.durable.lastNormal).toBe(1);
    expect(sent(asked.effects)).toEqual([[b, message(2, getState(0))]]);
  });

  test.each([
    ["its start", [startView(1, 1, 1)]],
    ["a part of the log", [startView(9, 1), newState(0, log.slice(0, 1), 1, 9)]],
    [
      "a snapshot",
      [
        startView(9, 1),
        { type: "newSnapshot", index: 1, indexView: 1, group: GROUP, chunk: 0, count: 1, data: "s", isLast: true },
      ],
    ],
  ] as const)("writes the commit-number that comes with %s", (_, bodies) => {
    const config = configOf(c);
    const changing = started(config, { ...disk(1, log), view: 2 });
    expect(after(config, changing, ...bodies.map((body) => from(b, 2, body))).state.durable.commitNumber).toBe(1);
  });

  test("does not end at a backup that has committed more than the primary has", () => {
    const config = configOf(c);
    const changing = started(config, { ...disk(1, log, { commitNumber: 1 }), view: 2 });
    const { state } = after(config, changing, from(b, 2, startView(0, 0)), from(b, 2, newState(0, [])));
    expect(state.durable).toEqual(changing.state.durable);
  });

  test("ends at a backup that has begun to get the log, and then hears where it began", () => {
    const config = configOf(c);
    const half = newState(0, [command(2, "!")], 0, 2);
    const asked = after(config, started(config, disk(1, [])), from(b, 2, commit(2, 0, 1)), from(b, 2, half));
    const { state } = after(config, asked, from(b, 2, startView(0, 0)), from(b, 2, newState(1, [command(2, "?")])));
    expect(state.durable).toEqual(disk(2, []));
    expect(state.volatile.transfer).toBeNull();
  });

  test("is repeated with each heartbeat, and started again if it does not come to an end", () => {
    const config = configOf(c);
    const changing = after(config, started(config, disk(1, log)), timeout("silence"));
    expect(sent(after(config, changing, timeout("heartbeat")).effects)).toEqual(sent(changing.effects));
    expect(after(config, changing, timeout("silence")).state.durable.view).toBe(3);
  });

  test("of a lone node needs its own disk only", () => {
    const config = vrConfig({ self: a, nodes: [a] });
    const led = after(config, started(config), timeout("silence"));
    expect(delivered(after(config, led, broadcast("x")).effects)).toEqual([[1, "x"]]);
    const interrupted = started(config, {
      ...disk(1, log, { disks: [0], groups: [{ ...GROUP, nodes: [a] }] }),
      view: 2,
    });
    expect(after(config, interrupted, { type: "persisted", durable: interrupted.state.durable }).state).toMatchObject({
      volatile: { role: { type: "primary" }, commitNumber: 2 },
    });
  });
});

describe("a node that asks first", () => {
  const config = configOf(a, { polls: true });

  test("starts a view change after the latest view that a majority knows, if it misses its primary too", () => {
    const asking = after(config, started(config), timeout("silence"));
    expect(sent(asking.effects)).toEqual([b, c].map((to) => [to, message(0, { type: "poll" })]));
    const { state } = after(config, asking, from(c, 8, { type: "agree" }));
    expect(state.durable.view).toBe(9);
  });

  test("gets no answer from nodes that hear from the primary, unless it is that", () => {
    const answers = (node: ReturnType<typeof started>, asking: typeof a): unknown =>
      sent(after(configOf(b), node, from(asking, 1, { type: "poll" })).effects);
    const backup = after(configOf(b), started(configOf(b), disk(1, [])), from(a, 1, commit(0, 0)));
    const agree = message(1, { type: "agree" });
    expect(answers(backup, c)).toEqual([]);
    expect(answers(backup, a)).toEqual([[a, agree]]);
    expect(answers(after(configOf(b, { polls: true }), backup, timeout("silence")), c)).toEqual([[c, agree]]);
  });

  test("comes back if it was cut off in a view change that the others did not join", () => {
    const cluster = new Cluster(viewstampedReplication, vrMembers(["a", "b", "c"], { polls: true }), "synchronous");
    const cut = (): void => {
      for (const envelope of cluster.inFlight) if (envelope.from === c || envelope.to === c) cluster.remove(envelope);
    };
    cluster.input(a, timeout("silence"));
    cluster.settle();
    cluster.input(c, timeout("silence"));
    cluster.input(c, { type: "receive", from: b, message: message(1, { type: "agree" }) });
    cut();
    cluster.input(c, timeout("silence"));
    cut();
    for (const { id, life } of cluster.nodes) expect([id, life?.memory.durable.view]).toEqual([id, id === c ? 2 : 1]);
    for (let wait = 0; wait < 3; wait++) {
      for (const { id, life } of cluster.nodes) {
        if (life?.timers.includes("heartbeat") === true) cluster.input(id, timeout("heartbeat"));
      }
      cluster.settle();
      if (cluster.nodes[2]?.life?.timers.includes("silence") === true) cluster.input(c, timeout("silence"));
      cluster.settle();
    }
    const views = new Set(cluster.nodes.map(({ life }) => life?.memory.durable.view));
    expect(views.size).toBe(1);
  });
});

test("a primary that restarts does not lead its view again, and delivers what its disk has as committed", () => {
  const snapshot = { index: 1, view: 1, group: GROUP, chunks: ["s"] };
  const { state, effects } = started(
    configOf(a),
    disk(1, [command(1, "y"), command(1, "z")], { snapshot, commitNumber: 2 }),
  );
  expect(state.volatile.role.type).toBe("backup");
  expect(effects).toEqual([
    { type: "setTimer", timer: "silence" },
    { type: "output", output: { type: "restore", index: 1, chunks: ["s"] } },
    { type: "output", output: { type: "deliver", index: 2, command: "y" } },
  ]);
  expect(outputs(started(configOf(a)).effects)).toEqual([]);
});
