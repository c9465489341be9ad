/** Each command that says "holds", or finds nothing, also says why that may mean little. */

import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const specWith = (properties: string): string => `import { model, spec, value } from "@quorate/checker";
const options = { actions: () => ({}), deadlock: "allowed", ${properties} };
export default spec({ about: "a", build: () => model({ role: value({ leader: true }) }, options) });`;

const MISSPELT = "always property follows reads laeder, which no state has. Did you mean leader?";
const ONE_ARGUMENT =
  "step.stays takes one argument, so it sees only the state before a step. What holds in each state belongs under always. If this is meant, name the second argument too.";
workplace.write(
  "own/roles/spec.ts",
  specWith(`always: { follows: (s) => !s.role.laeder }, step: { stays: (s) => s.role.leader }`),
);

test("the gate warns in its report, for CI servers, and after a merge", async () => {
  const words = ["--specs", "own", "--junit", "gate.xml", "--results", "gate.json"];
  const { stdout, stderr, code } = await workplace.checkIn(".", words, { GITHUB_ACTIONS: "true" });
  expect(code).toBe(EXIT.ok);
  expect(stdout).toContain(`        Warning: ${MISSPELT}\n        Warning: ${ONE_ARGUMENT}\n`);
  expect(stderr).toContain(
    `::warning file=own/roles/spec.ts,title=quorate-check%3A roles%3Acustom::${MISSPELT}%0A${ONE_ARGUMENT}\n`,
  );
  await workplace.check("merge", "gate.json", "--junit", "merged.xml");
  for (const file of ["gate.xml", "merged.xml"]) {
    expect(workplace.read(file)).toContain(`<system-out>Warning: ${MISSPELT}\nWarning: ${ONE_ARGUMENT}</system-out>`);
  }
});

test("several threads give the warnings of one", async () => {
  const { stdout } = await workplace.check("run", "own/roles/spec.ts", "--workers", "2", "--json");
  expect(JSON.parse(stdout).warnings).toEqual([MISSPELT, ONE_ARGUMENT]);
});

test("random runs warn too", async () => {
  const { stdout, stderr } = await workplace.check("simulate", "own/roles/spec.ts", "--runs", "2", "--json");
  expect(JSON.parse(stdout).warnings).toEqual([`in these runs, ${MISSPELT}`, ONE_ARGUMENT]);
  expect(stderr).toContain(`  Warning: in these runs, ${MISSPELT}\n`);
});

test("a merge still knows what a constraint has cut, and the last value of a parameter counts", async () => {
  workplace.write(
    "cut/counter/spec.ts",
    `import { integer, model, spec, value } from "@quorate/checker";
     const actions = (action) => ({ count: action(({ n }) => (n < 2 ? [{ n: n + 1 }, { n: 9 }] : undefined)) });
     export default spec({
       about: "a",
       parameters: { max: integer("max", { min: 1, max: 9, default: 2 }), other: integer("other", { min: 0, max: 1, default: 0 }) },
       matrix: { rows: [], columns: "max", claims: { end: ["ends"] } },
       build: ({ max }) => model({ n: value(0) }, { actions, constraint: ({ n }) => n <= max, quiescent: { ends: () => true } }),
     });`,
  );
  const cut = {
    about: "cut",
    parameters: {},
    gate: true,
    expect: { verdict: "holds", distinct: 3, generated: 5, depth: 3 },
  };
  workplace.write("cut/counter/manifest.json", JSON.stringify({ source: "none", models: { cut } }));
  const words = ["cut/counter/spec.ts", "--shard", "1/1", "--results", "cut.json"];
  await workplace.check("run", ...words);
  expect((await workplace.check("merge", "cut.json")).stdout).toContain("yes*");
  await workplace.check("simulate", ...words, "--runs", "4", "--set", "other=0", "max=9", "--set", "max=1");
  expect((await workplace.check("merge", "cut.json")).stdout).toContain("ended 4 of them early");
});

test("the gate warns that it checks one cell of a matrix without a manifest, also in its results", async () => {
  workplace.write(
    "table/roles/spec.ts",
    `import { flag, model, spec, value } from "@quorate/checker";
     export default spec({
       about: "a",
       parameters: { broken: flag("broken") },
       matrix: { rows: [], columns: "broken", claims: { safe: ["fine"] } },
       build: ({ broken }) => model({ n: value(0) }, { actions: () => ({}), deadlock: "allowed", always: { fine: () => !broken } }),
     });`,
  );
  const { stdout, code } = await workplace.check("--specs", "table", "--junit", "table.xml");
  expect(code).toBe(EXIT.ok);
  for (const text of [stdout, workplace.read("table.xml")])
    expect(text).toContain("checks only one cell of this matrix");
});

test("a name that stands twice, and a model without properties, are warned of", async () => {
  workplace.write("twice.ts", specWith(`always: { never: () => false }, always: {}`));
  const { stdout, stderr, code } = await workplace.check("run", "twice.ts");
  expect(stderr).toMatch(
    /^quorate-check: warning: twice\.ts:\d: "always" stands twice in one record, and only the last counts\.\n$/,
  );
  expect([code, stdout]).toEqual([EXIT.ok, expect.stringContaining("Warning: the model has no properties.")]);
  expect(JSON.parse((await workplace.check("run", "twice.ts", "--json")).stdout).warnings).toEqual([
    "the model has no properties.",
  ]);
  expect((await workplace.check("simulate", "twice.ts", "--runs", "1")).stdout).toContain(
    "the model has no properties.",
  );
});

test("a table has the warnings of its models", async () => {
  workplace.write(
    "table.ts",
    `import { choice, flag, model, spec, value } from "@quorate/checker";
export default spec({
  about: "A table.",
  parameters: { row: flag("a row"), column: choice("a column", ["a", "b"], "b") },
  matrix: { rows: ["row"], columns: "column", claims: { safe: ["follows"] } },
  build: () => model({ role: value({ leader: true }) }, { actions: () => ({}), deadlock: "allowed", always: { follows: (s) => !s.role.laeder } }),
});`,
  );
  expect((await workplace.check("run", "table.ts")).stdout).toContain("Warning: always property follows reads laeder");
  expect(
    JSON.parse((await workplace.check("run", "table.ts", "--set", "row=true", "--json")).stdout).parameters.column,
  ).toBe("b");
});
