/** "Viewstamped Replication Revisited", section 7: the group of nodes changes. */

import { describe, expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import {
  a,
  after,
  b,
  broadcast,
  command,
  commit,
  configOf,
  disk,
  from,
  getState,
  GROUP,
  leading,
  message,
  newState,
  prepareOk,
  refusals,
  request,
  sent,
  started,
  timeout,
} from "../conformance/viewstamped-replication-scenario.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { VIEWS_PER_EPOCH } from "./epochs.ts";
import { groupOf, isSettled, knownLeader, leaderOf, viewstampedReplication, vrConfig } from "./index.ts";
import type { Durable, Entry, ViewstampedReplication } from "./index.ts";

const c = nodeId("c");
const d = nodeId("d");
const e = nodeId("e");
const reconfigure = (...nodes: readonly NodeId[]) => request({ type: "reconfigure", nodes });
const change = (view: number, ...nodes: readonly NodeId[]): Entry => ({ type: "configuration", view, nodes });

/** The nodes a, b and c, and others that join. */
class Groups {
  readonly cluster: Cluster<ViewstampedReplication> = new Cluster(
    viewstampedReplication,
    [a, b, c, d, e].map((self) => {
      return { id: self, config: vrConfig({ self, nodes: GROUP.nodes.includes(self) ? GROUP.nodes : [] }) };
    }),
    "synchronous",
  );

  constructor() {
    this.input(a, timeout("silence"));
  }

  input(id: NodeId, input: Parameters<Cluster<ViewstampedReplication>["input"]>[1]): void {
    this.cluster.input(id, input);
    this.cluster.settle();
  }

  beat(): void {
    for (const { id, life } of this.cluster.nodes) {
      if (life?.timers.includes("heartbeat") === true) this.input(id, timeout("heartbeat"));
    }
  }

  disk(id: NodeId): Durable {
    const node = this.cluster.nodes.find((other) => other.id === id);
    if (node === undefined) throw new Error(`There is no ${id}.`);
    return node.disk;
  }

  get leaders(): readonly NodeId[] {
    return this.cluster.nodes.flatMap(({ id, life }) => {
      return life !== null && leaderOf(life.memory) !== null ? [id] : [];
    });
  }

  delivered(id: NodeId): readonly unknown[] {
    return this.cluster.outputs.flatMap(({ node, output }) => {
      return node === id && output.type === "deliver" ? [output.command] : [];
    });
  }
}

describe("a change of the group", () => {
  test("is the last operation of its epoch, for which the backups ask", () => {
    const { state, effects } = after(configOf(a), leading(), reconfigure(d, a, d));
    expect(state.durable.log).toEqual(disk(1, [change(1, a, d)]).log);
    expect(isSettled(state.durable)).toBe(false);
    expect(sent(effects)).toEqual([b, c].map((to) => [to, message(1, commit(1, 0, 0, true))]));
    const ended = after(configOf(a), leading(), reconfigure(d, a));
    expect(refusals(after(configOf(a), ended, broadcast("x")))).toEqual(["reconfiguring"]);
    expect(refusals(after(configOf(a), ended, reconfigure(a)))).toEqual(["reconfiguring"]);
  });

  test("is refused without a node, by a node that does not lead, and while the primary hands its role over", () => {
    expect(refusals(after(configOf(a), leading(), reconfigure()))).toEqual(["emptyGroup"]);
    expect(refusals(after(configOf(b), started(configOf(b)), reconfigure(b)))).toEqual(["notLeader"]);
    const leaving = after(configOf(a), leading(), broadcast("x"), request({ type: "transferLeadership", to: c }));
    expect(refusals(after(configOf(a), leaving, reconfigure(a)))).toEqual(["transferring"]);
  });

  test("is refused if no majority of the next group would answer", () => {
    const config = configOf(a, { silentHeartbeats: 2 });
    const beats = [1, 2].flatMap((round) => [timeout("heartbeat"), from(b, 1, prepareOk(0, round))]);
    const primary = after(config, leading(config), ...beats);
    const reasons = [reconfigure(a, c), reconfigure(c), reconfigure(a, b), reconfigure(a, c, d)].map((asked) => {
      return refusals(after(config, primary, asked));
    });
    expect(reasons).toEqual([["quorumBehind"], ["quorumBehind"], [], []]);
  });

  test("begins the next epoch when the old group has committed it, and the primary stays", () => {
    const { state, effects } = after(configOf(a), leading(), reconfigure(a, b), from(b, 1, prepareOk(1)));
    const view = VIEWS_PER_EPOCH + 1;
    expect(groupOf(state.durable)).toEqual({ epoch: 1, start: 1, nodes: [a, b] });
    expect(state.durable).toMatchObject({ view, lastNormal: VIEWS_PER_EPOCH, commitNumber: 1, disks: [0, 0] });
    expect(sent(effects)).toEqual([
      [b, message(1, commit(1, 1))],
      [c, message(1, commit(1, 1))],
      [b, message(view, { type: "startViewChange" })],
    ]);
  });
});

describe("a new node", () => {
  test("gets the state, takes part, and orders operations with the others", () => {
    const groups = new Groups();
    groups.input(a, broadcast("x"));
    groups.input(a, reconfigure(a, b, c, d));
    for (let beats = 0; beats < 3; beats++) groups.beat();
    expect(groups.leaders).toEqual([a]);
    groups.input(a, broadcast("y"));
    for (const id of [a, b, c, d]) expect([id, groups.delivered(id)]).toEqual([id, ["x", "y"]]);
    expect(groups.delivered(e)).toEqual([]);
    expect(isSettled(groups.disk(d))).toBe(true);
  });

  test("gets a snapshot with the group to which it belongs", () => {
    const groups = new Groups();
    groups.input(a, broadcast("x"));
    groups.input(a, reconfigure(a, b));
    groups.beat();
    groups.input(a, broadcast("y"));
    for (const id of [a, b]) groups.input(id, request({ type: "compact", index: 3, chunks: ["s", "t"] }));
    expect(groups.disk(a).groups).toEqual([{ epoch: 1, start: 2, nodes: [a, b] }]);
    groups.input(a, reconfigure(a, b, e));
    for (let beats = 0; beats < 3; beats++) groups.beat();
    groups.input(a, broadcast("z"));
    expect(groups.disk(e).snapshot).toEqual(groups.disk(a).snapshot);
    expect(groups.delivered(e)).toEqual(["z"]);
    expect(groupOf(groups.disk(e))).toEqual({ epoch: 2, start: 4, nodes: [a, b, e] });
  });

  test("keeps the group of the epoch in which a snapshot ends", () => {
    const groups = new Groups();
    groups.input(a, broadcast("x"));
    groups.input(a, reconfigure(a));
    groups.input(a, request({ type: "compact", index: 1, chunks: ["s"] }));
    expect(groups.disk(a).snapshot?.group).toEqual(GROUP);
    expect(groups.disk(a).groups.map(({ epoch }) => epoch)).toEqual([0, 1]);
  });
});

describe("a replaced node", () => {
  test("tells the new group until a majority has the log", () => {
    const config = configOf(a);
    const left = after(config, leading(), reconfigure(d, e), from(b, 1, prepareOk(1)));
    const start = { type: "startEpoch" } as const;
    const announced = [d, e].map((to) => [to, message(VIEWS_PER_EPOCH, start)]);
    expect(sent(left.effects).slice(-2)).toEqual(announced);
    const half = after(config, left, from(e, VIEWS_PER_EPOCH, start), from(b, VIEWS_PER_EPOCH, start));
    expect(sent(after(config, half, timeout("heartbeat")).effects)).toEqual(announced.slice(0, 1));
    const done = after(config, half, from(d, VIEWS_PER_EPOCH, start));
    expect(done.effects).toEqual([{ type: "clearTimer", timer: "heartbeat" }]);
    expect(refusals(after(config, done, broadcast("x")))).toEqual(["notLeader"]);
    expect(after(config, done, from(d, VIEWS_PER_EPOCH + 1, prepareOk(1))).state).toBe(done.state);
  });

  test("is followed by the first node in turn, without a timeout", () => {
    const groups = new Groups();
    groups.input(a, broadcast("x"));
    groups.input(a, reconfigure(d, e));
    for (let beats = 0; beats < 2; beats++) groups.beat();
    expect(groups.leaders).toEqual([d]);
    groups.input(d, broadcast("y"));
    for (const id of [d, e]) expect([id, groups.delivered(id)]).toEqual([id, ["x", "y"]]);
    for (const id of [a, b, c]) expect([id, groups.delivered(id)]).toEqual([id, ["x"]]);
  });
});

describe("a node of an earlier epoch", () => {
  const later = VIEWS_PER_EPOCH + 1;
  const config = configOf(c);
  const behind = started(config, disk(1, [command(1, "x"), command(1, "lost")], { commitNumber: 1 }));

  test("asks for what was committed, and replaces what was not", () => {
    const asked = after(config, behind, from(a, later, { type: "startViewChange" }));
    expect(sent(asked.effects)).toEqual([[a, message(1, getState(1))]]);
    const answer = newState(1, [command(2, "y"), change(2, a, c), command(later, "z")], 4);
    const { state, effects } = after(config, asked, from(a, later, answer));
    expect(state.durable.log).toEqual(disk(1, [command(1, "x"), command(2, "y"), change(2, a, c)]).log);
    expect(groupOf(state.durable)).toEqual({ epoch: 1, start: 3, nodes: [a, c] });
    expect(sent(effects).at(-1)).toMatchObject([a, { type: "doViewChange", view: later, opNumber: 3 }]);
  });

  test("is not normal in its view any more if it has only a part", () => {
    const asked = after(config, behind, from(a, later, { type: "startEpoch" }));
    const { state } = after(config, asked, from(a, later, newState(1, [command(2, "y")], 4, 4)));
    expect(state.durable).toMatchObject({ view: 2, lastNormal: 1 });
    expect(knownLeader(config, state)).toBeNull();
  });

  test("does not take what it has not asked for, or what does not follow its own operations", () => {
    const answer = from(a, later, newState(1, [command(2, "y")], 2));
    expect(after(config, behind, answer).state).toBe(behind.state);
    const asked = after(config, behind, from(a, later, { type: "startEpoch" }));
    for (const wrong of [newState(0, [command(1, "x")], 1), newState(1, [command(later, "y")], 2)]) {
      expect(after(config, asked, from(a, later, wrong)).state).toBe(asked.state);
    }
  });

  test("takes the chunks of a snapshot once, in their order, and none of what it has", () => {
    const asked = after(config, behind, from(a, later, { type: "startEpoch" }));
    const group = { epoch: 1, start: 4, nodes: [a, b] };
    const chunk = (index: number, number: number) => {
      const place = { index, indexView: 1, group, chunk: number, count: 2 };
      return from(a, later, { type: "newSnapshot", ...place, data: number, isLast: false });
    };
    expect(after(config, asked, chunk(1, 0)).state).toBe(asked.state);
    const half = after(config, asked, chunk(5, 0));
    expect(after(config, half, chunk(5, 0)).state).toBe(half.state);
    const { state } = after(config, half, chunk(5, 1));
    expect(state.durable).toMatchObject({ groups: [group], snapshot: { index: 5, chunks: [0, 1] }, commitNumber: 5 });
    expect(state.volatile.role).toEqual({ type: "outside", started: [], isNeeded: true });
  });

  test("keeps what it has acknowledged, and its group, when it gets an earlier snapshot", () => {
    const log = [command(1, "x"), command(1, "y"), command(1, "z")];
    const asked = after(config, started(config, disk(1, log)), from(a, later, { type: "startEpoch" }));
    const chunk = (indexView: number) => {
      const place = { index: 2, indexView, group: { ...GROUP, nodes: [] }, chunk: 0, count: 1 };
      return from(a, later, { type: "newSnapshot", ...place, data: "s", isLast: true });
    };
    const kept = after(config, asked, chunk(1)).state;
    expect(kept.durable.log).toEqual(disk(1, log).log);
    expect(kept.volatile.commitNumber).toBe(2);
    expect(after(config, asked, chunk(2)).state.durable).toMatchObject({ groups: [GROUP], snapshot: { group: GROUP } });
  });

  test("takes part in nothing there before it has recovered from the loss of its disk", () => {
    const lost = configOf(c, { disk: 1 });
    const asked = after(lost, started(lost), from(a, later, { type: "startEpoch" }));
    const part = after(lost, asked, from(a, later, newState(0, [command(1, "x")], 2, 2)));
    expect(part.state.volatile.role.type).toBe("recovering");
    const { state, effects } = after(lost, part, from(a, later, newState(1, [change(1, c, a)], 2)));
    expect(state.durable).toMatchObject({ view: VIEWS_PER_EPOCH, isRecovering: true, disks: [1, 0] });
    expect(sent(effects)).toEqual([[a, message(VIEWS_PER_EPOCH, { type: "recovery", disk: 1 })]]);
    const told = after(lost, { state, effects: [] }, from(b, VIEWS_PER_EPOCH, { type: "startEpoch" }));
    expect(sent(told.effects)).toEqual([[b, message(VIEWS_PER_EPOCH, { type: "startEpoch" })]]);
  });

  test("asks again if the answer may be lost", () => {
    const slow = configOf(c, { resendAfterHeartbeats: 2 });
    const asked = after(slow, behind, from(a, later, { type: "startEpoch" }));
    const waiting = after(slow, asked, from(a, later, commit(4, 4, 1)));
    expect(sent(waiting.effects)).toEqual([]);
    expect(sent(after(slow, waiting, from(a, later, commit(4, 4, 2))).effects)).toEqual([[a, message(1, getState(1))]]);
    expect(sent(after(slow, asked, from(b, later, commit(4, 4, 1))).effects)).toEqual([[b, message(1, getState(1))]]);
    const lost = after(slow, waiting, request({ type: "reportLoss", node: a }));
    expect(sent(lost.effects)).toEqual([[a, message(1, getState(1))]]);
  });

  test("asks another node that polls, but not while the first one does too", () => {
    const slow = configOf(c, { resendAfterHeartbeats: 64 });
    const [own, other] = [from(a, later, { type: "poll" }), from(b, later, { type: "poll" })];
    const seven = Array.from({ length: 7 }, () => other);
    const waiting = after(slow, behind, own, ...seven, own, ...seven);
    expect(waiting.state.volatile.behind).toMatchObject({ from: a, waited: 15 });
    expect(sent(after(slow, waiting, other).effects)).toEqual([[b, message(1, getState(1))]]);
  });

  test.each([
    { type: "startEpoch", resendAfterHeartbeats: 1, needed: 10 },
    { type: "poll", resendAfterHeartbeats: 64, needed: 8 },
  ] as const)(
    "gives a snapshot up after $needed of another node's $type without a chunk",
    ({ type, needed, ...options }) => {
      const config = configOf(c, { ...options, silentHeartbeats: 10 });
      const place = { index: 3, indexView: later, group: { epoch: 1, start: 2, nodes: [a, b, c] } };
      const chunk = { type: "newSnapshot", ...place, chunk: 0, count: 2, data: "first", isLast: true } as const;
      let step = after(config, behind, from(a, later, { type: "startEpoch" }), from(a, later, chunk));
      const asked = Array.from({ length: needed }, () => {
        step = after(config, step, from(b, later, { type }));
        return step.state.volatile.behind?.from;
      });
      expect(asked.indexOf(b)).toBe(needed - 1);
    },
  );

  test("hears of the later one from any node that is there, and gets no uncommitted operations", () => {
    const ahead = disk(later, [command(1, "x"), change(1, a, b), command(later, "y")], {
      commitNumber: 2,
      groups: [GROUP, { epoch: 1, start: 2, nodes: [a, b] }],
      disks: [0, 0],
    });
    const node = started(configOf(b), ahead);
    const told = after(configOf(b), node, from(c, 2, { type: "startViewChange" }));
    expect(sent(told.effects)).toEqual([[c, message(later, { type: "startEpoch" })]]);
    const { effects } = after(configOf(b), node, from(c, 1, getState(0)));
    const committed = message(later, newState(0, [command(1, "x"), change(1, a, b)], 2));
    // It must not look like the end of a log.
    expect(sent(effects)).toEqual([[c, { ...committed, opNumber: 3 }]]);
  });
});
