import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { hashOfSources } from "./sources.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "sources-")));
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

test("a library counts by its version if the engine imports it, and by its code if a spec does", async () => {
  for (const path of ["own/engine", "own/node_modules/zod"]) mkdirSync(join(folder, path), { recursive: true });
  const [importing, alone] = ['export { limit } from "zod";', "export const limit = 1;"];
  const hashWith = (ofSpec: string, ofEngine: string, version: string, limit: number): Promise<string> => {
    write("own/node_modules/zod/package.json", JSON.stringify({ version }));
    write("own/node_modules/zod/index.js", `export const limit = ${limit};`);
    return hashOfSources([write("own/spec.ts", ofSpec)], "a test", write("own/engine/run.ts", ofEngine));
  };
  const ofEngine = await hashWith(alone, importing, "1.0.0", 1);
  expect(await hashWith(alone, importing, "1.0.0", 2)).toBe(ofEngine);
  expect(await hashWith(alone, importing, "1.0.1", 1)).not.toBe(ofEngine);
  expect(await hashWith(importing, alone, "1.0.0", 2)).not.toBe(await hashWith(importing, alone, "1.0.0", 1));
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
