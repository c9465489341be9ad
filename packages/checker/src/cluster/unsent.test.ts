/** Crashes before messages have left. The verdicts are those of textbooks. */

import { nodeId } from "@quorate/core";
import type { NodeId, Protocol, Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { arrowsOf } from "../diagram/messages.ts";
import { clusterEvents } from "../diagram/nodes.ts";
import { oddOptionsOf } from "../odd-options.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { replay } from "../trace/replay.ts";
import { actionText } from "../trace/text.ts";
import type { Trace } from "../trace/trace.ts";
import { cluster } from "./cluster.ts";
import type { ClusterOptions, ClusterState } from "./cluster.ts";

interface Telling extends Signature {
  readonly config: NodeId;
  readonly durable: null;
  /** The numbers that have arrived. */
  readonly volatile: readonly number[];
  readonly message: { readonly type: "tell"; readonly n: number };
}
type Options = Partial<ClusterOptions<Telling, Record<string, never>>>;
type View = ClusterState<Telling, Record<string, never>>;

const [ada, bob, cyn] = [nodeId("ada"), nodeId("bob"), nodeId("cyn")];
const tell = (to: NodeId, n: number) => ({ type: "send", to, message: { type: "tell", n }, after: "now" }) as const;

/** At her start, ada tells `numbers` to the `others`. If `isEager`, these pass on the first one. */
function telling(others: readonly NodeId[], numbers: readonly number[], options: Options, isEager = false) {
  const protocol: Protocol<Telling> = {
    name: "telling",
    initial: () => null,
    start: (self) => ({
      state: { durable: null, volatile: [] },
      effects: self === ada ? others.flatMap((to) => numbers.map((n) => tell(to, n))) : [],
    }),
    step(self, state, input) {
      if (input.type !== "receive") return { state, effects: [] };
      const next = isEager && state.volatile.length === 0 ? others.filter((to) => to !== self) : [];
      const volatile = [...state.volatile, input.message.n];
      return { state: { durable: null, volatile }, effects: next.map((to) => tell(to, input.message.n)) };
    },
  };
  const nodes = Object.fromEntries([ada, ...others].map((id) => [id, { protocol, config: id }]));
  return cluster<Telling, Record<string, never>>({ nodes, ...options });
}

const stops = { crashStop: 1, mayCrash: ["ada"], duringSend: true };
const heardBy = (s: View, id: string): string => s.node(id).state?.volatile.join("") ?? "";
const agreement = (s: View) => (heardBy(s, "bob") === "") === (heardBy(s, "cyn") === "");
const stepsOf = (trace: Trace) => trace.flatMap(({ action }) => (action === null ? [] : [actionText(action)]));

describe.each<[string, Options]>([
  ["without order", {}],
  ["with fifo order", { network: { order: "fifo" } }],
  ["in a synchronous cluster", { network: { order: "fifo" }, synchrony: { timers: {}, since: "start" } }],
])("%s", (_, options) => {
  const verdictOf = async (duringSend: boolean, isEager: boolean) => {
    const claimed = { ...options, faults: { ...stops, duringSend }, quiescent: { agreement } };
    return (await run(telling([bob, cyn], [1], claimed, isEager), { reduce: true })).verdict;
  };

  // Cachin, Guerraoui and Rodrigues, "Introduction to Reliable and Secure Distributed Programming" (2011), sections 3.2 and 3.3.
  test("best-effort broadcast lacks agreement, and eager broadcast has it", async () => {
    expect([await verdictOf(true, false), await verdictOf(true, true)]).toEqual(["violated", "holds"]);
  });

  test("without the option, both seem to have it", async () => {
    expect([await verdictOf(false, false), await verdictOf(false, true)]).toEqual(["holds", "holds"]);
  });
});

test("a node can be dead from the start", async () => {
  const subject = telling([bob], [1], { faults: stops, eventually: { told: (s) => heardBy(s, "bob") !== "" } });
  const trace = (await run(subject)).properties[0]?.trace ?? [];
  expect(stepsOf(trace)).toEqual(["stop at ada", "unsend tell ada -> bob {n: 1}"]);
  expect(replay(systemOf(subject), trace, { property: "told", kind: "eventually" }).verdict).toBe("violated");
  expect(clusterEvents(trace).cardsOf(2)).toMatchObject([{ kind: "lost", content: [["", "lost in a crash"]] }]);
});

test.each([
  ["none", ["", "1", "12", "2", "21"]],
  ["fifo", ["", "1", "12"]],
] as const)("with order %s, these are all that can have arrived", async (order, expected) => {
  const all = ["", "1", "12", "2", "21"];
  const sometimes = Object.fromEntries(
    all.map((heard) => [`heard${heard}`, (s: View) => s.messages.length === 0 && heardBy(s, "bob") === heard]),
  );
  const { properties } = await run(telling([bob], [1, 2], { network: { order }, faults: stops, sometimes }));
  expect(all.filter((_, at) => properties[at]?.verdict === "reached")).toEqual(expected);
});

test.each([
  // With the message in flight, delivered or taken back: two states while ada is up, and three after her stop.
  [{}, 5],
  // Each of these is synchronous or not, and only those that are not can have a fault.
  [{ network: { order: "fifo" }, synchrony: { timers: {} } }, 10],
] as const)("only a node that is down loses messages: %j", async (options, distinct) => {
  expect((await run(telling([bob], [1], { ...options, faults: stops }))).distinct).toBe(distinct);
});

test("a message need not be taken back, so a run may end before that", async () => {
  const quiescent = { isGone: (s: View) => s.node("ada").up || s.messages.length === 0 };
  const subject = telling([bob], [1], { faults: { crashStop: 2, duringSend: true }, quiescent });
  expect((await run(subject)).verdict).toBe("violated");
});

test("the flat loop, which knows only deliveries, is not used", () => {
  const loopWith = (duringSend: boolean) =>
    systemOf(telling([bob], [1], { faults: { ...stops, duringSend } })).flatLoop?.();
  expect([loopWith(false) === null, loopWith(true) === null]).toEqual([false, true]);
});

test("once a cluster has become synchronous, no message is taken back", async () => {
  const subject = telling([bob], [1], { network: { order: "fifo" }, synchrony: { timers: {} }, faults: stops });
  expect((await run(subject)).actions).toContainEqual(expect.objectContaining({ name: "unsend tell", taken: 1 }));
});

test("to take back either of two equal messages is one transition", async () => {
  const { actions } = await run(telling([bob], [1, 1], { faults: stops }), { depthMax: 2 });
  expect(actions).toContainEqual(expect.objectContaining({ name: "unsend tell", taken: 1 }));
});

test("a picture loses the last one of equal messages", () => {
  const told = { from: "ada", to: "bob", message: { type: "tell" } };
  const trace: Trace = [
    { action: null, state: { network: [told] } },
    { action: { name: "restart", details: { node: "ada" } }, state: { network: [told, told] } },
    { action: { name: "unsend tell", details: told }, state: { network: [told] } },
  ];
  expect(arrowsOf(trace, () => 0).filter(({ isLost }) => isLost)).toMatchObject([{ sent: 1, arrived: 2 }]);
});

test("the option is refused without a budget for crashes, and is odd if no node is ever down", () => {
  expect(() => telling([bob], [1], { faults: { duringSend: true } })).toThrow(
    "faults.duringSend only says when nodes crash",
  );
  const faults = { crashStop: 0, duringSend: true };
  expect(oddOptionsOf(telling([bob], [1], { faults }))).toEqual([expect.stringContaining("duringSend has no effect")]);
  expect(oddOptionsOf(telling([bob], [1], { faults: { duringSend: true }, prefix: [{ stop: "ada" }] }))).toEqual([]);
});

describe("a sender that crashes each time", () => {
  const faults = { crashRecovery: "unlimited", mayCrash: ["ada"], duringSend: true } as const;
  const claimed: Options = { faults, fairness: { restart: "weak" }, eventually: { told: () => false } };
  const network = { links: "fair-loss", order: "fifo" } as const;

  test("may never get a message out", async () => {
    const subject = telling([bob], [1], {
      ...claimed,
      constraint: (s) => s.messages.length < 2 && heardBy(s, "bob") === "",
    });
    const trace = (await run(subject)).properties[0]?.trace ?? [];
    expect(stepsOf(trace)).toEqual(["crash at ada", "unsend tell ada -> bob {n: 1}", "restart at ada"]);
  });

  test.each<Options>([
    { network },
    { fairness: { deliver: "strong" } },
    { network, synchrony: { timers: {}, since: "recovery" } },
    { network, eventually: {}, leadsTo: { told: [() => true, () => false] } },
  ])("is refused with %j, which hides that", (more) => {
    expect(() => telling([bob], [1], { ...claimed, ...more })).toThrow("needs a number as faults.crashRecovery");
  });

  test.each<Options>([{ faults: { ...faults, crashRecovery: 2 } }, { synchrony: { timers: {} } }, { eventually: {} }])(
    "does not matter with %j",
    (more) => {
      expect(() => telling([bob], [1], { ...claimed, network, ...more })).not.toThrow();
    },
  );
});
