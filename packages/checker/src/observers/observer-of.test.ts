import { nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import type { NodeEvent, Observer } from "../cluster/cluster.ts";
import { run } from "../run.ts";
import type { RunResult } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import type { CountSignature } from "../testing/counting.ts";
import { observerOf } from "./observer-of.ts";

type Counts = readonly number[];

const countsIn = (event: NodeEvent<CountSignature>): Counts =>
  event.type === "crash"
    ? []
    : event.effects.flatMap((effect) => (effect.type === "output" ? [effect.output.count] : []));
/** What is added depends on the history too. */
const add = (history: Counts, counts: Counts): Counts =>
  counts.length === 0 || history.length > 6 ? history : [...history, ...counts, history.length];
const inSteps = observerOf<CountSignature, Counts, Counts>({ initial: [], read: countsIn, add });

/** A run with the observer's history, until two counts of 2 were seen. */
function search(observer: Observer<CountSignature, Counts>): Promise<RunResult> {
  const begin = { type: "begin" } as const;
  const clients = { client: { to: [nodeId("left"), nodeId("right")], requests: [begin, begin] } };
  const always = {
    fewTwos: ({ history }: { readonly history: { readonly [name: string]: Plain } }) =>
      (history["counts"] as Counts).filter((count) => count === 2).length < 2,
  };
  return run(countingCluster({ clients, observers: { counts: observer }, always }));
}

test("it keeps the same histories as an observer with a single function", async () => {
  const single = await search({ initial: [], observe: (history, event) => add(history, countsIn(event)) });
  const divided = await search(inSteps);
  const { generated, distinct, depth, properties } = single;
  expect(properties[0]?.verdict).toBe("violated");
  expect(divided).toMatchObject({ generated, distinct, depth, properties });
});

test("a history and something found are combined once, however many events have it", async () => {
  const combined: string[] = [];
  const noting = (history: Counts, counts: Counts): Counts => {
    combined.push(JSON.stringify([history, counts]));
    return add(history, counts);
  };
  await search(observerOf({ initial: [], read: countsIn, add: noting }));
  expect(combined.length).toBeGreaterThan(10);
  // Each call is made twice, to see that the function is pure.
  expect(combined).toHaveLength(2 * new Set(combined).size);
});

test("a function that replaces the one of such an observer is called", async () => {
  const { properties } = await search({ ...inSteps, observe: (history) => history });
  expect(properties[0]?.verdict).toBe("holds");
});

test("the order of fields in what is found counts as it does in a single function", async () => {
  const observer = observerOf<CountSignature, Counts, { a: number; b: number }>({
    initial: [],
    read: ({ node }) => (node === "left" ? { a: 0, b: 1 } : { b: 1, a: 0 }),
    add: (_, found) => Object.values(found),
  });
  const { verdict, generated, distinct } = await search({ ...observer, observe: (...all) => observer.observe(...all) });
  expect(verdict).toBe("holds");
  expect(await search(observer)).toMatchObject({ failure: null, verdict, generated, distinct });
});

test("what is found has to be plain data, and the same each time", async () => {
  const fault = async (read: (event: NodeEvent<CountSignature>) => unknown): Promise<string | undefined> => {
    const observer = observerOf<CountSignature, Counts, Counts>({
      initial: [],
      read: read as typeof countsIn,
      add: (history) => history,
    });
    return (await search(observer)).failure?.error.message;
  };
  expect(await fault(() => new Set())).toContain("observer counts threw TypeError: its result is not plain data");
  let calls = 0;
  expect(await fault(() => calls++)).toContain("observer counts is not pure: two calls with equal input differ");
  expect(() => observerOf({ initial: [], read: countsIn } as never)).toThrow("add of observerOf(...)");
});
