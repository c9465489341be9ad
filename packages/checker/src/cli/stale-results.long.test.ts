import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const SILENT = { code: EXIT.ok, stderr: "" };

function newWorkplace(): Workplace {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  return workplace;
}

test("merge warns once a source has changed", async () => {
  const own = newWorkplace();
  await own.check("run", "locks/mutex", "--results", "out/old.json");
  for (const name of ["spec.ts", "lock.ts", "manifest.json"]) {
    const file = `specs/locks/mutex/${name}`;
    const text = own.read(file);
    own.write(file, `${text}\n`);
    const { stderr, code } = await own.check("merge", "out/old.json");
    expect([code, stderr]).toEqual([EXIT.ok, expect.stringContaining(`warning: ${file} has changed`)]);
    own.write(file, text.replaceAll("\n", "\r\n"));
  }
  expect(await own.check("merge", "out/old.json")).toMatchObject(SILENT);
  // This folder has no sources to compare with.
  expect(await own.checkIn("out", ["merge", "old.json"])).toMatchObject(SILENT);
});

test("parts may differ in comments", async () => {
  const own = newWorkplace();
  await own.check("run", "counter.ts", "--shard", "1/2", "--results", "1.json");
  own.write("counter.ts", `// A comment.\n${own.read("counter.ts")}`);
  await own.check("run", "counter.ts", "--shard", "2/2", "--results", "2.json");
  expect(await own.check("merge", "1.json", "2.json")).toMatchObject(SILENT);
});

test("merge warns if results without a hash of their sources complete others", async () => {
  const own = newWorkplace();
  const source = own.read("counter.ts");
  own.write("lazy.ts", `${source}\nexport const later = () => import("./absent.ts");\n`);
  await own.check("run", "lazy.ts", "--results", "old.json");
  own.write("lazy.ts", source.replace("counter < small", "counter < 3"));
  await own.check("run", "lazy.ts", "--max-states", "1", "--results", "new.json");
  const { stderr, code } = await own.check("merge", "old.json", "new.json");
  expect([code, stderr]).toEqual([EXIT.ok, expect.stringContaining("warning: old.json has no hash")]);
  expect(await own.check("merge", "old.json")).toMatchObject(SILENT);
});
