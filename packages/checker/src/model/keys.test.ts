import { expect, test } from "vitest";
import { run } from "../run.ts";
import { functionOf, model } from "./model.ts";

test("numbers may be the keys of a function, also in a refinement", async () => {
  const ids = [1, 2];
  const variables = { n: functionOf(ids, (id) => id + 1) };
  const abstract = model(variables, {
    actions: (action) => ({ clear: action({ id: ids }, (_, { id }) => ({ n: { [id]: 0 } })) }),
  });
  const subject = model(variables, {
    actions: (action) => ({ clear: action(() => ({ n: { 1: 0 } })) }),
    always: { isKept: (s) => s.n[2] === 3 },
    refines: { abstract: { model: abstract, as: ({ n }) => ({ n }) } },
  });
  expect(await run(subject)).toMatchObject({ verdict: "holds", distinct: 2 });
});

test("other keys are refused at once", () => {
  // @ts-expect-error -- a pair is not a key
  const link = functionOf([["a", "b"]], 0);
  expect(() => model({ link }, { actions: () => ({}) })).toThrow("the keys of link have to be texts or numbers");
});
