/** The commands that reports print work when they are pasted into a shell. */

import { spawnSync } from "node:child_process";
import { renameSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const SPECS = ["--specs", "my specs"];
renameSync(join(workplace.folder, "specs"), join(workplace.folder, "my specs"));
workplace.write(
  "my specs/odd/spec.ts",
  `import { choice, flag, model, spec, value } from "@quorate/checker";
   export default spec({
     about: "A counter that gets too large.",
     parameters: { mode: choice("mode", ["plain", "it's two", "a\\\\b"]), other: flag("other") },
     matrix: { rows: ["other"], columns: "mode", claims: { safe: ["small"] } },
     build: () => model({ n: value(0) }, {
       actions: (action) => ({ count: action(({ n }) => ({ n: (n + 1) % 3 })) }),
       always: { small: ({ n }) => n < 2 },
     }),
   });`,
);

/** Gives the first printed command of this name to a shell, and returns its exit code. */
function pasted({ stdout }: { readonly stdout: string }, name: string): number | null {
  const [, words = "none"] = new RegExp(`npx quorate-check (${name} .*?)(  |$)`, "m").exec(stdout) ?? [];
  return spawnSync("sh", ["-c", `${workplace.commandLine} ${words}`], { cwd: workplace.folder }).status;
}

test.each(["it's two", "a\\b"])("simulate with the value %s", async (mode) => {
  const ended = await workplace.check("simulate", "odd", "--set", `mode=${mode}`, ...SPECS);
  expect([pasted(ended, "simulate"), pasted(ended, "replay")]).toEqual([EXIT.safety, EXIT.safety]);
});

test("run, with a table", async () => {
  const ended = await workplace.check("run", "odd", ...SPECS);
  expect([pasted(ended, "run"), pasted(ended, "replay")]).toEqual([EXIT.safety, EXIT.safety]);
});

test("the gate and mutants", async () => {
  expect(pasted(await workplace.check(...SPECS), "replay")).toBe(EXIT.safety);
  const mutant = await workplace.check("mutants", "locks/mutex", "--show", "--only", "1", ...SPECS);
  expect(pasted(mutant, "replay")).toBe(EXIT.safety);
});

test("init", async () => {
  const { stdout } = await workplace.check("init", "first", "--specs", "new specs");
  const commands = ["run first ", "explore first ", ""].map((words) => `npx quorate-check ${words}--specs 'new specs'`);
  expect(stdout.match(/npx .*/g)).toEqual(commands);
});

test("an emitted test", async () => {
  await workplace.check("run", "grid.ts:breaks", "--trace", "grid.json");
  const { stdout } = await workplace.check("replay", "grid.json", "--emit-test", "my bug.test.ts");
  expect(stdout).toContain("npx vitest run 'my bug.test.ts'");
});
