import { expect, test } from "vitest";
import { buildSpec } from "./run-spec.ts";
import { spec } from "./spec.ts";

test("a build that does not return in time is stopped", () => {
  const slow = spec({
    about: "Never builds.",
    build: () => {
      for (;;);
    },
  });
  expect(() => buildSpec("slow", slow, {}, 10)).toThrow("slow can't be built: its build has not returned for 0.01 s");
});
