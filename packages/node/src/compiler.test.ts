import { execFileSync } from "node:child_process";
import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { expect, onTestFinished, test } from "vitest";
import { startCompilingLittle } from "./compiler.ts";
import { withUsualFlags } from "./v8-flags.ts";

const isNode20 = process.versions.node.startsWith("20.");
const DEFAULTS = ["--interrupt-budget=67584", "--max-inlined-bytecode-size-cumulative=920"];

test.runIf(isNode20)("Node 20 has the settings, with the defaults that stored code is compiled with", () => {
  const options = execFileSync(process.execPath, ["--v8-options"], { encoding: "utf8" });
  expect(process.versions.v8).toMatch(/^11\.3\./);
  for (const flag of DEFAULTS) expect(options).toContain(`default: ${flag}\n`);
});

/** V8 computes this from all its settings. */
function tagWith(flags: readonly string[]): number {
  for (const flag of [...DEFAULTS, ...flags]) setFlagsFromString(flag);
  return cachedDataVersionTag();
}

/** Until the test ends, this process seems to have been started with these flags. */
function startedWith(flags: string[]): void {
  const { execArgv } = process;
  process.execArgv = flags;
  onTestFinished(() => {
    process.execArgv = execArgv;
    tagWith(execArgv.filter((flag) => flag.includes("inlined")));
  });
}

test.runIf(isNode20).each([
  ["--interrupt-budget=1000", ["--max-inlined-bytecode-size-cumulative=300"]],
  ["--max_inlined_bytecode_size_cumulative=50", ["--interrupt-budget=30000"]],
])("the user's %s stays", async (flag, ours) => {
  startedWith([flag]);
  const expected = tagWith([flag, ...ours]);
  tagWith([flag]);

  await startCompilingLittle(() => Promise.resolve());

  expect(cachedDataVersionTag()).toBe(expected);
});

test.runIf(isNode20)("a start has its own settings, and others count afterwards, also if it fails", async () => {
  startedWith([]);
  const starting = tagWith(["--interrupt-budget=500000"]);
  const serving = tagWith(["--interrupt-budget=30000", "--max-inlined-bytecode-size-cumulative=300"]);
  const usual = tagWith([]);
  expect(new Set([starting, serving, usual]).size).toBe(3);

  expect(await startCompilingLittle(() => Promise.resolve(cachedDataVersionTag()))).toBe(starting);
  expect(cachedDataVersionTag()).toBe(serving);
  expect(withUsualFlags(cachedDataVersionTag)).toBe(usual);
  tagWith([]);
  await expect(startCompilingLittle(() => Promise.reject(new Error("no disk")))).rejects.toThrow("no disk");
  expect(cachedDataVersionTag()).toBe(serving);
});
