// Checks that the linter rejects forbidden code, so that a rule can't silently stop working because of a mistyped glob in
// .oxlintrc.json or a rule that a new version renamed.
import { spawnSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { z } from "zod";
import { plant } from "./fixture.ts";

const REPOSITORY = fileURLToPath(new URL("../../..", import.meta.url));
const CONFIGURATION = [
  ".oxlintrc.json",
  "tools/lint-core.mjs",
  "tools/lint-recursion.mjs",
  "tools/lint-spread.mjs",
  "tools/recursion-bounds.json",
  "tsconfig.base.json",
  "packages/core/tsconfig.json",
];

const report = z.object({ diagnostics: z.array(z.object({ code: z.string(), filename: z.string() })) });

/** Lints files with the repository's own configuration, and returns the rules that each file broke. */
function brokenRules(files: Readonly<Record<string, string>>): ReadonlyMap<string, readonly string[]> {
  const root = plant({
    ...Object.fromEntries(CONFIGURATION.map((file) => [file, readFileSync(join(REPOSITORY, file), "utf8")])),
    ...files,
  });
  symlinkSync(join(REPOSITORY, "node_modules"), join(root, "node_modules"), "junction");
  const oxlint = join(REPOSITORY, "node_modules/oxlint/bin/oxlint");
  const { stdout } = spawnSync(process.execPath, [oxlint, "--format=json"], { cwd: root, encoding: "utf8" });

  const broken = new Map<string, string[]>(Object.keys(files).map((file) => [file, []]));
  for (const { code, filename } of report.parse(JSON.parse(stdout)).diagnostics) {
    broken.get(filename.replaceAll("\\", "/"))?.push(code);
  }
  return broken;
}

const GLOBAL = "eslint(no-restricted-globals)";

/** Code that only core forbids, with the rule. */
const IMPURE: readonly (readonly [source: string, rule: string])[] = [
  ["export const now = Date.now();", GLOBAL],
  ["export const now = new Date();", GLOBAL],
  ["export const { now } = Date;", GLOBAL],
  ["export const now = Temporal.Now.instant();", GLOBAL],
  ["export const now = performance.now();", GLOBAL],
  ['export const today = new Intl.DateTimeFormat("en").format();', GLOBAL],
  ["export const random = Math.random();", "eslint(no-restricted-properties)"],
  ["export const { random } = Math;", "eslint(no-restricted-properties)"],
  ['export const random = Math["random"]();', "eslint(no-restricted-properties)"],
  ["const m = Math;\nexport const random = m.random();", "core(math-by-name)"],
  ['const name = "random" as const;\nexport const random = Math[name]();', "core(math-by-name)"],
  ["export const bytes = crypto.getRandomValues(new Uint8Array(1));", GLOBAL],
  ["setTimeout(() => undefined, 1);", GLOBAL],
  ["setInterval(() => undefined, 1);", GLOBAL],
  ["setImmediate(() => undefined);", GLOBAL],
  ["queueMicrotask(() => undefined);", GLOBAL],
  ["export const { pid } = process;", GLOBAL],
  ["export const world = globalThis;", GLOBAL],
  ['console.log("here");', "eslint(no-console)"],
  ["export const step = async (): Promise<number> => 1;", "oxc(no-async-await)"],
];

/** Code that is forbidden everywhere, with the rule. */
const FORBIDDEN: readonly (readonly [source: string, rule: string])[] = [
  ["export const id = (value: any): unknown => value;", "typescript(no-explicit-any)"],
  ["export const sure = (value?: number): number => value!;", "typescript(no-non-null-assertion)"],
  ['// @ts-ignore\nexport const text: string = "text";', "typescript(ban-ts-comment)"],
  ["export default 1;", "import(no-default-export)"],
  ["export namespace Space {\n  export const one = 1;\n}", "typescript(no-namespace)"],
  ["export const same = (a: number): boolean => a == 1;", "eslint(eqeqeq)"],
  ["let one = 1;\nexport const two = one + 1;", "eslint(prefer-const)"],
  ["const unused = 1;\nexport const used = 2;", "eslint(no-unused-vars)"],
  ["const later = (): Promise<void> => Promise.resolve();\nlater();", "typescript(no-floating-promises)"],
  [
    'export const of = (x: "a" | "b"): number => {\n  switch (x) {\n    case "a":\n      return 1;\n  }\n  return 2;\n};',
    "typescript(switch-exhaustiveness-check)",
  ],
  [
    'export const of = (x: "a" | "b"): number => {\n  switch (x) {\n    default:\n      return 2;\n  }\n};',
    "typescript(switch-exhaustiveness-check)",
  ],
];

const planted = (
  folder: string,
  cases: readonly (readonly [source: string, rule: string])[],
  suffix = ".ts",
): Record<string, string> =>
  Object.fromEntries(cases.map(([source], index) => [`${folder}/planted${index}${suffix}`, source]));

test.each([
  ["packages/core/src/raft", [...IMPURE, ...FORBIDDEN]],
  ["packages/core/src/conformance", FORBIDDEN],
  ["packages/checker/src/engine", FORBIDDEN],
  ["specs/raft", FORBIDDEN],
  ["tools/src/bench", FORBIDDEN],
] as const)("forbidden code in %s is rejected", (folder, cases) => {
  const broken = brokenRules(planted(folder, cases));

  expect([...broken.values()]).toEqual(cases.map(([, rule]) => [rule]));
});

test("clocks, randomness and console are allowed outside the shipping source of core", () => {
  const broken = brokenRules({
    ...planted("packages/core/src/conformance", IMPURE),
    ...planted("packages/core/src/raft", IMPURE, ".test.ts"),
    ...planted("packages/checker/src/report", IMPURE),
  });

  expect([...broken.values()].flat()).toEqual([]);
});

test("a list spread into arguments is rejected where it may be long", () => {
  const source = "export const highest = (values: readonly number[]): number => Math.max(...values);";
  const rejected = {
    "packages/checker/src/diagram/a.ts": source,
    "packages/checker/src/explore/b.tsx": source,
    "packages/core/src/raft/a.ts": source,
    "packages/node/src/a.ts": source,
    "packages/node/src/applied.ts": source.replace("(...values)", ".apply(Math, values)"),
  };
  const broken = brokenRules({ ...rejected, "packages/node/src/a.test.ts": source });

  const files = [...broken].filter(([, rules]) => rules.includes("spread(arguments)")).map(([file]) => file);
  expect(files).toEqual(Object.keys(rejected));
});

test("recursion is rejected unless its bound is listed, and so is a listed bound without recursion", () => {
  const rejected = {
    "packages/core/src/direct.ts": "export function a(): void { a(); }",
    "packages/checker/src/direct.ts": "export function a(): void { a(); }",
    "packages/node/src/mutual.ts": "export const a = (): void => b(); function b(): void { a(); }",
    "packages/node/src/method.ts": "export class A { a(): void { this.#b(); } #b(): void { this.a(); } }",
    "packages/node/src/field.ts": "export class A { a = (): void => this.a(); }",
    "packages/node/src/object.ts": "export const o = { a(): void { this.a(); } };",
    "packages/node/src/passed.ts": "export function a(): void { [1].map(a); }",
    "packages/node/src/within.ts": "export function a(): void { [1].some(() => a()); }",
    "packages/core/src/plain/same.ts":
      "export function sizeOf(): void { sizeOf(); } export function isSame(): void { isSame(); }",
    "packages/core/src/plain/difference.ts": "export function differenceAt(): void {}",
  };
  const broken = brokenRules({
    ...rejected,
    "packages/core/src/plain/size.ts": "export function sizeOf(): void { sizeOf(); }",
    "packages/node/src/later.ts": "export function a(): void { setTimeout(() => a()); }",
    "packages/node/src/passed-on.ts": "export class A { a(): void {} b = { a: (): void => this.a() }; }",
    "packages/node/src/private.ts": "export class A { a(): void { this.#a(); } #a(): void {} }",
  });

  const files = [...broken].filter(([, rules]) => rules.includes("recursion(bounded)")).map(([file]) => file);
  expect(files).toEqual(Object.keys(rejected));
});

test("an import cycle is rejected", () => {
  const broken = brokenRules({
    "packages/core/src/a.ts": 'import { b } from "./b.ts";\nexport const a = (): number => b();',
    "packages/core/src/b.ts": 'import { a } from "./a.ts";\nexport const b = (): number => a();',
  });

  expect([...broken.values()]).toEqual([["import(no-cycle)"], ["import(no-cycle)"]]);
});

test("only specs, mutants and configurations may have a default export", () => {
  const source = "const value = 1;\nexport default value;";
  const allowed = ["specs/raft/spec.ts", "specs/raft/mutants.ts", "vitest.config.ts"];
  const rejected = ["specs/raft/properties.ts", "packages/checker/src/spec.ts"];
  const broken = brokenRules(Object.fromEntries([...allowed, ...rejected].map((file) => [file, source])));

  expect([...broken].filter(([, rules]) => rules.length > 0).map(([file]) => file)).toEqual(rejected);
});
