/** `quorate-check run --workers`. */

import { afterAll, expect, test } from "vitest";
import { TLC_LINES, Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** Three nodes count 60 requests each: enough states to be divided. */
const TICKING = `
  import { cluster, spec } from "@quorate/checker";
  const counter = {
    name: "counter",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: 0 }, effects: [{ type: "setTimer", timer: "tick" }] }),
    step: (_, { durable, volatile }) => ({ state: { durable, volatile: volatile + 1 }, effects: [] }),
  };
  const ids = ["a", "b", "c"];
  const of = (value) => Object.fromEntries(ids.map((id) => [id, value(id)]));
  const build = () =>
    cluster({
      nodes: of(() => ({ protocol: counter, config: null })),
      clients: of((id) => ({ to: [id], requests: Array.from({ length: 60 }, () => ({ type: "count" })) })),
      timeouts: { tikc: 1 },
      always: { isCounting: (s) => s.nodes.every(({ state }) => state.volatile >= 0) },
    });
  export default spec({ about: "Counters.", build });
`;

test.concurrent("finds the same states, and says how many threads shared them", async () => {
  const { stdout, code } = await workplace.check("run", "grid.ts", "--set", "size=9", "--workers", "2", "--json");
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "holds",
    distinct: 9 ** 5,
    generated: 1 + 5 * 8 * 9 ** 4,
    depth: 41,
    workers: 2,
    properties: [
      { name: "isBelow", verdict: "holds" },
      { name: "atEnd", verdict: "reached" },
    ],
  });
  expect(code).toBe(EXIT.ok);
});

test.concurrent("a counterexample is as short, and counts that depend on the order of threads are not checked", async () => {
  const { stdout, code } = await workplace.check("run", "grid.ts:breaks", "--workers", "3");
  expect(stdout).toContain("Property isBelow does not hold in state 21.");
  expect(stdout).toContain("As expected: isBelow breaks.");
  expect(stdout).toMatch(/s with 3 workers, /);
  expect(stdout).toMatch(TLC_LINES);
  expect(code).toBe(EXIT.ok);
  const replayed = await workplace.check("replay", "traces/grid-breaks-isBelow.itf.json");
  expect(replayed.code).toBe(EXIT.safety);
});

test.concurrent("a function at fault: the steps that led to it, and where in the spec", async () => {
  const { stdout, code } = await workplace.check("run", "grid.ts", "--set", "throwsAt=20", "--workers", "2");
  expect(stdout).toMatch(
    /After these steps, action increment of .* threw Error: far enough\n {4}at .*grid\.ts:\d+:\d+/,
  );
  expect(code).toBe(EXIT.evaluation);
});

test.concurrent("a misspelt timer is found, though no thread has seen all timers that are set", async () => {
  workplace.write("ticking.ts", TICKING);
  const { stderr, code } = await workplace.check("run", "ticking.ts", "--workers", "2");
  expect(stderr).toContain(
    "timeouts names tikc, a timer that no node sets, and so tick never fires. Did you mean tick?",
  );
  expect(code).toBe(EXIT.load);
});

test.concurrent("a property may expect messages to stay, though only one thread has seen it read them", async () => {
  workplace.write(
    "stays.ts",
    `import { cluster, spec } from "@quorate/checker";
    const hello = { type: "send", to: "a", message: { type: "hello" }, after: "durable" };
    const protocol = {
      name: "forgetful",
      initial: () => 0,
      start: (_, durable) => ({ state: { durable, volatile: 0 }, effects: [hello] }),
      step: (_, { durable, volatile }, { type }) => ({
        state: type === "request" ? { durable: volatile === 1 ? 0 : durable, volatile: volatile + 1 } : { durable, volatile },
        effects: [],
      }),
    };
    const build = () =>
      cluster({
        nodes: { a: { protocol, config: null, disks: Array.from({ length: 2500 }, (_, n) => n) } },
        clients: { user: { to: ["a"], requests: [{ type: "count" }, { type: "count" }] } },
        deadlock: "forbidden",
        quiescent: { isHelloLeft: ({ messages }) => messages.length === 1 },
      });
    export default spec({ about: "A message that is ignored.", build });`,
  );
  const { stdout, code } = await workplace.check("run", "stays.ts", "--workers", "2", "--json");
  const kept = { verdict: "holds", keepsMessages: true };
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "holds", workers: 2, properties: [kept, kept] });
  expect(code).toBe(EXIT.ok);
});

test.concurrent("a limit of states ends all of them", async () => {
  const words = ["grid.ts", "--set", "size=20", "--max-states", "100000", "--workers", "2", "--json"];
  const { stdout, code } = await workplace.check("run", ...words);
  const { distinct, ...result } = JSON.parse(stdout) as { readonly distinct: number };
  expect(result).toMatchObject({ verdict: "incomplete", limit: "max-states", workers: 2 });
  expect(distinct).toBeGreaterThanOrEqual(100_000);
  expect(distinct).toBeLessThan(100_100);
  expect(code).toBe(EXIT.incomplete);
});

test.concurrent("a small model is explored by one, and a spec that can't be built says so once", async () => {
  const small = await workplace.check("run", "counter.ts:holds", "--workers", "2", "--json");
  expect(JSON.parse(small.stdout)).toMatchObject({ distinct: 4, generated: 5, workers: 1 });
  const words = ["faults.ts", "--set", "fault=build-throws", "--workers", "2"];
  const { stderr, code } = await workplace.check("run", ...words);
  expect(stderr).toBe("quorate-check: faults.ts:custom can't be built: nothing to build\n");
  expect(code).toBe(EXIT.load);
});

test.concurrent("threads that number values in their own ways don't report that a broken property holds", async () => {
  workplace.write(
    "numbered.ts",
    `import { model, spec, value } from "@quorate/checker";
    const words = [""];
    const ids = new Map();
    const idOf = (word) => ids.getOrInsertComputed(word, () => words.push(word) - 1);
    const add = ({ id }, { letter }) => (words[id].length < 13 ? { id: idOf(words[id] + letter) } : undefined);
    const build = () => model({ id: value(0) }, {
      actions: (action) => ({ add: action({ letter: ["a", "b"] }, add) }),
      always: { isMixed: ({ id }) => words[id] !== "b".repeat(13) },
      deadlock: "allowed",
    });
    export default spec({ about: "Words.", build });`,
  );
  for (const bound of [[], ["--max-depth", "13"]]) {
    const { stdout, stderr, code } = await workplace.check("run", "numbered.ts", "--workers", "2", ...bound);
    expect(stderr).toContain("the same steps lead to other states in each of its threads");
    expect(stdout).not.toContain("holds");
    expect(code).toBe(EXIT.evaluation);
  }
});

test.concurrent("Ctrl-C ends all of them with a report", async () => {
  const { stdout, code } = await workplace.checkUntilUnderWay(["run", "endless.ts", "--workers", "2"], (child) => {
    child.kill("SIGINT");
  });
  expect(stdout).toContain("Incomplete: the search was stopped (interrupted).");
  expect(code).toBe(EXIT.incomplete);
});
