import { afterAll, expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const namesIn = ({ stdout }: { stdout: string }) =>
  [...stdout.matchAll(/^(?:ok|FAIL) +(mutant \S+ of \S+|\S+)/gm)].map(([, name]) => name);

test("--grep does the models and mutants that match any pattern, and does not call that the gate", async () => {
  const whole = await workplace.check();
  const all = namesIn(whole);
  const [model, mutant] = [all[0], all.find((name) => name?.startsWith("mutant "))];
  const [first, second] = [new RegExp(`^${model}$`).source, new RegExp(`^${mutant}$`).source];
  const words = ["--grep", first, "--grep", second, "--grep", "lokcs", "--junit", "some.xml"];
  const some = await workplace.checkIn(".", words, { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: "some.md" });
  expect(workplace.read("some.xml")).toContain(`<property name="grep" value="${second}"/>`);
  expect(workplace.read("some.md")).toContain(`matches of --grep ${first} or ${second}`);
  expect(namesIn(some)).toEqual([model, mutant]);
  expect(some.stdout).toContain("The selection holds: 2 of 2");
  expect(some.stdout).toContain(`--grep left out ${all.length - 2} of the gate's ${all.length}.`);
  expect(some.stderr.match(/warning: --grep \S+/g)).toEqual(["warning: --grep lokcs"]);
  expect(some.code).toBe(EXIT.ok);
  expect(whole.stdout).not.toContain("--grep");
});

test.each([
  [["--grep", "raft"], '--grep matches no model or mutant of the gate. A name looks like "locks/'],
  [["--junit", "--full"], "--junit needs a value, but the flag --full follows it."],
  [["run", "locks", "--trace", "--seed=1"], "--trace needs a value, but the flag --seed=1 follows it."],
  [["--grep", "locks", "--grep", "--full"], "--grep needs a value"],
  [["--grep", "*"], "and .* for any text"],
  [["mutants", "--grep", "locks"], "--grep is for the gate, not for mutants."],
])("%j is wrong usage", async (words, text) => {
  expect(await workplace.check(...words)).toMatchObject({ code: EXIT.usage, stderr: expect.stringContaining(text) });
});

test("--grep does not hide a spec that can't be loaded, whose names are unknown", async () => {
  const own = new Workplace();
  onTestFinished(() => own.remove());
  own.write("specs/broken/spec.ts", 'throw new Error("broken");');
  expect((await own.check("--grep", "^locks")).code).toBe(EXIT.load);
});

test("merge joins only parts of the same selection, and names it", async () => {
  await workplace.check("--shard", "1/2", "--results", "one.json");
  await workplace.check("--shard", "2/2", "--results", "two.json", "--grep", "^mutant");
  expect((await workplace.check("merge", "one.json", "two.json")).stderr).toContain("not parts of the same whole");
  await workplace.check("--shard", "1/2", "--results", "one.json", "--grep", "^mutant");
  const { stdout } = await workplace.check("merge", "one.json", "two.json", "--junit", "both.xml");
  expect(stdout).toContain("matches of --grep ^mutant");
  expect(workplace.read("both.xml")).toContain('<property name="grep" value="^mutant"/>');
});
