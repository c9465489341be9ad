import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const MODEL = "fixed-leader/late-messages:failover";

const check = (...words: string[]) =>
  spawnSync(process.execPath, ["packages/checker/bin/check.mjs", ...words], { cwd: ROOT, encoding: "utf8" });

test.each([
  ["run", "holds", []],
  ["simulate", "incomplete", ["--runs", "1"]],
])("the report and the JSON of %s say that it began after a prefix", (command, verdict, flags) => {
  const { stdout, stderr } = check(command, MODEL, "--json", ...flags);
  expect(JSON.parse(stdout)).toMatchObject({ verdict, prefix: true });
  expect(stderr).toContain("began after the prefix, whose own states don't count for the verdict.");
});
