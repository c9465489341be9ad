/** Runs the steps of the project's GitHub Action as GitHub's runner does. */

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const action = parse(readFileSync(join(ROOT, "action.yml"), "utf8"));
const folder = mkdtempSync(join(tmpdir(), "quorate-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The step's script with the inputs' defaults, except `inputs`. */
function check(inputs: Readonly<Record<string, string>>, more: NodeJS.ProcessEnv = {}) {
  const [step] = action.runs.steps;
  const valueOf = (text: string): string =>
    text.replace(/\$\{\{ inputs\.([\w-]+) \}\}/g, (_, name: string) => inputs[name] ?? action.inputs[name].default);
  const environment = Object.fromEntries(Object.entries<string>(step.env).map(([name, text]) => [name, valueOf(text)]));
  const options = {
    cwd: join(folder, valueOf(step["working-directory"])),
    env: { ...process.env, ...environment, ...more },
  };
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
    execFile("bash", ["--noprofile", "--norc", "-eo", "pipefail", "-c", step.run], options, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

test.each([
  ["", []],
  ["run lease\n  lock\n", ["run", "lease", "lock"]],
  [`--grep 'lock|mutant 2' --grep="it's" ''`, ["--grep", "lock|mutant 2", "--grep=it's", ""]],
  ["--grep ^a\\.* --grep '\\d$' $HOME it's", ["--grep", "^a\\.*", "--grep", "\\d$", "$HOME", "it's"]],
])("the arguments %j reach the command", async (text, words) => {
  mkdirSync(join(folder, "echo"), { recursive: true });
  writeFileSync(join(folder, "echo/npx"), `#!/bin/sh\nprintf '%s\\n' "$@"`, { mode: 0o755 });
  const { stdout } = await check({ arguments: text }, { PATH: `${join(folder, "echo")}:${process.env["PATH"]}` });
  expect(stdout.split("\n")).toEqual(["--no-install", "quorate-check", ...words, "--junit", "quorate-check.xml", ""]);
});

test("the Action runs the gate of a project, or any command", async () => {
  mkdirSync(join(folder, "node_modules/.bin"), { recursive: true });
  mkdirSync(join(folder, "node_modules/@quorate"));
  for (const name of ["checker", "core"]) {
    symlinkSync(join(ROOT, "packages", name), join(folder, "node_modules/@quorate", name));
  }
  symlinkSync(join(ROOT, "packages/checker/bin/check.mjs"), join(folder, "node_modules/.bin/quorate-check"));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  expect(await check({ arguments: "list --specs none" })).toMatchObject({ code: 64 });
  await new Promise((resolve) => execFile("npx", ["quorate-check", "init"], { cwd: folder }, resolve));
  const gate = await check({});
  expect(gate).toMatchObject({ code: 0, stdout: expect.stringContaining("The gate holds: 2 of 2") });
  expect(readFileSync(join(folder, "quorate-check.xml"), "utf8")).toContain('tests="2" failures="0"');
  expect(await check({ arguments: "run election --max-states 10" })).toMatchObject({ code: 2 });
  // A package of a monorepo has no node_modules of its own, and no lock file for npm ci.
  mkdirSync(join(folder, "packages/one"), { recursive: true });
  writeFileSync(join(folder, "packages/one/package.json"), '{ "type": "module" }');
  const part = await check({ "working-directory": "packages/one", arguments: "run election --max-states 10" });
  expect(part).toMatchObject({ code: 2 });
});
