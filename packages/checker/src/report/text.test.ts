import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { scriptedCluster } from "../testing/scripted.ts";
import { collected } from "./console.ts";
import { reportModelLine } from "./model-line.ts";
import { reportActions, reportCounts, reportTrace } from "./text.ts";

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

test("fields that were counted in a sample are marked as such", async () => {
  const result = await run(scriptedCluster({ bob: {} }, {}));
  const variety = [20_000, 5_000].map((values) => ({ part: "r", values, fields: [{ field: "n", values: 5_000 }] }));
  expect(collected((console) => reportCounts(console, { ...result, variety }))).toEqual(
    expect.arrayContaining(["    r  20,000  (in 5,000 of them: n 5,000)", "    r  5,000  (n 5,000)"]),
  );
});
