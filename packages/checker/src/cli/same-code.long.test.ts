/** All commands have to check the same code, however a user's project is laid out. */

import { rmSync, symlinkSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

type Files = { readonly [name: string]: string };

/** The command, for the specs in the folder `own` of a project with these files. */
function project(files: Files, environment: NodeJS.ProcessEnv = {}) {
  const at = new Workplace();
  onTestFinished(() => at.remove());
  for (const [name, text] of Object.entries(files)) at.write(name, text);
  return { at, check: (words = "") => at.checkIn(".", `${words} --specs own`.trim().split(" "), environment) };
}

/** It counts to 9, and is violated if it passes `bad`. */
const specWith = (head: string, bad = "bad"): string => `import { model, spec, value } from "@quorate/checker";
${head}
export default spec({ about: "Counts.", build: () => model({ n: value(0) }, {
  actions: (action) => ({ up: action(({ n }) => (n < 9 ? { n: n + 1 } : undefined)) }),
  deadlock: "allowed",
  always: { safe: ({ n }) => n !== ${bad} },
}) });`;

const mutantsOf = (file: string, replacements = ["2"]): string =>
  `export default ${JSON.stringify(replacements.map((replace) => ({ id: replace, about: "Low.", source: "made up", file, find: "99", replace, parameters: {}, property: "safe" })))};`;

const GOOD = "export const bad = 99;";
const PATHS = `{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }`;

/** The first file is the one that counts. */
const IMPORTS: readonly {
  readonly way: string;
  readonly head: string;
  readonly files: Files;
  readonly isComputed?: true;
}[] = [
  { way: "beside its compiled file", head: `import { bad } from "../../p.js";`, files: { "p.ts": GOOD, "p.js": GOOD } },
  {
    way: "by the paths of the current folder",
    head: `import { bad } from "@/p";`,
    files: { "src/p.ts": GOOD, "tsconfig.json": PATHS, "own/tsconfig.json": "{}" },
  },
  {
    way: "by the paths of its own package",
    head: `import { bad } from "@/p";`,
    files: { "own/src/p.ts": GOOD, "src/p.ts": GOOD, "tsconfig.json": PATHS, "own/tsconfig.json": PATHS },
  },
  {
    way: "by a condition",
    head: `import { bad } from "#p";`,
    files: {
      "p.ts": GOOD,
      "q.ts": GOOD,
      "package.json": `{ "imports": { "#p": { "mine": "./p.ts", "default": "./q.ts" } } }`,
    },
  },
  {
    way: "for an effect that its package denies",
    head: `import { c } from "../../c.ts"; import "../../p.ts"; const { bad } = c;`,
    files: {
      "p.ts": `import { c } from "./c.ts"; c.bad = 99;`,
      "c.ts": "export const c = {};",
      "package.json": `{ "sideEffects": false }`,
    },
  },
  {
    way: "by a computed name",
    head: `const { bad } = await import(new URL("../../p.ts", import.meta.url).href);`,
    files: { "p.ts": GOOD },
    isComputed: true,
  },
  {
    way: "by createRequire",
    head: `import { createRequire } from "node:module"; const { bad } = createRequire(import.meta.url)("../../p.cjs");`,
    files: { "p.cjs": "exports.bad = 99;" },
    isComputed: true,
  },
];

test.for(IMPORTS)("a change counts in a module that is imported $way", async ({ head, files, isComputed = false }) => {
  const [file = ""] = Object.keys(files);
  const all = { ...files, "own/a/spec.ts": specWith(head), "own/a/mutants.ts": mutantsOf(`../../${file}`) };
  const { at, check } = project(all, { NODE_OPTIONS: "--conditions=mine" });
  expect((await check("mutants")).stdout).toContain(isComputed ? "never loads" : "1 of 1 mutants caught");
  expect(await check("run a --checkpoint saved --max-depth 5")).toMatchObject({ code: EXIT.incomplete });
  at.write(file, `// A comment.\n${at.read(file)}`);
  expect(await check("run a --checkpoint saved --max-depth 6")).toMatchObject({ code: EXIT.incomplete });

  at.write(file, at.read(file).replace("99", "2"));

  expect(await check("run a")).toMatchObject({ code: EXIT.safety });
  expect(await check("run a --checkpoint saved")).toMatchObject({
    code: EXIT.load,
    stderr: expect.stringContaining("sources"),
  });
});

const REQUIRE = `import { createRequire } from "node:module"; const require = createRequire(import.meta.url);`;
const MODULES = { "p/package.json": `{ "type": "module" }` };

/** Their files are in `node_modules`. */
const PACKAGES: readonly { readonly way: string; readonly head: string; readonly files: Files }[] = [
  {
    way: "by createRequire",
    head: `${REQUIRE} const bad = require("p");`,
    files: { "p/index.js": "module.exports = 99;" },
  },
  {
    way: "by a computed name",
    head: `const name = "p/index.js"; const { bad } = await import(name);`,
    files: { "p/q.js": GOOD, "p/index.js": `export * from "./q.js";`, ...MODULES },
  },
  {
    way: "by another package that computes its name",
    head: `import bad from "q";`,
    files: {
      "p/index.js": "module.exports = 99;",
      "q/index.js": `const name = "p"; module.exports = require(name);`,
      "q/package.json": "{}",
      "p/package.json": "{}",
    },
  },
  {
    way: "for an effect that it denies",
    head: `import "p/index.js"; const { bad } = globalThis;`,
    files: { "p/index.js": "globalThis.bad = 99;", "p/package.json": `{ "type": "module", "sideEffects": false }` },
  },
  {
    way: "by a condition that only Node has",
    head: `import { bad } from "p";`,
    files: {
      "p/p.js": GOOD,
      "p/q.js": GOOD,
      "p/package.json": `{ "type": "module", "exports": { "node-addons": "./p.js", "default": "./q.js" } }`,
    },
  },
];

test.for(PACKAGES)("a change counts in a package that is loaded $way", async ({ head, files }) => {
  const installed = Object.entries(files).map(([name, text]) => [`node_modules/${name}`, text] as const);
  const file = installed[0]?.[0] ?? "";
  const { at, check } = project({ ...Object.fromEntries(installed), "own/a/spec.ts": specWith(head) });
  for (const depth of [4, 5])
    expect(await check(`run a --checkpoint saved --max-depth ${depth}`)).toMatchObject({ code: EXIT.incomplete });
  await check("run a --shard 1/2 --results 1.json");

  at.write(file, at.read(file).replace("99", "2"));

  const refused = { code: EXIT.load, stderr: expect.stringContaining("sources") };
  expect(await check("run a --checkpoint saved")).toMatchObject(refused);
  await check("run a --shard 2/2 --results 2.json");
  expect(await at.check("merge", "1.json", "2.json")).toMatchObject(refused);
});

/** Each gives the head of a spec, its files, and the files that make it wrong. */
const SUBTLE: readonly (readonly [what: string, head: string, before: Files, after: Files])[] = [
  [
    "a function that only a module with a computed name uses",
    `import { a } from "../../p.ts"; globalThis.a = a; const { bad } = await import(new URL("../../q.ts", import.meta.url).href);`,
    {
      "p.ts": "export const a = () => 0, b = () => 99;",
      "q.ts": `import { b } from "./p.ts"; export const bad = b();`,
    },
    { "p.ts": "export const a = () => 0, b = () => 2;" },
  ],
  [
    "the name of a class",
    `import { it } from "../../p.ts"; const bad = it.constructor.name === "Good" ? 99 : 2;`,
    { "p.ts": "class Good {} export const it = new Good();" },
    { "p.ts": "class Evil {} export const it = new Evil();" },
  ],
  [
    "which of two files has which code",
    `${REQUIRE} const bad = require("../../p.cjs"); require("../../q.cjs");`,
    { "p.cjs": "module.exports = 99;", "q.cjs": "module.exports = 2;" },
    { "p.cjs": "module.exports = 2;", "q.cjs": "module.exports = 99;" },
  ],
  [
    "a native addon",
    `${REQUIRE} require.extensions[".node"] = (module, file) => { module.exports = Number(require("fs").readFileSync(file)); };
     const bad = require("../../p.node");`,
    { "p.node": "99" },
    { "p.node": "2" },
  ],
];

test.for(SUBTLE)("a checkpoint notices a change of %s", async ([, head, before, after]) => {
  const { at, check } = project({ ...before, "own/a/spec.ts": specWith(head) });
  expect(await check("run a --checkpoint saved --max-depth 5")).toMatchObject({ code: EXIT.incomplete });
  for (const [name, text] of Object.entries(after)) at.write(name, text);

  const refused = { code: EXIT.load, stderr: expect.stringContaining("differs in its") };
  expect(await check("run a --checkpoint saved")).toMatchObject(refused);
});

test.for([
  ["a module", `import { c } from "../../c.ts";`],
  ["a module in the older format", `import c from "../../c.cjs";`],
  ["a global", `const c = globalThis;`],
  ["the environment", `const c = process.env;`],
] as const)("in the gate, specs do not see what others have changed in %s", async ([, head]) => {
  const bad = "Number(c.bad ?? 2)";
  // Each thread of the gate begins with one of these.
  const changing = Array.from({ length: availableParallelism() }, (_, n) => [
    `own/a${n}/spec.ts`,
    specWith(`${head} c.bad = 99;`, bad),
  ]);
  const shared = { "c.ts": "export const c = {};", "c.cjs": "" };
  const { check } = project({ ...shared, ...Object.fromEntries(changing), "own/b/spec.ts": specWith(head, bad) });
  expect(await check()).toMatchObject({ code: EXIT.safety });
});

test("each spec gets what a package puts into the environment", async () => {
  const spec = specWith(`import "settings";`, "Number(process.env.BAD ?? 2)");
  const specs = Array.from({ length: availableParallelism() + 1 }, (_, n) => [`own/a${n}/spec.ts`, spec]);
  const { check } = project({
    ...Object.fromEntries(specs),
    "package.json": "{}",
    "node_modules/settings/index.js": "process.env.BAD = 99;",
  });
  expect([(await check()).code, (await check("run a0 a1")).code]).toEqual([EXIT.ok, EXIT.ok]);
});

test("a default import beside named ones has its value, also in a project of the older format", async () => {
  const { check } = project({
    "package.json": "{}",
    "p.ts": "export default 1; export const more = 1;",
    "own/a/spec.ts": specWith(`import some, { more } from "../../p.ts";`, "some + more"),
  });
  expect(await check("run a")).toMatchObject({ code: EXIT.safety });
});

test("mutants do not see what earlier ones have changed in a module", async () => {
  const { check } = project({
    "c.ts": "export const c = {};",
    "own/a/spec.ts": specWith(`import { c } from "../../c.ts"; const bad = (c.bad ??= 99);`),
    "own/a/mutants.ts": mutantsOf("spec.ts", [
      ...Array.from({ length: availableParallelism() }, (_, n) => `2 + 0 * ${n}`),
      "98",
    ]),
  });
  expect((await check("mutants")).stdout).toMatch(/mutant 98 of a +survived/);
});

test("the gate warns of a spec under another name, unless one imports it", async () => {
  const spec = specWith("", "99");
  const { check } = project({
    "own/a/spec.ts": `export { default } from "../base.ts";`,
    "own/base.ts": spec,
    "own/lock.spec.ts": spec.replace("@quorate/checker", "./own-names.ts"),
  });
  const { stderr, code } = await check();
  expect([code, stderr.match(/does not run \S+/g)]).toEqual([EXIT.ok, ["does not run own/lock.spec.ts."]]);
});

test("mutants that no list includes, and names that stand twice in other files, get warnings", async () => {
  const list = `import { guards } from "@quorate/checker";\nexport const all = guards([]);`;
  const { check } = project({
    "own/a/spec.ts": specWith(`import { bad } from "./bad.ts"; import "./used.ts";`),
    "own/a/bad.ts": "export const { bad } = { bad: 2, bad: 99 };",
    "own/a/more.ts": list.replaceAll("guards", "mutants"),
    "own/a/own.ts": "export const all = guards([]);",
    "own/a/mutants.ts": mutantsOf("./bad.ts").replace(`"id":`, `"id":"lost","id":`),
    ...Object.fromEntries(["used.ts", "used.js", "guards.ts"].map((name) => [`own/a/${name}`, list])),
  });
  const warned = async (words: string) => (await check(words)).stderr.match(/mutants in \S+|\S+ "\w+" stands twice/g);
  const ofMutants = [
    `own/a/mutants.ts:1: "id" stands twice`,
    "mutants in own/a/guards.ts.",
    "mutants in own/a/more.ts.",
  ];
  expect(await warned("")).toEqual([`own/a/bad.ts:1: "bad" stands twice`, ...ofMutants]);
  expect(await warned("mutants")).toEqual(ofMutants);
});

test("no spec is left out or taken for another one in silence", async () => {
  const { at, check } = project({ "own/a/spec.ts": specWith("", "2"), "other/b/spec.ts": specWith("", "2") });
  expect((await check("run a --trace saved.json --specs other")).stderr).toContain("so other is left out");
  at.write("own/a/spec.ts", specWith("", "99"));
  at.write("own/a/strong/spec.ts", specWith("", "99"));
  at.write("own/a/weak/spec.ts", specWith("", "2"));
  expect(await check("run a")).toMatchObject({
    code: EXIT.ok,
    stderr: expect.stringContaining("without a/strong, a/weak"),
  });
  expect(await check("run a/")).toMatchObject({ code: EXIT.safety, stderr: expect.not.stringContaining("warning") });
  rmSync(join(at.folder, "own/a/spec.ts"));
  expect(await check("replay saved.json")).toMatchObject({
    code: EXIT.load,
    stderr: expect.stringContaining("(a/strong, a/weak)"),
  });
  rmSync(join(at.folder, "own/a/weak"), { recursive: true });
  expect((await check("replay saved.json")).stderr).toContain("its only spec a/strong is used");
});

test("a spec's timer does not keep the command from ending", async () => {
  const { check } = project({ "own/a/spec.ts": specWith("setInterval(() => {}, 100);", "2") });
  expect(await check("run a")).toMatchObject({ code: EXIT.safety });
});

test("a spec may be compiled to the older format, and its path may have a colon", async () => {
  const source = `exports.__esModule = true; exports.default = { kind: "spec", about: "", parameters: {}, build() { throw new Error("built"); } };`;
  const { stdout, stderr } = await project({ "a:b/spec.cjs": source }).check("run ./a:b/spec.cjs");
  expect(stdout + stderr).toContain("built");
});

test("a trace keeps the letters of its spec's name, and its test finds the spec from a linked folder", async () => {
  const { at, check } = project({ "own/замок/spec.ts": specWith("", "2"), "deep/tests/empty": "" });
  symlinkSync("deep/tests", join(at.folder, "linked"));
  await check("run замок");
  await check("replay traces/замок-custom-safe.itf.json --emit-test linked/a.test.ts");
  expect(at.read("linked/a.test.ts")).toContain(`"../../own/замок/spec.ts"`);
});

test.for([
  [{ module: "nodenext" }, "./spec.js"],
  [{ allowImportingTsExtensions: true }, "./spec.ts"],
] as const)("with the options %j, an emitted test imports %s", async ([compilerOptions, path]) => {
  const { at, check } = project({
    "own/a/spec.ts": specWith("", "2"),
    "tsconfig.json": JSON.stringify({ compilerOptions }),
  });
  await check("run a --trace a.json");
  await check("replay a.json --emit-test");
  expect(at.read("own/a/spec.safe.test.ts")).toContain(`"${path}"`);
});
