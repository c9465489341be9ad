import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { scriptedCluster } from "../testing/scripted.ts";
import { collected } from "./console.ts";
import { reportModelLine } from "./model-line.ts";
import { reportActions, reportTrace } from "./text.ts";

function fail(): never {
  throw new Error("no step");
}

test.each<[string, boolean, () => { readonly n: number } | undefined]>([
  ["is complete", true, () => undefined],
  ["ends with an error", false, fail],
  ["ends at a violation", false, () => ({ n: 1 })],
])("if the search %s, the mark `never enabled` is there: %s", async (_, isMarked, first) => {
  const result = await run(
    model(
      { n: value<number>(0) },
      {
        actions: (action) => ({ first: action(first), second: action(({ n }) => (n === 1 ? { n: 2 } : undefined)) }),
        always: { isZero: ({ n }) => n === 0 },
        deadlock: "allowed",
      },
    ),
  );
  const text = collected((console) => reportActions(console, result)).join("\n");
  expect(text).toContain("second");
  expect(text.includes("never enabled")).toBe(isMarked);
});

test.each([true, false])("a trace and the gate's line name a prefix: %s", async (isNamed) => {
  const prefix = isNamed ? [{ stop: "bob" }] : [];
  const result = await run(scriptedCluster({ bob: {} }, { prefix, eventually: {}, always: { never: () => false } }));
  const lines = collected((console) => {
    reportTrace(console, result);
    reportModelLine(console, "a model", null, result, { exitCode: 12, differences: [] });
  });
  expect(lines.filter((line) => line.includes("prefix"))).toHaveLength(isNamed ? 2 : 0);
});
