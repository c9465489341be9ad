/** Both commands, if a full disk takes none of their output. */

import { spawnSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";

function runWithFull(stream: "stdout" | "stderr", command: string, words: readonly string[]) {
  const full = openSync("/dev/full", "w");
  try {
    return spawnSync(
      process.execPath,
      [fileURLToPath(new URL(`../../packages/${command}`, import.meta.url)), ...words],
      {
        stdio: stream === "stdout" ? ["ignore", full, "pipe"] : ["ignore", "pipe", full],
        encoding: "utf8",
      },
    );
  } finally {
    closeSync(full);
  }
}

describe.skipIf(process.platform !== "linux").each([
  { command: "checker/bin/check.mjs", code: 153 },
  { command: "node/bin/quorate.cjs", code: 74 },
])("$command", ({ command, code }) => {
  test("says in one line that standard output can't be written", () => {
    const { status, stderr } = runWithFull("stdout", command, ["--help"]);
    expect(stderr).toMatch(/^quorate[-a-z]*: Standard output can't be written \(ENOSPC.*\n$/);
    expect(status).toBe(code);
  });

  test("keeps its exit code if standard error can't be written", () => {
    expect(runWithFull("stderr", command, ["--no-such-flag"]).status).toBe(64);
  });
});
