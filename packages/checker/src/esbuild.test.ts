import { afterEach, expect, test, vi } from "vitest";
import { withLessCollecting } from "./esbuild.ts";

afterEach(() => vi.unstubAllEnvs());

test.each([
  [undefined, "400"],
  ["50", "50"],
])("with GOGC as %s, the call has %s, and nothing after it sees a change", (before, during) => {
  vi.stubEnv("GOGC", before);

  expect(withLessCollecting(() => process.env["GOGC"])).toBe(during);
  expect(process.env["GOGC"]).toBe(before);
});
