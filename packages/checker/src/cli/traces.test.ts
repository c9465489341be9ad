import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test("each counterexample has a file of its own, also if the names have no letter that such a file may have", async () => {
  workplace.write(
    "names.ts",
    `import { model, spec, value } from "@quorate/checker";
     export default spec({
       about: "names",
       parameters: {},
       build: () => model({ n: value(0) }, {
         actions: (action) => ({ count: action(({ n }) => ({ n: (n + 1) % 5 })) }),
         always: { 一: ({ n }) => n !== 1, 二: ({ n }) => n !== 2, 三: ({ n }) => n !== 3, 四: ({ n }) => n !== 4 },
       }),
     });`,
  );
  await workplace.check("run", "./names.ts", "--continue");
  expect(readdirSync(join(workplace.folder, "traces")).filter((file) => file.endsWith(".itf.json"))).toHaveLength(4);
});

test("properties of step and of nodeSteps with the same name each have their own trace and picture", async () => {
  workplace.write(
    "twins.ts",
    `import { cluster, spec } from "@quorate/checker";
     const at = (n) => ({ state: { durable: n, volatile: null }, effects: [{ type: "setTimer", timer: "tick" }] });
     const protocol = {
       initial: () => 0,
       start: (_, n) => at(n),
       step: (_, state, { type }) => (type === "timeout" ? at((state.durable + 1) % 5) : { state, effects: [] }),
     };
     export default spec({
       about: "twins",
       build: () => cluster({
         nodes: { ada: { protocol, config: null } },
         step: { low: (_, after) => after.node("ada").disk < 2 },
         nodeSteps: { low: (_, after) => after.disk < 4 },
       }),
     });`,
  );
  const { stdout } = await workplace.check("run", "./twins.ts", "--continue", "--json");
  expect(JSON.parse(stdout)).toMatchObject({
    properties: ["low", "low-step"].map((end) => ({
      kind: "step",
      trace: expect.stringContaining(`-${end}.itf.json`),
      html: expect.stringContaining(`-${end}.html`),
    })),
  });
});

test("models whose names differ only in a sign each keep their trace", async () => {
  workplace.write(
    "skew.ts",
    `import { flag, integer, model, spec, value } from "@quorate/checker";
     export default spec({
       about: "skew",
       parameters: { skew: integer("skew", { min: -1, max: 1, default: 0 }), fenced: flag("fenced") },
       matrix: { rows: ["skew"], columns: "fenced", claims: { safety: ["exact"] } },
       build: ({ skew }) => model({ time: value(0) }, {
         actions: (action) => ({ tick: action(({ time }) => ({ time: time + skew })) }),
         always: { exact: ({ time }) => time === 0 },
       }),
     });`,
  );
  const { stdout } = await workplace.check("run", "./skew.ts");
  expect(new Set(stdout.match(/Saved as \S+/g)).size).toBe(4);
});
