import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { loadSpec } from "../catalog/load.ts";
import { setting } from "../catalog/settings.ts";
import { runTogether } from "./run-together.ts";

test("threads stop at once if Ctrl-C has come before they start", async () => {
  const specFile = fileURLToPath(new URL("../cli/fixtures/grid.ts", import.meta.url));
  const files = { name: "grid", specFile, manifestFile: "", mutantsFile: "" };
  const { parameters } = setting(await loadSpec(files), null, "grid", {});
  const result = await runTogether({ title: "grid", files, parameters, limits: {} }, 2, () => {}, AbortSignal.abort());
  expect(result).toMatchObject({ verdict: "incomplete", limit: "interrupted" });
});

test("a slow thread still finds the violation that comes before that of a fast one", async () => {
  const specFile = fileURLToPath(new URL("../cli/fixtures/slow-thread.ts", import.meta.url));
  const files = { name: "slow-thread", specFile, manifestFile: "", mutantsFile: "" };
  const work = { title: "slow-thread", files, parameters: {}, limits: {} };
  const { workers, properties } = await runTogether(work, 2, () => {}, new AbortController().signal);
  expect(workers).toBe(2);
  expect(properties.filter(({ verdict }) => verdict === "violated")).toMatchObject([{ name: "earlier" }]);
});
