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
