/** Nodes that lie, and links that forge messages. */

import { nodeId } from "@quorate/core";
import type { NodeId, Protocol, Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { run } from "../run.ts";
import { scriptedCluster, send } from "../testing/scripted.ts";
import { traceText } from "../trace/text.ts";
import { cluster } from "./cluster.ts";
import type { Cluster, ClusterOptions } from "./cluster.ts";
import { forgedMessages } from "./forged-messages.ts";

type Told = { readonly type: "told"; readonly value: string };
interface Gossip extends Signature {
  readonly config: { readonly nodes: readonly NodeId[]; readonly witnesses: number };
  readonly durable: null;
  /** The nodes that have told each value, and the value that is believed. */
  readonly volatile: { readonly heard: { readonly [value: string]: readonly NodeId[] }; readonly believed: string };
  readonly message: Told;
  readonly timer: never;
  readonly request: { readonly type: "tell"; readonly value: string };
  readonly output: never;
}
type Options = Partial<ClusterOptions<Gossip, Record<never, never>>>;

/** A node believes the first value that enough nodes tell, and tells it too. */
const gossip: Protocol<Gossip> = {
  name: "gossip",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: { heard: {}, believed: "" } }, effects: [] }),
  step({ nodes, witnesses }, state, input) {
    const { heard, believed } = state.volatile;
    const tell = (value: string) =>
      nodes.map((to) => ({ type: "send", to, message: { type: "told", value }, after: "now" }) as const);
    if (input.type === "request") return { state, effects: tell(input.request.value) };
    if (input.type !== "receive" || believed !== "") return { state, effects: [] };
    const { value } = input.message;
    const tellers = [...new Set([...(heard[value] ?? []), input.from])].sort();
    const isBelieved = tellers.length >= witnesses;
    const volatile = { heard: { ...heard, [value]: tellers }, believed: isBelieved ? value : "" };
    return { state: { ...state, volatile }, effects: isBelieved ? tell(value) : [] };
  },
};

const NODES = ["ada", "bob", "cyn", "dan"].map(nodeId);

/** A client tells ada and bob x. Another one tells dan y, so y is known there only. */
function gossiping(witnesses: number, options: Options): Cluster {
  const tell = (value: string) => [{ type: "tell", value }] as const;
  return cluster<Gossip, Record<never, never>>({
    nodes: Object.fromEntries(NODES.map((id) => [id, { protocol: gossip, config: { nodes: NODES, witnesses } }])),
    network: { duplication: "unlimited" },
    clients: {
      one: { to: NODES.slice(0, 1), requests: tell("x") },
      other: { to: NODES.slice(3), requests: tell("y") },
    },
    always: { trueToClient: ({ nodes }) => nodes.every(({ state }) => state?.volatile.believed !== "y") },
    ...options,
  });
}

describe("byzantine nodes", () => {
  test("enough witnesses withstand one liar, and not two", async () => {
    const one = await run(gossiping(2, { faults: { byzantine: ["dan"] } }));
    expect(one.verdict).toBe("holds");
    expect(one.actions.find(({ name }) => name === "forge told")?.taken).toBeGreaterThan(0);
    const two = await run(gossiping(2, { faults: { byzantine: ["cyn", "dan"] } }));
    expect(two.verdict).toBe("violated");
    expect(two.properties[0]?.trace).toHaveLength(3);
  });

  test("a liar tells different nodes different values, in its own name only", async () => {
    const agreement: Options["always"] = {
      agreement: ({ nodes }) => {
        const believed = nodes.map(({ state }) => state?.volatile.believed ?? "").filter((value) => value !== "");
        return new Set(believed).size <= 1;
      },
    };
    const { properties } = await run(gossiping(1, { clients: {}, faults: { byzantine: ["cyn"] }, always: agreement }));
    // Without requests, correct nodes send nothing, and a liar knows no message.
    expect(properties[0]?.verdict).toBe("holds");
    const lied = await run(gossiping(1, { faults: { byzantine: ["cyn"] }, always: agreement }));
    const text = traceText(lied.properties[0]?.trace ?? []);
    expect(text.match(/^\d+\. .*/gm)).toEqual([
      "1. Initial state",
      expect.stringMatching(/^2\. forge told cyn -> ada \{value: "[xy]"\}$/),
      expect.stringMatching(/^3\. forge told cyn -> (ada|bob|dan) \{value: "[xy]"\}$/),
    ]);
    expect(text).toMatch(/nodes\.cyn +\{status: "byzantine"/);
  });

  test("it is down for properties, and no message waits for it", async () => {
    const { properties } = await run(
      gossiping(2, {
        faults: { byzantine: ["dan"] },
        always: {
          down: (s) => !s.node("dan").up && s.messages.every(({ from, to }) => from !== "dan" && to !== "dan"),
        },
      }),
    );
    expect(properties[0]?.verdict).toBe("holds");
  });
});

test("arbitrary links forge the messages of correct nodes", async () => {
  const fair = await run(gossiping(2, { network: { links: "fair-loss" }, clients: {}, always: {} }));
  expect(fair.actions.map(({ name }) => name)).toEqual([]);
  const { properties } = await run(gossiping(3, { network: { links: "arbitrary" } }));
  expect(properties[0]).toMatchObject({ verdict: "violated" });
  expect(properties[0]?.trace?.slice(1).map(({ action }) => action?.name)).toEqual(Array(3).fill("forge told"));
});

const forgedIn = (subject: Cluster) =>
  forgedMessages(subject).map(({ from, to, message }) => `${message.type} ${from} -> ${to}`);

test("a liar knows the messages of a cut link", () => {
  const subject = scriptedCluster(
    { ada: { start: [send("bob", "ask")] }, bob: {}, cyn: {} },
    {
      network: { order: "fifo", cut: [["ada", "bob"]] },
      faults: { byzantine: ["cyn"] },
    },
  );
  expect(forgedIn(subject)).toEqual(["ask cyn -> ada", "ask cyn -> bob"]);
});

test("arbitrary links forge a message in its receiver's name if that node sends to itself", () => {
  const subject = scriptedCluster(
    { ada: {}, bob: { start: [send("bob", "go")] } },
    { network: { links: "arbitrary" } },
  );
  expect(forgedIn(subject)).toEqual(["go ada -> bob", "go bob -> ada", "go bob -> bob"]);
});

test("fields of messages are exchanged", () => {
  const clients = {
    client: { to: NODES.slice(0, 1), requests: ["x", "y"].map((value) => ({ type: "tell", value }) as const) },
  };
  const forged = forgedMessages(gossiping(1, { clients, faults: { byzantine: ["dan"] } }));
  expect(forged.map(({ from, to, message }) => `${from} ${to} ${message.type}`)).toEqual(
    ["ada", "ada", "bob", "bob", "cyn", "cyn"].map((to) => `dan ${to} told`),
  );
});

test("options that are changed and used again have their own forged messages", () => {
  const options = { ...gossiping(1, {}).options };
  const liars = [["dan"], ["cyn", "dan"]].map((byzantine) => {
    const forged = forgedMessages({ kind: "cluster", options: Object.assign(options, { faults: { byzantine } }) });
    return [...new Set(forged.map(({ from }) => from))];
  });
  expect(liars).toEqual([["dan"], ["cyn", "dan"]]);
});

test("an unknown name is refused", () => {
  expect(() => gossiping(1, { faults: { byzantine: ["bop"] } })).toThrow(
    "faults.byzantine names bop, which is not a node. Did you mean bob? There are ada, bob, cyn, dan",
  );
});

test.each(["none", "fifo"] as const)(
  "what correct nodes send is found soon, though each message leads to several others: order %s",
  (order) => {
    const [ada, bob] = NODES as [NodeId, NodeId];
    const told = { type: "told", value: "x" } as const;
    const copy = { type: "send", to: ada, message: told, after: "now" } as const;
    const chatter: Protocol<Gossip> = { ...gossip, step: (_, state) => ({ state, effects: [copy, copy, copy] }) };
    let looks = 0;
    const subject = cluster<Gossip, Record<never, never>>({
      nodes: Object.fromEntries(
        [ada, bob].map((id) => [id, { protocol: chatter, config: { nodes: [], witnesses: 0 } }]),
      ),
      clients: { one: { to: [ada], requests: [{ type: "tell", value: "x" }] } },
      network: { order },
      faults: { byzantine: [bob] },
      constraint: ({ messages }) => {
        looks += 1;
        return messages.length < 100_000;
      },
    });
    expect(forgedMessages(subject)).toEqual([{ from: bob, to: ada, message: told }]);
    expect(looks).toBeLessThan(2_000);
  },
);

interface Shift extends Signature {
  readonly config: { readonly other: NodeId };
  readonly durable: null;
  readonly volatile: { readonly isAwake: boolean };
  readonly message: { readonly type: "ask" | "asleep" };
  readonly timer: "rise" | "talk" | "rest";
  readonly request: never;
  readonly output: never;
}

/** Is awake for a while after each long timer, and asks the other node in that time. */
const shift: Protocol<Shift> = {
  name: "shift",
  initial: () => null,
  start: () => ({
    state: { durable: null, volatile: { isAwake: false } },
    effects: [{ type: "setTimer", timer: "rise" }],
  }),
  step({ other }, state, input) {
    const tell = (type: "ask" | "asleep") => ({ type: "send", to: other, message: { type }, after: "now" }) as const;
    if (input.type === "receive") {
      const isAsked = input.message.type === "ask" && !state.volatile.isAwake;
      return { state, effects: isAsked ? [tell("asleep")] : [] };
    }
    if (input.type !== "timeout") return { state, effects: [] };
    if (input.timer === "talk") return { state, effects: [tell("ask")] };
    const isAwake = input.timer === "rise";
    const timers = isAwake ? (["rise", "talk", "rest"] as const) : [];
    const effects = timers.map((timer) => ({ type: "setTimer", timer }) as const);
    return { state: { durable: null, volatile: { isAwake } }, effects };
  },
};

test("messages that nodes only send if their timers don't fire together can be forged too", () => {
  const forgedWith = (phases: "any" | "equal"): readonly string[] => {
    const [ada, bob, cyn] = [nodeId("ada"), nodeId("bob"), nodeId("cyn")];
    const node = (other: NodeId) => ({ protocol: shift, config: { other } });
    const subject = cluster<Shift>({
      nodes: { ada: node(bob), bob: node(ada), cyn: node(cyn) },
      network: { order: "fifo" },
      faults: { byzantine: ["cyn"] },
      synchrony: { timers: { talk: 1, rest: 2, rise: 4 }, since: "start", phases },
    });
    return [...new Set(forgedMessages(subject).map(({ message }) => message.type))];
  };
  expect(forgedWith("equal")).toEqual(["ask"]);
  expect(forgedWith("any")).toEqual(["ask", "asleep"]);
});
