/** Wrong declarations that don't show in the successors of the state in which a step is first met. */

import { nodeId } from "@quorate/core";
import type { Effect, Input, Protocol, Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterState } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { observerOf } from "../observers/observer-of.ts";
import { run } from "../run.ts";
import { compareReduced } from "../testing/reduced.ts";
import { isEqual } from "../values/equal.ts";

type Memory = { readonly n: number; readonly votes: readonly string[] };
interface Toy extends Signature {
  readonly config: null;
  readonly durable: null;
  readonly volatile: Memory;
}
type Reaction = Partial<Memory> & { readonly effects?: readonly Effect<Toy>[] };

const send = (to: string, type: string): Effect<Toy> => ({
  type: "send",
  to: nodeId(to),
  message: { type },
  after: "now",
});
const set = (timer: string): Effect<Toy> => ({ type: "setTimer", timer });

/** A node that reacts so to its inputs. */
function node(react: (input: Input<Toy>, n: number) => Reaction, first: readonly Effect<Toy>[] = []) {
  const protocol: Protocol<Toy> = {
    name: "toy",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: { n: 0, votes: [] } }, effects: first }),
    step(_, { volatile }, input) {
      const { effects = [], ...changed } = input.type === "persisted" ? {} : react(input, volatile.n);
      return { state: { durable: null, volatile: { ...volatile, ...changed } }, effects };
    },
  };
  return { protocol, config: null };
}

/** Counts its timeouts up to `end`, and then has these effects. */
const counter = (end: number, ...last: readonly Effect<Toy>[]) =>
  node((_, n) => ({ n: n + 1, effects: n + 1 < end ? [set("tick")] : last }), [set("tick")]);

/** A client asks ada or bob, which are declared as interchangeable. */
const asked = {
  clients: { client: { to: [nodeId("ada"), nodeId("bob")], requests: [{ type: "go" }] } },
  symmetry: { interchangeable: [["ada", "bob"]], sets: ["votes"] },
};
const memories = ({ nodes }: ClusterState<Toy>): readonly Memory[] =>
  nodes.map(({ state }) => state?.volatile ?? { n: 0, votes: [] });

/** Runs a cluster in which ada is right and bob is wrong, then the other way round, and then with both right. */
async function expectRefused(
  build: (isAdaRight: boolean, isBobRight: boolean) => Cluster,
  reduce: "symmetry" | "all",
  words = "interchangeable",
) {
  for (const [ada, bob] of [
    [true, false],
    [false, true],
  ] as const) {
    expect((await run(build(ada, bob), { reduce })).failure?.error.message).toContain(words);
  }
  expect(await run(build(true, true), { reduce })).toMatchObject({ verdict: "holds" });
}

test("a node does not repeat a message, which is still in flight at its first timeout", async () => {
  const sender = (repeats: boolean) =>
    node(({ type }) => ({
      n: 1,
      effects: [...(repeats || type === "request" ? [send("hub", "hello")] : []), set("again")],
    }));
  await expectRefused((ada, bob) => {
    const nodes = { ada: sender(ada), bob: sender(bob), hub: node(() => ({ n: 1 })) };
    return cluster({ ...asked, nodes, network: { links: "fair-loss" } });
  }, "symmetry");
});

test("a node does not set a running timer again, which only shows once time passes", async () => {
  const watched = (resets: boolean) =>
    node((input) => {
      const isBeat = input.type === "timeout" && input.timer === "beat";
      return { effects: isBeat && !resets ? [set("beat")] : [set("beat"), set("dog")] };
    });
  await expectRefused((ada, bob) => {
    const synchrony = { timers: { beat: 1, dog: 3 }, phases: "equal" } as const;
    return cluster({
      ...asked,
      nodes: { ada: watched(ada), bob: watched(bob) },
      network: { order: "fifo" },
      synchrony,
    });
  }, "symmetry");
});

test("names of timers with other lengths keep their places", async () => {
  const subject = cluster({
    nodes: { hub: node(() => ({}), [set("ada"), set("bob")]) },
    network: { order: "fifo" },
    synchrony: { timers: { ada: 1, bob: 2 } },
    symmetry: asked.symmetry,
  });
  expect((await run(subject, { reduce: "symmetry" })).reduction?.on).toEqual([]);
});

test.each([
  { timersAt: { ada: { beat: 2 } }, on: [] },
  { timersAt: { ada: { beat: 2 }, bob: { beat: 2 } }, on: ["symmetry"] },
])("nodes are exchanged only if their timers have the same lengths: $timersAt", async ({ timersAt, on }) => {
  const beating = node(() => ({}), [set("beat")]);
  const subject = cluster({
    nodes: { ada: beating, bob: beating },
    network: { order: "fifo" },
    synchrony: { timers: { beat: 1 }, timersAt },
    symmetry: asked.symmetry,
  });
  expect((await run(subject, { reduce: "symmetry" })).reduction?.on).toEqual(on);
});

test.each([
  { reduce: "symmetry", alarm: 3, others: {} },
  { reduce: "all", alarm: 40, others: { x: counter(9), y: counter(9), z: counter(9) } },
] as const)(
  "an observer in two steps overlooks a node, which only matters late: $reduce",
  async ({ reduce, alarm, others }) => {
    const worker = node(() => ({ n: 1, effects: [set("work")] }));
    const build = (ada: boolean, bob: boolean): Cluster => {
      const watch = observerOf<Toy, string, string | null>({
        initial: "calm",
        read(event) {
          if (event.type !== "input" || event.input.type !== "timeout") return null;
          if (event.node === "bell") return event.state.volatile.n === alarm ? "alarm" : null;
          return (event.node === "ada" ? ada : bob) ? "work" : null;
        },
        add: (history, found) =>
          found === "alarm" ? "alarm" : history === "alarm" && found === "work" ? "late" : history,
      });
      return cluster({
        ...asked,
        nodes: { ada: worker, bob: worker, bell: counter(alarm), ...others },
        observers: { watch },
      });
    };
    await expectRefused(build, reduce);
  },
);

describe("with other reductions, after the first search in full", () => {
  test("a late step differs", async () => {
    const worker = (isRight: boolean) =>
      node((_, n) => (n < 40 ? { n: n + 1, effects: [set("tick")] } : { n: isRight ? 41 : 42 }));
    await expectRefused((ada, bob) => {
      return cluster({
        ...asked,
        nodes: { ada: worker(ada), bob: worker(bob), x: counter(9), y: counter(9), z: counter(9) },
      });
    }, "all");
  });

  test("a late restart gives a set another order", async () => {
    const worker = (isRight: boolean) => {
      const stateAt = (durable: number, votes = ["ada", "bob"]) => ({ durable, volatile: { votes } });
      const protocol: Protocol<Signature & { readonly durable: number }> = {
        name: "worker",
        initial: () => 0,
        start: (_, n) => ({ state: n < 40 || isRight ? stateAt(n) : stateAt(n, ["bob", "ada"]), effects: [] }),
        step: (_, state, { type }) =>
          type === "persisted" || state.durable === 40
            ? { state, effects: [] }
            : { state: stateAt(state.durable + 1), effects: [{ type: "setTimer", timer: "tick" }] },
      };
      return { protocol, config: null };
    };
    await expectRefused(
      (ada, bob) => {
        const nodes = { ada: worker(ada), bob: worker(bob), x: counter(9), y: counter(9), z: counter(9) };
        return cluster<Signature>({ ...asked, nodes, faults: { crashRecovery: 1 } });
      },
      "all",
      "not sets",
    );
  });

  test("a message is dead for one node only", async () => {
    const worker = (ignores: boolean) =>
      node(({ type }) => (type === "request" ? { n: 1, effects: [send("hub", "me")] } : ignores ? {} : { n: 2 }));
    // It answers the node that was asked, once x and y are done.
    const hub = node((input, n) =>
      input.type === "receive" && input.message.type === "me" ? { votes: [input.from] } : { n: n + 1 },
    );
    const answering: Protocol<Toy> = {
      ...hub.protocol,
      step(config, before, input) {
        const [to] = before.volatile.votes;
        const isDone = input.type === "receive" && input.message.type === "done";
        if (isDone && to === undefined) return { state: before, effects: [] };
        const { state } = hub.protocol.step(config, before, input);
        return { state, effects: isDone && to !== undefined && state.volatile.n === 2 ? [send(to, "go")] : [] };
      },
    };
    const late = counter(25, send("hub", "done"));
    await expectRefused((ada, bob) => {
      const others = { hub: { protocol: answering, config: null }, x: late, y: late, z: counter(25) };
      return cluster({ ...asked, nodes: { ada: worker(ada), bob: worker(bob), ...others } });
    }, "all");
  });
});

describe("a node that compares sorted sets is not called with others", () => {
  const all = ["ada", "bob", "cyn"];
  const symmetry = { interchangeable: [all], sets: ["votes"] };
  const go = { type: "go", votes: all };
  const isSorted = (body: { readonly type: string }): boolean => isEqual(body, go);
  const voter = (self: string) =>
    node((input) => {
      if (input.type === "receive") return { n: isSorted(input.message) ? 1 : 2 };
      if (input.type !== "request" || !isSorted(input.request)) return {};
      const others = all.filter((name) => name !== self).map(nodeId);
      return { effects: others.map((to) => ({ type: "send", to, message: go, after: "now" })) };
    });

  test.each(["none", "fifo"] as const)("in requests, and in messages with the order %s", async (order) => {
    const nodes = Object.fromEntries(all.map((name) => [name, voter(name)]));
    const clients = { client: { to: all.map(nodeId), requests: [go] } };
    const { failure, verdict } = await run(cluster({ nodes, clients, symmetry, network: { order } }), {
      reduce: "symmetry",
    });
    expect([failure?.error.message, verdict]).toEqual([undefined, "holds"]);
  });
});

test("a set that only a late restart makes is sorted in the twin too", () => {
  const both = ["ada", "bob"];
  const protocol: Protocol<Signature & { readonly durable: number; readonly volatile: Memory }> = {
    name: "worker",
    initial: () => 0,
    start: (_, durable) => ({
      state: { durable, volatile: { n: 0, votes: durable === 40 ? both : [] } },
      effects: durable === 40 ? [{ type: "setTimer", timer: "tick" }] : [],
    }),
    step(_, state, { type }) {
      const { durable, volatile } = state;
      if (type === "persisted") return { state, effects: [] };
      if (durable < 40)
        return { state: { durable: durable + 1, volatile }, effects: [{ type: "setTimer", timer: "tick" }] };
      return { state: { durable, volatile: { n: isEqual(volatile.votes, both) ? 1 : 2, votes: [] } }, effects: [] };
    },
  };
  const nodes = { ada: { protocol, config: null }, bob: { protocol, config: null } };
  expect(compareReduced(cluster({ ...asked, nodes, faults: { crashRecovery: 1 } }), 10_000)).not.toBeNull();
});

describe("properties see a twin's sets in the order that the spec gives them", () => {
  const both = ["ada", "bob"];
  const voter = node(() => ({ votes: both }));
  const verdictOf = async (subject: Cluster | Model): Promise<string> =>
    (await run(subject, { reduce: "symmetry" })).verdict;

  test("in a cluster", async () => {
    const having = (holds: (votes: readonly string[], at: number) => boolean): Cluster =>
      cluster({
        ...asked,
        nodes: { ada: voter, bob: voter },
        always: { holds: (state) => memories(state).every(({ votes }, at) => votes.length === 0 || holds(votes, at)) },
      });
    expect(await verdictOf(having((votes, at) => votes[0] === both[at]))).toBe("failed");
    expect(await verdictOf(having((votes) => isEqual(votes, both)))).toBe("holds");
  });

  test("in a model", async () => {
    const subject = model(
      { round: value<{ readonly leader: string; readonly votes: readonly string[] }>({ leader: "", votes: [] }) },
      {
        actions: (action) => ({
          elect: action({ leader: both }, (_, { leader }) => ({ round: { leader, votes: both } })),
        }),
        symmetry: asked.symmetry,
        always: { leaderIsFirst: ({ round }) => (round.votes[0] ?? "") === round.leader },
      },
    );
    expect(await verdictOf(subject)).toBe("failed");
  });
});
