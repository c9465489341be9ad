/** A protocol need not return for an input that no run has, though reductions try such inputs. */

import { Script } from "node:vm";
import { nodeId } from "@quorate/core";
import type { Effect, Input, NodeId, Protocol, Signature } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { ClusterState, NodeView } from "../cluster/cluster.ts";
import { projection } from "../projection.ts";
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
function pairsOf(protocol: Protocol<Relay>) {
  return Object.fromEntries(
    [1, 2, 3].flatMap((pair) => [
      [`a${pair}`, { protocol, config: { peer: nodeId(`b${pair}`), begins: true } }],
      [`b${pair}`, { protocol, config: { peer: nodeId(`a${pair}`), begins: false } }],
    ]),
  );
}

const pairs = cluster<Relay>({ nodes: pairsOf(relay) });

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

interface Numbered extends Signature {
  readonly config: null;
  readonly durable: null;
  readonly volatile: number;
}
type Reaction = readonly [next: number, ...effects: Effect<Numbered>[]];

const SET = { type: "setTimer", timer: "tick" } as const;
const send = (to: string, type: string) => ({ type: "send", to: nodeId(to), message: { type }, after: "now" }) as const;

/** A node whose state is a number. It reacts to the type of a message, or to "timeout". */
function node(first: readonly Effect<Numbered>[], react: (n: number, event: string) => Reaction) {
  const protocol: Protocol<Numbered> = {
    name: "numbered",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: 0 }, effects: first }),
    step(_, { volatile }, input: Input<Numbered>) {
      const [next, ...effects] = react(volatile, input.type === "receive" ? input.message.type : input.type);
      return { state: { durable: null, volatile: next }, effects };
    },
  };
  return { protocol, config: null };
}

test("so does Ctrl-C, if it comes just before the first such call", async () => {
  const interruption = new AbortController();
  const counter = (end: number, ...last: readonly Effect<Numbered>[]) =>
    node([SET], (n) => (n < end ? [n + 1, SET] : [n + 1, ...last]));
  let guesses = 0;
  // Its timer is set only when both counters are done, which the search does not learn beforehand. No run has a ping after that.
  const late = node([], (n, event) => {
    if (event === "timeout") {
      // Longer than a turn, after which the search looks at its signal.
      if (!interruption.signal.aborted) Atomics.wait(NEVER_SET, 0, 0, 300);
      interruption.abort();
      return [4];
    }
    if (event === "go") return [n === 0 ? 1 : n];
    if (event === "done") return n === 1 ? [2] : n === 2 ? [3, SET] : [n];
    if (n === 4) {
      guesses++;
      Atomics.wait(NEVER_SET, 0, 0);
    }
    return n === 0 ? [0, send("pinging", "pong")] : [n];
  });
  const pinging = node([send("late", "ping")], (n) => (n === 0 ? [1, send("late", "go")] : [n]));
  const ending = counter(30, send("late", "done"));
  const nodes = { late, pinging, one: ending, other: ending, third: counter(10) };
  // With a property that reads nodes, only dead messages are guessed.
  const subject = cluster<Numbered>({
    nodes,
    timeouts: "unlimited",
    always: { isUp: (s) => s.nodes.every(({ up }) => up) },
  });
  const { limit, reduction } = await run(subject, { reduce: true }, () => {}, interruption.signal);
  expect({ limit, guesses }).toEqual({ limit: "interrupted", guesses: 1 });
  expect(reduction?.on).toContain("dead messages");
});

test("if it is the extra call with separate records that hangs, the reduction stays on", async () => {
  // A signal stands for the end of the 30 s.
  const real = Reflect.get(Script.prototype, "runInThisContext");
  const spy = vi.spyOn(Script.prototype, "runInThisContext").mockImplementation(function (this: Script, options) {
    return real.call(this, { ...options, breakOnSigint: true });
  });
  onTestFinished(() => spy.mockRestore());
  const step: typeof relay.step = (config, state, input) =>
    input.type === "receive" && input.message.n <= state.volatile
      ? { state, effects: [] }
      : relay.step(config, state, input);
  const endOf = projection(({ state }: NodeView<Relay>) => ({ isDone: state?.volatile === LAST }));
  let hangs = 0;
  const ends = ({ nodes }: ClusterState<Relay>) => {
    const last = nodes.map(endOf).filter(({ isDone }) => isDone);
    if (last.length < 3 || last[0] === last[1]) return true;
    hangs += 1;
    process.kill(process.pid, "SIGINT");
    for (;;);
  };
  const result = await run(cluster<Relay>({ nodes: pairsOf({ ...relay, step }), always: { ends } }), { reduce: true });
  expect([result.verdict, hangs]).toEqual(["holds", 1]);
  expect(result.reduction?.on).toContain("dead messages");
  expect(result.missingFields).toEqual([expect.stringMatching(/^always property ends gives another result/)]);
});
