import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const MODEL = ["run", "grid.ts", "--set", "size=13", "--json"];

test("a search that is killed again and again finds the same in the end", async () => {
  const file = join(workplace.folder, "search");
  let killed = 0;
  // In the middle of a level or of a write, as it comes.
  for (const milliseconds of [0, 130, 270, 600]) {
    const child = workplace.start(".", [...MODEL, "--checkpoint", "search"], {});
    const ended = new Promise((resolve) => child.on("exit", resolve));
    // It is gone again once the search has ended, which may be before the next look.
    while (!existsSync(file) && child.exitCode === null) await sleep(5);
    await sleep(milliseconds);
    child.kill("SIGKILL");
    await ended;
    if (existsSync(file)) killed += 1;
  }
  expect(killed).toBeGreaterThan(0);
  const { stdout, code } = await workplace.check(...MODEL, "--checkpoint", "search");
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "holds", distinct: 13 ** 5, generated: 1 + 5 * 12 * 13 ** 4 });
  expect(code).toBe(EXIT.ok);
  expect(existsSync(file)).toBe(false);
});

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
