/** Tests `bin/new-space.cjs`, in processes of their own. */

import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const TOOL = fileURLToPath(new URL("../../bin/new-space.cjs", import.meta.url));

/** The size of the space in MiB before and after the call, and whether V8 then has its former settings. */
function enlarged(...flags: readonly string[]): { before: number; after: number; isUsual: boolean } {
  const script = `
    const { enlargeNewSpace } = require(${JSON.stringify(TOOL)});
    const { cachedDataVersionTag, getHeapSpaceStatistics } = require("node:v8");
    const size = () => {
      const space = getHeapSpaceStatistics().find(({ space_name: name }) => name === "new_space");
      return Math.round((space.space_used_size + space.space_available_size) / 1024 ** 2);
    };
    const [before, tag] = [size(), cachedDataVersionTag()];
    enlargeNewSpace();
    console.log(JSON.stringify({ before, after: size(), isUsual: tag === cachedDataVersionTag() }));`;
  return JSON.parse(execFileSync(process.execPath, [...flags, "--eval", script], { encoding: "utf8" }));
}

test("on Node 20 the space grows to 4 MiB, and V8 still accepts stored code", () => {
  const { before, after, isUsual } = enlarged();
  expect([after, isUsual]).toEqual([process.versions.node.startsWith("20.") ? 4 : before, true]);
});

test("a user's settings for the space count instead", () => {
  const { before, after, isUsual } = enlarged("--semi-space-growth-factor=3");
  expect([after, isUsual]).toEqual([before, true]);
});
