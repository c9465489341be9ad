/** Quiescent states of a synchronous cluster in which timers go on firing. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { run } from "../run.ts";
import { assertAgreement } from "../testing/agreement.ts";
import { cluster } from "./cluster.ts";
import type { ClusterOptions } from "./cluster.ts";
import { Clocks } from "./synchrony.ts";

const TIMERS = ["tick", "alarm"] as const;
type Timer = (typeof TIMERS)[number];

interface Waiting extends Signature {
  /** The timers that each timeout sets. */
  readonly config: Readonly<Record<Timer, readonly Timer[]>>;
  /** Whether the alarm has fired. */
  readonly durable: boolean;
  readonly timer: Timer;
}
type Options = Partial<ClusterOptions<Waiting, Record<never, never>>>;

const set = (timer: Timer) => ({ type: "setTimer", timer }) as const;

const waiting: Protocol<Waiting> = {
  name: "waiting",
  initial: () => false,
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: TIMERS.map(set) }),
  step(config, state, input) {
    if (input.type !== "timeout") return { state, effects: [] };
    return {
      state: { ...state, durable: state.durable || input.timer === "alarm" },
      effects: config[input.timer].map(set),
    };
  },
};

const twoNodes = (ann: Waiting["config"], ben: Waiting["config"], options: Options) =>
  cluster<Waiting, Record<never, never>>({
    nodes: { ann: { protocol: waiting, config: ann }, ben: { protocol: waiting, config: ben } },
    network: { order: "fifo" },
    quiescent: { alarmed: (s) => s.nodes.every(({ disk }) => disk) },
    ...options,
  });

describe.for(["any", "equal"] as const)("with %s phases", (phases) => {
  async function verdictsOf(tick: readonly Timer[], alarm: number) {
    const config = { tick, alarm: ["alarm"] } as const;
    const synchrony = { timers: { tick: 2, alarm }, since: "start", phases } as const;
    const subject = twoNodes(config, config, { synchrony, symmetry: { interchangeable: [["ann", "ben"]] } });
    const results = [await run(subject), await run(subject, { reduce: "all" })];
    return results.map(({ properties }) => properties[0]?.verdict);
  }

  test("a state is quiescent if ticks keep the alarms from firing", async () => {
    expect(await verdictsOf(["tick", "alarm"], 5)).toEqual(["violated", "violated"]);
  });

  test("it is not while an alarm will fire after some ticks", async () => {
    expect(await verdictsOf(["tick"], 5)).toEqual(["holds", "holds"]);
  });

  test("nor while an alarm may fire together with the tick", async () => {
    expect(await verdictsOf(["tick", "alarm"], 2)).toEqual(["holds", "holds"]);
  });

  test("the naive explorer counts as many quiescent states", async () => {
    const config = fc.record({ tick: fc.subarray([...TIMERS]), alarm: fc.subarray([...TIMERS]) });
    const lengths = fc.record({ tick: fc.integer({ min: 1, max: 2 }), alarm: fc.integer({ min: 1, max: 3 }) });
    await fc.assert(
      fc.property(config, config, lengths, (ann, ben, timers) => {
        const options = { synchrony: { timers, since: "start", phases }, quiescent: { counted: () => true } } as const;
        expect(assertAgreement(twoNodes(ann, ben, options), {}).violated).toBeNull();
      }),
      { numRuns: 15 },
    );
  });
});

/** Its alarm fires after so many ticks. */
function lone(ticks: number, protocol: Protocol<Waiting>, options: Options = {}) {
  const config = { tick: ["tick"], alarm: [] } as const;
  const synchrony = { timers: { tick: 2, alarm: 2 * ticks + 1 }, since: "start", phases: "equal" } as const;
  return twoNodes(config, config, { nodes: { ann: { protocol, config } }, synchrony, ...options });
}

test("the ticks before a long timer are followed once, and not again from each of them", async () => {
  const followed = vi.spyOn(Clocks.prototype, "afterEvent");
  onTestFinished(() => followed.mockRestore());
  expect((await run(lone(100, waiting))).verdict).toBe("holds");
  expect(followed.mock.calls.length / 100).toBeCloseTo(1, 0);
});

test("a later timeout that throws is reported with the ticks before it", async () => {
  const step: Protocol<Waiting>["step"] = (config, state, input) => {
    if (input.type === "timeout" && input.timer === "alarm") throw new Error("too late");
    return waiting.step(config, state, input);
  };
  const { failure } = await run(lone(3, { ...waiting, step }));
  expect(failure?.trace.slice(1).map(({ action }) => action?.name)).toEqual(Array(3).fill("timeout tick"));
});

test("a timer is not idle while it changes a history", async () => {
  const observers = { events: { initial: 0, observe: (count: number) => Math.min(10, count + 1) } };
  expect(await run(lone(1, waiting, { observers }))).toMatchObject({ verdict: "holds", quiescent: 1 });
});

test("nor is one that sends a message", async () => {
  const beat = { type: "send", to: nodeId("ann"), message: { type: "beat" }, after: "now" } as const;
  const step: Protocol<Waiting>["step"] = (_, state, { type }) => ({
    state,
    effects: type === "timeout" ? [set("tick"), beat] : [],
  });
  expect((await run(lone(1, { ...waiting, step }))).properties).toMatchObject([{ verdict: "unreached" }]);
});

test("a message that sets a timer again is a change, so only the state after it is quiescent", () => {
  const beat = { type: "send", to: nodeId("ann"), message: { type: "beat" }, after: "now" } as const;
  const effects = [set("tick"), beat];
  const echoing: Protocol<Waiting> = {
    ...waiting,
    start: (_, durable) => ({ state: { durable, volatile: null }, effects }),
    step: (_, state) => ({ state, effects }),
  };
  const synchrony = { timers: { tick: 2 }, since: "start", phases: "any" } as const;
  const found = assertAgreement(lone(1, echoing, { synchrony, quiescent: { counted: () => true } }), {});
  expect(found).toMatchObject({ distinct: 2, quiescent: 1 });
});
