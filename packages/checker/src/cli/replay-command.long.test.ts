import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test("the command that is printed replays the trace, whatever its name, and from another folder too", async () => {
  workplace.write("below/two.ts", workplace.read("counter.ts"));
  const words = ["below/two.ts", "--set", "small=2", "--trace", "my dir/it's 1.json"];
  const { stdout } = await workplace.check("run", ...words);
  expect(stdout).toContain("run it again with: npx quorate-check replay 'my dir/it'\\''s 1.json'\n");
  const replayed = await workplace.checkIn("below", ["replay", "../my dir/it's 1.json"]);
  expect(replayed.stdout).toContain("isSmall of two.ts still breaks at the end of this trace.");
  expect(replayed.code).toBe(EXIT.safety);
});

test("a saved trace still breaks, holds once the property is mended, and no longer fits once the actions differ", async () => {
  const source = workplace.read("counter.ts");
  const [always, deadlock] = await Promise.all([
    workplace.check("run", "counter.ts", "--set", "small=2", "--trace", "always.json"),
    workplace.check("run", "counter.ts", "--set", "stops=true", "--trace", "deadlock.json"),
  ]);
  expect([always.code, deadlock.code]).toEqual([EXIT.safety, EXIT.deadlock]);
  const replays = (): ReturnType<Workplace["check"]>[] =>
    ["always.json", "deadlock.json"].map((file) => workplace.check("replay", file));

  const [alwaysBreaks, deadlockBreaks] = await Promise.all(replays());
  expect(alwaysBreaks?.stdout).toMatch(/^1\. Initial state\n/);
  expect(alwaysBreaks?.stdout).toMatch(/\n\nisSmall of counter\.ts still breaks at the end of this trace\.\n$/);
  expect(alwaysBreaks?.code).toBe(EXIT.safety);
  expect(deadlockBreaks?.code).toBe(EXIT.deadlock);

  workplace.write("counter.ts", source.replace("counter < small", "counter <= small").replace("&& !stops", ""));
  const [alwaysHolds, deadlockHolds] = await Promise.all(replays());
  expect(alwaysHolds?.stdout).toMatch(/\n\nisSmall of counter\.ts holds at the end of this trace today\.\n$/);
  expect([alwaysHolds?.code, deadlockHolds?.code]).toEqual([EXIT.ok, EXIT.ok]);

  const replayOf = (mended: string): ReturnType<Workplace["check"]> => {
    workplace.write("counter.ts", mended);
    return workplace.check("replay", "always.json");
  };
  const elsewhere = await replayOf(source.replace("counter + by", "counter + 3 * by"));
  expect(elsewhere.stdout).toContain("no longer fits counter.ts: step 2, count {by: 1}, now leads to another state.");
  expect(elsewhere.stdout).toMatch(/does not hold in state 2\.\nisSmall still breaks, by this other trace\.\n$/);
  expect(elsewhere.code).toBe(EXIT.expectation);

  const mended = await replayOf(source.replace("counter: counter + by", "counter: Math.min(counter + by, 1)"));
  expect(mended.stdout).toContain("step 3, count {by: 1}, now leads to another state.");
  expect(mended.stdout).toMatch(/\nisSmall holds today in all traces of up to 3 states\.\n$/);
  expect(mended.code).toBe(EXIT.ok);

  const unclaimed = await replayOf(source.replace("isSmall:", "isLow:"));
  expect(unclaimed.stdout).toBe("This trace no longer fits counter.ts: there is no property isSmall.\n");
  expect(unclaimed.code).toBe(EXIT.expectation);

  const unknown = await replayOf(source.replaceAll("small", "tiny"));
  expect(unknown.stderr).toContain("quorate-check: counter.ts: there is no parameter small.");
  expect(unknown.code).toBe(EXIT.load);

  const throws = await replayOf(source.replace("counter + by", "gone(by)"));
  expect(throws.stderr).toMatch(
    /^quorate-check: action count of \{"by":1\} threw ReferenceError: gone is not defined\n$/,
  );
  expect(throws.code).toBe(EXIT.evaluation);
});

test("a property that the mended code never tests is not said to break, nor to hold", async () => {
  const source = (next: string): string => `
    import { model, spec, value } from "@quorate/checker";
    const build = () => model({ at: value("idle") }, {
      actions: (action) => ({ go: action(({ at }) => (at === "idle" ? ${next} : undefined)) }),
      fairness: "weak",
      deadlock: "allowed",
      leadsTo: { recovers: [({ at }) => at === "stuck", ({ at }) => at === "done"] },
    });
    export default spec({ about: "gets stuck", parameters: {}, build });`;
  workplace.write("stuck.ts", source(`[{ at: "stuck" }, { at: "done" }]`));
  await workplace.check("run", "stuck.ts", "--trace", "stuck.json");
  workplace.write("stuck.ts", source(`{ at: "done" }`));
  const { stdout, code } = await workplace.check("replay", "stuck.json");
  expect(stdout).toMatch(/\nrecovers is not tested today, so it is not known to hold\.\n$/);
  expect(code).toBe(EXIT.expectation);
});

test("a run that now goes on beyond its trace, and still misses the goal, is not said to be mended", async () => {
  const source = (end: number): string => `
    import { model, spec, value } from "@quorate/checker";
    const build = () => model({ x: value(0) }, {
      actions: (action) => ({ count: action(({ x }) => (x < ${end} ? { x: x + 1 } : undefined)) }),
      fairness: "weak",
      deadlock: "allowed",
      eventually: { done: ({ x }) => x === 5 },
    });
    export default spec({ about: "ends early", parameters: {}, build });`;
  workplace.write("early.ts", source(3));
  await workplace.check("run", "early.ts", "--trace", "early.json");
  const codeWith = async (end: number): Promise<number | null> => {
    workplace.write("early.ts", source(end));
    return (await workplace.check("replay", "early.json")).code;
  };
  expect([await codeWith(4), await codeWith(5)]).toEqual([EXIT.expectation, EXIT.ok]);
});

test("a run that a bound now cuts short is not said to be judged", async () => {
  const source = (end: number): string => `
    import { model, spec, value } from "@quorate/checker";
    const build = () => model({ x: value(0) }, {
      actions: (action) => ({ count: action(({ x }) => (x === 0 ? [{ x: 1 }, { x: -1 }] : x > 0 && x < ${end} ? { x: x + 1 } : undefined)) }),
      fairness: "weak",
      deadlock: "allowed",
      constraint: ({ x }) => x < 3,
      eventually: { done: ({ x }) => x < 0 },
    });
    export default spec({ about: "may miss its goal", parameters: {}, build });`;
  workplace.write("cut.ts", source(2));
  await workplace.check("run", "cut.ts", "--trace", "cut.json");
  workplace.write("cut.ts", source(3));
  const { stdout, code } = await workplace.check("replay", "cut.json");
  expect([code, ...stdout.trimEnd().split("\n").slice(-2)]).toEqual([
    EXIT.ok,
    "done holds today in all runs that were judged, but only within the constraint. The bug may still lie beyond it.",
    "Not judged for done: runs that go beyond the model's bounds.",
  ]);
});

test("replay tells where a longer run ends badly, and if that is too far to judge", async () => {
  const countTo = (last: number): void =>
    workplace.write(
      "ends.ts",
      `import { model, spec, value } from "@quorate/checker";
       export default spec({ about: "Ends.", build: () => model({ n: value(0) }, {
         actions: (action) => ({ up: action(({ n }) => (n < ${last} ? { n: n + 1 } : undefined)) }),
         quiescent: { done: () => false },
       }) });`,
    );
  countTo(2);
  await workplace.check("run", "ends.ts", "--trace", "ends.json");
  countTo(4);
  expect(await workplace.check("replay", "ends.json")).toMatchObject({
    code: EXIT.safety,
    stdout: expect.stringContaining("still breaks in state 5"),
  });
  countTo(2_000);
  expect((await workplace.check("replay", "ends.json")).stdout).toMatch(/\nNot judged: the run now goes on[^\n]*\n$/);
});
