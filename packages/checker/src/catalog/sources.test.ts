import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { hashOfSources } from "./sources.ts";

const folder = mkdtempSync(join(tmpdir(), "sources-"));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}

test("the engine counts, and comments do not", async () => {
  const spec = write("spec.ts", "export default 1;");
  const hashWith = (text: string): Promise<string> => hashOfSources([spec], "a test", write("engine.ts", text));
  const hash = await hashWith("export const run = (state: number) => state + 1;");
  expect(await hashWith("// Runs.\nexport const run = (state: number) => state + 1;")).toBe(hash);
  expect(await hashWith("export const run = (state: number) => state + 2;")).not.toBe(hash);
});

test("the code of a spec's library counts, even if the checker uses one of that name", async () => {
  const own = "own/node_modules/zod";
  mkdirSync(join(folder, own), { recursive: true });
  write(`${own}/package.json`, '{ "version": "1.0.0" }');
  const spec = write("own/spec.ts", 'export { limit as default } from "zod";');
  const hashWith = (limit: number): Promise<string> => {
    write(`${own}/index.js`, `export const limit = ${limit};`);
    return hashOfSources([spec], "a test");
  };
  expect(await hashWith(1)).not.toBe(await hashWith(2));
});

test("a spec needs no packages of its own, and a package that it may never import can be missing", async () => {
  const spec = write(
    "alone.ts",
    `import { spec } from "@quorate/checker";
     export const draw = () => import("a-package-that-is-missing");
     export default spec;`,
  );
  expect(await hashOfSources([spec], "a test")).toMatch(/^[0-9a-f]{64}$/);
  const without = write("without.ts", 'import "a-package-that-is-missing";');
  await expect(hashOfSources([without], "a test")).rejects.toThrow("can't be read for a test");
});
