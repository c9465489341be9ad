import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { duplicateKeysIn } from "./duplicate-keys.ts";

test("only the first of many names are listed, even if another file can't be read", async () => {
  const folder = mkdtempSync(join(tmpdir(), "duplicates-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [many, broken] = [join(folder, "many.js"), join(folder, "broken.js")];
  writeFileSync(many, `export default { ${"a: 1, ".repeat(21)} };`);
  writeFileSync(broken, "export default =");

  const sentences = await duplicateKeysIn([broken, many]);

  expect(sentences).toEqual([
    ...Array(5).fill(expect.stringContaining('many.js:1: "a" stands twice')),
    "15 more names stand twice.",
  ]);
});
