/** Messages can be forged that only the model's own options let a correct node send. */

import { nodeId } from "@quorate/core";
import type { Effect, Input, Protocol, Signature } from "@quorate/core";
import { beforeEach, describe, expect, test } from "vitest";
import { prepare } from "../before-search.ts";
import { run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { runInParts } from "../testing/in-parts.ts";
import { watchdogFor } from "../watchdog.ts";
import { cluster } from "./cluster.ts";
import type { Cluster, ClusterOptions, NodeEvent } from "./cluster.ts";
import { forgedMessages } from "./forged-messages.ts";

interface Counting extends Signature {
  /** The number of requests, and how many of them are on the disk. */
  readonly durable: number;
  readonly volatile: number;
}

const SPOILT = -1;

type Options = Partial<ClusterOptions<Counting, Record<never, never>>>;

/** Ada answers each of three requests with a message to bob, who only minds a commit from eve, the liar. */
function answering(typeFor: (requests: number, written: number) => string, options: Options): Cluster {
  const protocol: Protocol<Counting> = {
    name: "counting",
    initial: () => 0,
    start: (_, durable) => ({ state: { durable, volatile: durable }, effects: [] }),
    step(_, state, input: Input<Counting>) {
      const { durable, volatile } = state;
      if (input.type === "persisted") return { state: { durable, volatile: input.durable }, effects: [] };
      if (input.type === "receive" && input.from === "eve" && input.message.type === "commit") {
        return { state: { durable: SPOILT, volatile }, effects: [] };
      }
      if (input.type !== "request") return { state, effects: [] };
      const message = { type: typeFor(durable, volatile) };
      return {
        state: { durable: durable + 1, volatile },
        effects: [{ type: "send", to: nodeId("bob"), message, after: "now" }],
      };
    },
  };
  const node = { protocol, config: null };
  return cluster<Counting, Record<never, never>>({
    nodes: { ada: node, bob: node, eve: node },
    clients: { client: { to: [nodeId("ada")], requests: [{ type: "go" }, { type: "go" }, { type: "go" }] } },
    faults: { byzantine: ["eve"] },
    ...options,
  });
}

/** The types of messages that eve may forge. */
function forged(...given: Parameters<typeof answering>): readonly string[] {
  return [...new Set(forgedMessages(answering(...given)).map(({ message }) => message.type))].sort();
}

test("a message that is sent while the disk lags", () => {
  const typeFor = (requests: number, written: number): string => (written < requests ? "busy" : "hello");
  expect(forged(typeFor, {})).toEqual(["hello"]);
  expect(forged(typeFor, { persistence: "asynchronous" })).toEqual(["busy", "hello"]);
});

describe("a message that the constraint only allows once earlier ones are consumed", () => {
  const typeFor = (requests: number): string => (requests < 2 ? "hello" : "commit");
  const constraint: Options["constraint"] = (s) => s.messages.length <= 1;

  test("is forged if they are", () => {
    expect(forged(typeFor, { constraint })).toEqual(["hello"]);
    expect(forged(typeFor, { constraint, network: { consumes: true } })).toEqual(["commit", "hello"]);
  });

  test("is not forged in the second search, which would blame a message that comes again", async () => {
    const options: Options = { constraint, alwaysPossible: { isClean: (s) => s.node("bob").disk !== SPOILT } };
    expect((await run(answering(typeFor, options))).verdict).toBe("holds");
    expect((await run(answering(typeFor, { ...options, network: { consumes: true } }))).verdict).toBe("violated");
  });
});

describe("the search for messages ends early", () => {
  const again = { type: "setTimer", timer: "tick" } as const;
  const hello = { type: "send", to: nodeId("eve"), message: { type: "hello" }, after: "durable" } as const;

  /** Only ada has a timer. Returns the most effects that an event releases, and the highest number in her memory. */
  function searched(
    step: Protocol<Counting>["step"],
    options: Pick<Options, "persistence" | "network">,
  ): { effects: number; volatile: number } {
    const nodeWith = (effects: readonly Effect<Counting>[], its: typeof step) => {
      const start = () => ({ state: { durable: 0, volatile: 0 }, effects });
      return { protocol: { name: "ticking", initial: () => 0, start, step: its }, config: null };
    };
    const most = { effects: 0, volatile: 0 };
    const noting: typeof step = (config, state, input) => {
      most.volatile = Math.max(most.volatile, state.volatile);
      return step(config, state, input);
    };
    const observe = (history: null, event: NodeEvent<Counting>): null => {
      if (event.type !== "crash") most.effects = Math.max(most.effects, event.effects.length);
      return history;
    };
    const subject = cluster<Counting, { released: null }>({
      ...options,
      nodes: { ada: nodeWith([again], noting), eve: nodeWith([], (_, state) => ({ state, effects: [] })) },
      faults: { byzantine: ["eve"] },
      observers: { released: { initial: null, observe } },
      timeouts: "unlimited",
    });
    expect(forgedMessages(subject)).toEqual([{ from: "eve", to: "ada", message: hello.message }]);
    return most;
  }

  test("if ever more effects wait for the disk", () => {
    const { effects } = searched(
      (_, state, { type }) => {
        if (type !== "timeout" || state.volatile === 1) return { state: { ...state, volatile: 1 }, effects: [] };
        return { state: { ...state, durable: 1 }, effects: [hello, again] };
      },
      { persistence: "group-commit" },
    );
    expect(effects).toBeGreaterThan(100);
    expect(effects).toBeLessThan(700);
  });

  test("if each step adds many messages to a queue", () => {
    const effects = [...Array.from({ length: 200 }, () => hello), again];
    const { volatile } = searched((_, state) => ({ state: { ...state, volatile: state.volatile + 1 }, effects }), {
      network: { order: "fifo" },
    });
    expect(volatile).toBeGreaterThan(3);
    expect(volatile).toBeLessThan(15);
  });
});

test("a step that does not return is named", () => {
  const endless = (): never => {
    for (;;);
  };
  expect(() => forgedMessages(answering(endless, {}), watchdogFor(500))).toThrow(/has not returned for 0.5 s/);
});

describe("a limit while forged messages are looked for", () => {
  let calls = 0;
  beforeEach(() => {
    calls = 0;
  });
  /** A step calls this twice, so the first one takes longer than a turn. */
  const slow = (): string => {
    if (++calls <= 2) for (const end = performance.now() + 110; performance.now() < end;);
    return "hello";
  };
  const options: Options = { always: { isTrue: () => true }, alwaysPossible: { isPossible: () => true } };
  /** Ctrl-C is an event, which is only seen if the event loop runs. */
  const interruption = (): AbortSignal => {
    const controller = new AbortController();
    setImmediate(() => controller.abort());
    return controller.signal;
  };

  test.each([
    ["time-limit", { millisecondsMax: 1 }, (): AbortSignal => new AbortController().signal],
    ["interrupted", {}, interruption],
  ])("%s ends the run before its first state, and nothing holds", async (limit, limits, signalOf) => {
    const result = await run(answering(slow, options), limits, undefined, signalOf());
    expect(result).toMatchObject({ verdict: "incomplete", limit, generated: 0 });
    expect(result.properties.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown"]);
    expect(calls).toBeLessThanOrEqual(2);
  });

  test("Ctrl-C ends a simulation before its first step", async () => {
    const result = await simulate(answering(slow, {}), { runsMax: 1 }, undefined, interruption());
    expect(result).toMatchObject({ runs: 0, steps: 0 });
    expect(calls).toBeLessThanOrEqual(2);
  });

  test("of time does not count if the search is saved, since that has to get further in each run", async () => {
    const limits = { millisecondsMax: 1, checkpoint: { file: "unused", identity: {} } };
    const bounds = { started: performance.now(), limits, signal: undefined };
    const { prepared, stop } = await prepare(answering(slow, {}), bounds);
    expect(stop).toBeNull();
    expect(prepared).toMatchObject({ forged: [{ to: "ada" }, { to: "bob" }] });
  });

  test("of one search ends those that share its work", async () => {
    const stopped = { type: "stop", limit: "memory" } as const;
    const share = { part: 0, parts: 2, divideAt: 1, isCalled: () => true, meet: () => Promise.resolve(stopped) };
    const result = await run(answering(slow, {}), {}, undefined, undefined, share);
    expect(result).toMatchObject({ verdict: "incomplete", limit: "memory", generated: 0 });
  });

  test("of time ends all searches that share the work", async () => {
    const result = await runInParts(answering(slow, {}), 2, 1, { millisecondsMax: 0 });
    expect(result).toMatchObject({ verdict: "incomplete", limit: "time-limit", generated: 0 });
  });
});
