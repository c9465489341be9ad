import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { isEqual } from "../index.ts";
import { compileEdited, compileModules } from "./compile.ts";
import { isOwnSource } from "./fixed-exports.ts";
import { Linker, UnknownImport } from "./linker.ts";

const folders: string[] = [];
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

/** Modules in a new folder, the first of which is loaded. */
class Sources {
  readonly folder: string = realpathSync(mkdtempSync(join(tmpdir(), "quorate-")));
  readonly #entry: string;

  constructor(files: { readonly [name: string]: string }) {
    folders.push(this.folder);
    for (const [name, source] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, name)), { recursive: true });
      writeFileSync(join(this.folder, name), source);
    }
    this.#entry = join(this.folder, Object.keys(files)[0] ?? "");
  }

  async linker(isOwn?: () => boolean): Promise<Linker> {
    const modules = await compileModules([this.#entry]);
    if (modules === null) throw new Error("These sources can't be compiled.");
    return new Linker(modules, isOwn);
  }

  /** Loads the first module with another source for one of them. */
  async load(linker: Linker, name: string, source: string): Promise<unknown> {
    const path = join(this.folder, name);
    const edit = { contents: source, loader: "ts" } as const;
    const code = await compileEdited(path, {
      name: "edit",
      setup: (bundler) => bundler.onLoad({ filter: /./ }, () => edit),
    });
    if (code === null) throw new Error("The edited source can't be compiled.");
    return linker.load(this.#entry, path, code)?.default;
  }
}

test("an edit reaches the modules that import it, and copies share all others", async () => {
  const sources = new Sources({
    "a.ts": `import { b } from "./b.ts"; import { d } from "./d.ts"; export default { b, d };`,
    "b.ts": `import { c } from "./c.ts"; export const b: object = { c };`,
    "c.ts": `export const c = 1;`,
    "d.ts": `export const d: object = {};`,
  });
  const linker = await sources.linker();

  const two = (await sources.load(linker, "c.ts", "export const c = 2;")) as { readonly d: object };
  const three = (await sources.load(linker, "c.ts", "export const c: number = 3;")) as { readonly d: object };

  expect([two, three]).toEqual([
    { b: { c: 2 }, d: {} },
    { b: { c: 3 }, d: {} },
  ]);
  expect(two.d).toBe(three.d);
});

test("modules behave as in Node", async () => {
  const sources = new Sources({
    "a.ts": `import { basename } from "node:path";
      import { even } from "./even.ts";
      import data from "./data.json" with { type: "json" };
      const frozen: { a?: number } = Object.freeze({});
      function isStrict(): boolean { try { frozen.a = 1; return false; } catch { return true; } }
      export default { name: basename(import.meta.url), six: even(6), data, isStrict: isStrict(), late: () => import("./even.ts") };`,
    "even.ts": `import { odd } from "./odd.ts"; export const even = (n: number): boolean => n === 0 || odd(n - 1);`,
    "odd.ts": `import { even } from "./even.ts"; export const odd = (n: number): boolean => n !== 0 && even(n - 1);`,
    "data.json": `{ "key": "value" }`,
  });
  const loaded = await sources.load(
    await sources.linker(),
    "odd.ts",
    `import { even } from "./even.ts"; export const odd = (n: number): boolean => n > 0 && even(n - 1);`,
  );
  expect(loaded).toMatchObject({ name: "a.ts", six: true, data: { key: "value" }, isStrict: true });
  expect(await (loaded as { readonly late: () => Promise<object> }).late()).toHaveProperty("even");
});

test("an edit of a module that is not imported, or that needs one that was not compiled", async () => {
  const sources = new Sources({ "a.ts": `export default 1;`, "b.ts": `export const b = 1;` });
  const linker = await sources.linker();
  expect(await sources.load(linker, "b.ts", "export const b = 2;")).toBeUndefined();
  await expect(sources.load(linker, "a.ts", `export { b as default } from "./b.ts";`)).rejects.toThrow(UnknownImport);
});

test("specs get the running checker, and no copy of it", async () => {
  const sources = new Sources({
    "a.ts": `import { isEqual } from "@quorate/checker"; import { b } from "./b.ts"; export default { isEqual, b };`,
    "b.ts": `export const b = 1;`,
  });
  const loaded = await sources.load(await sources.linker(), "b.ts", "export const b = 2;");
  expect(loaded).toEqual({ isEqual, b: 2 });
});

test("a folder with another version of the checker gets that one", async () => {
  const sources = new Sources({
    "a.ts": `import { isEqual } from "@quorate/checker"; import { b } from "./other/b.ts"; export default { isEqual, b };`,
    "other/b.ts": `export { isEqual as b } from "@quorate/checker";`,
    "other/node_modules/@quorate/checker/index.js": `export const isEqual = "another";`,
  });
  const loaded = await sources.load(
    await sources.linker(),
    "other/b.ts",
    `export { isEqual as b } from "@quorate/checker";`,
  );
  expect(loaded).toEqual({ isEqual, b: "another" });
});

test("a module that awaits can't be compiled by itself", async () => {
  const sources = new Sources({ "a.ts": `export default await Promise.resolve(1);` });
  await expect(sources.linker()).rejects.toThrow("can't be compiled");
});

test.each([
  ["a variable", `export let value = () => 1; export function change() { value = () => 2; }`],
  ["a variable with another name", `let own = 1; export { own as read }; export const value = () => 0;`, "read"],
  ["a function", `export function value() { return 1; } export function change() { value = () => 2; }`],
])("%s that is exported can still change, also if other modules pass it on", async (_, source, name = "value") => {
  const own = name === "value" ? source : `${source} export function change() { own++; }`;
  const read = (from: string) => `(typeof ${from}.${name} === "function" ? ${from}.${name}() : ${from}.${name})`;
  const sources = new Sources({
    "a.ts": `import * as b from "./b.ts"; import * as c from "./c.ts"; import * as d from "./d.js";
      d.change(); export default [${["b", "c", "d"].map(read).join()}];`,
    "b.ts": `export * from "./c.ts";`,
    "c.ts": `export { ${name} } from "./d.js";`,
    "d.js": own,
  });

  expect(await sources.load(await sources.linker(() => true), "d.js", own)).toEqual([2, 2, 2]);
});

test("exports that can't change are plain fields, which are faster", async () => {
  const sources = new Sources({
    "a.ts": `export { b } from "./b.ts"; export * as all from "./b.ts"; export function f() {} export class C {}
      import { isEqual } from "@quorate/checker"; export const same = isEqual(1, 1); export default () => module.exports;`,
    "b.ts": `export const b = 1;`,
  });

  const exportsOf = (await sources.load(
    await sources.linker(() => true),
    "b.ts",
    "export const b = 2;",
  )) as () => object;

  expect(exportsOf()).toMatchObject({ b: 2, same: true, all: { b: 2 } });
  expect(Object.values(Object.getOwnPropertyDescriptors(exportsOf())).filter((field) => "get" in field)).toEqual([]);
});

test("a user's export can change in ways that its text does not show", async () => {
  const source = `export function value() { return 1; } export function change() { [value] = [() => 2]; }`;
  const sources = new Sources({
    "a.ts": `import { change, value } from "./b.js"; change(); export default value();`,
    "b.js": source,
  });

  expect(await sources.load(await sources.linker(), "b.js", source)).toBe(2);
});

test("only the core and the specs of this clone are its own sources", () => {
  const files = ["packages/core/src/index.ts", "specs/a/spec.ts", "specs/node_modules/a/a.ts", "specs-2/a.ts", "a.ts"];

  const own = files.filter((file) => isOwnSource(fileURLToPath(new URL(`../../../../${file}`, import.meta.url))));

  expect(own).toEqual(files.slice(0, 2));
});
