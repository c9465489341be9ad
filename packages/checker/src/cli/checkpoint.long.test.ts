import { randomInt } from "node:crypto";
import { once } from "node:events";
import { existsSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** `QUORATE_RANDOM_SEED=7` repeats the delays. The machine's speed still decides what the search does at those moments. */
const SEED = Number(process.env["QUORATE_RANDOM_SEED"] ?? randomInt(2 ** 31));
const KILLS = 3;
const DELAY_MILLISECONDS_MAX = 300;

/** Each node of the ring has sent 0 to 4 messages, any of which may have arrived. */
const OF_A_NODE = { states: 1 + 2 + 4 + 8 + 16, requests: 1 + 2 + 4 + 8, deliveries: 1 + 2 * 2 + 3 * 4 + 4 * 8 };

test.for([
  { kind: "model", distinct: 11 ** 5, generated: 1 + 5 * 10 * 11 ** 4 },
  {
    kind: "cluster",
    distinct: OF_A_NODE.states ** 3,
    generated: 1 + 3 * (OF_A_NODE.requests + OF_A_NODE.deliveries) * OF_A_NODE.states ** 2,
  },
])(
  `the search of a $kind that is killed at random moments finds the same in the end (seed ${SEED})`,
  async ({ kind, ...counts }) => {
    const file = join(workplace.folder, kind);
    const words = ["run", "killed.ts", "--set", `kind=${kind}`, "--json", "--checkpoint", kind];
    const delays = await fc.sample(fc.noBias(fc.nat(DELAY_MILLISECONDS_MAX)), { seed: SEED, numRuns: KILLS });
    for (const milliseconds of delays) {
      expect(await killAfterSaving(words, file, milliseconds)).toBe("SIGKILL");
      expect(existsSync(file)).toBe(true);
    }
    const { stdout, stderr, code } = await workplace.check(...words);
    expect(stderr).not.toContain("in the initial state");
    expect(JSON.parse(stdout)).toMatchObject({ verdict: "holds", ...counts });
    expect(code).toBe(EXIT.ok);
    expect(existsSync(file)).toBe(false);
  },
);

/**
 * Kills a search some time after it has first saved `file`: in a level, or in a write. On a fast machine, the fixture may
 * kill it earlier, in its last state. @returns the signal that ended it
 */
async function killAfterSaving(words: readonly string[], file: string, milliseconds: number): Promise<string | null> {
  const savedAt = (): number | undefined => statSync(file, { throwIfNoEntry: false })?.mtimeMs;
  const before = savedAt();
  const child = workplace.start(".", words, { NEVER_ENDS: "1" });
  const ended = once(child, "exit");
  while (savedAt() === before && child.exitCode === null && child.signalCode === null) await sleep(5);
  await sleep(milliseconds);
  child.kill("SIGKILL");
  await ended;
  return child.signalCode;
}

test("a checkpoint of other sources, parameters or seeds is refused, and so are several models or workers", async () => {
  await workplace.check("run", "grid.ts", "--max-depth", "3", "--checkpoint", "begun");
  const refused = async (...words: readonly string[]): Promise<readonly unknown[]> => {
    const { stderr, code } = await workplace.check("run", ...words, "--checkpoint", "begun");
    return [code, /(?:differs in its|--checkpoint) [^;.,]*/.exec(stderr)?.[0]];
  };
  expect(await refused("grid.ts", "--set", "size=4")).toEqual([EXIT.load, "differs in its parameters"]);
  expect(await refused("grid.ts", "--seed", "1")).toEqual([EXIT.load, "differs in its seed"]);
  // From another folder, the sources are the same.
  const { code } = await workplace.checkIn("specs", [
    "run",
    "../grid.ts",
    "--max-depth",
    "3",
    "--checkpoint",
    "../begun",
  ]);
  expect(code).toBe(EXIT.incomplete);
  workplace.write("grid.ts", `${workplace.read("grid.ts")}\nconsole.error("changed");\n`);
  expect(await refused("grid.ts")).toEqual([EXIT.load, "differs in its sources"]);
  expect(await refused("counter.ts")).toEqual([EXIT.usage, "--checkpoint names one file"]);
  expect(await refused("grid.ts", "--workers", "2")).toEqual([EXIT.usage, "--checkpoint works with one worker only"]);
});

test("a search that ends before it can be saved says so", async () => {
  const { stdout, code } = await workplace.check(
    "run",
    "counter.ts:holds",
    "--max-states",
    "1",
    "--checkpoint",
    "early",
  );
  expect([code, existsSync(join(workplace.folder, "early"))]).toEqual([EXIT.incomplete, false]);
  expect(stdout).toMatch(/\nThe search ended before it could be saved in early, so the next run begins again.\n$/);
});

test.each(["--results", "--junit", "--trace"])("%s can't replace a checkpoint through a link", async (flag) => {
  const [file, link] = [`file${flag}`, `link${flag}`];
  workplace.write(file, "hours of work");
  symlinkSync(file, join(workplace.folder, link));
  for (const [checkpoint, output] of [
    [link, file],
    [file, link],
  ] as const) {
    const { code } = await workplace.check("run", "counter.ts:holds", "--checkpoint", checkpoint, flag, output);
    expect([code, workplace.read(file)]).toEqual([EXIT.usage, "hours of work"]);
  }
});
