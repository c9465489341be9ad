/** The table of a spec with a matrix, on one machine and on several. */

import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** Only the models with `far` have the property `returns`. */
const counter = (claims: object): string => `
  import { flag, model, spec, value } from "@quorate/checker";
  export default spec({
    about: "A counter.",
    parameters: { far: flag("far"), strict: flag("strict") },
    matrix: { rows: ["far"], columns: "strict", claims: ${JSON.stringify(claims)} },
    build: ({ far, strict }) => model({ n: value(0) }, {
      actions: (action) => ({ count: action(({ n }) => ({ n: (n + 1) % (far ? 3 : 2) })) }),
      always: { small: ({ n }) => !strict || n < 2 },
      ...(far ? { alwaysPossible: { returns: ({ n }) => n === 0 } } : {}),
    }),
  });`;

test("a claim with a property that no model has is an error of the spec", async () => {
  workplace.write("misspelt.ts", counter({ good: ["small", "deadlock", "retrns"] }));
  const { stdout, stderr, code } = await workplace.check("run", "misspelt.ts", "--shard", "1/4");
  expect(stderr).toContain(
    "misspelt.ts: matrix.claims.good names retrns, which is not a property of any of its models. Did you mean returns?",
  );
  expect([stdout, code]).toEqual(["", EXIT.load]);
});

test("a model that can't be built has a cell without answers", async () => {
  const text = counter({ good: ["small"] }).replace("=> model({ n:", "=> model(far ? null.n : { n:");
  workplace.write("unbuilt.ts", text);
  const { stdout, code } = await workplace.check("run", "unbuilt.ts", "--json");
  expect(
    stdout
      .trim()
      .split("\n")
      .at(-1)
      ?.match(/"unknown"/g),
  ).toHaveLength(2);
  expect(code).toBe(EXIT.load);
});

test("a property may exist only in models that are not part of the gate", async () => {
  workplace.write("some.ts", counter({ good: ["small", "returns"] }));
  const models = {
    near: {
      about: "near",
      parameters: {},
      gate: true,
      expect: { verdict: "holds", distinct: 2, generated: 3, depth: 2 },
    },
    far: { about: "far", parameters: { far: true }, gate: false },
  };
  workplace.write("some.manifest.json", JSON.stringify({ source: "made up", models }));
  const { stdout, stderr, code } = await workplace.check("run", "some.ts");
  expect(stdout, stderr).toContain("false  -\n");
  expect(code).toBe(EXIT.ok);
});

test("merge prints the table of all parts, of which some lack a property", async () => {
  workplace.write("parts.ts", counter({ safe: ["small"], live: ["returns"] }));
  const tableIn = (text: string): string | undefined => /^far +false.*after 2 steps$/ms.exec(text)?.[0];
  const whole = tableIn((await workplace.check("run", "parts.ts")).stdout);
  expect(whole).toContain("false  yes  -    yes  -\ntrue   yes  yes  no   -\n");
  expect(whole).toContain(
    "- not known: the search has ended before, or has not reached what a property is about\n- not checked, since the model lacks",
  );
  for (const part of [1, 2, 3])
    await workplace.check("run", "parts.ts", "--shard", `${part}/3`, "--results", `${part}.json`);
  const { stdout, code } = await workplace.check("merge", "3.json", "1.json", "2.json");
  expect(tableIn(stdout)).toBe(whole);
  expect(code).toBe(EXIT.safety);
});
