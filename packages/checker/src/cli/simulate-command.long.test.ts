import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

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
