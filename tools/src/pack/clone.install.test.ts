/** Tests the commands in a fresh clone, in which nothing is installed. npx installs the rest, so this needs npm's registry. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Clone } from "./installed.ts";

const clone = new Clone();
afterAll(() => clone.remove());

test.each([
  ["quorate", ""],
  ["quorate-check", ""],
  ["quorate", " again after its packages were deleted"],
])("npx %s runs%s", (command, deleted) => {
  if (deleted !== "") rmSync(join(clone.folder, "node_modules"), { recursive: true });
  const { status, stdout, stderr } = clone.run("npx", command, "--help");
  expect(stdout, stderr).toContain(`Usage: npx ${command}`);
  expect(status).toBe(0);
});

test("tsc accepts the README's spec in the root, and finds a misspelt field", () => {
  const [, spec = ""] = /```ts\n(.*?)```/s.exec(readFileSync(join(clone.folder, "README.md"), "utf8")) ?? [];
  const errorsOf = (text: string): string => {
    writeFileSync(join(clone.folder, "my-spec.ts"), text);
    return clone.run("npx", "tsc", "-p", "tools/tsconfig.own-specs.json").stdout;
  };
  expect(errorsOf(spec)).toBe("");
  expect(errorsOf(spec.replace("sometimes:", "sometime:"))).toContain("Did you mean to write 'sometimes'?");
});
