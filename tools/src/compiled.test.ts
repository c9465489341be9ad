/** Tests `tools/compiled.mjs` in a small clone. */

import { spawnSync } from "node:child_process";
import type { SpawnSyncReturns } from "node:child_process";
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { plant } from "./repository/fixture.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const TOOLS = ["tools/build-record.cjs", "tools/bundle.mjs", "tools/compiled.mjs", "tools/run-source.cjs"];

class Clone {
  readonly root: string;

  constructor(word: string) {
    this.root = realpathSync(
      plant({
        ...Object.fromEntries(TOOLS.map((file) => [file, readFileSync(join(ROOT, file), "utf8")])),
        "stored-code.cjs": readFileSync(join(ROOT, "packages/node/bin/stored-code.cjs"), "utf8"),
        "start.mjs": `
          import { runStored } from "./stored-code.cjs";
          import { runSource } from "./tools/run-source.cjs";
          await runSource(new URL("main.ts", import.meta.url).href, runStored);
        `,
        "package.json": `{ "type": "module" }`,
        "main.ts": `import { word } from "./word.ts"; console.log(word(), import.meta.url);`,
        "word.ts": wordOf(word),
      }),
    );
    mkdirSync(join(this.root, "node_modules"));
    for (const name of ["esbuild", "tsx"]) {
      symlinkSync(join(ROOT, "node_modules", name), join(this.root, "node_modules", name));
    }
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.root, file), text);
  }

  /** Runs modules from now on, as `quorate-check` does, in place of a script. */
  useModules(): void {
    const main = `new URL("main.ts", import.meta.url).href`;
    const load = `import { compiledModules } from "./tools/compiled.mjs"; const all = await compiledModules("run", [${main}]);`;
    this.write("start.mjs", `${load} await import(all[${main}]);`);
  }

  start(): SpawnSyncReturns<string> {
    return spawnSync(process.execPath, [join(this.root, "start.mjs")], { encoding: "utf8" });
  }

  builds(): readonly string[] {
    return readdirSync(join(this.root, "node_modules/.cache/quorate/run")).filter((entry) =>
      entry.startsWith("build-"),
    );
  }

  /** The output of a start without faults. */
  expected(word: string): object {
    return { stdout: `${word} ${pathToFileURL(join(this.root, "main.ts")).href}\n`, stderr: "", status: 0 };
  }
}

const wordOf = (word: string): string => `export function word(): string {\n  return ${JSON.stringify(word)};\n}\n`;

test("sources are compiled once, and again after a change", () => {
  const clone = new Clone("one");
  expect(clone.start()).toMatchObject(clone.expected("one"));
  // The same content, as after a change of branches and back.
  clone.write("word.ts", wordOf("one"));
  expect(clone.start()).toMatchObject(clone.expected("one"));
  expect(clone.builds()).toHaveLength(1);

  clone.write("word.ts", wordOf("two"));
  expect(clone.start()).toMatchObject(clone.expected("two"));
  clone.write("word.ts", wordOf("six"));
  expect(clone.start()).toMatchObject(clone.expected("six"));
});

test("a change is noticed by its file's times, when it is no longer new", async () => {
  const clone = new Clone("one");
  clone.start();
  // Files that have changed in the last second are read anyway.
  await sleep(1_100);
  expect(clone.start()).toMatchObject(clone.expected("one"));
  clone.write("word.ts", wordOf("two"));
  await sleep(1_100);

  expect(clone.start()).toMatchObject(clone.expected("two"));
});

test("a source counts in place of its compiled file, also if it is newer than the build", () => {
  const clone = new Clone("one");
  clone.write("main.ts", `import { word } from "./other.js"; console.log(word, import.meta.url);`);
  clone.write("other.js", `export const word = "compiled";`);
  expect(clone.start()).toMatchObject(clone.expected("compiled"));
  clone.write("other.ts", `export const word = "source";`);

  expect(clone.start()).toMatchObject(clone.expected("source"));
});

test("a change counts in a package that a folder has installed for itself", () => {
  const clone = new Clone("one");
  mkdirSync(join(clone.root, "own/node_modules/words"), { recursive: true });
  clone.write("word.ts", `export { word } from "./own/word.ts";`);
  clone.write("own/word.ts", `export { word } from "words";`);
  for (const word of ["one", "two"]) {
    clone.write("own/node_modules/words/index.js", `export const word = () => "${word}";`);
    expect(clone.start()).toMatchObject(clone.expected(word));
  }
});

test("an error's stack shows the lines of the sources", () => {
  const clone = new Clone("one");
  clone.useModules();
  clone.write("word.ts", `type Word = string;\n\nexport function word(): Word {\n  throw new Error("no word");\n}\n`);

  const { stderr, status } = clone.start();

  expect(stderr).toContain("Error: no word");
  expect(stderr).toContain(`${join(clone.root, "word.ts")}:4:`);
  expect(stderr).toContain(`${join(clone.root, "main.ts")}:1:`);
  expect(status).toBe(1);
});

test.each(["a script", "modules"])("%s can load a package in the older format when it is needed", (form) => {
  const clone = new Clone("one");
  if (form === "modules") clone.useModules();
  mkdirSync(join(clone.root, "node_modules/older"));
  clone.write("node_modules/older/index.js", `exports.word = "older";`);
  clone.write("main.ts", `void import("older").then(({ word }) => console.log(word, import.meta.url));`);

  expect(clone.start()).toMatchObject(clone.expected("older"));
});

test("a fault in a source is reported at its place", () => {
  const clone = new Clone("one");
  clone.write("word.ts", "export const word = (): string => ;\n");

  const { stderr, status } = clone.start();

  expect(stderr).toContain(`${join(clone.root, "word.ts")}:1:`);
  expect(status).toBe(1);
  clone.write("word.ts", wordOf("mended"));
  expect(clone.start()).toMatchObject(clone.expected("mended"));
});

test("a source that was moved is an error, not a slow start", () => {
  const clone = new Clone("one");
  clone.write("start.mjs", readFileSync(join(clone.root, "start.mjs"), "utf8").replace("main.ts", "moved.ts"));

  const { stderr, status } = clone.start();

  expect(stderr).toContain(`${join(clone.root, "moved.ts")} is to be compiled, but does not exist.`);
  expect(status).toBe(1);
});

test("sources run where nothing can be stored", () => {
  const clone = new Clone("one");
  clone.write("node_modules/.cache", "This is not a folder.");

  expect(clone.start()).toMatchObject(clone.expected("one"));
});

test("users who can read the clone can read its builds", () => {
  const clone = new Clone("one");
  clone.start();
  const cache = join(clone.root, "node_modules/.cache/quorate/run");

  expect(clone.builds().map((build) => statSync(join(cache, build)).mode)).toEqual([statSync(cache).mode]);
});

test("a build whose files were removed is made again", () => {
  const clone = new Clone("one");
  clone.start();
  for (const build of clone.builds())
    rmSync(join(clone.root, "node_modules/.cache/quorate/run", build), { recursive: true });

  expect(clone.start()).toMatchObject(clone.expected("one"));
});

test("a new build is used even if an old one can't be removed", () => {
  const clone = new Clone("one");
  clone.useModules();
  mkdirSync(join(clone.root, "node_modules/.cache/quorate/run"), { recursive: true });
  // As if another command had removed it after this one has listed the folder.
  symlinkSync("nowhere", join(clone.root, "node_modules/.cache/quorate/run/build-old"));

  expect(clone.start()).toMatchObject(clone.expected("one"));
});

test("a build that was not wholly on the disk when the machine lost its power is made again", () => {
  const clone = new Clone("one");
  clone.start();
  for (const build of clone.builds()) clone.write(join("node_modules/.cache/quorate/run", build, "main.cjs"), "");

  expect(clone.start()).toMatchObject(clone.expected("one"));
});

test.each([
  ["run", "packages/node/bin/quorate.cjs", "packages/node/src/cli/main.ts"],
  ["run", "packages/node/bin/quorate.mjs", "packages/node/src/cli/main.ts"],
  ["check", "packages/checker/bin/check.mjs", "packages/checker/src/cli/main.ts"],
])("the build named %s is that of %s", (name, command, main) => {
  expect(spawnSync(process.execPath, [join(ROOT, command), "--help"], { encoding: "utf8" })).toMatchObject({
    status: 0,
  });
  const record = readFileSync(join(ROOT, "node_modules/.cache/quorate", name, "build.json"), "utf8");
  expect(record).toContain(pathToFileURL(join(ROOT, main)).href);
});

test("a script that imports the former start file goes on when the command has ended", () => {
  const script = `
    await import(${JSON.stringify(pathToFileURL(join(ROOT, "packages/node/bin/quorate.mjs")).href)});
    process.exit();`;
  const wrapper = join(plant({ "wrapper.mjs": script }), "wrapper.mjs");
  expect(spawnSync(process.execPath, [wrapper, "snapshot", "status", wrapper]).status).toBe(65);
});

test("a script is strict, as its sources are", () => {
  const clone = new Clone("one");
  clone.write("word.ts", `export const word = () => (Object.freeze({ a: "one" }).a = "two");`);
  expect(clone.start().stderr).toContain("Cannot assign to read only property 'a'");
});

test("a spec's module imports no shared file that another one imports for it, and still runs all of them", () => {
  const clone = new Clone("one");
  mkdirSync(join(clone.root, "specs"));
  const sources = {
    far: `export const far = [];`,
    near: `import { far } from "./far.ts"; far.push(1);`,
    alone: "",
    a: `import "./near.ts"; import "./alone.ts";`,
    b: `import "./near.ts";`,
    c: `import "./far.ts";`,
    d: `import "./alone.ts";`,
  };
  for (const [name, source] of Object.entries(sources))
    clone.write(`specs/${name}.ts`, `${source} console.log("${name}");`);
  clone.write(
    "start.mjs",
    `import { readFileSync } from "node:fs"; import { compiledModules } from "./tools/compiled.mjs";
    const sources = ["a", "b", "c", "d"].map((name) => new URL("specs/" + name + ".ts", import.meta.url).href);
    const first = (await compiledModules("run", sources))[sources[0]];
    await import(first);
    console.log(readFileSync(new URL(first), "utf8").match(/^import "/gm).length);`,
  );

  expect(clone.start().stdout.trim().split("\n").sort()).toEqual(["2", "a", "alone", "far", "near"]);
});
