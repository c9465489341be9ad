import { nodeId } from "@quorate/core";
import type { Effect, NodeId, Protocol, Signature, State } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { ClusterSystem } from "../cluster/system.ts";
import { Explorer } from "../engine/explorer.ts";
import { compareReduced } from "../testing/reduced.ts";
import { Hasher } from "../values/hash.ts";
import { DeadMessages } from "./dead-messages.ts";
import { PrunedSystem } from "./pruned-system.ts";
import { Reduction } from "./reduction.ts";

const door = nodeId("door");

type Door = Signature & {
  readonly config: { readonly knocks: boolean };
  readonly durable: null;
  readonly volatile: { readonly isAwake: boolean; readonly isOpen: boolean };
  readonly message: { readonly type: "knock" };
  readonly request: { readonly type: "wake" };
};

/** The door ignores a knock until it is awake, and opens then. */
const protocol: Protocol<Door> = {
  name: "door",
  initial: () => null,
  start: ({ knocks }) => ({
    state: { durable: null, volatile: { isAwake: false, isOpen: false } },
    effects: knocks ? [{ type: "send", to: door, message: { type: "knock" }, after: "now" }] : [],
  }),
  step: (_, state, input) => {
    const { isAwake } = state.volatile;
    if (input.type === "request")
      return { state: { ...state, volatile: { isAwake: true, isOpen: false } }, effects: [] };
    if (input.type !== "receive" || !isAwake) return { state, effects: [] };
    return { state: { ...state, volatile: { isAwake, isOpen: true } }, effects: [] };
  },
};

const house = (wakes: boolean): Cluster =>
  cluster({
    nodes: { guest: { protocol, config: { knocks: true } }, door: { protocol, config: { knocks: false } } },
    clients: { host: { to: [door], requests: wakes ? [{ type: "wake" }] : [] } },
    always: { staysClosed: ({ nodes }) => nodes.every(({ state }) => state?.volatile.isOpen !== true) },
  });

test("a message that is ignored now and matters later stays in the network", () => {
  const compared = compareReduced(house(true), 100);
  expect(compared?.verdict).toEqual({ violated: "staysClosed", violatedAt: 3, reached: {} });
});

test("a message that is ignored for ever leaves it", () => {
  expect(compareReduced(house(false), 100)).toMatchObject({ full: 1, reduced: 1, isReduced: true });
});

test("the loss of an ignored message is a step that a property may be about", () => {
  const { options } = house(false);
  const lossy = cluster({
    ...options,
    network: { loss: 1 },
    step: { keeps: (before, after) => after.messages.length >= before.messages.length },
  });
  const compared = compareReduced(lossy, 100);
  expect(compared?.verdict).toMatchObject({ violated: "keeps", violatedAt: 2 });
});

type Relay = Signature & {
  readonly config: null;
  readonly durable: null;
  readonly volatile: { readonly isAwake: boolean };
  readonly message: { readonly type: "awake" | "sleep" | "asleep" | "knock" };
  readonly request: { readonly type: "wake" };
};

test("a node may send to one that does not exist, in a state in which the message never arrives", () => {
  const guest = nodeId("guest");
  const send = (to: NodeId, type: Relay["message"]["type"]): Effect<Relay> => {
    return { type: "send", to, message: { type }, after: "now" };
  };
  const relay: Protocol<Relay> = {
    name: "relay",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: { isAwake: false } }, effects: [] }),
    step: (_, state, input) => {
      const becoming = (isAwake: boolean): State<Relay> => ({ durable: null, volatile: { isAwake } });
      if (input.type === "request") return { state: becoming(true), effects: [send(guest, "awake")] };
      if (input.type !== "receive") return { state, effects: [] };
      switch (input.message.type) {
        case "awake":
          return { state, effects: [send(door, "sleep")] };
        case "sleep":
          return { state: becoming(false), effects: [send(guest, "asleep")] };
        case "asleep":
          return { state, effects: [send(door, "knock")] };
        case "knock":
          // The door is never awake any more when it gets this.
          return { state, effects: state.volatile.isAwake ? [send(nodeId("nobody"), "knock")] : [] };
      }
    },
  };
  const subject = cluster<Relay, {}>({
    nodes: { guest: { protocol: relay, config: null }, door: { protocol: relay, config: null } },
    clients: { host: { to: [door], requests: [{ type: "wake" }] } },
  });
  expect(compareReduced(subject, 100)?.isReduced).toBe(true);
});

test("a search that did not begin again would miss the violation, and the comparison would notice", () => {
  const system = new ClusterSystem(house(true), new Hasher(0));
  const dead = new DeadMessages(system, true);
  const explorer = new Explorer(new PrunedSystem(system, dead, system.sometimes));
  while (!explorer.done) explorer.advance(100);
  dead.catchUp();
  expect(dead.isRefuted).toBe(true);
  expect(explorer.ending).toBeNull();
});

type Guest = Signature & {
  readonly config: { readonly knocks: boolean };
  readonly durable: null;
  readonly volatile: { readonly isAwake: boolean };
  readonly message: { readonly type: "knock" | "who is there" | "me" };
  readonly request: { readonly type: "wait" | "wake" };
};

/** Each question has an answer, once the one who is asked is awake. */
const asking: Protocol<Guest> = {
  name: "guest",
  initial: () => null,
  start: ({ knocks }) => ({
    state: { durable: null, volatile: { isAwake: false } },
    effects: knocks ? [{ type: "send", to: door, message: { type: "knock" }, after: "now" }] : [],
  }),
  step: (_, state, input) => {
    if (input.type === "request" && input.request.type === "wake")
      return { state: { ...state, volatile: { isAwake: true } }, effects: [] };
    if (input.type !== "receive" || !state.volatile.isAwake || input.message.type === "me")
      return { state, effects: [] };
    const type = input.message.type === "knock" ? "who is there" : "me";
    return { state, effects: [{ type: "send", to: input.from, message: { type }, after: "now" }] };
  },
};

/** @param waits the number of requests before the one that wakes the guest or the door */
const visit = (waits: { readonly guest: number; readonly door: number }): ClusterSystem => {
  const requestsAfter = (count: number): readonly Guest["request"][] => [
    ...Array.from({ length: count }, () => ({ type: "wait" }) as const),
    { type: "wake" },
  ];
  const guest = nodeId("guest");
  const subject = cluster<Guest, Record<never, never>>({
    nodes: {
      guest: { protocol: asking, config: { knocks: true } },
      door: { protocol: asking, config: { knocks: false } },
    },
    clients: {
      friend: { to: [guest], requests: requestsAfter(waits.guest) },
      host: { to: [door], requests: requestsAfter(waits.door) },
    },
    sometimes: { isAwake: (s) => s.node(guest).state?.volatile.isAwake === true, isNever: () => false },
  });
  return new ClusterSystem(subject, new Hasher(0));
};

test("a search is refuted if an answer to a message that has left is answered later on", () => {
  const system = visit({ guest: 1, door: 0 });
  const dead = new DeadMessages(system, true);
  const explorer = new Explorer(new PrunedSystem(system, dead, []));
  while (!explorer.done) explorer.advance(100);
  expect(dead.isRefuted).toBe(true);
});

test("whenever a search is stopped, its findings can be shown", () => {
  const lengthsAfter = (slices: number): readonly (number | undefined)[] => {
    const reduction = new Reduction(visit({ guest: 0, door: 2 }), {}, null, false, 1);
    let explorer = reduction.begin();
    for (let slice = 0; slice < slices && !explorer.done; slice++) {
      explorer.advance(1);
      explorer = reduction.follow(explorer);
    }
    explorer.stop("interrupted");
    return [reduction.findings(explorer).reached.get("isAwake")?.length];
  };
  const lengths = Array.from({ length: 40 }, (_, slices) => lengthsAfter(slices)).flat();
  expect(new Set(lengths)).toEqual(new Set([undefined, 2]));
});

test("a violation stays if the search for a shorter trace is stopped, or finds none", () => {
  const reduction = new Reduction(new ClusterSystem(house(true), new Hasher(0)), {}, null, false, 1);
  let explorer = reduction.begin();
  while (!reduction.report.off.some((reason) => reason.includes("the trace is shorter"))) {
    expect(explorer.done).toBe(false);
    explorer.advance(1);
    explorer = reduction.follow(explorer);
  }
  explorer.stop("interrupted");
  expect(explorer.ending?.type).toBe("limit");
  expect(reduction.findings(explorer).ending).toMatchObject({ name: "staysClosed" });
  expect(reduction.findings({ ending: null, reached: new Map() }).ending).toMatchObject({
    name: "staysClosed",
  });
});

test("shortcuts are not said to be given up for a shorter trace if none was taken", () => {
  const subject = cluster({ ...house(true).options, quiescent: { ends: () => true } });
  const reduction = new Reduction(new ClusterSystem(subject, new Hasher(0)), {}, null, false, 1);
  let explorer = reduction.begin();
  while (!explorer.done) {
    explorer.advance(1);
    explorer = reduction.follow(explorer);
  }
  expect(reduction.findings(explorer).ending).toMatchObject({ name: "staysClosed" });
  expect(reduction.report).toMatchObject({ on: ["dead messages"], off: [] });
});
