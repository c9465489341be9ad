/** The members change: Shraer, Reed, Malkhi and Junqueira, "Dynamic Reconfiguration of Primary/Backup Clusters" (2012). */

import { describe, expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import { exchange } from "../conformance/exchange.ts";
import {
  a,
  ack,
  ackEpoch,
  after,
  b,
  broadcast,
  c,
  cEpoch,
  configOf,
  delivered,
  disk,
  established,
  from,
  HEARTBEAT,
  history,
  message,
  refusals,
  request,
  sent,
  started,
} from "../conformance/zab-scenario.ts";
import { lastIndex } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { configurationOf, isChanging, knownLeader, leaderOf, zab, zabConfig } from "./index.ts";
import type { Configuration, Durable, Entry, Zab, ZabInput, ZabState } from "./index.ts";

const d = nodeId("d");
const e = nodeId("e");
const members = (voters: readonly NodeId[], others: Partial<Configuration> = {}): Configuration => {
  return { voters, observers: [], oldVoters: [], ...others };
};
const change = (epoch: number, configuration: Configuration): Entry => ({
  type: "configuration",
  epoch,
  configuration,
});
const reconfigure = (voters: readonly NodeId[], observers: readonly NodeId[] = []): ZabInput =>
  request({ type: "reconfigure", voters, observers });
const changesIn = ({ log }: Durable): readonly unknown[] => {
  return "entries" in log ? log.entries.filter(({ type }) => type === "configuration") : [];
};

/** The nodes a, b and c, and others that join. Disks write at once. */
class Ensemble {
  readonly cluster: Cluster<Zab> = new Cluster(
    zab,
    [a, b, c, d, e].map((self) => {
      return { id: self, config: zabConfig({ self, nodes: [a, b, c].includes(self) ? [a, b, c] : [] }) };
    }),
    "synchronous",
  );

  constructor() {
    this.cluster.settle();
  }

  input(id: NodeId, input: ZabInput): void {
    this.cluster.input(id, input);
    this.cluster.settle();
  }

  beat(): void {
    for (const { id, life } of this.cluster.nodes) {
      if (life?.timers.includes("heartbeat") === true) this.input(id, HEARTBEAT);
    }
  }

  state(id: NodeId): ZabState {
    const life = this.cluster.nodes.find((node) => node.id === id)?.life ?? null;
    if (life === null) throw new Error(`${id} does not run.`);
    return life.memory;
  }

  get leaders(): readonly NodeId[] {
    return this.cluster.nodes.flatMap(({ id, life }) => (life !== null && leaderOf(life.memory) !== null ? [id] : []));
  }

  delivered(id: NodeId): readonly unknown[] {
    return this.cluster.outputs.flatMap(({ node, output }) => {
      return node === id && output.type === "deliver" ? [output.command] : [];
    });
  }
}

describe("a change of the members", () => {
  test("is a transaction, for majorities of the old voters and of the new ones", () => {
    const state = after(c, established(), from(a, 3, { type: "ackEpoch", ...history(0, 0, 0) })).state;
    const synchronised = after(c, state, from(a, 3, { type: "ackLeader", index: 0, round: 0 })).state;
    const begun = after(c, synchronised, reconfigure([c, a]));
    const joint = members([a, c], { oldVoters: [a, b, c] });
    expect(changesIn(begun.state.durable)).toEqual([change(3, joint)]);
    expect(isChanging(begun.state)).toBe(true);
    // The old majority of b and c is not enough.
    const half = after(c, begun.state, ack(b, 1));
    expect(half.state.volatile.commitIndex).toBe(0);
    const { state: done } = after(c, begun.state, ack(a, 1));
    expect(done.volatile.commitIndex).toBe(1);
    expect(changesIn(done.durable)).toEqual([change(3, joint), change(3, members([a, c]))]);
    expect(leaderOf(done)?.progress.map(({ node }) => node)).toEqual([a]);
  });

  test("is refused if no quorum would be in sync, and new nodes can be observers first", () => {
    const state = established();
    expect(refusals(after(c, state, reconfigure([c, d])))).toEqual(["quorumBehind"]);
    const { state: watched, effects } = after(c, state, reconfigure([a, b, c], [d]));
    expect(sent(effects)).toContainEqual([d, message(3, { type: "newEpoch" })]);
    expect(configurationOf(configOf(c), watched)).toEqual(members([a, b, c], { observers: [d] }));
  });

  test("is refused without voters, if nothing changes, during another one, and by a node that does not lead", () => {
    const state = established();
    for (const wrong of [reconfigure([]), reconfigure([b, c, b]), reconfigure([b, c], [c])]) {
      expect(refusals(after(c, state, wrong))).toEqual(["invalidConfiguration"]);
    }
    expect(refusals(after(c, state, reconfigure([b, c, a])))).toEqual(["sameConfiguration"]);
    expect(refusals(after(c, state, reconfigure([b, c]), reconfigure([c])))).toEqual(["changeUnderWay"]);
    expect(refusals(after(b, started(b), reconfigure([b])))).toEqual(["notLeader"]);
    const leaving = after(c, state, broadcast("x"), request({ type: "transferLeadership", to: b })).state;
    expect(refusals(after(c, leaving, reconfigure([b, c])))).toEqual(["transferring"]);
  });

  test("ends if a later leader does not have it", () => {
    const changed = disk(1, ["1x"]);
    const state = started(b, {
      ...changed,
      log: { before: 0, entries: [change(1, members([b])), change(1, members([b]))] },
    });
    expect(configurationOf(configOf(b), state)).toEqual(members([b]));
    const transactions = { after: 0, afterEpoch: 0, entries: [], commitIndex: 0, round: 0 };
    const { state: reverted } = after(b, state, from(c, 3, { type: "newLeader", ...transactions, beginning: 0 }));
    expect(configurationOf(configOf(b), reverted)).toEqual(members([a, b, c]));
  });

  test("goes on with the next leader", () => {
    const joint = members([b, c], { oldVoters: [a, b, c] });
    const log = { before: 0, entries: [change(1, joint)] };
    const leading = after(c, started(c, { ...disk(1, []), log }), cEpoch, ackEpoch(history(1, 1, 1)));
    const { state } = after(c, leading.state, from(b, 3, { type: "ackLeader", index: 1, round: 0 }));
    expect(changesIn(state.durable)).toEqual([change(1, joint), change(3, members([b, c]))]);
  });
});

describe("a new node", () => {
  test("is an observer, then a voter, and may lead", () => {
    const ensemble = new Ensemble();
    expect(ensemble.leaders).toEqual([c]);
    ensemble.input(c, broadcast("x"));
    ensemble.input(c, reconfigure([a, b, c], [d, e]));
    ensemble.input(c, broadcast("y"));
    for (const id of [a, b, c, d, e]) expect([id, ensemble.delivered(id)]).toEqual([id, ["x", "y"]]);
    ensemble.input(c, reconfigure([d, e]));
    ensemble.input(c, broadcast("z"));
    ensemble.beat();
    // The leader has no vote any more, and lets another one take over.
    expect(ensemble.leaders).toEqual([d]);
    ensemble.input(d, broadcast("last"));
    for (const id of [d, e]) expect([id, ensemble.delivered(id).at(-1)]).toEqual([id, "last"]);
    expect(ensemble.delivered(a)).not.toContain("last");
    // Those that were removed do not disturb the others.
    for (const id of [a, b]) ensemble.input(id, { type: "timeout", timer: "silence" });
    ensemble.beat();
    expect(ensemble.leaders).toEqual([d]);
  });

  test("leads for a moment as an observer, if its history is too late to support the voter that needs it", () => {
    const ensemble = new Ensemble();
    const { cluster } = ensemble;
    const loseAll = (): void => {
      for (const envelope of cluster.inFlight) cluster.remove(envelope);
    };
    ensemble.input(c, reconfigure([a, b, c], [d]));
    // Only c has the change that gives d a vote.
    cluster.input(c, reconfigure([a, b, c, d]));
    cluster.crash(c);
    loseAll();
    // Only d accepts the history of the next leader, which then stops for ever.
    for (const id of [a, b]) cluster.input(id, { type: "timeout", timer: "silence" });
    exchange(cluster, [a, b], "newLeader");
    exchange(cluster, [b, d]);
    expect(ensemble.leaders).toEqual([b]);
    cluster.crash(b);
    loseAll();
    cluster.start(c);
    for (const id of [a, d]) cluster.input(id, { type: "timeout", timer: "silence" });
    for (let round = 0; round < 30; round++) {
      for (const { id, life } of cluster.nodes) {
        if (life?.timers.includes("heartbeat") === true) cluster.input(id, HEARTBEAT);
        exchange(cluster, [a, c, d]);
      }
    }
    expect(ensemble.leaders).toEqual([a]);
    cluster.input(a, broadcast("x"));
    exchange(cluster, [a, c, d]);
    expect(ensemble.delivered(c)).toEqual(["x"]);
  });

  test("gets a snapshot with the members at its end", () => {
    const ensemble = new Ensemble();
    ensemble.input(c, broadcast("x"));
    ensemble.input(c, reconfigure([b, c]));
    const index = lastIndex(ensemble.state(c).durable.log);
    ensemble.input(c, request({ type: "compact", index, chunks: ["s", "t"] }));
    expect(ensemble.state(c)).toMatchObject({
      durable: { snapshot: { index, configuration: members([b, c]) } },
      volatile: { configurations: [] },
    });
    ensemble.input(c, reconfigure([b, c], [d]));
    expect(ensemble.state(d).durable.snapshot).toEqual(ensemble.state(c).durable.snapshot);
    ensemble.cluster.crash(d);
    ensemble.cluster.start(d);
    expect(configurationOf(zabConfig({ self: d, nodes: [] }), ensemble.state(d))).toEqual(
      members([b, c], { observers: [d] }),
    );
  });
});

describe("a removed node", () => {
  const removed = (others: Partial<Durable> = {}): ZabState => {
    const log = { before: 0, entries: [change(1, members([b], { oldVoters: [a, b] })), change(1, members([b]))] };
    return started(a, { ...disk(1, []), log, ...others });
  };

  test("may have to lead once more, to complete its removal", () => {
    const looking = after(a, removed(), from(b, 1, { type: "cEpoch" }));
    expect(sent(looking.effects)).toEqual([[b, message(3, { type: "newEpoch" })]]);
    const { state } = after(
      a,
      looking.state,
      from(b, 3, { type: "ackEpoch", ...history(1, 1, 1) }),
      from(b, 3, { type: "ackLeader", index: 2, round: 0 }),
    );
    expect(state.volatile.commitIndex).toBe(2);
    expect(leaderOf(state)?.transfer).toBe(b);
  });

  test("does not look for votes once that is committed", () => {
    const snapshot = { index: 2, epoch: 1, chunks: ["s"], configuration: members([b]) };
    const state = removed({ log: { before: 2, entries: [] }, snapshot });
    expect(sent(after(a, state, HEARTBEAT).effects)).toEqual([]);
    expect(delivered(after(a, state, HEARTBEAT).effects)).toEqual([]);
  });
});

describe("two nodes with different configurations can propose the same epoch", () => {
  test("a node promises it to one of them, also after a restart, and refuses the other", () => {
    const promised = after(a, started(a), from(b, 5, { type: "newEpoch" }));
    expect(sent(promised.effects)).toEqual([[b, message(5, { type: "ackEpoch", ...history(0, 0, 0) })]]);
    expect(after(a, promised.state, from(c, 5, { type: "newEpoch" }))).toEqual({ state: promised.state, effects: [] });
    for (const [first, second] of [
      [b, c],
      [c, b],
    ] as const) {
      const { durable } = after(a, started(a), from(first, 5, { type: "newEpoch" })).state;
      const refused = after(a, started(a, durable), from(second, 5, { type: "newEpoch" }));
      expect(sent(refused.effects)).toEqual([[second, message(5, { type: "superseded" })]]);
      const again = after(a, started(a, durable), from(first, 5, { type: "newEpoch" }));
      expect(sent(again.effects)).toEqual(sent(promised.effects).map(([, answer]) => [first, answer]));
    }
  });

  test("a node can promise an epoch of which it has only heard", () => {
    const heard = after(a, started(a), from(b, 5, { type: "superseded" }), from(c, 5, { type: "newEpoch" }));
    expect(sent(heard.effects)).toEqual([[c, message(5, { type: "ackEpoch", ...history(0, 0, 0) })]]);
  });

  test("the one that is refused gives up after a while, and its next epoch is later", () => {
    const { state } = after(c, started(c), cEpoch);
    expect(after(c, state, from(b, 3, { type: "superseded" }))).toEqual({ state, effects: [] });
    const { effects } = after(c, state, HEARTBEAT, HEARTBEAT, from(b, 3, { type: "cEpoch" }));
    expect(sent(effects)).toEqual([a, b].map((to) => [to, message(6, { type: "newEpoch" })]));
  });

  test("the one that leads needs no promise, and listens to no other leader", () => {
    const state = established();
    const { effects } = after(c, state, from(a, 3, { type: "superseded" }));
    expect(sent(effects)).toMatchObject([[a, { type: "newLeader", after: 0, entries: [] }]]);
    expect(after(c, state, from(b, 3, { type: "newEpoch" })).state).toBe(state);
    const led = after(a, started(a), from(b, 3, { type: "newEpoch" }), from(c, 3, { type: "commit", index: 0 })).state;
    expect(knownLeader(configOf(a), led)).toBe(b);
    const newLeader = { after: 0, afterEpoch: 0, entries: [], commitIndex: 0, round: 0, beginning: 0 };
    const moved = after(a, led, from(c, 3, { type: "newLeader", ...newLeader })).state;
    expect(knownLeader(configOf(a), moved)).toBe(c);
  });
});
