/** Which states of a cluster are quiescent, case by case, and what is reported for properties of them. */

import { describe, expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { collected } from "../report/console.ts";
import { reportProperties } from "../report/text.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { assertAgreement } from "../testing/agreement.ts";
import { greeters } from "../testing/greeting.ts";
import type { Greeting, Options } from "../testing/greeting.ts";
import { runInParts } from "../testing/in-parts.ts";
import { replay } from "../trace/replay.ts";

const partition = { faults: { partitions: 1 } } as const;
const set = { network: { duplication: "unlimited" } } as const;

// By hand: the number of states in which nothing more happens by itself, and whether ben has the message in all of them.
test.each<[string, Partial<Greeting["config"]>, Options, number, "holds" | "violated" | "unreached"]>([
  ["once all is asked and delivered", {}, {}, 1, "holds"],
  ["where a message is left that its receiver ignores", { hears: false }, {}, 1, "violated"],
  ["where a message can be delivered again and again, and changes nothing", {}, set, 1, "holds"],
  ["not while a disk lags behind", {}, { persistence: "asynchronous" }, 1, "holds"],
  ["not while a partition may heal, and though there may be another", {}, partition, 2, "holds"],
  ["though a message may be lost, and where it was", {}, { network: { loss: 1 } }, 2, "violated"],
  ["though a node may crash, but not before it has started again", {}, { faults: { crashRecovery: 1 } }, 3, "holds"],
  ["where a node has stopped", {}, { faults: { crashStop: 1 } }, 5, "violated"],
  [
    "not while a timer runs that would say something, though its budget is used up",
    { insists: true },
    { timeouts: 2 },
    0,
    "unreached",
  ],
  ["despite a running timer, if timers are not part of the model", { insists: true }, { timeouts: 0 }, 1, "holds"],
  ["despite a running timer, if its message is there already", { insists: true }, { ...set, timeouts: 2 }, 3, "holds"],
])("a state is quiescent %s", async (_, config, options, states, verdict) => {
  const subject = greeters(config, options);
  const counted = { ...subject.options, quiescent: { counted: () => true } };
  expect(assertAgreement({ kind: "cluster", options: counted }, {}).quiescent).toBe(states);
  expect((await run(subject)).properties).toMatchObject([{ name: "heard", kind: "quiescent", verdict }]);
});

describe("runs that stop because a timer has used up its budget", () => {
  // Only a stop of ann ends her timer.
  const insisting = (options: Options) =>
    greeters(
      { insists: true },
      { timeouts: 2, faults: { crashStop: 1 }, quiescent: { counted: () => true }, ...options },
    );

  test("are noticed by one search, by several, and by a reduced one", async () => {
    const subject = insisting({});
    expect(assertAgreement(subject, {}).outOfBudget).toBeGreaterThan(0);
    const results = [await run(subject), await runInParts(subject, 3, 2), await run(subject, { reduce: "all" })];
    for (const { properties } of results) expect(properties).toMatchObject([{ verdict: "holds", isBounded: true }]);
  });

  test.each<[string, Options, boolean]>([
    ["are in the report", {}, true],
    ["are in it also if no state is quiescent", { faults: {} }, true],
    ["don't exist if the timer would change nothing", set, false],
    ["don't exist if it is not part of the model", { timeouts: 0 }, false],
  ])("%s", async (_, options, isNoted) => {
    const result = await run(insisting(options));
    const text = collected((console) => reportProperties(console, result)).join("\n");
    expect(text.includes("Not judged: runs that stop because a timer")).toBe(isNoted);
  });
});

/** Counts to 3, and may then signal the end by an action that changes nothing, as is usual in TLA+. */
function counter(last: number, isSaid: boolean): Model {
  return model(
    { n: value<number>(0) },
    {
      actions: (action) => ({
        count: action(({ n }) => (n < last ? { n: n + 1 } : undefined)),
        finished: action(({ n }) => (isSaid && n === last ? {} : undefined)),
      }),
      quiescent: { atThree: ({ n }) => n === 3 },
    },
  );
}

describe("a model", () => {
  test.each([false, true])(
    "is quiescent if no action changes the state, with an action at the end: %s",
    async (isSaid) => {
      // Deadlocks are forbidden by default. A run that ends as expected is not one.
      expect(await run(counter(3, isSaid))).toMatchObject({ verdict: "holds", quiescent: 1 });
      const [broken] = (await run(counter(2, isSaid))).properties;
      expect(broken).toMatchObject({ name: "atThree", kind: "quiescent", verdict: "violated" });
      expect(broken?.trace).toHaveLength(3);
    },
  );

  test("is replayed to its end, and holds if the run continues today", async () => {
    const [broken] = (await run(counter(2, false))).properties;
    const origin = { property: "atThree", kind: "quiescent" };
    const replayed = [2, 3].map((last) => replay(systemOf(counter(last, false)), broken?.trace ?? [], origin).verdict);
    expect(replayed).toEqual(["violated", "holds"]);
  });
});

test("the end of a run is not a deadlock if a property describes how runs end", async () => {
  const forbidden = { deadlock: "forbidden" } as const;
  expect(await run(greeters({}, forbidden))).toMatchObject({ verdict: "holds" });
  expect(await run(greeters({}, { ...forbidden, quiescent: {} }))).toMatchObject({ verdict: "violated" });
});
