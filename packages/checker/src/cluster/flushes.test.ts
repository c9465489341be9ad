/** Crashes during a flush, and writes that change nothing; worked out by hand. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { clusterEvents } from "../diagram/nodes.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { replay } from "../trace/replay.ts";
import { actionText } from "../trace/text.ts";
import { Hasher } from "../values/hash.ts";
import { cluster } from "./cluster.ts";
import type { Cluster, ClusterOptions } from "./cluster.ts";
import { ClusterSystem } from "./system.ts";

interface Counting extends Signature {
  readonly config: null;
  readonly durable: { readonly n: number };
  readonly volatile: null;
  readonly output: { readonly type: "number"; readonly n: number };
}
type Histories = { readonly given: number };
type Options = Partial<ClusterOptions<Counting, Histories>>;

/** Gives out the next number for each request, once it is on disk. */
const counting: Protocol<Counting> = {
  name: "counting",
  initial: () => ({ n: 0 }),
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [] }),
  step(_, state, input) {
    if (input.type !== "request") return { state, effects: [] };
    const n = state.durable.n + 1;
    return { state: { ...state, durable: { n } }, effects: [{ type: "output", output: { type: "number", n } }] };
  },
};

function counter(options: Options, protocol: Protocol<Counting> = counting): Cluster {
  return cluster<Counting, Histories>({
    nodes: { ada: { protocol, config: null } },
    clients: { client: { to: [nodeId("ada")], requests: [{ type: "next" }, { type: "next" }] } },
    observers: {
      given: { initial: 0, observe: (given, event) => given + (event.type === "crash" ? 0 : event.effects.length) },
    },
    ...options,
  });
}

const losesAtMost = (most: number): NonNullable<Options["always"]> => ({
  gaps: (s) => s.node("ada").disk.n - s.history.given <= most,
});

test.each([
  ["crashRecovery", "crash"],
  ["crashStop", "stop"],
])(
  "with %s, a number is on disk and never given out only if the node may fail during a flush",
  async (budget, action) => {
    const subjectWith = (duringFlush: boolean) =>
      counter({ persistence: "asynchronous", faults: { [budget]: 1, duringFlush }, always: losesAtMost(0) });
    expect((await run(subjectWith(false))).verdict).toBe("holds");
    const trace = (await run(subjectWith(true))).properties[0]?.trace ?? [];
    expect(trace.flatMap((step) => (step.action === null ? [] : [actionText(step.action)]))).toEqual([
      "request next client -> ada",
      `${action} at ada {written: 1}`,
    ]);
    expect(replay(systemOf(subjectWith(true)), trace, { property: "gaps", kind: "always" }).verdict).toBe("violated");
  },
);

test.each([
  ["asynchronous", "holds"],
  ["group-commit", "violated"],
] as const)("such a crash loses the effects of as many steps as one flush writes: %s", async (persistence, verdict) => {
  const faults = { crashRecovery: 1, duringFlush: true };
  expect((await run(counter({ persistence, faults, always: losesAtMost(1) }))).verdict).toBe(verdict);
});

test("a disk that takes no time has no such moment, so the option is refused", () => {
  expect(() => counter({ faults: { crashRecovery: 1, duringFlush: true } })).toThrow(
    'faults.duringFlush needs a disk that takes time: persistence: "asynchronous" or "group-commit"',
  );
});

test("it is refused without a budget for crashes too", () => {
  expect(() => counter({ persistence: "asynchronous", faults: { duringFlush: true } })).toThrow(
    "faults.duringFlush only says when nodes crash: crashStop or crashRecovery says how often",
  );
});

test("an equal write gives no warning if a reduction only tries the input", () => {
  const copying: Protocol<Counting> = {
    ...counting,
    step: (_, state, { type }) => ({
      state: type === "request" ? { ...state, durable: { n: 0 } } : state,
      effects: [],
    }),
  };
  const { outcomes, missingFields } = new ClusterSystem(
    counter({ persistence: "asynchronous" }, copying),
    new Hasher(0, true),
  );
  const up = { status: "up", memory: { durable: { n: 0 }, volatile: null }, timers: [], behind: null } as const;
  const local = outcomes.locals[0]?.intern(up) ?? 0;
  const request = { type: "request", request: { type: "next" } } as const;
  outcomes.preview(0, local, request);
  expect(missingFields?.sentences()).toEqual([]);
  outcomes.happen(0, local, outcomes.happenings.intern(request));
  expect(missingFields?.sentences()).toHaveLength(1);
});

test.each([
  { copies: true, persistence: "asynchronous", warnings: 1 },
  { copies: true, persistence: "group-commit", warnings: 1 },
  { copies: true, persistence: "synchronous", warnings: 0 },
  { copies: false, persistence: "asynchronous", warnings: 0 },
] as const)("the report warns of an equal write to a slow disk: %j", async ({ copies, persistence, warnings }) => {
  const writing: Protocol<Counting> = {
    ...counting,
    step(_, state, input) {
      const writes = input.type === "request" && (copies || state.durable.n === 0);
      return { state: writes ? { ...state, durable: { n: 1 } } : state, effects: [] };
    },
  };
  const { missingFields = [] } = await run(counter({ persistence }, writing));
  expect(missingFields).toEqual(
    Array(warnings).fill(expect.stringMatching(/^counting returns a new durable that equals the old one/)),
  );
});

test("the picture shows what such a crash has written, and that effects are lost", async () => {
  const faults = { crashRecovery: 1, duringFlush: true };
  const { properties } = await run(counter({ persistence: "asynchronous", faults, always: losesAtMost(0) }));
  expect(clusterEvents(properties[0]?.trace ?? []).cardsOf(2)).toMatchObject([
    {
      kind: "crash",
      title: "crash after a write",
      lines: [
        ["effects", "lost"],
        ["n", "0 → 1"],
      ],
    },
  ]);
});
