/** Tests `bin/quorate.cjs` in a package with a small script. */

import { spawnSync } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folderWith } from "../security/fixture.ts";

function run(script: string, command: string): { status: number | null; stdout: string } {
  const folder = folderWith({
    "package.json": JSON.stringify({ imports: { "#main": "./main.cjs" } }),
    "main.cjs": `(function (require, module, exports) { ${script} })`,
  });
  try {
    cpSync(new URL("../../bin", import.meta.url), join(folder, "bin"), { recursive: true });
    return spawnSync(process.execPath, [join(folder, "bin/quorate.cjs"), command], { encoding: "utf8" });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("a command that waits for something that never happens does not exit with 0", () => {
  expect(run("exports.ended = Promise.resolve();", "status").status).toBe(0);
  expect(run("exports.ended = new Promise(() => undefined);", "status").status).toBe(13);
});
