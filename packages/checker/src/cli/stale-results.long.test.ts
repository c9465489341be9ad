import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

function newWorkplace(): Workplace {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  return workplace;
}

test.each(["spec.ts", "lock.ts", "manifest.json"])("good results are refused once %s has changed", async (name) => {
  const own = newWorkplace();
  const file = `specs/locks/mutex/${name}`;
  await own.check("run", "locks/mutex", "--results", "out/old.json");
  own.write(file, own.read(file).replaceAll("\n", "\r\n"));
  expect((await own.check("merge", "out/old.json")).code).toBe(EXIT.ok);
  own.write(file, `${own.read(file)}\n`);
  const { stderr, code } = await own.check("merge", "out/old.json", "--junit", "all.xml");
  expect([code, stderr]).toEqual([EXIT.load, expect.stringContaining(`out/old.json is of another version of ${file}`)]);
  expect(own.read("all.xml")).toContain('errors="1"');
  // This folder has no sources to compare with.
  expect((await own.checkIn("out", ["merge", "old.json"])).code).toBe(EXIT.ok);
});

test("a violation can still be read after an edit", async () => {
  const own = newWorkplace();
  await own.check("run", "counter.ts", "--set", "small=2", "--results", "old.json");
  own.write("counter.ts", own.read("counter.ts").replace("counter < small", "true"));
  const { stderr, code } = await own.check("merge", "old.json");
  expect([code, stderr]).toEqual([EXIT.safety, expect.stringContaining("warning: old.json is of another version")]);
});

test("parts may differ in comments", async () => {
  const own = newWorkplace();
  await own.check("run", "counter.ts", "--shard", "1/2", "--results", "1.json");
  own.write("counter.ts", `// A comment.\n${own.read("counter.ts")}`);
  await own.check("run", "counter.ts", "--shard", "2/2", "--results", "2.json");
  expect((await own.check("merge", "1.json", "2.json")).code).toBe(EXIT.ok);
});

test("results without a hash of their sources don't complete others", async () => {
  const own = newWorkplace();
  const source = own.read("counter.ts");
  own.write("lazy.ts", `${source}\nexport const later = () => import("./absent.ts");\n`);
  await own.check("run", "lazy.ts", "--results", "old.json");
  own.write("lazy.ts", source.replace("counter < small", "counter < 3"));
  await own.check("run", "lazy.ts", "--max-states", "1", "--results", "new.json");
  const { stderr, code } = await own.check("merge", "old.json", "new.json");
  expect([code, stderr]).toEqual([EXIT.load, expect.stringContaining("of different sources")]);
});
