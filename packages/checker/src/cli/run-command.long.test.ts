import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, describe, expect, test } from "vitest";
import { fromItf } from "../trace/itf.ts";
import { TLC_LINES, Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test.concurrent("a deadlock and a wrong step have their own words", async () => {
  const [deadlock, step] = await Promise.all([
    workplace.check("run", "counter.ts", "--set", "stops=true", "max=2"),
    workplace.check("run", "counter.ts", "--set", "leaps=true", "--set", "max=2"),
  ]);
  expect(deadlock.stdout).toContain("State 3 is a deadlock: no action is possible in it.\nSaved as traces/");
  expect(deadlock.code).toBe(EXIT.deadlock);
  expect(step.stdout).toContain("Property byOne does not hold for the step to state 2.\nSaved as traces/");
  expect(step.code).toBe(EXIT.safety);
});

test.concurrent("violated properties of two kinds with one name have a trace each", async () => {
  workplace.write(
    "same-name.mjs",
    `
      import { model, spec, value } from "@quorate/checker";
      const isThree = ({ x }) => x === 3;
      const actions = (action) => ({ count: action(({ x }) => (x < 2 ? { x: x + 1 } : undefined)) });
      const options = { actions, fairness: "weak", deadlock: "allowed" };
      const build = () => model({ x: value(0) }, { ...options, eventually: { isThree }, alwaysPossible: { isThree } });
      export default spec({ about: "A counter that ends too early.", build });
    `,
  );
  const { stdout, code } = await workplace.check("run", "same-name.mjs", "--json");
  expect(JSON.parse(stdout)).toMatchObject({
    properties: [
      { kind: "eventually", trace: "traces/same-name-custom-isThree.itf.json" },
      { kind: "alwaysPossible", trace: "traces/same-name-custom-isThree-alwaysPossible.itf.json" },
    ],
  });
  expect(code).toBe(EXIT.safety);
});

test.concurrent.each<readonly [string, readonly string[], string]>([
  ["a wrong count", ["counter.ts:wrong-count"], "Not as expected: distinct is 5, and should be 6."],
  ["a goal never reached", ["counter.ts", "--set", "goal=9"], "Not as expected: atGoal was never reached."],
])("not as expected: %s", async (_, words, message) => {
  const { stdout, code } = await workplace.check("run", ...words);
  expect(stdout).toContain(message);
  expect(stdout).toMatch(TLC_LINES);
  expect(code).toBe(EXIT.expectation);
});

test.concurrent.each([
  ["--max-states", "3", "max-states"],
  ["--max-depth", "2", "max-depth"],
  ["--time-limit", "1ms", "time-limit"],
])("%s %s ends a run, which is incomplete then", async (option, value, limit) => {
  const { stdout, stderr, code } = await workplace.check("run", "endless.ts", option, value, "--json");
  expect(code).toBe(EXIT.incomplete);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "incomplete",
    limit,
    properties: [
      { name: "isPositive", verdict: "unknown" },
      { name: "deadlock", verdict: "unknown" },
      { name: "isNegative", verdict: "unknown" },
    ],
  });
  expect(stderr).toContain("Incomplete: the search ended at its limit of");
  expect(stderr).not.toContain("complete state graph");
});

test.concurrent.for(["run", "simulate"])("Ctrl-C ends %s while a spec's module does not return", async (command) => {
  workplace.write(`${command}-loop.ts`, `process.stderr.write("under way\\n"); for (;;);`);
  const ended = await workplace.checkUntilUnderWay([command, `${command}-loop.ts`], (child) => child.kill("SIGINT"));
  expect(ended).toMatchObject({ stdout: "", code: null });
});

test.concurrent("a spec that exits the process with 0 does not pass", async () => {
  workplace.write("exits.ts", workplace.read("endless.ts").replace(/process\.stderr\.write\(.*\)/, "process.exit(0)"));
  const { stderr, code } = await workplace.check("run", "exits.ts");
  expect(stderr).toContain("has called process.exit, so the command ends without a verdict");
  expect(code).toBe(EXIT.evaluation);
});

test.concurrent("an error that a spec throws after the search ends the command, though its timer goes on", async () => {
  const late = `process.once("beforeExit", () => setInterval(() => { throw new Error("too late"); }, 1));`;
  workplace.write("late.ts", `${late}\n${workplace.read("counter.ts")}`);
  const { stderr, code } = await workplace.check("run", "late.ts");
  expect([stderr, code]).toEqual([expect.stringContaining("a timer: Error: too late"), EXIT.evaluation]);
});

test.concurrent("a spec that waits for ever is told so", async () => {
  workplace.write("waits.ts", "await new Promise(() => {});");
  const { stderr, code } = await workplace.check("run", "waits.ts");
  expect([stderr, code]).toEqual([expect.stringContaining("awaits a promise that never settles"), EXIT.evaluation]);
});

test.concurrent("--seed hashes states otherwise, and finds the same", async () => {
  const chanceOf = (text: string): string | undefined => /.* from the fingerprints found/.exec(text)?.[0];
  const runs = await Promise.all(["0", "1"].map((seed) => workplace.check("run", "counter.ts", "--seed", seed)));
  for (const { stdout, code } of runs) {
    expect(stdout).toMatch(TLC_LINES);
    expect(code).toBe(EXIT.ok);
  }
  expect(chanceOf(runs[0]?.stdout ?? "")).not.toBe(chanceOf(runs[1]?.stdout ?? ""));
});

test.concurrent("Ctrl-C ends a run with a report", async () => {
  const { stdout, stderr, code } = await workplace.checkUntilUnderWay(["run", "endless.ts"], (child) => {
    child.kill("SIGINT");
  });
  expect(stdout).toContain("Incomplete: the search was stopped (interrupted).");
  expect(stdout).toMatch(TLC_LINES);
  // A search that takes long also reports its progress.
  expect(stderr).toMatch(/^(under way\n|endless\.ts.* generated, .*\n)+$/);
  expect(code).toBe(EXIT.incomplete);
});

describe("functions at fault", () => {
  test.concurrent.each<readonly [string, string]>([
    ["throws", 'After these steps, action increment of {"by":1} threw Error: two is too much\n'],
    [
      "impure",
      `After these steps, action increment of {"by":1} is not pure: two calls with equal input differ: [{"n":2}] and then [{"n":3}]
  on input the state {"n":2,"owner":{"a":0,"b":0},"seen":[]}`,
    ],
    ["not-plain", "its result is not plain data: [0].n.deep[1] is an instance of Map"],
    [
      "property-not-boolean",
      'always property isFine threw TypeError: it returned the text "yes" instead of true or false',
    ],
  ])("%s: the steps that led to it, and where in the spec", async (fault, message) => {
    const { stdout, stderr, code } = await workplace.check("run", "faults.ts", "--set", `fault=${fault}`);
    expect(stdout).toContain("3. increment {by: 1}\n     n  1 -> 2\n\nAfter these steps, ");
    expect(stdout).toContain(message);
    expect(stdout).not.toContain("checker/src");
    expect(stdout).toMatch(TLC_LINES);
    expect(stdout).not.toContain("complete state graph");
    expect(stderr).toBe("");
    expect(code).toBe(EXIT.evaluation);
    if (fault === "throws") expect(stdout).toMatch(/too much\n {4}at doubled \(.*faults\.ts:\d+:\d+\)\n/);
  });

  test.concurrent("too many successors: the steps that led to the state, and a result", async () => {
    const words = ["faults.ts", "--set", "fault=too-many-successors", "--json"];
    const { stdout, stderr, code } = await workplace.check("run", ...words);
    expect(stderr).toContain("After these steps, there are more than 65536 successors\n");
    expect(JSON.parse(stdout)).toMatchObject({ verdict: "incomplete", error: "there are more than 65536 successors" });
    expect(code).toBe(EXIT.evaluation);
  });

  test.concurrent.each<readonly [string, string, number]>([
    ["initial-lacks-function", "Each must give n, owner, seen: functions by key, sets as lists.", EXIT.evaluation],
    ["domain-not-plain", "it can't be set up: .by is an instance of Map", EXIT.load],
    ["build-throws", "faults.ts:custom can't be built: nothing to build", EXIT.load],
  ])("%s: no stack, and no result", async (fault, message, exitCode) => {
    const { stdout, stderr, code } = await workplace.check("run", "faults.ts", "--set", `fault=${fault}`, "--json");
    expect(stderr).toMatch(/^quorate-check: faults\.ts:custom/);
    expect(stderr).toContain(message);
    expect(stderr).not.toMatch(/\n {4}at /);
    expect(stdout).toBe("");
    expect(code).toBe(exitCode);
  });
});

test.concurrent("--json: one object a model, with the fields that are promised and no others", async () => {
  const words = ["counter.ts", "counter.ts:wrong-count", "--json"];
  const { stdout, stderr, code } = await workplace.check("run", ...words);
  expect(code).toBe(EXIT.expectation);
  const lines = stdout.trimEnd().split("\n");
  const [holds, breaks, wrong] = lines.map((line): unknown => JSON.parse(line));
  const always = {
    spec: "counter.ts",
    seconds: expect.any(Number),
    collisionProbability: expect.any(Number),
    workers: 1,
  };
  const defaults = { max: 3, small: 20, goal: 0, leaps: false, stops: false, leaves: false };
  expect(lines).toHaveLength(3);
  expect(holds).toEqual({
    ...always,
    model: "holds",
    parameters: defaults,
    verdict: "holds",
    distinct: 4,
    generated: 5,
    depth: 4,
    properties: [
      { name: "isSmall", kind: "always", verdict: "holds" },
      { name: "byOne", kind: "step", verdict: "holds" },
      { name: "deadlock", kind: "deadlock", verdict: "holds" },
      { name: "atGoal", kind: "sometimes", verdict: "reached" },
    ],
  });
  expect(breaks).toEqual({
    ...always,
    model: "breaks",
    parameters: { ...defaults, max: 5, small: 5 },
    verdict: "violated",
    distinct: 6,
    generated: 6,
    depth: 5,
    properties: [
      {
        name: "isSmall",
        kind: "always",
        verdict: "violated",
        trace: "traces/counter-breaks-isSmall.itf.json",
        html: "traces/counter-breaks-isSmall.html",
      },
      { name: "byOne", kind: "step", verdict: "unknown" },
      { name: "deadlock", kind: "deadlock", verdict: "unknown" },
      { name: "atGoal", kind: "sometimes", verdict: "reached" },
    ],
  });
  const differences = ["distinct is 5, and should be 6"];
  expect(wrong).toMatchObject({ model: "wrong-count", verdict: "holds", distinct: 5, differences });
  expect(fromItf(JSON.parse(workplace.read("traces/counter-breaks-isSmall.itf.json"))).trace).toHaveLength(6);
  expect(stderr).toMatch(TLC_LINES);
});

test.concurrent("--json says why a run ended at a function's fault", async () => {
  const { stdout, code } = await workplace.check("run", "faults.ts", "--json");
  expect(code).toBe(EXIT.evaluation);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "incomplete",
    error: expect.stringMatching(/^action increment of \{"by":1\} threw Error: two is too much$/) as unknown,
  });
});

test.concurrent.each<readonly [string, readonly string[], string]>([
  ["before the spec", ["--set", "max=4", "counter.ts"], "counter.ts:wrong-count (max=4"],
  [
    "each with its own --set",
    ["--set", "max=5", "counter.ts", "--set", "small=5"],
    "counter.ts:breaks (max=5, small=5",
  ],
  ["several behind one --set", ["counter.ts", "--set", "max=5", "small=5"], "counter.ts:breaks (max=5, small=5"],
  ["several, and then the spec", ["--set", "max=5", "small=5", "./counter.ts"], "./counter.ts:breaks (max=5, small=5"],
])("parameters can be given %s", async (_, words, title) => {
  const { stdout } = await workplace.check("run", ...words);
  expect(stdout).toMatch(TLC_LINES);
  expect(stdout.slice(0, title.length)).toBe(title);
});

test.concurrent("a trace that can't be saved is still printed, and the exit code is that of the violation", async () => {
  const words = ["counter.ts", "--set", "small=2", "--trace", "package.json/x"];
  const { stdout, stderr, code } = await workplace.check("run", ...words);
  expect(stdout).toContain("Property isSmall does not hold in state 3.");
  expect(stdout).not.toContain("Saved as");
  expect(stderr).toMatch(/^quorate-check: warning: the trace can't be saved: .*Name another file with --trace\.\n$/);
  expect(code).toBe(EXIT.safety);
});

test.concurrent("a closed standard error does not change the result", async () => {
  const script = `(${workplace.commandLine} run counter.ts --set small=2 --json 2>&1 >unread.json; echo $? >unread.code) | true`;
  await promisify(execFile)("sh", ["-c", script], { cwd: workplace.folder });

  expect(JSON.parse(workplace.read("unread.json"))).toMatchObject({ verdict: "violated", depth: 2 });
  expect(workplace.read("unread.code")).toBe(`${EXIT.safety}\n`);
});

test.concurrent("from a folder below: the specs above, a folder of them, one without a manifest", async () => {
  workplace.write("below/here/note.txt", "");
  const { stdout, stderr, code } = await workplace.checkIn("below/here", ["run", "locks", "--json"]);
  expect(stdout.split("\n").map((line) => /"spec":"(.*?)","model":"(.*?)"/.exec(line)?.slice(1))).toEqual([
    ["locks/mutex", "2-processes"],
    ["locks/token", "custom"],
    undefined,
  ]);
  expect(stderr).toContain("locks/token:custom (nodes=3)");
  expect(code).toBe(EXIT.ok);
});

test.concurrent("a folder by its path; parameters of a model mean the model", async () => {
  const words = ["run", "./specs/locks/mutex", "--set", "processes=3"];
  const { stdout, stderr, code } = await workplace.checkIn(".", words, { NO_COLOR: "1" });
  expect(stdout).toMatch(/^\.\/specs\/locks\/mutex:3-processes \(processes=3\)\n/);
  // oxlint-disable-next-line no-control-regex
  expect(stdout + stderr).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
  expect(code).toBe(EXIT.ok);
});
