import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { spec } from "../index.ts";
import { compileModules } from "./compile.ts";
import { Linker } from "./linker.ts";
import { loadMutantSpec } from "./load-mutant.ts";

interface Project {
  /** The spec's first lines, which declare `word`. */
  readonly head: string;
  /** The mutant edits the first one, unless it names another `file`. */
  readonly files: { readonly [name: string]: string };
  readonly file?: string;
}

const WORD = `export const word = "old";`;
const named = (file: string, source = WORD): Project => ({
  head: `import { word } from "./${file}";`,
  files: { [file]: source },
});
const byDefault = (file: string, source: string): Project => ({
  head: `import word from "./${file}";`,
  files: { [file]: source },
});

/** A project that also imports this script, in a folder with a file `data.cjs`. */
const withScript = (name: string, source: string): Project => ({
  head: `import { word } from "./word.ts"; import "./lib/${name}";`,
  files: { "word.ts": WORD, [`lib/${name}`]: source, "lib/data.cjs": "" },
});

const PROJECTS: { readonly [name: string]: Project } = {
  ...Object.fromEntries(
    ["ts", "mts", "cts", "tsx", "js", "mjs", "jsx"].map((end) => [`a .${end} file`, named(`word.${end}`)]),
  ),
  "a .cjs file": named("word.cjs", `exports.word = "old";`),
  "a .json file": { head: `import word from "./word.json" with { type: "json" };`, files: { "word.json": `"old"` } },
  "a first line for the shell": named("word.ts", `#!/usr/bin/env node\n${WORD}`),
  "a default export": byDefault("word.ts", `export default "old";`),
  "a default export in the older format": byDefault("word.cjs", `module.exports = "old";`),
  "a default export that was compiled to the older format": {
    head: `import all from "./word.cjs"; const word = all.default;`,
    files: { "word.cjs": `exports.__esModule = true; exports.default = "old";` },
  },
  "a default import in the edited file": {
    head: `import { word } from "./word.ts";`,
    files: {
      "word.ts": `import none from "./none.ts"; export const word = none + "old";`,
      "none.ts": `export default "";`,
    },
  },
  "a symbolic link": { ...named("word.ts"), file: "link.ts" },
  "a package without a scope": {
    head: `import { word } from "words";`,
    files: { "node_modules/words/index.js": `exports.word = "old";`, "node_modules/words/package.json": "{}" },
    file: "words/index.js",
  },
  "import.meta": withScript(
    "a.ts",
    `import { statSync } from "node:fs"; statSync(new URL("data.cjs", import.meta.url));`,
  ),
  "__dirname and __filename": withScript(
    "a.cjs",
    `for (const file of [__filename, __dirname + "/data.cjs"]) require("fs").statSync(file);`,
  ),
  "a test for the format": withScript(
    "a.ts",
    `export const a = 1; if (typeof __dirname !== "undefined") throw new Error("older");`,
  ),
  "a getter that throws": withScript(
    "a.cjs",
    `module.exports = { __esModule: true, get a() { throw new Error("read"); } };`,
  ),
  "require.resolve": withScript("a.cjs", `require(require.resolve("./data.cjs"));`),
  "a missing package that is tried": withScript(
    "a.cjs",
    `try { require("absent"); } catch (error) { if (error.code !== "MODULE_NOT_FOUND") throw error; }`,
  ),
  "a missing package that is never needed": withScript(
    "a.cjs",
    `exports.later = () => [require("absent"), import("absent")];`,
  ),
};

describe.for(["linked", "bundled"])("a mutant that is %s", (way) => {
  test.for(Object.entries(PROJECTS))("has its edit, in a project with %s", async ([, { head, files, file }]) => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate ü-")));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const at = (name: string): string => join(folder, name);
    const text = `${head} export default { kind: "spec", about: word, stack: new Error().stack };`;
    for (const [name, source] of Object.entries({
      ...files,
      "package.json": `{ "type": "module" }`,
      "spec.ts": text,
    })) {
      mkdirSync(dirname(at(name)), { recursive: true });
      writeFileSync(at(name), source);
    }
    symlinkSync("word.ts", at("link.ts"));
    const modules = way === "linked" ? await compileModules([at("spec.ts")]) : null;
    const edit = { file: file ?? Object.keys(files)[0] ?? "", find: "old", replace: "new" };

    const loaded = await loadMutantSpec(
      { name: "words", specFile: at("spec.ts"), manifestFile: at("manifest.json"), mutantsFile: at("mutants.ts") },
      { id: "1", about: "", source: "", parameters: {}, property: "", ...edit },
      modules === null ? null : new Linker(modules),
    );

    expect(loaded).toMatchObject({
      about: "new",
      stack: expect.stringContaining(way === "linked" ? "linker.ts" : "data:"),
    });
  });
});

test.for([
  ["spec.ts", "old", true],
  ["@quorate/checker/src/spec.ts", 'kind: "spec",', false],
] as const)(
  "a bundled mutant of %s has the running checker, unless that may need the edit",
  async ([file, find, isShared]) => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-")));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const at = (name: string): string => join(folder, name);
    mkdirSync(at("node_modules/@quorate"), { recursive: true });
    symlinkSync(fileURLToPath(new URL("../..", import.meta.url)), at("node_modules/@quorate/checker"));
    writeFileSync(
      at("spec.ts"),
      `import { spec } from "@quorate/checker"; export default { kind: "spec", about: "old", spec };`,
    );

    const loaded = await loadMutantSpec(
      { name: "words", specFile: at("spec.ts"), manifestFile: at("manifest.json"), mutantsFile: at("mutants.ts") },
      { id: "1", about: "", source: "", parameters: {}, property: "", file, find, replace: find },
    );

    expect(Reflect.get(loaded, "spec") === spec).toBe(isShared);
  },
);
