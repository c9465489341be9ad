import { expect, test } from "vitest";
import { run } from "../run.ts";
import { functionOf, model } from "./model.ts";

test("numbers as keys of a function are reported as such", async () => {
  const numbered = model(
    { pc: functionOf<string, number>([0, 1] as never, 0) },
    { actions: (action) => ({ step: action(() => ({ pc: { 0: 1 } })) }) },
  );
  expect((await run(numbered)).failure?.error.message).toContain(
    'the keys of pc have to be texts: write "0" in place of 0',
  );
});
