import { setFlagsFromString } from "node:v8";
import { expect, test, vi } from "vitest";
import { engineMakerOf } from "./fresh-engine.ts";

vi.mock("node:v8", async (original) => ({ ...(await original<object>()), setFlagsFromString: vi.fn() }));
vi.mock("node:os", async (original) => ({ ...(await original<object>()), availableParallelism: () => 4 }));

test.each([
  [1, 67_584],
  [3, 67_584],
  [4, 500_000],
  [undefined, 500_000],
])("with %s searches on four processors, V8 optimizes a function after %i bytes", (searches, bytes) => {
  vi.mocked(setFlagsFromString).mockClear();
  engineMakerOf("", searches);
  const budgets = vi.mocked(setFlagsFromString).mock.calls.filter(([flag]) => flag.includes("budget"));
  expect(budgets).toEqual(process.versions.v8.startsWith("11.") ? [[`--interrupt-budget=${bytes}`]] : []);
});
