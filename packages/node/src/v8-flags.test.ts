import { execFileSync } from "node:child_process";
import { cachedDataVersionTag } from "node:v8";
import { expect, test } from "vitest";
import { setFlag, withUsualFlags } from "./v8-flags.ts";

test("compiled code can be stored with the settings that a process has at its start", () => {
  // The processes of tests have other settings than a member. V8 computes the tag from them, among others.
  const script = `
    import { cachedDataVersionTag as tag } from "node:v8";
    import { tuneCollector } from "./memory.ts";
    import { withUsualFlags } from "./v8-flags.ts";
    const atStart = tag();
    tuneCollector();
    console.log(JSON.stringify({ atStart, tuned: tag(), usual: withUsualFlags(tag), again: tag() }));`;
  const words = ["--import", "tsx", "--input-type=module", "--eval", script];
  const printed = execFileSync(process.execPath, words, { encoding: "utf8", cwd: import.meta.dirname });
  const { atStart, tuned, ...others } = JSON.parse(printed) as Record<string, number>;

  expect(tuned).not.toBe(atStart);
  expect(others).toEqual({ usual: atStart, again: tuned });
});

test("a setting with its usual value is not changed", () => {
  setFlag("--no-flush-bytecode", "--flush-bytecode");
  const changed = withUsualFlags(cachedDataVersionTag);
  setFlag("--flush-bytecode", "--flush-bytecode");

  expect(withUsualFlags(cachedDataVersionTag)).toBe(changed);
});
