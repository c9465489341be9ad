/** Quiescent states of a synchronous cluster in which timers go on firing. */

import type { Protocol, Signature } from "@quorate/core";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { run } from "../run.ts";
import { assertAgreement } from "../testing/agreement.ts";
import { cluster } from "./cluster.ts";
import type { ClusterOptions } from "./cluster.ts";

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

  test("the naive explorer counts as many quiescent states", () => {
    const config = fc.record({ tick: fc.subarray([...TIMERS]), alarm: fc.subarray([...TIMERS]) });
    const lengths = fc.record({ tick: fc.integer({ min: 1, max: 2 }), alarm: fc.integer({ min: 1, max: 3 }) });
    fc.assert(
      fc.property(config, config, lengths, (ann, ben, timers) => {
        const options = { synchrony: { timers, since: "start", phases }, quiescent: { counted: () => true } } as const;
        expect(assertAgreement(twoNodes(ann, ben, options), {}).violated).toBeNull();
      }),
      { numRuns: 15 },
    );
  });
});
