import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { openConsole } from "../report/console.ts";
import type { Job } from "./jobs.ts";
import { Pool } from "./pool.ts";

const folder = join(dirname(fileURLToPath(import.meta.url)), "../cli/fixtures");

const mutant: Job = {
  type: "mutant",
  files: { name: "counter", specFile: join(folder, "counter.ts"), manifestFile: "", mutantsFile: join(folder, "m.ts") },
  mutant: { id: "1", about: "", source: "", file: "counter.ts", find: "", replace: "", parameters: {}, property: "" },
};

test("a run that is stopped before its first mutant begins ends at once", async () => {
  const controller = new AbortController();
  const ended = new Pool(1).doJobs(openConsole(false), [mutant], controller.signal, () => {
    throw new Error("No job should end.");
  });
  // The specs of mutants are being compiled now.
  controller.abort();
  await expect(ended).resolves.toBeUndefined();
});

test("the timers of a spec don't run while its thread waits to help with another spec", async () => {
  const own = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(own, { recursive: true }));
  const [ended, late] = [join(own, "ended"), join(own, "late")];
  const jobOf = (name: string, code: string): Job => {
    const specFile = join(own, `${name}.ts`);
    writeFileSync(
      specFile,
      `import { existsSync, writeFileSync } from "node:fs";
      import { setTimeout } from "node:timers/promises";
      import { model, spec, value } from "@quorate/checker";
      const [ended, late] = ${JSON.stringify([ended, late])};
      ${code}
      export default spec({ about: "", parameters: {}, build: () => model({ x: value(0) }, { actions: () => ({}) }) });`,
    );
    const files = { name, specFile, manifestFile: "", mutantsFile: "" };
    return { type: "model", files, setting: { model: name, parameters: {}, expect: null }, reduce: false };
  };
  const first = jobOf("first", `setInterval(() => existsSync(ended) && writeFileSync(late, ""), 5);`);
  const second = jobOf("second", `while (!existsSync(ended)) await setTimeout(5); await setTimeout(100);`);

  const ends: unknown[] = [];
  await new Pool(2).doJobs(openConsole(false), [first, second, second], new AbortController().signal, (job, end) => {
    ends.push(end);
    if (job === first) setImmediate(() => writeFileSync(ended, ""));
  });

  expect(ends.map((end) => end instanceof Error)).toEqual([false, false, false]);
  expect(existsSync(late)).toBe(false);
});
