import { expect, test } from "vitest";
import { model, value } from "../index.ts";
import { systemOf } from "../subject.ts";
import { Runs } from "./runs.ts";
import { shortened } from "./shorten.ts";

test("a path loses the steps that have nothing to do with its fault", () => {
  const system = systemOf(
    model(
      { needed: value(0), other: value(0) },
      {
        actions: (action) => ({
          needed: action({}, (s) => ({ needed: s.needed + 1 })),
          other: action({}, (s) => ({ other: s.other + 1 })),
        }),
        always: { isSmall: (s) => s.needed < 10 },
      },
    ),
  );
  const runs = new Runs(system, 1_000, 1);
  while (runs.fault === null) runs.advance();
  expect(runs.path.length).toBeGreaterThan(11);
  expect(shortened(system, runs.path, runs.fault)).toHaveLength(11);
});
