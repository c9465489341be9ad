import "@quorate/checker/vitest";
import { model, spec, integer, value } from "@quorate/checker";
import type { Model } from "../model/model.ts";
import { afterEach, describe, expect, onTestFinished, test, TestRunner, vi } from "vitest";

/** Counts up by one or two. */
const counter = spec({
  about: "a counter",
  parameters: { limit: integer("the largest number", { min: 1, max: 50, default: 9 }) },
  build: ({ limit }) =>
    model(
      { n: value(0) },
      {
        actions: (action) => ({
          add: action({ by: [1, 2] }, (s, { by }) => (s.n + by > limit ? undefined : { n: s.n + by })),
        }),
        deadlock: "allowed",
        always: { isSmall: (s) => s.n < 10, isEven: (s) => s.n !== 7 },
      },
    ),
});

/** The message of a failed assertion. */
async function complaintOf(assertion: Promise<void>): Promise<string> {
  return assertion.then(
    () => "",
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

test("a spec holds, or the message has the counterexample", async () => {
  await expect(counter).toHold({ parameters: { limit: 6 } });
  await expect(counter).toHold({ property: "isSmall" });
  await expect(counter).not.toHold();
  await expect(counter).toHold({ depthMax: 3 });
  const complaint = await complaintOf(expect(counter).toHold());
  expect(complaint).toMatch(/^isEven does not hold\.\n/);
  expect(complaint).toContain("5. add {by: ");
  expect(complaint).toContain("Property isEven does not hold in state 5.");
});

test("a search that a limit ends shows nothing", async () => {
  expect(await complaintOf(expect(counter).toHold({ statesMax: 3 }))).toContain("The search was stopped (max-states).");
});

test("a counterexample is survived once its steps are harmless or impossible", async () => {
  const steps = ["add {by: 2}", "add {by: 2}", "add {by: 2}", "add {by: 1}"];
  const found = { property: "isEven", kind: "always", steps } as const;
  expect(await complaintOf(expect(counter).toSurvive(found))).toMatch(/^isEven still breaks at the end of these steps/);
  await expect(counter).toSurvive({ ...found, parameters: { limit: 6 } });
  await expect(counter).toSurvive({ ...found, steps: steps.slice(1) });
  // With other steps, the same bug is found by a search.
  const renamed = steps.map((step) => step.replace("add", "sum"));
  expect(await complaintOf(expect(counter).toSurvive({ ...found, steps: renamed }))).toContain("isEven does not hold.");
});

/** Counts to three and stops there; `jumps` lets it go on from two to five as well. */
const stairs = (jumps: boolean) =>
  model(
    { n: value(0) },
    {
      actions: (action) => ({
        climb: action({ by: [1, 3] }, (s, { by }) =>
          by === 1 ? (s.n < 3 ? { n: s.n + 1 } : undefined) : jumps && s.n === 2 ? { n: 5 } : undefined,
        ),
      }),
      deadlock: "allowed",
      always: { isNotTwo: (s) => s.n !== 2 },
      quiescent: { isHigh: (s) => s.n > 3 },
    },
  );

test("a counterexample that breaks its property earlier is not survived", async () => {
  const steps = ["climb {by: 1}", "climb {by: 1}", "climb {by: 1}"];
  const complaint = await complaintOf(expect(stairs(false)).toSurvive({ property: "isNotTwo", kind: "always", steps }));
  expect(complaint).toContain("isNotTwo still breaks at the end of these steps");
});

test("a quiescent state is searched as far as it was found", async () => {
  const steps = ["step {by: 1}", "step {by: 1}", "step {by: 1}"];
  const found = { property: "isHigh", kind: "quiescent", steps } as const;
  expect(await complaintOf(expect(stairs(false)).toSurvive(found))).toContain("isHigh does not hold.");
});

test("a property that does not exist neither holds nor is survived", async () => {
  const steps = ["add {by: 2}"];
  const missing = "There is no property isEvn. Did you mean isEven? There are isSmall, isEven.";
  expect(await complaintOf(expect(counter).toHold({ property: "isEvn" }))).toBe(missing);
  expect(await complaintOf(expect(counter).not.toHold({ property: "isEvn" }))).toBe(missing);
  expect(await complaintOf(expect(counter).toSurvive({ property: "isEvn", kind: "always", steps }))).toBe(missing);
  const moved = await complaintOf(expect(counter).toSurvive({ property: "isEven", kind: "step", steps }));
  expect(moved).toBe("There is no step property isEven. There are isSmall, isEven.");
});

test("a limited depth does not show what happens in the end", async () => {
  const rising = model(
    { n: value(0) },
    {
      actions: (action) => ({ climb: action({}, (s) => (s.n < 9 ? { n: s.n + 1 } : undefined)) }),
      deadlock: "allowed",
      fairness: "weak",
      eventually: { isTen: (s) => s.n === 10 },
    },
  );
  expect(await complaintOf(expect(rising).toHold({ depthMax: 3 }))).toContain("isTen is about whole runs");
});

test("a test that ends before its search fails", async ({ task }) => {
  const hooks = vi.spyOn(task.context, "onTestFinished").mockReturnValue();
  const search = expect(counter).toHold({ parameters: { limit: 6 } });
  const atTheEnd = (): unknown => hooks.mock.calls[0]?.[0](task.context);
  expect(atTheEnd).toThrow("The test ended before its search. Await it: await expect(...).toHold(...)");
  await search;
  expect(atTheEnd).not.toThrow();
});

describe("a search may be awaited", () => {
  const small = { parameters: { limit: 6 } };
  afterEach(() => expect(counter).toHold(small));

  test("in a hook", () => {
    onTestFinished(() => expect(counter).toHold(small));
  });

  test.concurrent("in a concurrent test", async () => {
    await expect(counter).toHold(small);
  });

  test.concurrent("or returned by one", () => expect(counter).toHold(small));
});

test.concurrent("a concurrent test that forgets its search makes its file fail", async ({ task }) => {
  const hooks = TestRunner.getSuiteHooks(task.file).afterAll;
  const search = expect(counter).toHold({ parameters: { limit: 6 } });
  const [atTheEnd] = hooks.splice(0, 1);
  const end = (): unknown => atTheEnd?.(task.file);
  expect(end).toThrow("A concurrent test did not wait for its search. Await it: await expect(...).toHold(...)");
  await search;
  expect(end).not.toThrow();
});

test("a wrong argument is explained", async () => {
  expect(await complaintOf(expect(7).toHold())).toBe(
    "expect(...) needs a spec(...), a cluster(...) or a model(...) here.",
  );
  expect(await complaintOf(expect(counter).toHold({ parameters: { limt: 3 } }))).toContain("limt");
  const later = { ...counter, build: async () => Promise.reject(new Error("its own")) };
  expect(await complaintOf(expect(later).toHold())).toContain("can't be built: it returned a promise");
  const misspelt: object = { stateMax: 3 };
  expect(await complaintOf(expect(counter).toHold(misspelt))).toContain(
    "toHold(...) has no option stateMax. Did you mean statesMax?",
  );
});

test("a spec that never ends has no deadlock, although its quiescent property is unreached", async () => {
  const endless = spec({
    about: "It never ends.",
    build: () =>
      model(
        { n: value<number>(0) },
        { actions: (action) => ({ flip: action(({ n }) => ({ n: 1 - n })) }), quiescent: { ends: () => true } },
      ),
  });
  await expect(endless).toHold({ property: "deadlock" });
});

test("steps that a constraint excludes do not show that the bug is gone", async () => {
  const subject = counter.build({ limit: 9 }) as Model;
  const constrained = { ...subject, options: { ...subject.options, constraint: ({ n }: { n: number }) => n !== 2 } };
  const steps = ["add {by: 2}", "add {by: 2}", "add {by: 2}", "add {by: 1}"];
  const complaint = await complaintOf(expect(constrained).toSurvive({ property: "isEven", kind: "always", steps }));
  expect(complaint).toContain("isEven does not hold.");
});

test("a search without a verdict fails, also where a violation is expected", async () => {
  expect(await complaintOf(expect(counter).not.toHold({ statesMax: 3 }))).toContain("The search was stopped");
  const subject = stairs(false);
  const throwing = { ...subject, options: { ...subject.options, always: { isFine: () => JSON.parse("{") === 1 } } };
  expect(await complaintOf(expect(throwing).not.toHold())).toContain("isFine threw");
  const found = { property: "isFine", kind: "always", steps: ["gone"] } as const;
  expect(await complaintOf(expect(throwing).not.toSurvive(found))).toContain("isFine threw");
});

test("a depth that leaves nothing checked does not pass", async () => {
  expect(await complaintOf(expect(counter).toHold({ depthMax: 0 }))).toBe("depthMax should be a number from 1 on");
  const subject = stairs(false);
  const unreached = { ...subject, options: { ...subject.options, sometimes: { never: () => false } } };
  const complaint = await complaintOf(expect(unreached).toHold({ property: "never", depthMax: 2 }));
  expect(complaint).toContain("The search was stopped (max-depth).");
  expect(await complaintOf(expect(subject).toHold({ property: "isHigh", depthMax: 1 }))).toContain("(max-depth)");
});

test.each<[object, string]>([
  [{ statesMax: "abc" }, "statesMax should be a number"],
  [{ millisecondsMax: Number.NaN }, "millisecondsMax should be a number"],
  [{ reduce: "yes" }, 'reduce is "yes"'],
  [{ parameters: null }, "parameters is null"],
])("the option %o is refused", async (options, complaint) => {
  expect(await complaintOf(expect(counter).toHold(options))).toContain(complaint);
});

test("a field that no state has is warned of, as in a report", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const variables = { log: value<{ size: number; sice?: number }>({ size: 1 }) };
  const always = { isShort: (s: { log: { sice?: number } }) => (s.log.sice ?? 0) < 1 };
  await expect(model(variables, { actions: () => ({}), deadlock: "allowed", always })).toHold();
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("sice"));
});

test("a program can call the matchers as methods", async () => {
  const matchers = await import("@quorate/checker/vitest");
  expect((await matchers.toHold(counter)).pass).toBe(false);
  expect((await matchers.toSurvive(counter, { property: "isEven", kind: "always", steps: [] })).pass).toBe(true);
});

test.each([1, 2])("the way through %d is judged, although it joins another one with the same steps", async (bad) => {
  const joining = model(
    { n: value<number>(0) },
    {
      actions: (action) => ({ go: action(({ n }) => (n === 0 ? [{ n: 1 }, { n: 2 }] : { n: n < 3 ? 3 : 4 })) }),
      always: { isFine: ({ n }) => n !== bad },
    },
  );
  const found = { property: "isFine", kind: "always", steps: ["go", "go", "go"] } as const;
  expect(await complaintOf(expect(joining).toSurvive(found))).toContain("isFine still breaks");
});
