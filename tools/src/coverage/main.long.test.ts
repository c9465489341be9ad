import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

function coverage(...words: string[]) {
  const command = ["main.ts", ...words];
  return spawnSync(process.execPath, command, { cwd: new URL(".", import.meta.url), encoding: "utf8" });
}

test("a function is listed until a model runs it", () => {
  const place = /zab\/transfer.ts:\d+ {2}function onTransferTimeout\(/;
  expect(coverage("zab/epochs:transfer").stdout).toMatch(place);
  const { stdout } = coverage("zab/epochs:transfer", "zab/epochs:transfer-given-up");
  expect(stdout).toContain("Models searched: 2.");
  expect(stdout).not.toMatch(place);
});

test("a wrong name is refused", () => {
  expect(coverage("zab/epoch")).toMatchObject({
    status: 64,
    stderr: expect.stringContaining("zab/epoch names no model"),
  });
});
