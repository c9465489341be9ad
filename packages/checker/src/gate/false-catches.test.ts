import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import type { Mutant } from "../mutants/mutant.ts";
import { Workplace } from "../testing/workplace.ts";
import type { Ended } from "../testing/workplace.ts";

/** Runs a mutant of the counter, whose source has `find` in place of its bound. */
function checked(edit: Pick<Mutant, "find" | "replace" | "property">): Promise<Ended> {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  const mutant = { id: "1", about: "A bug.", source: "made up", file: "spec.ts", parameters: { small: 2 }, ...edit };
  workplace.write("own/counter/spec.ts", workplace.read("counter.ts").replace("counter < max", edit.find));
  workplace.write(
    "own/counter/mutants.ts",
    `import { mutants } from "@quorate/checker";\nexport default mutants([${JSON.stringify(mutant)}]);`,
  );
  return workplace.check("mutants", "--specs", "own");
}

test("a mutant does not count if the spec throws without its edit", async () => {
  const { code, stdout } = await checked({ find: 'JSON.parse("{")', replace: "counter < max", property: "isSmall" });
  expect([code, stdout]).toEqual([EXIT.expectation, expect.stringContaining("the search without its edit fails")]);
});

test.each([
  ["counter <= limit", EXIT.expectation, "limit is not defined"],
  ["(() => { const end = end + 1; return counter < end; })()", EXIT.expectation, "before initialization"],
  ['JSON.parse("{")', EXIT.ok, "caught by totality"],
  ["counter.sise.max", EXIT.ok, "threw TypeError: Cannot read properties of undefined (reading 'max')\n"],
])(
  "an unknown name in the edit is not a step that throws, and other errors are shown: %s",
  async (replace, expected, text) => {
    const { code, stdout } = await checked({ find: "counter < max", replace, property: "totality" });
    expect([code, stdout]).toEqual([expected, expect.stringContaining(text)]);
  },
);
