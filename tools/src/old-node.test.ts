import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const PRETEND = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "24.11.0" })`;

test.each([
  ["quorate", "node/bin/quorate.cjs", 71],
  ["quorate-check", "checker/bin/check.mjs", 153],
])("%s refuses a Node that is too old", (name, file, status) => {
  const words = ["--import", PRETEND, fileURLToPath(new URL(`../../packages/${file}`, import.meta.url)), "--help"];
  const stderr = `${name}: This is Node 24.11.0. Install Node 26 or newer.\n`;
  expect(spawnSync(process.execPath, words, { encoding: "utf8" })).toMatchObject({ status, stdout: "", stderr });
});
