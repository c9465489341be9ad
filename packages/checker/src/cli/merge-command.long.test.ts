import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";
import { FORMAT } from "../gate/shard.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const part = (shard: string, file: string) => workplace.check("--shard", shard, "--results", file);

test("two machines do the gate together", async () => {
  const whole = await workplace.check();
  const [one, two] = [await part("1/2", "out/one.json"), await part("2/2", "out/two.json")];
  expect(one.stdout).toContain("The gate's part 1 of 2");
  const merged = await workplace.check("merge", "out/two.json", "out/one.json");
  const linesOf = (text: string): readonly string[] =>
    text
      .split("\n")
      .filter((line) => /^(ok|FAIL)/.test(line))
      .map((line) => line.replace(/, [\d.]+ s$/, ""));
  expect(linesOf(merged.stdout)).toEqual(linesOf(whole.stdout));
  expect([...linesOf(one.stdout), ...linesOf(two.stdout)].toSorted()).toEqual(linesOf(whole.stdout).toSorted());
  expect(merged.code).toBe(whole.code);

  const half = await workplace.check("merge", "out/one.json");
  expect(half.stdout).toContain("Incomplete, without part 2: ");
  expect(half.code).not.toBe(EXIT.ok);

  const imported = "specs/locks/mutex/lock.ts";
  workplace.write(imported, `${workplace.read(imported)}\nconsole.error("changed");\n`);
  await part("2/2", "out/two.json");
  const changed = await workplace.check("merge", "out/one.json", "out/two.json");
  expect(changed.stderr).toContain("out/two.json and out/one.json are of different sources");
  expect(changed.code).toBe(EXIT.load);
});

test.each(["manifest.json", "mutants.ts"])("results of machines with another %s are not joined", async (name) => {
  const own = new Workplace();
  onTestFinished(() => own.remove());
  await own.check("--shard", "1/2", "--results", "one.json");
  const file = `specs/locks/mutex/${name}`;
  own.write(file, own.read(file).replace("made up", "imagined"));
  await own.check("--shard", "2/2", "--results", "two.json");
  const { stderr, code } = await own.check("merge", "one.json", "two.json");
  expect(stderr).toContain("two.json and one.json are of different sources");
  expect(code).toBe(EXIT.load);
});

test("results of different work are not joined", async () => {
  await workplace.check("run", "counter.ts", "--results", "counter.json");
  await workplace.check("run", "grid.ts:breaks", "--results", "grid.json");
  const { stderr, code } = await workplace.check("merge", "counter.json", "grid.json");
  expect(stderr).toContain("grid.json and counter.json are not parts of the same whole");
  expect(code).toBe(EXIT.load);
});

test("a file that has no results, and a command without parts, are refused", async () => {
  const [merge, list] = [
    await workplace.check("merge", "package.json"),
    await workplace.check("list", "--shard", "1/2"),
  ];
  expect(merge.stderr).toContain("package.json has no results of quorate-check");
  expect(merge.code).toBe(EXIT.load);
  expect(list.stderr).toContain("--shard and --results are for the gate, run, simulate and mutants, not for list.");
  expect(list.code).toBe(EXIT.usage);
});

test("whole runs of different sources are not joined", async () => {
  workplace.write("edited.ts", workplace.read("counter.ts"));
  await workplace.check("run", "edited.ts", "--results", "old.json");
  workplace.write("edited.ts", workplace.read("counter.ts").replace("counter < small", "counter < 2"));
  await workplace.check("run", "edited.ts", "--results", "new.json");
  const { stderr, code } = await workplace.check("merge", "new.json", "old.json");
  expect(stderr).toContain("old.json and new.json are of different sources");
  expect(code).toBe(EXIT.load);
});

test("a spec that can't be bundled still has results of a whole run", async () => {
  workplace.write("lazy.ts", `${workplace.read("counter.ts")}\nexport const later = () => import("./absent.ts");\n`);
  const { stderr, code } = await workplace.check("run", "lazy.ts", "--results", "lazy.json");
  expect(stderr).toContain("warning: merge won't notice if these sources change.");
  expect(code).toBe(EXIT.ok);
  expect((await workplace.check("merge", "lazy.json")).code).toBe(EXIT.ok);
});

/** Writes a file as the earliest versions did, with the first result of `size`. */
function saved(exitCode: number, parts = 1, size = 1): string {
  const file = `saved-${exitCode}-${parts}.json`;
  const results = [{ index: 0, exitCode, report: `ended with ${exitCode}` }];
  workplace.write(file, JSON.stringify({ format: FORMAT, part: 1, parts, whole: "", size, seconds: 0, results }));
  return file;
}

test.each([
  [EXIT.safety, EXIT.ok],
  [EXIT.safety, EXIT.expectation],
  [EXIT.safety, EXIT.incomplete],
  [EXIT.ok, EXIT.incomplete],
])("of two results of one part, %i counts and %i does not, in each order", async (kept, dropped) => {
  const files = [saved(kept), saved(dropped)];
  for (const order of [files, files.toReversed()]) {
    const { stdout, code } = await workplace.check("merge", ...order);
    expect([stdout.split("\n")[0], code]).toEqual([`ended with ${kept}`, kept]);
  }
});

test("a model that can't be built has a result, and so have those before and after it", async () => {
  workplace.write("unbuilt.ts", workplace.read("faults.ts").replace('fault === "build-throws"', "true"));
  const models = ["grid.ts:breaks", "unbuilt.ts", "counter.ts:holds"];
  const { code } = await workplace.check("run", ...models, "--results", "three.json", "--junit", "three.xml");
  expect(code).toBe(EXIT.load);
  expect(workplace.read("three.xml")).toContain('tests="3" failures="1" errors="1"');
  const merged = await workplace.check("merge", "three.json");
  expect(merged).toMatchObject({ code: EXIT.load, stdout: expect.stringContaining("nothing to build") });
});

test("a violation that was found before Ctrl-C is among the results", async () => {
  workplace.write(
    "early.ts",
    workplace.read("endless.ts").replace("always: {", "always: { isZero: ({ n }) => n === 0,"),
  );
  const words = ["run", "early.ts", "counter.ts:holds", "--continue", "--results", "early.json"];
  await workplace.checkUntilUnderWay(words, (child) => child.kill("SIGINT"));
  expect((await workplace.check("merge", "early.json")).code).toBe(EXIT.safety);
});

test("a part that can't load its work hides neither its error nor the results of the others", async () => {
  await workplace.check("run", "grid.ts:breaks", "counter.ts:holds", "--shard", "2/2", "--results", "found.json");
  await workplace.check("run", "grid.ts:breaks", "absent.ts", "--shard", "1/2", "--results", "unloaded.json");
  const { stdout, code } = await workplace.check("merge", "unloaded.json", "found.json", "--junit", "both.xml");
  expect(stdout).toMatch(/does not hold[^]*FAIL .*absent\.ts[^]*Incomplete, without part 1/);
  expect(workplace.read("both.xml")).toMatch(/grid[^]*absent\.ts/);
  expect(code).toBe(EXIT.load);
});

test("results that are complete and good don't hide a part that could not load its work", async () => {
  await workplace.check("run", "counter.ts:holds", "--results", "good.json");
  await workplace.check("run", "absent.ts", "--results", "absent.json");
  const merged = await workplace.check("merge", "good.json", "absent.json");
  expect(merged).toMatchObject({ code: EXIT.load, stdout: expect.stringContaining("Not all hold") });
});

test("parts without work are not missed", async () => {
  const { stdout, code } = await workplace.check("merge", saved(EXIT.ok, 99_999_999_999, 3));
  expect(stdout).toContain("Incomplete, without part 2, 3: ");
  expect(code).toBe(EXIT.incomplete);
});

test("--junit without its own name does not overwrite the first results", async () => {
  await workplace.check("run", "counter.ts:holds", "--results", "precious.json");
  const before = workplace.read("precious.json");
  const { code, stderr } = await workplace.check("merge", "--junit", "precious.json", "other.json");
  expect([code, stderr]).toEqual([EXIT.usage, expect.stringContaining("would overwrite the results")]);
  expect(workplace.read("precious.json")).toBe(before);
});

test("a command that is refused keeps the files of earlier results", async () => {
  const live = workplace.read("counter.ts").replace("sometimes:", 'fairness: "weak", eventually:');
  workplace.write("live.ts", live);
  const files = ["--results", "keep.json", "--junit", "keep.xml"];
  for (const file of ["keep.json", "keep.xml"]) workplace.write(file, "earlier");
  for (const [expected, ...words] of [
    [EXIT.usage, ...files, "--workers", "2", "--reduce"],
    [EXIT.usage, ...files, "--checkpoint", "search"],
    [EXIT.system, "--results", "keep.json", "--junit", "specs"],
    [EXIT.system, "--results", "specs", "--junit", "keep.xml"],
  ] as const) {
    const { code } = await workplace.check("run", "live.ts", ...words);
    expect([code, workplace.read("keep.json"), workplace.read("keep.xml")]).toEqual([expected, "earlier", "earlier"]);
  }
});

test.each([
  ["specs/locks/mutex/spec.ts", ["run", "locks/mutex"]],
  ["specs/locks/mutex/mutants.ts", ["mutants"]],
  ["specs/locks/mutex/mutant.ts", []],
])("if %s is at fault, earlier results don't pass for new ones", async (file, words) => {
  const own = new Workplace();
  onTestFinished(() => own.remove());
  const files = ["--results", "part.json", "--junit", "part.xml"];
  await own.check("run", "counter.ts:holds", ...files);
  await own.check("merge", "part.json", "--junit", "whole.xml");
  own.write(file, "const = ;");
  expect((await own.check(...words, ...files)).code).toBe(EXIT.load);
  const merged = await own.check("merge", "part.json", "--junit", "whole.xml");
  expect(merged).toMatchObject({ code: EXIT.load, stdout: expect.stringContaining(basename(file)) });
  for (const xml of ["part.xml", "whole.xml"]) expect(own.read(xml)).toContain('errors="1"');
});

test.each([-1, 9_000_000_000])("a file with the size %i is refused", async (size) => {
  const { stderr, code } = await workplace.check("merge", saved(EXIT.ok, 9_000_000_000, size));
  expect(stderr).toContain("has no results of quorate-check");
  expect(code).toBe(EXIT.load);
});

test("parts of different divisions of the same work are not joined", async () => {
  await workplace.check("run", "counter.ts", "--shard", "1/2", "--results", "half.json");
  await workplace.check("run", "counter.ts", "--shard", "2/3", "--results", "third.json");
  const { stderr, code } = await workplace.check("merge", "half.json", "third.json");
  expect(stderr).toContain("third.json and half.json are not parts of the same whole");
  expect(code).toBe(EXIT.load);
});

test.each([
  ["--continue", ["run", "counter.ts"]],
  ["--full", []],
])("parts with and without %s are joined with a warning", async (flag, words) => {
  await workplace.check(...words, "--shard", "1/2", "--results", "lax.json");
  await workplace.check(...words, flag, "--shard", "2/2", "--results", "strict.json");
  const { stderr, code } = await workplace.check("merge", "lax.json", "strict.json");
  expect(stderr).toContain(`only some parts had ${flag}. With it, more may fail in lax.json.`);
  expect(code).toBe((await workplace.check(...words)).code);
});

test.each([
  ["await new Promise(() => {});", EXIT.evaluation],
  ["process.exit(0);", EXIT.evaluation],
  ["process.exit(1);", EXIT.load],
  ['setInterval(() => { if (process.exitCode === 0) throw new Error("after the last result"); }, 5);', EXIT.evaluation],
])("a spec that ends the process leaves no good results: %s", async (line, expected) => {
  const files = ["--results", "ends.json", "--junit", "ends.xml"];
  await workplace.check("run", "counter.ts:holds", ...files);
  workplace.write("ends.ts", `${workplace.read("counter.ts")}\n${line}\n`);
  await workplace.check("run", "ends.ts", ...files);
  expect((await workplace.check("merge", "ends.json")).code).toBe(expected);
  expect(workplace.read("ends.xml")).toContain('errors="1"');
});

test("a spec with a syntax error does not hide a part's other mutants", async () => {
  const own = new Workplace();
  onTestFinished(() => own.remove());
  own.write("specs/broken/spec.ts", "const = ;");
  own.write("specs/broken/mutants.ts", own.read("specs/locks/mutex/mutants.ts"));
  for (const n of [1, 2]) await own.check("mutants", "--only", "1", "--shard", `${n}/2`, "--results", `${n}.json`);
  const { stdout, code } = await own.check("merge", "1.json", "2.json");
  expect(stdout).toMatch(/FAIL .*can't be loaded[^]*ok +mutant 1 of locks/);
  expect(code).toBe(EXIT.load);
});

test.each([
  { words: [], name: "custom-isSmall" },
  { words: ["run", "a-b", "a/b", "c"], name: "custom-isSmall" },
  { words: ["mutants", "--show", "--only", "1"], name: "mutant-1-mutualExclusion" },
])("parts that share a folder keep all traces: $words", async ({ words, name }) => {
  const own = new Workplace();
  onTestFinished(() => own.remove());
  for (const spec of ["a-b", "a/b", "c"]) {
    if (words[0] === "mutants")
      cpSync(join(own.folder, "specs/locks/mutex"), join(own.folder, "alike", spec), { recursive: true });
    else own.write(`alike/${spec}/spec.ts`, own.read("counter.ts").replace("counter < small", "counter < 2"));
  }
  for (const shard of ["1/2", "2/2"]) await own.check(...words, "--specs", "alike", "--shard", shard);
  const traces = readdirSync(join(own.folder, "traces")).filter((file) => file.endsWith(".json"));
  expect(traces.toSorted()).toEqual([
    `a-b-${name}.part-1.itf.json`,
    `a-b-${name}.part-2.itf.json`,
    `c-${name}.itf.json`,
  ]);
});

test("results don't replace a checkpoint", async () => {
  workplace.write("saved", "hours of work");
  const { stderr, code } = await workplace.check("run", "counter.ts", "--checkpoint", "saved", "--results", "./saved");
  expect(stderr).toContain("--results would overwrite ./saved.");
  expect([code, workplace.read("saved")]).toEqual([EXIT.usage, "hours of work"]);
});

/** A spec's code that runs once the command has its exit code. */
const late = (code: string): string => `setInterval(() => { if (process.exitCode !== undefined) { ${code} } }, 5);`;

test.each([
  [late("process.exit(1);"), 1, EXIT.load],
  [late("process.exitCode = 1;"), 1, EXIT.load],
  [late('createReadStream("absent");'), EXIT.system, EXIT.system],
  ['process.on("exit", () => { process.exitCode = 1; });', 1, EXIT.load],
  ['process.on("exit", () => process.exit(1));', 1, EXIT.load],
  ['process.on("exit", () => { throw new Error("late"); });', EXIT.evaluation, EXIT.evaluation],
  [late("process.exit(0);"), EXIT.ok, EXIT.ok],
])("the files follow an exit after the last result: %s", async (line, own, merged) => {
  workplace.write("late.ts", `import { createReadStream } from "node:fs";\n${workplace.read("counter.ts")}\n${line}\n`);
  expect((await workplace.check("run", "late.ts", "--results", "late.json", "--junit", "late.xml")).code).toBe(own);
  expect((await workplace.check("merge", "late.json")).code).toBe(merged);
  expect(workplace.read("late.xml")).toContain(`errors="${own === EXIT.ok ? 0 : 1}"`);
});

test.each([
  ["a.json", "a.xml", "a.json", "a.xml"],
  ["b.json", "b.xml", "b.xml", "b.json"],
])("a late failure is saved in %s or %s, if %s can't be written", async (results, junit, lost, kept) => {
  const line = late(`fs.rmSync("${lost}"); fs.mkdirSync("${lost}"); process.exit(1);`);
  workplace.write("late.ts", `import fs from "node:fs";\n${workplace.read("counter.ts")}\n${line}\n`);
  await workplace.check("run", "late.ts", "--results", results, "--junit", junit);
  expect(workplace.read(kept)).toContain("exited with code 1 ");
});

test.runIf(existsSync("/dev/full"))("a merge that can't print leaves no good results", () => {
  const line = `${workplace.commandLine} merge ${saved(EXIT.ok, 7, 0)} --junit full.xml > /dev/full`;
  expect(spawnSync(line, { shell: true, cwd: workplace.folder }).status).toBe(EXIT.system);
  expect(workplace.read("full.xml")).toContain('errors="1"');
});

test("a late process.exit(0) does not hide a violation", async () => {
  workplace.write("late.ts", `${workplace.read("counter.ts")}\n${late("process.exit(0);")}\n`);
  expect((await workplace.check("run", "late.ts", "--set", "small=2")).code).toBe(EXIT.safety);
});

test.each(["--results", "--junit"])("%s can't share a new file with the checkpoint", async (flag) => {
  const file = `new${flag}`;
  const { stderr, code } = await workplace.check("run", "counter.ts:holds", "--checkpoint", file, flag, `./${file}`);
  expect(stderr).toContain(`${flag} would overwrite ./${file}.`);
  expect([code, existsSync(join(workplace.folder, file))]).toEqual([EXIT.usage, false]);
});

test("a trace can share a new file with the checkpoint, which is removed first", async () => {
  const { code } = await workplace.check(
    "run",
    "counter.ts",
    "--set",
    "small=2",
    "--checkpoint",
    "both",
    "--trace",
    "both",
  );
  expect([code, workplace.read("both")]).toEqual([EXIT.safety, expect.stringContaining("#meta")]);
});

test.each([
  ["spec.ts", 1, []],
  ["spec.ts", 2, []],
  ["mutants.ts", 1, []],
  ["spec.ts", 2, ["mutants", "--only", "1"]],
])("merge names the error if %s fails to load only in part %i: %j", async (name, failing, words) => {
  const own = new Workplace();
  onTestFinished(() => own.remove());
  const file = `specs/locks/mutex/${name}`;
  own.write(
    file,
    `${own.read(file)}\nif (process.env.PART === "${failing}") throw new Error("not on this machine");\n`,
  );
  for (const n of ["1", "2"])
    await own.checkIn(".", [...words, "--shard", `${n}/2`, "--results", `${n}.json`], { PART: n });
  const { stderr, code } = await own.check("merge", "1.json", "2.json", "--junit", "all.xml");
  for (const text of [stderr, own.read("all.xml")])
    expect(text).toMatch(new RegExp(`locks/mutex in ${failing}\\.json: .*not on this machine`));
  expect(code).toBe(EXIT.load);
});

test.each([{ words: ["--grep", "^mutant 1 of locks"] }, { words: ["mutants", "--only", "1"] }])(
  "Ctrl-C with the last result leaves the results as they are: $words",
  async ({ words }) => {
    const own = new Workplace();
    onTestFinished(() => own.remove());
    const file = "specs/locks/mutex/spec.ts";
    const interrupt = `const write = process.stdout.write.bind(process.stdout);
      process.stdout.write = (text, ...more) => (/^ok/.test(text) && process.emit("SIGINT"), write(text, ...more));`;
    own.write(file, `${own.read(file)}\n${interrupt}\n`);
    const { code } = await own.check(...words, "--results", "all.json");
    expect([code, own.read("all.json")]).toEqual([EXIT.ok, expect.stringContaining("caught by")]);
  },
);
