/** Tests `tools/source-hooks.mjs`. With outdated code, other tests would pass whatever their sources say. */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { plant } from "./repository/fixture.ts";

const HOOKS = new URL("../use-source-hooks.mjs", import.meta.url).href;

test("each change of a source counts, and an error has its line", () => {
  const file = join(plant({}), "a.ts");
  for (const word of ["one", "one", "two"]) {
    writeFileSync(file, `type Word = string;\n\nthrow new Error("${word}" as Word);`);
    const { stderr } = spawnSync(process.execPath, ["--import", HOOKS, file], { encoding: "utf8" });
    expect(stderr).toContain(`Error: ${word}`);
    expect(stderr).toContain("a.ts:3:7");
  }
});
