import { symlinkSync } from "node:fs";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());
const core = fileURLToPath(new URL("../../../core", import.meta.url));
symlinkSync(core, `${workplace.folder}/node_modules/@quorate/core`);

test("a first spec is written once, and is a gate that holds", async () => {
  const init = await workplace.check("init", "first/election", "--specs", "mine");
  expect(init).toMatchObject({ code: 0, stderr: "" });
  expect(init.stdout).toContain("npx quorate-check run first/election");
  const gate = await workplace.check("--specs", "mine", "--junit", "out/results.xml");
  expect(gate).toMatchObject({ code: 0 });
  expect(gate.stdout).toContain("The gate holds: 2 of 2 models and mutants");
  expect(workplace.read("out/results.xml")).toContain('tests="2" failures="0" errors="0"');
  const again = await workplace.check("init", "first/election", "--specs", "mine");
  expect(again).toMatchObject({ code: 64, stderr: expect.stringContaining("exists already") });
  expect(await workplace.check("init", "../x")).toMatchObject({ code: 64 });
});

test.each(["spec.mjs", "mutants.js"])("init does not hide a user's %s", async (file) => {
  workplace.write(`hidden-${file}/lock/${file}`, "");
  const init = await workplace.check("init", "lock", "--specs", `hidden-${file}`);
  expect(init).toMatchObject({ code: 64, stderr: expect.stringContaining(`${file} exists already`) });
});

test("a spec that exits the process fails the gate, which still runs the others", async () => {
  for (const name of ["exits", "whole"]) await workplace.check("init", name, "--specs", "exiting");
  const spec = workplace.read("exiting/exits/spec.ts");
  workplace.write("exiting/exits/spec.ts", spec.replace("always: {", "always: { ends: () => process.exit(0),"));
  const { code, stdout, stderr } = await workplace.check("--specs", "exiting");
  expect([code, stdout]).toEqual([75, expect.stringMatching(/process\.exit[^]*^ok +whole/m)]);
  expect(stderr).not.toContain("internal error");
});

test("an error in a promise that a spec does not await ends the command before a verdict", async () => {
  await workplace.check("init", "forgets", "--specs", "awaiting");
  const spec = workplace.read("awaiting/forgets/spec.ts");
  const asserts = `asserts: () => (Promise.reject(new Error("my own mistake")), true),`;
  workplace.write("awaiting/forgets/spec.ts", spec.replace("always: {", `always: { ${asserts}`));
  const stderr = expect.stringMatching(/a promise or a timer: Error: my own mistake\n {2}at .*forgets\/spec\.ts:\d+/);
  for (const line of ["", "run forgets", "run forgets --workers 2", "simulate forgets:crash --runs 1"]) {
    const ended = await workplace.check(...`${line} --specs awaiting`.trim().split(" "));
    expect(ended, line).toMatchObject({ code: 75, stdout: expect.not.stringMatching(/holds|broke/), stderr });
  }
});

test("a spec that can't be loaded fails the gate, which still runs the others", async () => {
  await workplace.check("init", "whole", "--specs", "parts");
  workplace.write("parts/broken/spec.ts", "const a = ;");
  const environment = { GITHUB_ACTIONS: "true" };
  const gate = await workplace.checkIn(".", ["--specs", "parts", "--junit", "out/parts.xml"], environment);
  expect(gate.code).toBe(150);
  expect(gate.stdout).toMatch(/^ok {4}whole:crash .*\n[^]*^FAIL {2}\S*spec\.ts can't be loaded: .*spec\.ts:1:10/m);
  expect(gate.stdout).toContain("The gate does not hold: 2 of 3 models and mutants");
  expect(gate.stderr).toContain("::error file=parts/broken/spec.ts,");
  expect(workplace.read("out/parts.xml")).toContain('tests="3" failures="0" errors="1"');
  for (const part of ["1", "2"]) {
    await workplace.check("--specs", "parts", "--shard", `${part}/2`, "--results", `out/part-${part}.json`);
  }
  const merged = await workplace.check("merge", "out/part-1.json", "out/part-2.json");
  expect(merged).toMatchObject({ code: 150, stdout: expect.stringContaining("Not all hold: 2 of 3") });
});

test("GitHub gets an annotation and a summary for what breaks", async () => {
  const words = ["run", "counter.ts", "--set", "small=2"];
  const environment = { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: `${workplace.folder}/summary.md` };
  const { code, stderr } = await workplace.checkIn(".", words, environment);
  expect(code).toBe(12);
  expect(stderr).toMatch(
    /^::error file=counter\.ts,title=quorate-check%3A counter\.ts[^\n]*::isSmall does not hold\.$/m,
  );
  const summary = workplace.read("summary.md");
  expect(summary).toContain("0 of 1 models and mutants are as expected");
  expect(summary).toContain("```mermaid\nsequenceDiagram\n");
});

test("a counterexample becomes a test beside its spec", async () => {
  await workplace.check("run", "counter.ts", "--set", "small=2", "--trace", "below/found.json");
  const emitted = await workplace.check("replay", "below/found.json", "--emit-test");
  expect(emitted).toMatchObject({ code: 0, stdout: expect.stringContaining("Written: counter.isSmall.test.ts") });
  const source = workplace.read("counter.isSmall.test.ts");
  expect(source).toContain('import spec from "./counter.ts";');
  expect(source).toContain('property: "isSmall"');
  expect(await workplace.check("replay", "below/found.json", "--emit-test")).toMatchObject({ code: 64 });
  const named = await workplace.check("replay", "below/found.json", "--emit-test", "below/a.test.ts");
  expect(named.code).toBe(0);
  expect(workplace.read("below/a.test.ts")).toContain('import spec from "../counter.ts";');
  const unusual = await workplace.check("replay", "below/found.json", "--emit-test", "new/a.ts", "--html", "a.html");
  expect(unusual).toMatchObject({ code: 0, stderr: expect.stringContaining("there is no picture, since --emit-test") });
  expect(unusual.stdout).toBe("Written: new/a.ts. By default, vitest only runs files with names such as my.test.ts.\n");
});

test("the gate, merge and JUnit say which runs were not judged", async () => {
  workplace.write(
    "bounded/counter/spec.ts",
    `import { model, spec, value } from "@quorate/checker";
    const options = {
      actions: (action) => ({ add: action(({ n }) => ({ n: n + 1 })) }),
      constraint: ({ n }) => n < 3,
      alwaysPossible: { small: ({ n }) => n === 1 },
    };
    export default spec({ about: "A counter.", build: () => model({ n: value(0) }, options) });`,
  );
  const note = "Not judged for small: runs that go beyond the model's bounds.";
  const noted = { code: 0, stdout: expect.stringContaining(note) };
  expect(await workplace.check("--specs", "bounded", "--results", "out/bounded.json")).toMatchObject(noted);
  expect(await workplace.check("merge", "out/bounded.json", "--junit", "out/bounded.xml")).toMatchObject(noted);
  expect(workplace.read("out/bounded.xml")).toContain(`<system-out>${note}</system-out>`);
});

test("init in a subfolder adds to the specs of its project, and not to those of another", async () => {
  await workplace.check("init", "first", "--specs", "project/specs");
  workplace.write("project/src/deep/code.ts", "");
  workplace.write("project/other/package.json", "{}");
  expect(await workplace.checkIn("project/src/deep", ["init", "second"])).toMatchObject({ code: 0 });
  expect(workplace.read("project/specs/second/spec.ts")).toContain("export default");
  await workplace.checkIn("project/other", ["init", "third"]);
  expect(workplace.read("project/other/specs/third/spec.ts")).toContain("export default");
});

test("a spec that adds a listener can have many mutants without a warning", async () => {
  await workplace.check("init", "listens", "--specs", "listening");
  const [spec, list] = ["listening/listens/spec.ts", "listening/listens/mutants.ts"];
  workplace.write(spec, `${workplace.read(spec)}\nprocess.on("exit", () => {});`);
  // One of the threads gets more than Node's limit of ten.
  const many = `mutants(Array.from({ length: ${11 * availableParallelism()} }, (_, n) => ({ ...bugs[0], id: "m" + n })))`;
  workplace.write(list, workplace.read(list).replace("export default bugs", `export default ${many}`));
  const { code, stderr } = await workplace.check("mutants", "--specs", "listening");
  expect([code, stderr]).toEqual([0, expect.not.stringContaining("MaxListeners")]);
});
