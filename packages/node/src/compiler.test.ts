import { execFileSync } from "node:child_process";
import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { expect, test } from "vitest";
import { startCompilingLittle } from "./compiler.ts";

const isNode20 = process.versions.node.startsWith("20.");
const DEFAULT = "--interrupt-budget=67584";

test.runIf(isNode20)("Node 20 has the setting, with the default that stored code is compiled with", () => {
  const options = execFileSync(process.execPath, ["--v8-options"], { encoding: "utf8" });
  expect(process.versions.v8).toMatch(/^11\.3\./);
  expect(options).toContain(`default: ${DEFAULT}\n`);
});

/** V8 computes this from all its settings. */
function tagWith(budget: string): number {
  setFlagsFromString(budget);
  return cachedDataVersionTag();
}

test.runIf(isNode20)("it is high during a start, and low afterwards, also if the start fails", async () => {
  const [high, low] = [tagWith("--interrupt-budget=500000"), tagWith("--interrupt-budget=30000")];
  expect(new Set([high, low, tagWith(DEFAULT)]).size).toBe(3);

  expect(await startCompilingLittle(() => Promise.resolve(cachedDataVersionTag()))).toBe(high);
  expect(cachedDataVersionTag()).toBe(low);
  await expect(startCompilingLittle(() => Promise.reject(new Error("no disk")))).rejects.toThrow("no disk");
  expect(cachedDataVersionTag()).toBe(low);
});
