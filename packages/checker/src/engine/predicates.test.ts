import type { Plain } from "@quorate/core";
import { describe, expect, test } from "vitest";
import type { ClusterState } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import type { CountSignature } from "../testing/counting.ts";
import { failureOf } from "../testing/failure.ts";

type View = ClusterState<CountSignature, { readonly [name: string]: Plain }>;
let calls = 0;

describe("an impure property ends the run at the state that it was evaluated on", () => {
  /** True until the node `left` has seen the count 2. */
  const after =
    (broken: (state: View) => unknown) =>
    (state: View): boolean =>
      state.node("left").state?.volatile.seen.includes(2) === true ? (broken(state) as boolean) : true;
  const read = ["left", "right"];

  test.each<[string, (state: View) => unknown, RegExp]>([
    [
      "randomness",
      () => Math.random() > (calls++ % 2 === 0 ? -1 : 2),
      /two calls with equal input differ, since it calls Math.random: true and then false/,
    ],
    ["a rare small number", () => Math.random() > 1e-12, /since it calls Math.random: true and then false/],
    ["a rare large number", () => Math.random() < 1 - 1e-7, /since it calls Math.random/],
    ["a list", (state) => state.nodes.filter(() => false), /it returned a list instead of true or false/],
    ["a text", () => "true", /it returned the text "true" instead of true or false/],
    ["a record", () => ({}), /it returned a record instead of true or false/],
    [
      "an order of reading that varies",
      (state) => read.toReversed().includes(state.node(read[calls++ % 2] ?? "").id) || true,
      /two calls read different things/,
    ],
    ["no boolean", () => 1, /it returned 1 instead of true or false/],
    ["nothing", () => undefined, /it returned undefined instead of true or false/],
    [
      "a mutation",
      (state) => ((state.node("left").disk as { count: number }).count++, true),
      /it changes its input \(Cannot assign to read only property 'count'/,
    ],
    [
      "a mutation of a node",
      (state) => (((state.node("left") as { up: boolean }).up = false), true),
      /it changes its input \(Cannot assign to read only property 'up'/,
    ],
    ["an unknown node", (state) => state.node("middle").up, /There is no node middle; the nodes are left, right/],
    [
      "a random closure",
      ({ nodes }) => nodes.some(() => calls++ === 0),
      /always property broken is not pure: two calls with equal input differ/,
    ],
    [
      "a closure that mutates",
      ({ nodes }) => nodes.some(({ disk }) => ((disk as { count: number }).count = 1) > 0),
      /always property broken is not pure: it changes its input/,
    ],
    [
      "a closure that mutates bytes",
      ({ nodes }) => nodes.some(({ disk }) => disk.key.fill(calls++) === null),
      /it changes a byte string of its input/,
    ],
  ])("%s", async (_, broken, message) => {
    calls = 0;
    const failure = failureOf(await run(countingCluster({ always: { broken: after(broken) } })));
    expect(failure.message).toMatch(message);
    expect(failure.message).toContain("always property broken");
    expect(failure.actions).toEqual(["initial", "request begin", "deliver count", "deliver count"]);
  });

  test("also if its last read changes from one evaluation to the next", async () => {
    let evaluations = 0;
    const broken = (state: View): boolean =>
      Math.floor(evaluations++ / 2) % 2 === 0 ? state.node("left").up : state.node("right").up;
    const failure = failureOf(await run(countingCluster({ always: { broken } })));
    expect(failure.message).toMatch(
      /always property broken is not pure: it does something else after the same answers/,
    );
  });

  test("on the initial state and as a step property", async () => {
    const initial = failureOf(await run(countingCluster({ always: { broken: () => calls++ % 2 === 0 } })));
    expect(initial.actions).toEqual(["initial"]);
    const step = failureOf(await run(countingCluster({ step: { broken: () => calls++ % 2 === 0 } })));
    expect(step.message).toContain("step property broken is not pure");
    expect(step.actions).toEqual(["initial", "request begin"]);
  });
});

test("a property that caches its result by one of the objects that it reads is not pure", async () => {
  const cache = new WeakMap<object, boolean>();
  const subject = model(
    { log: value([1, 2]), limit: value<number>(3) },
    {
      actions: (action) => ({ lower: action(({ limit }) => ({ limit: Math.max(0, limit - 1) })) }),
      always: { fits: ({ log, limit }) => cache.getOrInsertComputed(log, () => log.length <= limit) },
    },
  );
  expect(failureOf(await run(subject)).message).toContain("always property fits is not pure");
});
