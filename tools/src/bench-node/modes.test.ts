import { expect, test } from "vitest";
import { misfitIn } from "./modes.ts";

test.each([
  [["warm", "only"], null],
  [["keys", "jobs"], null],
  [["only", "jobs"], null],
  [["release", "only"], null],
  [["release", "jobs"], "--release has no effect with --jobs."],
  [["warm", "protocols"], "--warm has no effect with --protocols."],
  [["jobs", "fan-out"], "--jobs has no effect with --fan-out."],
  [["small-heaps", "heap"], "--heap has no effect with --small-heaps."],
  [["keys"], "--keys has no effect without --jobs."],
])("the flags %j: %s", (given, warning) => {
  expect(misfitIn(given)).toBe(warning);
});
