/**
 * Specs in projects of all kinds, and the errors if a project's settings break them. CommonJS can load only compiled files:
 * tools/src/pack tests that with installed packages.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const rest = `
const counter = model({ n: value(0) }, { actions: (action) => ({ add: action({}, (s) => (s.n < 2 ? { n: s.n + 1 } : undefined)) }), deadlock: "allowed" });
`;
const imported = `import { model, spec, value } from "@quorate/checker";${rest}export default spec({ about: "a", build: () => counter });\n`;

test.each<readonly [string, string, string, string]>([
  ["a module in a project of CommonJS", "commonjs", "spec.js", imported],
  ["a module", "module", "spec.js", imported],
  ["TypeScript in a project of CommonJS", "commonjs", "typed.ts", `const n: number = 1; void n;\n${imported}`],
  ["TypeScript that names its kind", "commonjs", "typed.cts", imported],
  ["Windows line ends", "module", "typed.ts", imported.replaceAll("\n", "\r\n")],
])("%s", async (name, type, file, text) => {
  const folder = `projects/${name}`;
  workplace.write(`${folder}/package.json`, JSON.stringify({ type }));
  workplace.write(`${folder}/${file}`, text);
  const { stdout, stderr, code } = await workplace.checkIn(folder, ["run", `./${file}`]);
  expect([code, stderr]).toEqual([EXIT.ok, ""]);
  expect(stdout).toContain("3 distinct states found");
});

test.each([
  ["lib.js", `var name="a",limit=7;export{name,limit as default};`],
  ["lib.cts", `const name: string = "a", limit = 7; export { name, limit as default };`],
  ["lib.tsx", `export const name: string = "a";\nexport default 7;`],
  ["lib.jsx", `export const name = "a";\nexport default 7;`],
  ...["lib/index.js", "lib/index.jsx", "lib/index.tsx", "old/index.js"].map((file) => [
    `node_modules/${file}`,
    `export const name = "a";\nexport default 7;`,
  ]),
])("the default export of %s has its value in a project of CommonJS", async (file, text) => {
  const folder = `defaults/${file.replaceAll("/", "-").replace("node_modules", "package")}`;
  workplace.write(`${folder}/package.json`, "{}");
  workplace.write(`${folder}/node_modules/old/package.json`, `{ "type": "commonjs" }`);
  workplace.write(`${folder}/${file}`, text);
  workplace.write(
    `${folder}/typed.ts`,
    `import limit, { name } from "./${file}"; console.error(name, limit);\n${imported}`,
  );
  const { stderr, code } = await workplace.checkIn(folder, ["run", "./typed.ts"]);
  expect([code, stderr]).toEqual([EXIT.ok, "a 7\n"]);
});

test.each([
  ["text.js", "exports.n = `\nexport default 1`;"],
  ["command.js", "#!/usr/bin/env node\nexports.n = 1; return;"],
  ["meta.js", "exports.n = import.meta.url;"],
  ["meta.cts", "const n: string = import.meta.dirname; module.exports = { n };"],
  ["decorated.cts", "const same = <T,>(all: T) => all; @same class A {} exports.n = new A();"],
  ["required.cts", `import os = require("node:os");\nexport = { n: os.EOL };`],
])("%s stays CommonJS", async (file, text) => {
  workplace.write(`stays/${file}/package.json`, "{}");
  workplace.write(`stays/${file}/${file}`, text);
  workplace.write(`stays/${file}/typed.ts`, `import all from "./${file}"; console.error("n" in all);\n${imported}`);
  expect(await workplace.checkIn(`stays/${file}`, ["run", "./typed.ts"])).toMatchObject({
    code: EXIT.ok,
    stderr: "true\n",
  });
});

test("a module of CommonJS that fails while two specs import it", async () => {
  workplace.write("twice/package.json", "{}");
  workplace.write("twice/specs/helper.cjs", `throw new Error("no way");`);
  for (const name of "ab") workplace.write(`twice/specs/${name}/spec.ts`, `import "../helper.cjs";\n${imported}`);
  const { stdout, stderr, code } = await workplace.checkIn("twice", []);
  expect([code, stdout.match(/can't be loaded: Error: no way/g)?.length], stderr).toEqual([EXIT.load, 2]);
});

test("a module that fails while a spec imports it", async () => {
  workplace.write("failing/package.json", "{}");
  workplace.write("failing/helper.ts", `export const n = 1; throw new Error("no way");`);
  workplace.write("failing/typed.ts", `import { n } from "./helper.ts"; void n;\n${imported}`);
  const { stderr, code } = await workplace.checkIn("failing", ["run", "./typed.ts"]);
  expect(stderr).toMatch(/^quorate-check: \S*typed\.ts can't be loaded: Error: no way\n$/);
  expect(code).toBe(EXIT.load);
});

test.each<readonly [string, string, string]>([
  ["a base that is not there", `{ "extends": "./gone.json" }`, "File './gone.json' not found."],
  ["no JSON", `{ "compilerOptions": { "paths" { "@/*": ["./*"] } } }`, `line 1:31: ERROR: Expected ":" in JSON`],
  ["paths that are none", `{ "compilerOptions": { "paths": { "@/*": "./*" } } }`, "they have to be lists by name"],
  [
    "paths to nowhere",
    `{ "compilerOptions": { "paths": { "@/*": ["./lib/*"] } } }`,
    `The "paths" in tsconfig.json lead @/other to lib/other.`,
  ],
  [
    "paths that lead elsewhere",
    `{ "compilerOptions": { "paths": { "@/*": ["./*"], "@quorate/checker": ["./other.ts"] } } }`,
    `The "paths" in tsconfig.json lead @quorate/checker to other.ts.`,
  ],
])("a spec that a tsconfig.json with %s breaks", async (name, tsconfig, message) => {
  const folder = `tsconfig/${name}`;
  workplace.write(`${folder}/package.json`, "{}");
  workplace.write(`${folder}/tsconfig.json`, tsconfig);
  workplace.write(`${folder}/other.ts`, "export const other = 1;\n");
  workplace.write(`${folder}/my-spec.ts`, `import { other } from "@/other"; void other;\n${imported}`);
  const { stderr, code } = await workplace.checkIn(folder, ["run", "./my-spec.ts"]);
  expect(code).toBe(EXIT.load);
  expect(stderr).toContain(message);
});

test.for(["--trace", "--html", "--results", "--junit"])("%s does not overwrite a spec", async (flag) => {
  const file = `kept${flag}.ts`;
  workplace.write(file, imported);
  const { stderr, code } = await workplace.check("run", flag, file, "./counter.ts", "--set", "small=2");
  expect([code, stderr]).toEqual([
    EXIT.usage,
    `quorate-check: ${flag} would overwrite ${file}. After ${flag}, name another file for the output.\n`,
  ]);
  expect(readFileSync(join(workplace.folder, file), "utf8")).toBe(imported);
});

test.for([["run", "raft/election"], ["compare"]])(
  "%s says how to reach installed specs that own ones hide",
  async (words) => {
    workplace.write("hiding/specs/mine/spec.ts", imported);
    workplace.write("hiding/node_modules/@quorate/specs/raft/election/spec.ts", imported);
    const { stderr, code } = await workplace.checkIn("hiding", words);
    expect([code, stderr]).toEqual([EXIT.load, expect.stringContaining("add --specs node_modules/@quorate/specs\n")]);
  },
);

test.for(["1", "2"])("what a spec prints does not get into the JSON, with %s workers", async (workers) => {
  const file = `printing-${workers}.ts`;
  workplace.write(file, `console.log("loaded"); process.stdout.write("raw");\n${imported}`);
  const { stdout, stderr } = await workplace.check("run", file, "--json", "--workers", workers);
  expect([JSON.parse(stdout).verdict, stderr]).toEqual(["holds", expect.stringContaining("loaded\n")]);
});

test.for([
  ["n1.ndjson", "recording", "--html", "n1.ndjson", "n2.ndjson"],
  ["saved.json", "replay", "./saved.json", "--html", "saved.json"],
  ["page.md", "run", "./counter.ts", "--mermaid", "page.md"],
])("%s is not overwritten by %s", async ([file = "", ...words]) => {
  workplace.write(file, "precious");
  const { stderr, code } = await workplace.check(...words);
  expect([code, stderr]).toEqual([EXIT.usage, expect.stringContaining(`would overwrite ${file}.`)]);
});

test("earlier output is replaced", async () => {
  for (const small of ["1", "2"]) {
    const { code } = await workplace.check(
      "run",
      "./counter.ts",
      "--set",
      `small=${small}`,
      "--mermaid",
      "diagram.md",
      "--trace",
      "own.ndjson",
    );
    expect(code).toBe(EXIT.safety);
  }
});
