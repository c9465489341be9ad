import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

test("the report and the JSON of a model say that its search began after a prefix", () => {
  const command = ["packages/checker/bin/check.mjs", "run", "fixed-leader/late-messages:failover", "--json"];
  const { stdout, stderr } = spawnSync(process.execPath, command, { cwd: ROOT, encoding: "utf8" });
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "holds", prefix: true });
  expect(stderr).toContain("The search began after the prefix, whose own states were not checked.");
});
