import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { openConsole } from "../report/console.ts";
import { countingCluster } from "../testing/counting.ts";
import { savePictures } from "./pictures.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const broken = ["run", "./counter.ts", "--set", "small=2"];

test.concurrent("a counterexample is saved as a page beside its trace, and in other forms if the user wants", async () => {
  const files = ["--trace", "a/small.itf.json", "--svg", "a/small.svg", "--mermaid", "a/small.mmd"];
  const { stdout, stderr, code } = await workplace.check(...broken, ...files, "--json");
  expect(code).toBe(EXIT.safety);
  expect(stderr).toContain("To see it as a picture, open a/small.html in a browser.\n");
  const { properties } = JSON.parse(stdout);
  expect(properties[0]).toEqual({
    name: "isSmall",
    kind: "always",
    verdict: "violated",
    trace: "a/small.itf.json",
    html: "a/small.html",
    svg: "a/small.svg",
    mermaid: "a/small.mmd",
  });
  for (const file of ["a/small.html", "a/small.svg"]) {
    expect(workplace.read(file)).toContain("Property isSmall does not hold in state 3.");
    expect(workplace.read(file)).toContain("({ counter }) =&gt; counter &lt; small");
  }
  expect(workplace.read("a/small.mmd")).toMatch(/^sequenceDiagram\n {2}participant l0 as action\n/);
});

test.concurrent("a file of the user's own is never replaced by a page that was not asked for", async () => {
  workplace.write("b/notes.html", "<p>mine</p>");
  const { stderr, stdout } = await workplace.check(...broken, "--trace", "b/notes.json");
  expect(stderr).toContain("warning: b/notes.html is another file, and is kept.");
  expect(stdout).toContain("Saved as b/notes.json");
  expect(workplace.read("b/notes.html")).toBe("<p>mine</p>");
});

test.concurrent("a trace for another program comes without a page, and a picture that can't be saved with a warning", async () => {
  const { stderr, code } = await workplace.check(...broken, "--trace", "/dev/null", "--svg", "counter.ts/a.svg");
  expect(code).toBe(EXIT.safety);
  expect(stderr).toContain("warning: there is no picture: ");
  expect(existsSync("/dev/null.html")).toBe(false);
});

test.concurrent("a saved trace becomes a picture when it is replayed", async () => {
  await workplace.check(...broken, "--trace", "c/small.json");
  const { stdout, code } = await workplace.check("replay", "c/small.json", "--mermaid", "c/again.mmd");
  expect(code).toBe(EXIT.safety);
  expect(stdout).toContain("The picture for Mermaid: c/again.mmd\n");
  expect(workplace.read("c/again.mmd")).toContain("Property isSmall does not hold in state 3.");
  expect(existsSync(join(workplace.folder, "c/again.html"))).toBe(false);
});

test("a page beside the trace that can't be read is kept, with a warning", async () => {
  workplace.write("d/small.json", "");
  workplace.write("d/small.html/notes", "");
  const notes: string[] = [];
  const console = { ...openConsole(false), note: (line: string) => void notes.push(line) };
  const properties = [{ name: "small", kind: "always", verdict: "violated", trace: [] }] as const;
  const traces = new Map([["always small", join(workplace.folder, "d/small.json")]]);
  await savePictures(console, { properties }, traces, { title: "", subject: countingCluster, options: {} });
  expect(notes).toEqual([expect.stringContaining("small.html is another file, and is kept.")]);
});
