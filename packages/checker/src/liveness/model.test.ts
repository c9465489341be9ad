/** Runs of models, case by case; worked out by hand. */

import { describe, expect, test } from "vitest";
import { model, setOf, value } from "../model/model.ts";
import type { Model, ModelOptions } from "../model/model.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import type { Strength } from "./tasks.ts";
import { fromItf, toItf } from "../trace/itf.ts";
import { replay } from "../trace/replay.ts";

type Door = { readonly open: ReturnType<typeof value<boolean>>; readonly inside: ReturnType<typeof value<boolean>> };

/** A door opens and closes again and again. A cat can enter while it is open, and may leave. */
function door(options: Partial<ModelOptions<Door>>): Model {
  return model(
    { open: value<boolean>(false), inside: value<boolean>(false) },
    {
      actions: (action) => ({
        swing: action(({ open }) => ({ open: !open })),
        enter: action(({ open, inside }) => (open && !inside ? { inside: true } : undefined)),
        leave: action(({ open, inside }) => (open && inside ? { inside: false } : undefined)),
      }),
      eventually: { inside: ({ inside }) => inside },
      deadlock: "allowed",
      ...options,
    },
  );
}

test("weak fairness asks for what stays possible, strong fairness for what is possible again and again", async () => {
  const weak = await run(door({ fairness: "weak" }));
  expect(weak).toMatchObject({ verdict: "violated", limit: null });
  const [broken] = weak.properties;
  expect(broken).toMatchObject({ verdict: "violated", ending: { since: 0, loop: 1 } });
  expect(broken?.trace?.map(({ state }) => state["open"])).toEqual([false, true, false]);
  expect(await run(door({ fairness: { swing: "weak", enter: "strong" } }))).toMatchObject({ verdict: "holds" });
  expect(await run(door({ fairness: { swing: "strong", enter: "weak" } }))).toMatchObject({ verdict: "violated" });
});

test("a run may end where nothing must happen", async () => {
  const [broken] = (await run(door({ fairness: { enter: "strong" } }))).properties;
  expect(broken).toMatchObject({ verdict: "violated", ending: { since: 0, loop: 0 } });
  expect(broken?.trace).toHaveLength(1);
});

test("a run may avoid the states in which a strongly fair action is possible", async () => {
  /** From home to the gate and back, or back through the field, where the cat may be found. */
  const walk = (detour: Strength): Model =>
    model(
      { at: value<"home" | "gate" | "field">("home"), isFound: value<boolean>(false) },
      {
        actions: (action) => ({
          leave: action(({ at }) => (at === "home" ? { at: "gate" } : undefined)),
          turn: action(({ at }) => (at === "gate" ? { at: "home" } : undefined)),
          detour: action(({ at }) => (at === "gate" ? { at: "field" } : undefined)),
          return: action(({ at }) => (at === "field" ? { at: "home" } : undefined)),
          find: action(({ at, isFound }) => (at === "field" && !isFound ? { isFound: true } : undefined)),
        }),
        fairness: { leave: "weak", turn: "weak", detour, return: "weak", find: "strong" },
        eventually: { found: ({ isFound }) => isFound },
        deadlock: "allowed",
      },
    );
  const [avoided] = (await run(walk("none"))).properties;
  expect(avoided).toMatchObject({ verdict: "violated", ending: { since: 0, loop: 1 } });
  expect(avoided?.trace?.map(({ state }) => state["at"])).toEqual(["home", "gate", "home"]);
  expect(await run(walk("strong"))).toMatchObject({ verdict: "holds" });
});

test("a goal must follow after each state with the condition", async () => {
  const leadsTo: Partial<ModelOptions<Door>> = {
    eventually: {},
    leadsTo: {
      leaves: [({ inside }) => inside, ({ inside }) => !inside],
      never: [({ open, inside }) => open && inside && !open, ({ inside }) => inside],
    },
  };
  const all = await run(door({ ...leadsTo, fairness: "strong" }));
  expect(all.properties).toMatchObject([{ verdict: "holds" }, { verdict: "unreached" }]);
  expect(all.verdict).toBe("violated");
  const [stays] = (await run(door({ ...leadsTo, fairness: { swing: "weak", enter: "strong" } }))).properties;
  // The door opens, the cat enters, the door closes and opens.
  expect(stays).toMatchObject({ verdict: "violated", ending: { since: 2, loop: 3 } });
  expect(stays?.trace).toHaveLength(5);
});

test("each choice of an action's parameters must happen by itself", async () => {
  const counters = (fairness: ModelOptions<Record<never, never>>["fairness"]): Model =>
    model(
      { ada: value(0), bob: value(0) },
      {
        actions: (action) => ({
          count: action({ who: ["ada", "bob"] }, (s, { who }) => ({ [who]: 1 - s[who] })),
        }),
        fairness: fairness ?? "none",
        eventually: { bobCounts: ({ bob }) => bob > 0 },
      },
    );
  expect(await run(counters("weak"))).toMatchObject({ verdict: "holds" });
  expect(await run(counters("none"))).toMatchObject({ verdict: "violated" });
});

test("runs that leave the constraint are not judged, and the result says so", async () => {
  const counter = (last: number): Model =>
    model(
      { n: value<number>(0) },
      {
        actions: (action) => ({ count: action(({ n }) => (n < last ? { n: n + 1 } : undefined)) }),
        fairness: "weak",
        constraint: ({ n }) => n < 3,
        eventually: { two: ({ n }) => n === 2, five: ({ n }) => n === 5 },
        deadlock: "allowed",
      },
    );
  expect((await run(counter(9))).properties).toMatchObject([
    { name: "two", verdict: "holds" },
    { name: "five", verdict: "unreached", isBounded: true },
  ]);
  expect((await run(counter(2))).properties).toMatchObject([{ verdict: "holds" }, { verdict: "violated" }]);
});

describe("a constraint that excludes a dead end", () => {
  const isGoal = ({ at }: { readonly at: string }): boolean => at === "goal";
  /** The verdicts of `eventually`, `leadsTo` and `alwaysPossible`, with a star if they are bounded. */
  const verdicts = async (before: string, isCut: boolean): Promise<string> => {
    const subject = model(
      { at: value<string>("start") },
      {
        initial: () => (before === "nothing" ? [{ at: "start" }, { at: "lost" }] : [{ at: "start" }]),
        actions: (action) => ({
          arrive: action(({ at }) => (at === "start" ? { at: "goal" } : undefined)),
          stray: action(({ at }) => (at === before ? { at: "lost" } : undefined)),
        }),
        fairness: "weak",
        deadlock: "allowed",
        constraint: ({ at }) => !isCut || at !== "lost",
        eventually: { once: isGoal },
        leadsTo: { again: [() => true, isGoal] },
        alwaysPossible: { open: isGoal },
      },
    );
    const { properties } = await run(subject);
    return properties.map(({ verdict, isBounded }) => `${verdict}${isBounded === true ? "*" : ""}`).join(" ");
  };

  test.each([
    ["start", "violated violated violated", "holds* holds* holds*"],
    ["nothing", "violated violated violated", "holds* holds* holds*"],
    ["goal", "holds violated violated", "holds holds* holds*"],
    ["no state", "holds holds holds", "holds holds holds"],
  ])("after %s marks the properties whose counterexample it hides", async (before, whole, cut) => {
    expect([await verdicts(before, false), await verdicts(before, true)]).toEqual([whole, cut]);
  });
});

test("an error in a goal is reported with the path to its state", async () => {
  const failing = door({
    fairness: "strong",
    eventually: {
      inside: ({ open }) => {
        if (open) throw new Error("no cat");
        return false;
      },
    },
  });
  const { failure } = await run(failing);
  expect(failure?.error.message).toMatch(/^eventually property inside threw Error: no cat/);
  expect(failure?.trace).toHaveLength(2);
});

test("runs are unknown if a limit ended the search", async () => {
  const result = await run(door({ fairness: "strong" }), { statesMax: 2 });
  expect(result).toMatchObject({ verdict: "incomplete", properties: [{ verdict: "unknown" }] });
});

describe("a saved run", () => {
  test("is replayed, and holds where today's code owes more", async () => {
    const before = door({ fairness: "weak" });
    const [broken] = (await run(before)).properties;
    const origin = { spec: "door", parameters: {}, property: "inside", kind: "eventually" };
    const saved = toItf(broken?.trace ?? [], origin, broken?.ending?.loop);
    expect(saved).toMatchObject({ loop: 1 });
    const { trace } = fromItf(saved);
    expect(replay(systemOf(before), trace, origin).verdict).toBe("violated");
    expect(replay(systemOf(door({ fairness: "strong" })), trace, origin).verdict).toBe("holds");
    const renamed = { ...origin, property: "within" };
    expect(replay(systemOf(before), trace, renamed)).toMatchObject({ verdict: "diverged", isClaimed: false });
  });
});

test.each<readonly [string, Partial<ModelOptions<Door>>, RegExp]>([
  ["no fairness", {}, /^inside says what must happen in the end, but .* fairness: \{ swing: "weak" \} for some$/],
  [
    "an unknown action",
    { fairness: { entr: "weak" } },
    /^fairness names entr, .* Did you mean enter\? There are swing/,
  ],
  ["an unknown strength", { fairness: "week" as "weak" }, /"week".*"none" or "weak" or "strong"/],
  [
    "a goal without a condition",
    { leadsTo: { a: [() => true] as never } },
    /leadsTo\.a should be a list of two functions/,
  ],
])("%s is an error", (_, options, message) => {
  expect(() => door(options)).toThrow(message);
});

test.each([0, 15, 16, 31, 32])("each of 33 properties has its own verdict: number %d breaks", async (broken) => {
  const numbers = Array.from({ length: 33 }, (_, number) => number);
  const eventually = Object.fromEntries(numbers.map((number) => [`goal${number}`, () => number !== broken]));
  const { properties } = await run(door({ eventually, fairness: "weak" }));
  expect(properties.filter(({ verdict }) => verdict !== "holds")).toMatchObject([
    { name: `goal${broken}`, verdict: "violated" },
  ]);
});

test("a last state of empty sets, whose fingerprint is 0, is not a bound of the model", async () => {
  const subject = model(
    { jobs: setOf([1]) },
    {
      actions: (action) => ({ finish: action(() => ({ jobs: { remove: [1] } })) }),
      quiescent: { isDone: ({ jobs }) => jobs.size === 0 },
      alwaysPossible: { done: ({ jobs }) => jobs.size === 0 },
    },
  );
  const { properties } = await run(subject);
  expect(properties.at(-1)).toEqual({ name: "done", kind: "alwaysPossible", verdict: "holds", trace: null });
});
