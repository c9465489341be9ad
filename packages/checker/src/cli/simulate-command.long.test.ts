import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterAll, expect, test, vi } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import type { Ended } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";
import { mergeCommand } from "./merge-command.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test("a violation: a short trace that can be replayed, and the command that repeats the run", async () => {
  const { stdout, code } = await workplace.check("simulate", "grid.ts:breaks", "--runs", "50");
  expect(code).toBe(EXIT.ok);
  expect(stdout).toMatch(/Property isBelow does not hold in state 21\./);
  const [, seed] = /simulate grid\.ts:breaks --seed (\d+) --runs 1\n/.exec(stdout) ?? [];
  const again = await workplace.check("simulate", "grid.ts:breaks", "--seed", seed ?? "none", "--runs", "1", "--json");
  expect(JSON.parse(again.stdout)).toMatchObject({ verdict: "violated", seed: Number(seed) });
  expect((await workplace.check("replay", "traces/grid-breaks-isBelow.itf.json")).code).toBe(EXIT.safety);
});

test("without a violation, nothing is claimed to hold", async () => {
  const { stdout, code } = await workplace.check("simulate", "counter.ts:holds", "--runs", "20", "--json");
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "incomplete",
    runs: 20,
    distinct: 4,
    properties: [
      { name: "isSmall", verdict: "unknown" },
      { name: "byOne", verdict: "unknown" },
      { name: "deadlock", verdict: "unknown" },
      { name: "atGoal", verdict: "reached" },
    ],
    coverage: [
      { part: "counter", values: 4 },
      { part: "constant", values: 1 },
    ],
  });
  expect(code).toBe(EXIT.ok);
});

test("several specs at once are refused", async () => {
  const { stderr, code } = await workplace.check("simulate", "locks", "--specs", "specs");
  expect(stderr).toContain("locks names several specs (locks/mutex, locks/token); a simulation takes one.");
  expect(code).toBe(EXIT.usage);
});

test.skipIf(process.platform === "win32")("Ctrl-C before the first step is not a success", async () => {
  workplace.write(
    "stopped.ts",
    `import { cluster, spec } from "@quorate/checker";
    const state = { durable: 0, volatile: 0 };
    let isStopped = false;
    // The first calls find the forged messages. That takes many turns, since each step is slow and leads to a new state.
    function step(_, { volatile }) {
      if (!isStopped) process.kill(process.pid, "SIGINT");
      isStopped = true;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 110);
      return { state: { ...state, volatile: volatile + 1 }, effects: [] };
    }
    const node = { protocol: { name: "greeting", initial: () => 0, start: () => ({ state, effects: [] }), step }, config: null };
    const nodes = { ada: node, bob: node, eve: node };
    const clients = { client: { to: ["ada"], requests: Array(10).fill({ type: "go" }) } };
    const build = () => cluster({ nodes, clients, faults: { byzantine: ["eve"] }, always: { isTrue: () => true } });
    export default spec({ about: "Stops itself.", build });`,
  );
  const { stdout, code } = await workplace.check("simulate", "stopped.ts", "--runs", "1");
  expect(stdout).toContain("Incomplete: it was stopped before the first step.");
  expect(code).toBe(EXIT.incomplete);
});

test("parts make their own runs, and merge joins them, names a missing one, and exits as the worst", async () => {
  // Of the seeds from 12 to 16, only the last gives a run that breaks the property.
  workplace.write(
    "dice.ts",
    `import { model, spec, value } from "@quorate/checker";
    const actions = (action) => ({ roll: action({ face: [1, 2, 3, 4, 5, 6] }, (s, { face }) => (s.face === 0 ? { face } : undefined)) });
    const build = () => model({ face: value(0) }, { actions, always: { isOther: (s) => s.face !== 6 }, deadlock: "allowed" });
    export default spec({ about: "One roll of a die.", build });`,
  );
  const part = (number: number): Promise<Ended> =>
    workplace.check(
      "simulate",
      "dice.ts",
      "--seed",
      "12",
      "--runs",
      "5",
      "--json",
      "--shard",
      `${number}/2`,
      "--results",
      `${number}.json`,
    );
  const [one, two] = await Promise.all([part(1), part(2)]);
  expect([one.code, two.code]).toEqual([EXIT.ok, EXIT.safety]);
  expect(JSON.parse(one.stdout)).toMatchObject({ verdict: "incomplete", runs: 3 });
  expect(JSON.parse(two.stdout)).toMatchObject({ verdict: "violated", runs: 1, seed: 16 });
  const whole = merged("2.json", "1.json");
  expect(whole.report).toContain("Saved as traces/dice-custom-isOther.part-2.itf.json");
  expect(whole.report).toContain("npx quorate-check simulate dice.ts --seed 16 --runs 1\n");
  expect(whole.report).toContain("Failed in part 2 of 2: 4 of 5 runs ended");
  expect(whole.code).toBe(EXIT.safety);
  expect(merged("1.json")).toEqual({ code: EXIT.incomplete, report: expect.stringContaining("without part 2") });
  workplace.write("deeper.json", workplace.read("2.json").replace(`"maxDepth":501`, `"maxDepth":900`));
  expect(() => merged("1.json", "deeper.json")).toThrow("--max-depth: 900 and 501");
});

/** Runs `merge` in this process, since a start of the command takes a second. */
function merged(...files: readonly string[]): { readonly code: number; readonly report: string } {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  try {
    const code = mergeCommand(files.map((file) => join(workplace.folder, file)));
    return { code, report: stripVTControlCharacters(write.mock.calls.map(([text]) => String(text)).join("")) };
  } finally {
    write.mockRestore();
  }
}

test("the seed that found the last new value is printed as --seed takes it", async () => {
  const { stdout } = await workplace.check("simulate", "counter.ts", "--runs", "1", "--seed", "12345");
  expect(stdout).toMatch(/\n {2}counter +4 +12345\n/);
});
