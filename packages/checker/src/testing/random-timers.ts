/** Random clusters of two nodes whose timers are often due together, and run for ever. */

import { nodeId } from "@quorate/core";
import type { Effect, Protocol, Signature } from "@quorate/core";
import * as fc from "fast-check";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, Faults } from "../cluster/cluster.ts";

interface Reaction {
  readonly to: number;
  readonly effects: readonly Effect<Timed>[];
}

interface Timed extends Signature {
  /** By state, and by timer or message. In other states the node does nothing. */
  readonly config: readonly { readonly [event: string]: Reaction }[];
  readonly durable: number;
  readonly volatile: null;
}

const GOAL = 2;
const set = (timer: string): Effect<Timed> => ({ type: "setTimer", timer });

const timed: Protocol<Timed> = {
  name: "timed",
  initial: () => 0,
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [set("a")] }),
  step(table, state, input) {
    const event = input.type === "timeout" ? input.timer : input.type;
    const { to = state.durable, effects = [] } = table[state.durable]?.[event] ?? {};
    return { state: { durable: to, volatile: null }, effects };
  },
};

function tableFor(other: string): fc.Arbitrary<Timed["config"]> {
  const send: Effect<Timed> = { type: "send", to: nodeId(other), message: { type: "m" }, after: "now" };
  const more = fc.constantFrom<readonly Effect<Timed>[]>(
    [],
    [],
    [],
    [set("a")],
    [set("b")],
    [{ type: "clearTimer", timer: "b" }],
  );
  const reaction = (own: readonly (readonly Effect<Timed>[])[]): fc.Arbitrary<Reaction> =>
    fc
      .tuple(fc.constantFrom(0, 0, 0, 1, 1, 1, GOAL), fc.constantFrom(...own), more)
      .map(([to, first, rest]) => ({ to, effects: [...first, ...rest] }));
  const ofTimer = (timer: string): fc.Arbitrary<Reaction> => reaction([[set(timer)], [set(timer), send]]);
  const row = fc.record({ a: ofTimer("a"), b: ofTimer("b"), receive: reaction([[]]) }, { noNullPrototype: true });
  return fc.tuple(row, row);
}

/** With the property `arrives`: bob reaches the state in which he does nothing. */
export const randomTimers: fc.Arbitrary<Cluster> = fc
  .record({
    ada: tableFor("bob"),
    bob: tableFor("ada"),
    b: fc.constantFrom(1, 2),
    phases: fc.constantFrom("equal", "equal", "any"),
    timeout: fc.constantFrom("strong", "strong", "weak"),
    faults: fc.constantFrom<Faults>({}, {}, { crashRecovery: "unlimited", mayCrash: ["ada"] }),
  })
  .map(({ ada, bob, b, phases, timeout, faults }) =>
    cluster<Timed>({
      nodes: { ada: { protocol: timed, config: ada }, bob: { protocol: timed, config: bob } },
      network: { order: "fifo" },
      faults,
      synchrony: { timers: { a: 1, b }, simultaneous: true, since: "start", phases },
      fairness: { timeout },
      eventually: { arrives: (s) => s.node("bob").disk === GOAL },
    }),
  );
