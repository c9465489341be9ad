import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";
import { version } from "../version.ts";

/** Counts beyond its bound. */
const MUTANT_OF_COUNTER = `import { mutants } from "@quorate/checker";
export default mutants([
  {
    id: "too-far",
    about: "Counts too far.",
    source: "Made up",
    file: "two.ts",
    find: "counter < max",
    replace: "counter <= max",
    parameters: { small: 4 },
    property: "isSmall",
  },
]);
`;

const workplace = new Workplace();
afterAll(() => workplace.remove());

test.concurrent("--version prints the package's", async () => {
  expect(await workplace.check("--version")).toEqual({ stdout: `${version}\n`, stderr: "", code: EXIT.ok });
});

test.concurrent.each<readonly [string, readonly string[], string]>([
  ["an unknown option", ["run", "counter.ts", "--fast"], "unknown option '--fast'"],
  ["an unknown command", ["rum"], "There is no command rum. Did you mean run?"],
  ["a missing argument", ["run"], "missing required argument 'spec[:model]'"],
  ["an unknown parameter", ["run", "counter.ts", "--set", "mx=3"], "there is no parameter mx. Did you mean max? Its"],
  ["a value out of range", ["run", "counter.ts", "--set", "max=21"], "max can't be 21. Its parameters are:\n  max = 3"],
  [
    "a word that is not an assignment",
    ["run", "counter.ts", "--set", "max"],
    "--set max is not of the form name=value",
  ],
  [
    "an assignment without --set",
    ["run", "counter.ts", "max=4"],
    "max=4 is not a spec; a parameter is given as --set max=4.",
  ],
  ["only assignments", ["run", "--set", "max=4", "small=2"], "No spec is named."],
  ["a duration without a unit", ["run", "counter.ts", "--time-limit", "3"], "such as 500ms, 60s, 5m or 1h"],
  ["an invalid number", ["run", "counter.ts", "--max-states", "1e3"], "It must be a positive integer."],
  ["an invalid seed", ["run", "counter.ts", "--seed", "1.5"], "It must be an integer, 0 or more."],
  ["one trace file of several models", ["run", "counter.ts", "--trace", "t"], "2 models are to run; name one model"],
  ["no workers", ["run", "counter.ts", "--workers", "0"], "It must be an integer from 1 to 64"],
])("wrong usage: %s", async (_, words, message) => {
  const { stdout, stderr, code } = await workplace.check(...words);
  expect(code).toBe(EXIT.usage);
  expect(stdout).toBe("");
  expect(stderr).toContain(message);
  expect(stderr).toMatch(/^quorate-check: /);
});

test.concurrent.each<readonly [string, readonly string[], string]>([
  ["no such spec", ["run", "locks/mutx"], "The spec locks/mutx was not found. Did you mean locks/mutex?"],
  ["a file without its path", ["run", "counter"], "The spec counter was not found. Did you mean ./counter.ts?"],
  ["no such model", ["run", "locks/mutex:2-process"], "no model 2-process. Did you mean 2-processes? Its models are"],
  ["no such file", ["run", "./nowhere.ts"], "There is no file ./nowhere.ts."],
  ["no such folder", ["run", "./nowhere"], "There is no folder ./nowhere."],
  ["no such trace", ["replay", "nowhere.itf.json"], "There is no file nowhere.itf.json."],
  ["an invalid trace", ["replay", "package.json"], "package.json is not a saved counterexample"],
  ["mutants where there are none", ["mutants", "locks/token"], "There are no mutants among those of locks/token."],
  ["no such mutant", ["mutants", "--only", "1", "2"], "There is no mutant 2 among those of all specs."],
])("nothing to load: %s", async (_, words, message) => {
  const { stdout, stderr, code } = await workplace.check(...words);
  expect(code).toBe(EXIT.load);
  expect(stdout).toBe("");
  expect(stderr).toMatch(/^quorate-check: /);
  expect(stderr).toContain(message);
});

test.concurrent.each<readonly [string, string, string | RegExp]>([
  ["once-1", "const a = ;", `once-1.ts:1:10: Unexpected ";"`],
  ["once-2", `import "./once-2.mjs";`, `once-2.mjs:2:10: Unexpected ";"`],
  ["once-3", `import "not-installed";`, "Cannot find package 'not-installed'"],
  // Which fault is found first depends on Node's version.
  ["once-4", `import "./once-4.css"; import "./gone.ts";`, /Cannot find module|Unknown file extension/],
])("the reason why %s can't be loaded stands on one line", async (name, content, reason) => {
  workplace.write(`${name}.ts`, content);
  workplace.write(`${name}.mjs`, "// A comment\nconst a = ;");
  workplace.write(`${name}.css`, "");
  const { stderr, code } = await workplace.check("run", `./${name}.ts`);
  expect(stderr).toMatch(reason);
  expect(stderr.trim().split("\n")).toHaveLength(1);
  expect(code).toBe(EXIT.load);
});

const loadable = `export { default } from "./counter.ts";\n`;

test.concurrent.each<readonly [string, { readonly [file: string]: string }, readonly string[]]>([
  [
    "no default export",
    { "a/spec.ts": "export const spec = 1;" },
    ["a/spec.ts is not a spec: it has no default export"],
  ],
  ["a syntax error", { "c/spec.ts": "const a = ;" }, ["c/spec.ts can't be loaded", `Unexpected ";"`, "spec.ts:1:10"]],
  ["an import of nothing", { "d/spec.ts": `import "./gone.ts";` }, ["d/spec.ts can't be loaded", "gone.ts"]],
  ["an error while it loads", { "e/spec.ts": `throw new Error("no way");` }, ["Error: no way", "spec.ts:1"]],
  [
    "a manifest that is not JSON",
    { "f/spec.ts": loadable, "f/manifest.json": "{\n," },
    ["f/manifest.json can't be used:", "(line 2"],
  ],
  [
    "a manifest with a field too many",
    { "g/spec.ts": loadable, "g/manifest.json": `{ "source": "s", "models": { "m": { "gate": true, "abuot": "" } } }` },
    ["g/manifest.json can't be used:", "\n  models.m.about: ", `\n  models.m: Unrecognized key: "abuot"`],
  ],
  [
    "a manifest whose parameters the spec has not",
    {
      "h/spec.ts": loadable,
      "h/manifest.json": `{ "source": "s", "models": { "m": { "about": "", "parameters": { "x": 1 }, "gate": true, "expect": { "verdict": "violated", "property": "isSmall" } } } }`,
    },
    ["there is no parameter x"],
  ],
  [
    "a gate model without a count",
    {
      "i/spec.ts": loadable,
      "i/manifest.json": `{ "source": "s", "models": { "small": { "about": "", "parameters": {}, "gate": true, "expect": { "verdict": "holds", "distinct": 4, "depth": 4 } } } }`,
    },
    ["i/manifest.json can't be used: \n  models.small.expect.generated: a gate model needs this"],
  ],
  [
    "a manifest under another name",
    { "j/spec.ts": loadable, "j/expected.json": "{}" },
    ["j/expected.json looks like a manifest, but is ignored under this name. Rename it to manifest.json; or"],
  ],
  [
    "a spec under another name",
    { "k/specs.ts": loadable },
    ["k/specs.ts looks like a spec, but is ignored", "spec.ts; or"],
  ],
])("can't be loaded: %s", async (_, files, messages) => {
  for (const [file, content] of Object.entries(files))
    workplace.write(file, content.replace("./counter", "../counter"));
  const folder = Object.keys(files)[0]?.split("/")[0] ?? "";
  const { stdout, stderr, code } = await workplace.check("run", `./${folder}`);
  expect(stderr).toMatch(/^quorate-check: /);
  for (const message of messages) expect(stderr).toContain(message);
  expect(stdout).toBe("");
  expect(code).toBe(EXIT.load);
});

test.concurrent.each([
  ["no package.json", null],
  ["a package.json for CommonJS", `{ "type": "commonjs" }`],
])("a spec in a folder with %s and without any package runs as it stands", async (_, packageFile) => {
  const elsewhere = new Workplace();
  rmSync(join(elsewhere.folder, "node_modules"), { recursive: true });
  rmSync(join(elsewhere.folder, "package.json"));
  if (packageFile !== null) elsewhere.write("package.json", packageFile);
  elsewhere.write("bound.ts", "export const bound: number = 4;\n");
  elsewhere.write("two.ts", `import "./bound.ts";\n${elsewhere.read("counter.ts")}`);
  elsewhere.write("mutants.ts", MUTANT_OF_COUNTER);
  const { stdout, code } = await elsewhere.check("run", "./two.ts");
  const mutants = await elsewhere.check("mutants", "./two.ts");
  elsewhere.remove();
  expect(stdout).toContain("4 distinct states found");
  expect(code).toBe(EXIT.ok);
  expect(mutants.stdout).toContain("1 of 1 mutants caught");
});
