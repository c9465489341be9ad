import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterOptions } from "../cluster/cluster.ts";
import { ClusterSystem } from "../cluster/system.ts";
import { Explorer } from "../engine/explorer.ts";
import { compareReduced } from "../testing/reduced.ts";
import { Hasher } from "../values/hash.ts";
import { EquivalentLocals } from "./equivalent-locals.ts";
import { Reduction } from "./reduction.ts";

type Door = Signature & {
  readonly durable: null;
  readonly volatile: { readonly turned: "not" | "left" | "right"; readonly isOpen: boolean };
  readonly request: { readonly type: "left" | "right" | "knock" | "pull" | "push" };
  readonly output: { readonly type: "creak" };
};
type Histories = { readonly creaks: number };

/** Its knob can be turned once, to either side. Pulled after a turn to the right, it opens with a creak. A push turns the knob back. */
const protocol: Protocol<Door> = {
  name: "door",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: { turned: "not", isOpen: false } }, effects: [] }),
  step: (_, state, input) => {
    if (input.type !== "request" || input.request.type === "knock") return { state, effects: [] };
    const { turned } = state.volatile;
    const { type } = input.request;
    if (type === "push") return { state: { ...state, volatile: { turned: "not", isOpen: true } }, effects: [] };
    if (type !== "pull") {
      return turned === "not"
        ? { state: { ...state, volatile: { turned: type, isOpen: false } }, effects: [] }
        : { state, effects: [] };
    }
    const creak = { type: "output", output: { type: "creak" } } as const;
    return { state: { ...state, volatile: { turned, isOpen: true } }, effects: turned === "right" ? [creak] : [] };
  },
};

const door = nodeId("door");
const knock = { type: "knock" } as const;

/** The guest knocks so often that the door is only pulled after local states have been taken for equivalent. */
const house = (pulls: boolean, options: Pick<ClusterOptions<Door, Histories>, "always" | "nodeSteps">): Cluster =>
  cluster<Door, Histories>({
    nodes: { door: { protocol, config: null } },
    clients: {
      ada: { to: [door], requests: [{ type: "left" }] },
      bob: { to: [door], requests: [{ type: "right" }] },
      guest: { to: [door], requests: [knock, knock, knock, knock, pulls ? { type: "pull" } : knock] },
    },
    observers: {
      creaks: {
        initial: 0,
        observe: (creaks, event) => (event.type === "input" && event.effects.length > 0 ? creaks + 1 : creaks),
      },
    },
    ...options,
  });

const quiet = { quiet: ({ history }: { readonly history: Histories }): boolean => history.creaks === 0 };

test("local states that nothing can tell apart count as one", () => {
  const compared = compareReduced(house(false, { always: quiet }), 1_000);
  expect(compared?.on).toContain("equivalent local states");
  // The knob does not matter any more, and neither does the last knock.
  expect([compared?.full, compared?.reduced]).toEqual([30, 5]);
});

test("local states that differ in what follows later are told apart in time", () => {
  expect(compareReduced(house(true, { always: quiet }), 1_000)?.verdict).toMatchObject({
    violated: "quiet",
    violatedAt: 7,
  });
});

test("local states are told apart if a step from one of them breaks a property", () => {
  const nodeSteps: ClusterOptions<Door, Histories>["nodeSteps"] = {
    opensLeft: (_, { state }) => state?.volatile.isOpen !== true || state.volatile.turned !== "left",
  };
  const compared = compareReduced(house(true, { nodeSteps: nodeSteps ?? {} }), 1_000);
  expect(compared?.verdict).toMatchObject({ violated: "opensLeft", violatedAt: 7 });
});

test("a step that is only possible in the local state that stands for others breaks no property", () => {
  const knocks = [knock, knock, knock, knock];
  const { kind, options } = house(false, {
    nodeSteps: {
      opensRight: ({ state }, after) => after.state?.volatile.isOpen !== true || state?.volatile.turned === "right",
    },
  });
  const bob = { to: [door], requests: [{ type: "right" }, ...knocks, { type: "push" }] };
  const system = new ClusterSystem({ kind, options: { ...options, clients: { bob } } }, new Hasher(0));
  const reduction = new Reduction(system, {}, null, false, 1);
  let explorer = reduction.begin();
  while (!explorer.done) {
    explorer.advance(100);
    const isViolated = explorer.ending?.type === "violated";
    explorer = reduction.follow(explorer);
    // Without more time, the first trace would be reported.
    if (isViolated) explorer.stop("time-limit");
  }
  expect(reduction.findings(explorer).ending?.type).not.toBe("violated");
});

type Desk = Signature & {
  readonly durable: null;
  readonly volatile: { readonly is: "free" | "busy" | "closed" };
  readonly timer: "a light" | "bell";
  readonly request: { readonly type: "work" | "rest" };
  readonly output: { readonly type: "ring" };
};

/** Work turns on a light, which goes out some time. Nothing depends on it. */
const desk: Protocol<Desk> = {
  name: "desk",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: { is: "free" } }, effects: [{ type: "setTimer", timer: "bell" }] }),
  step: (_, state, input) => {
    const becomes = (is: Desk["volatile"]["is"]): typeof state => ({ ...state, volatile: { is } });
    const isFree = state.volatile.is === "free";
    if (input.type === "timeout" && input.timer === "bell")
      return { state: becomes("closed"), effects: isFree ? [{ type: "output", output: { type: "ring" } }] : [] };
    if (input.type !== "request" || state.volatile.is === "closed") return { state, effects: [] };
    if (input.request.type === "rest") return { state: becomes("free"), effects: [] };
    return { state: becomes("busy"), effects: [{ type: "setTimer", timer: "a light" }] };
  },
};

test("a timeout does not sleep because another one does in an equivalent local state", () => {
  const room = cluster<Desk, { readonly day: string }>({
    nodes: { desk: { protocol: desk, config: null } },
    clients: { ada: { to: [nodeId("desk")], requests: [{ type: "work" }, { type: "rest" }, { type: "work" }] } },
    timeouts: 2,
    observers: {
      day: {
        initial: "begins",
        observe: (day, event) => {
          if (event.type !== "input") return day;
          if (event.input.type === "request" && event.input.request.type === "rest") return "rested";
          return day === "rested" && event.effects.some(({ type }) => type === "output") ? "ends late" : day;
        },
      },
    },
    always: { endsEarly: ({ history }) => history.day !== "ends late" },
  });
  expect(compareReduced(room, 1_000)?.verdict).toMatchObject({ violated: "endsEarly", violatedAt: 4 });
});

type Post = Signature & {
  readonly durable: null;
  readonly volatile: { readonly sent: number };
  readonly message: { readonly type: "letter" };
  readonly request: { readonly type: "write" | "wait" };
};

test("a message may lead to a state that is not plain data where it never arrives", () => {
  const office = nodeId("office");
  const post: Protocol<Post> = {
    name: "post",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: { sent: 0 } }, effects: [] }),
    step: (_, state, input) => {
      const { sent } = state.volatile;
      // No letter arrives before one is sent, and there would be half a letter.
      if (input.type === "receive") return { state: { ...state, volatile: { sent: (sent + 1) / 2 } }, effects: [] };
      if (input.type !== "request" || input.request.type === "wait") return { state, effects: [] };
      const letter = { type: "send", to: office, message: { type: "letter" }, after: "now" } as const;
      return { state: { ...state, volatile: { sent: 1 } }, effects: [letter] };
    },
  };
  const requests = Array.from({ length: 4 }, () => ({ type: "wait" }) as const);
  const town = cluster<Post>({
    nodes: { office: { protocol: post, config: null } },
    clients: { ada: { to: [office], requests }, bob: { to: [office], requests: [{ type: "write" }] } },
    always: { open: () => true },
  });
  expect(compareReduced(town, 1_000)).toMatchObject({ full: 10, isReduced: true });
});

test.each([
  [50, true],
  [1_000, false],
])("a counter up to %i needs a round for each value, and its classes are found: %s", (most, areFound) => {
  type Counter = Signature & { readonly durable: null; readonly volatile: number };
  const again = { type: "setTimer", timer: "tick" } as const;
  // Only the last value but two has an output, so the two after it are equivalent.
  const counter: Protocol<Counter> = {
    name: "counter",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: 0 }, effects: [again] }),
    step: (_, { durable, volatile }) => ({
      state: { durable, volatile: Math.min(most, volatile + 1) },
      effects:
        volatile === most - 2 ? [again, { type: "send", to: door, message: { type: "done" }, after: "now" }] : [again],
    }),
  };
  const deaf: Protocol<Counter> = { ...counter, step: (_, state) => ({ state, effects: [] }) };
  const nodes = { clock: { protocol: counter, config: null }, door: { protocol: deaf, config: null } };
  const system = new ClusterSystem(cluster<Counter>({ nodes, timeouts: "unlimited" }), new Hasher(0));
  for (const explorer = new Explorer(system); !explorer.done;) explorer.advance(1_000);
  const locals = new EquivalentLocals(system, () => false);
  locals.begin();
  expect(system.tableOf(0).values.some((_, local) => locals.of(0, local) !== local)).toBe(areFound);
});
