import { expect, test } from "vitest";
import { run } from "../run.ts";
import { model, value } from "./model.ts";

test("more choices than the heap could hold are refused before the first is made, with the action that has most", async () => {
  const many = Array.from({ length: 1_000 }, (_, index) => index);
  const subject = model(
    { x: value<number>(0) },
    {
      actions: (action) => ({
        few: action({ a: [1, 2] }, () => undefined),
        pick: action({ a: many, b: many, c: many, d: [1, 2] }, () => undefined),
      }),
    },
  );
  await expect(run(subject)).rejects.toThrow(
    /action pick has 2,000,000,000 choices of its parameters \(1,000 of a, 1,000 of b, 1,000 of c, 2 of d\).* heap of [\d,]+ MiB/,
  );
});
