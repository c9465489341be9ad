import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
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
import { Shortcuts } from "./shortcuts.ts";

type Bell = Signature & {
  readonly durable: null;
  readonly volatile: { readonly rings: number };
  readonly request: { readonly type: "whisper" | "ring" };
};

/** Only a ring changes anything. */
const protocol: Protocol<Bell> = {
  name: "bell",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: { rings: 0 } }, effects: [] }),
  step: (_, state, input) => {
    if (input.type !== "request" || input.request.type === "whisper") return { state, effects: [] };
    return { state: { ...state, volatile: { rings: state.volatile.rings + 1 } }, effects: [] };
  },
};
const [hall, door] = [nodeId("hall"), nodeId("door")];

const house = (requests: readonly Bell["request"]["type"][], ringsMax: number): Cluster =>
  cluster({
    nodes: { hall: { protocol, config: null }, door: { protocol, config: null } },
    clients: {
      guest: { to: [hall], requests: requests.map((type) => ({ type })) },
      host: { to: [door], requests: [{ type: "ring" }, { type: "ring" }] },
    },
    always: {
      quiet: ({ nodes }) => nodes.every(({ id, state }) => id !== hall || (state?.volatile.rings ?? 0) <= ringsMax),
    },
  });

test("a last request in vain leads nowhere", () => {
  const compared = compareReduced(house(["ring", "whisper"], 1), 100);
  expect(compared?.on).toEqual(["dead messages", "covered states"]);
  expect(compared?.verdict.violated).toBeNull();
  // Left out are the 3 states after both of the guest's requests.
  expect([compared?.full, compared?.reduced]).toEqual([9, 6]);
});

test("after another request in vain, the next one still matters", () => {
  const compared = compareReduced(house(["whisper", "ring"], 0), 100);
  expect(compared?.verdict).toEqual({ violated: "quiet", violatedAt: 3, reached: {} });
});

type Door = Signature & {
  readonly config: { readonly knocks: boolean };
  readonly durable: null;
  readonly volatile: { readonly mood: "asleep" | "busy" | "kind"; readonly isOpen: boolean };
  readonly message: { readonly type: "knock" | "later" };
  readonly request: { readonly type: "wake" | "rest" };
};

/** The door ignores a knock while it is asleep, answers that it is busy, and opens once it has time. */
const doors: Protocol<Door> = {
  name: "door",
  initial: () => null,
  start: ({ knocks }) => ({
    state: { durable: null, volatile: { mood: "asleep", isOpen: false } },
    effects: knocks ? [{ type: "send", to: door, message: { type: "knock" }, after: "now" }] : [],
  }),
  step: (_, state, input) => {
    const { mood } = state.volatile;
    if (input.type === "request") {
      const next = input.request.type === "wake" ? "busy" : "kind";
      return { state: { ...state, volatile: { mood: next, isOpen: false } }, effects: [] };
    }
    if (input.type !== "receive" || input.message.type === "later" || mood === "asleep") return { state, effects: [] };
    if (mood === "busy") {
      return { state, effects: [{ type: "send", to: input.from, message: { type: "later" }, after: "now" }] };
    }
    return { state: { ...state, volatile: { mood, isOpen: true } }, effects: [] };
  },
};

const visit = (staysClosed: boolean): Cluster =>
  cluster({
    nodes: {
      guest: { protocol: doors, config: { knocks: true } },
      door: { protocol: doors, config: { knocks: false } },
    },
    clients: { host: { to: [door], requests: [{ type: "wake" }, { type: "rest" }] } },
    always: { staysClosed: ({ nodes }) => nodes.every(({ state }) => !staysClosed || state?.volatile.isOpen !== true) },
  });

test("a message in flight need not arrive, so a state without it is covered", () => {
  // Left out are the state after the answer "later", and the one that follows from it.
  const compared = compareReduced(visit(false), 100);
  expect([compared?.full, compared?.reduced]).toEqual([6, 4]);
});

test("the state with the message stays, in which it matters later", () => {
  expect(compareReduced(visit(true), 100)?.verdict).toMatchObject({ violated: "staysClosed", violatedAt: 4 });
});

type Lamp = Signature & {
  readonly durable: null;
  readonly volatile: { readonly light: number };
  readonly timer: "fade";
  readonly request: { readonly type: "press" };
};

/** A lamp fades in two steps, and goes out at once when its switch is pressed. */
const lamp: Protocol<Lamp> = {
  name: "lamp",
  initial: () => null,
  start: () => ({
    state: { durable: null, volatile: { light: 2 } },
    effects: [{ type: "setTimer", timer: "fade" }],
  }),
  step: (_, state, input) => {
    const light = input.type === "request" ? 0 : state.volatile.light - 1;
    const effect = light > 0 ? "setTimer" : "clearTimer";
    return { state: { ...state, volatile: { light } }, effects: [{ type: effect, timer: "fade" }] };
  },
};

/** The state after the request is found first, and then the same one with the request left. */
const room = (): Cluster =>
  cluster({
    nodes: { desk: { protocol: lamp, config: null }, wall: { protocol: lamp, config: null } },
    clients: {
      guest: { to: [nodeId("desk")], requests: [{ type: "press" }] },
      host: { to: [nodeId("wall")], requests: [{ type: "press" }] },
    },
    always: { isLit: ({ nodes }) => nodes.some(({ state }) => state?.volatile.light !== 0) },
  });

test("the states that are covered don't depend on how often the search pauses", () => {
  const explored = (slice: number): readonly number[] => {
    const system = new ClusterSystem({ ...room(), options: { ...room().options, always: {} } }, new Hasher(0));
    const pruned = new PrunedSystem(system, new DeadMessages(system, true), [], () => [], new Shortcuts(system));
    const explorer = new Explorer(pruned);
    while (!explorer.done) explorer.advance(slice);
    return [explorer.distinct, explorer.generated];
  };
  expect(explored(1)).toEqual(explored(1_000));
});

test("a search of limited depth finds all violations that are as near", () => {
  const system = new ClusterSystem(room(), new Hasher(0));
  const reduction = new Reduction(system, { depthMax: 2 }, null, false, 1);
  let explorer = reduction.begin();
  while (!explorer.done) {
    explorer.advance(1);
    explorer = reduction.follow(explorer);
  }
  expect(reduction.findings(explorer).ending).toMatchObject({ type: "violated", name: "isLit" });
  expect(reduction.report.off).toEqual([
    "immediate restarts and covered states: with them, a violation may lie deeper",
    "unread histories and equivalent local states: with them, a violation may lie deeper",
  ]);
});

test("none of a reduction's searches has recent states, which could change its counts", () => {
  const reduction = new Reduction(new ClusterSystem(room(), new Hasher(0)), {}, null, false, 1);
  const searches = new Set<Explorer>();
  for (let explorer = reduction.begin(); !explorer.done; explorer = reduction.follow(explorer)) {
    searches.add(explorer);
    explorer.advance(1);
  }
  expect(searches.size).toBeGreaterThan(1);
  for (const { recent } of searches) expect(recent).toBeNull();
});
