import { expect, test } from "vitest";
import { oddOptionsOf } from "./odd-options.ts";
import { run } from "./run.ts";
import { countingCluster } from "./testing/counting.ts";

test("a property of steps with one argument is odd, and one with none or two is not", () => {
  const properties = { none: () => true, one: (a: unknown) => a !== null, two: (a: unknown, b: unknown) => a !== b };
  expect(oddOptionsOf(countingCluster({ step: properties, nodeSteps: properties }))).toEqual([
    expect.stringMatching(/^step\.one takes one argument/),
    expect.stringMatching(/^nodeSteps\.one takes one argument/),
  ]);
});

test("a rest parameter and one with a default count as a second one, and a method is a function like others", () => {
  const step = {
    rest: (before: unknown, ...rest: readonly unknown[]) => before !== rest[0],
    optional: (before: unknown, after: unknown = null) => before !== after,
    method(before: unknown) {
      return before !== null;
    },
  };
  expect(oddOptionsOf(countingCluster({ step }))).toEqual([expect.stringMatching(/^step\.method takes one/)]);
});

test.for([
  [{ mayCrash: [], crashStop: 1 }, 1],
  [{ mayCrash: [], crashRecovery: "unlimited" }, 1],
  [{ mayCrash: [], crashStop: 0 }, 0],
  [{ mayCrash: ["left"], crashStop: 1 }, 0],
  [{ crashStop: 1 }, 0],
] as const)("crashes are odd only if they have a budget and no node: %j", ([faults, sentences]) => {
  expect(oddOptionsOf(countingCluster({ faults }))).toHaveLength(sentences);
});

test.for([
  [{ crashStop: 0, crashRecovery: 0 }, 1],
  [{ crashStop: 1 }, 0],
  [{ crashRecovery: "unlimited" }, 0],
] as const)("crashes during a flush are odd if there are no crashes: %j", ([budgets, sentences]) => {
  const faults = { ...budgets, duringFlush: true };
  expect(oddOptionsOf(countingCluster({ faults, persistence: "asynchronous" }))).toHaveLength(sentences);
});

test.for([
  ["recovery", 1, "none", 'Give it fairness: { restart: "weak" }.'],
  ["recovery", "unlimited", "strong", "Give it a number as faults.crashRecovery."],
  ["recovery", 1, "weak", null],
  ["recovery", 0, "none", null],
  ["sometime", "unlimited", "none", null],
] as const)(
  "synchrony is odd if it need not come: since %s, %s crashes, restarts %s",
  async ([since, crashRecovery, restart, advice]) => {
    const options = {
      network: { order: "fifo" },
      synchrony: { timers: {}, since },
      faults: { crashRecovery },
      fairness: { restart },
    } as const;
    const subject = countingCluster({ ...options, eventually: { comes: (s) => s.synchronous } });
    expect(oddOptionsOf(subject)).toEqual(advice === null ? [] : [expect.stringContaining(advice)]);
    expect((await run(subject)).verdict).toBe(advice === null ? "holds" : "violated");
    expect(oddOptionsOf(countingCluster(options))).toEqual([]);
  },
);

test.for(["crashRecovery", "partitions"])("%s is odd if it hides a deadlock", async (fault) => {
  const resultWith = (budget: 1 | "unlimited") =>
    run(countingCluster({ deadlock: "forbidden", faults: { [fault]: budget } }));
  expect(await resultWith("unlimited")).toMatchObject({
    verdict: "holds",
    oddOptions: [expect.stringContaining("hides deadlocks")],
  });
  const { verdict, oddOptions } = await resultWith(1);
  expect([verdict, oddOptions]).toEqual(["violated", undefined]);
});

test("a step property that compares whole parts of two states by identity is odd", () => {
  const subject = countingCluster({
    step: {
      nodes: (a, b) => a.nodes !== b.nodes,
      messages: (a, b) => a.messages === b.messages || a.partitioned,
      history: (a, b) => b.history !== a.history,
      inner: (a, b) => a.nodes[0] === b.nodes[0] && a.messages.length === b.messages.length,
      own: (a, b) => {
        const [x, y] = [{ nodes: a.nodes.length }, { nodes: b.nodes.length }];
        return x.nodes === y.nodes;
      },
    },
  });
  expect(oddOptionsOf(subject)).toEqual(
    ["nodes", "messages", "history"].map((part) => expect.stringContaining(`step.${part} compares the whole ${part}`)),
  );
});
