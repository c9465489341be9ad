/** A protocol need not return for an input that no run has, though reductions try such inputs. */

import { nodeId } from "@quorate/core";
import type { NodeId, Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import { run } from "../run.ts";

interface Relay extends Signature {
  readonly config: { readonly peer: NodeId; readonly begins: boolean };
  readonly durable: null;
  readonly volatile: number;
  readonly message: { readonly type: "count"; readonly n: number };
}

const LAST = 22;
const NEVER_SET = new Int32Array(new SharedArrayBuffer(4));

/** Two nodes count in turns. Each gets only numbers above its own, and would wait for ever after another one. */
const relay: Protocol<Relay> = {
  name: "relay",
  initial: () => null,
  start: ({ peer, begins }) => ({
    state: { durable: null, volatile: 0 },
    effects: begins ? [{ type: "send", to: peer, message: { type: "count", n: 1 }, after: "now" }] : [],
  }),
  step({ peer }, state, input) {
    if (input.type !== "receive") return { state, effects: [] };
    const { n } = input.message;
    if (n <= state.volatile) Atomics.wait(NEVER_SET, 0, 0);
    const next = { type: "send", to: peer, message: { type: "count", n: n + 1 }, after: "now" } as const;
    return { state: { durable: null, volatile: n }, effects: n < LAST ? [next] : [] };
  },
};

/** Three pairs have more states than a search explores in full. */
const pairs = cluster<Relay>({
  nodes: Object.fromEntries(
    [1, 2, 3].flatMap((pair) => [
      [`a${pair}`, { protocol: relay, config: { peer: nodeId(`b${pair}`), begins: true } }],
      [`b${pair}`, { protocol: relay, config: { peer: nodeId(`a${pair}`), begins: false } }],
    ]),
  ),
});

test("the search begins again without the reduction, and says why", async () => {
  const { verdict, distinct, reduction } = await run(pairs, { reduce: true });
  expect({ verdict, distinct }).toEqual({ verdict: "holds", distinct: (LAST + 1) ** 3 });
  expect(reduction?.on).toEqual([]);
  expect(reduction?.off[0]).toMatch(/^dead messages: .* has not returned for 30 s.* tries inputs that no run has$/);
});

test("a time limit ends such a call", async () => {
  const { verdict, limit } = await run(pairs, { reduce: true, millisecondsMax: 3_000 });
  expect({ verdict, limit }).toEqual({ verdict: "incomplete", limit: "time-limit" });
});
