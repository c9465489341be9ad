/** Tests `tools/plain-fields.mjs`. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { bundleEngine } from "../bundle.mjs";
import { withPlainFields } from "../plain-fields.mjs";
import { plant } from "./repository/fixture.ts";

/** Expects the same result of a script in both forms, and returns the new form. */
function changed(script: string, result: unknown): string {
  const plain = withPlainFields(script);
  expect([script, plain].map((form) => JSON.stringify(runInNewContext(`"use strict";${form}`)))).toEqual(
    Array(2).fill(JSON.stringify(result)),
  );
  expect(plain.split("\n")).toHaveLength(script.split("\n").length);
  return plain;
}

test("private fields, methods and getters become ordinary ones, and declarations without a value vanish", () => {
  const script = `class A{size;#size;#n=2;#never\n;constructor(){this.#size=3;this.size=4}get#twice(){return this.#n*this.#size}
    static#of(a){return a.#twice}all(){return[A.#of(this),this.size,this.#never,"😀 this.#size",/#n/.source]}}new A().all()`;
  const plain = changed(script, [6, 4, null, "😀 this.#size", "#n"]);
  expect(plain).toMatch(/^class A\{ +\$n=2; +\n +constructor/);
  expect(plain.match(/#\w+/g)).toEqual(["#size", "#n"]);
});

test.each(["class A", "var A=class", "var A=class _A"])("a parent keeps its own private fields: %s", (parent) => {
  changed(
    `${parent}{#n=1;a(){return this.#n}};class B extends A{#n=2;b(){return this.#n}};[new B().a(),new B().b()]`,
    [1, 2],
  );
});

test("a field still hides a getter of the parent", () => {
  changed(`class A{get n(){return 1}}class B extends A{n;constructor(){super();this.n=2}};new B().n`, 2);
});

test.each([
  ["a class in a class", "class A{#n;a(){return class{#n}}}"],
  ["a parent without a name", "class A extends parentOf(B){}"],
  ["a parent by another name", "class A{#n=1};const P=A;class B extends P{#n=2}"],
  ["a test for a private field", "class A{#n;static is(a){return #n in a}}"],
  ["a name that a private one would get", "class A{#n;a(){return this.$n}}"],
])("refuses %s", (_, script) => {
  expect(() => withPlainFields(script)).toThrow(/^Line 1 of the script can't get plain fields/);
});

test("the engine is built in that form", async () => {
  const base = fileURLToPath(new URL("../../packages/checker/src", import.meta.url));
  const folder = plant({});
  const { outputs } = await bundleEngine({ sources: [`${base}/run.ts`], base, folder });
  const script = readFileSync(`${folder}/run.cjs`);
  expect(script.toString()).toContain("this.$visited");
  expect(script.toString()).not.toContain("this.#");
  expect(Object.values(outputs).find(({ entryPoint }) => entryPoint !== undefined)?.bytes).toBe(script.length);
});

// If that build failed, the command would make another engine without a word, and only be slower.
test("the command searches with that engine", () => {
  const folder = plant({
    "stack.ts": `
      import { model, spec, value } from "@quorate/checker";
      Error.stackTraceLimit = 50;
      const tells = () => (console.error(new Error().stack), true);
      const build = () => model({ n: value(0) }, { actions: () => ({}), always: { tells }, deadlock: "allowed" });
      export default spec({ about: "Prints its callers.", parameters: {}, build });
    `,
  });
  const command = fileURLToPath(new URL("../../packages/checker/bin/check.mjs", import.meta.url));
  const { stderr } = spawnSync(process.execPath, [command, "run", "stack.ts"], { cwd: folder, encoding: "utf8" });
  expect(stderr).toContain("Explorer.$judgeLast");
});
