import { afterAll, expect, test } from "vitest";
import { join } from "node:path";
import { Workplace } from "../testing/workplace.ts";
import { select } from "./catalog.ts";
import { findComparisons } from "./comparisons.ts";
import { findRecordingSpec } from "./recording-specs.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const at = (path: string): string => join(workplace.folder, path);
const IMPORT = `/* from "@quorate/checker" */`;
const comparisonOf = (protocol: string): string =>
  `${IMPORT} export default { kind: "comparison", protocol: "${protocol}" };`;

test("comparisons are found in JavaScript too, and a source comes before its compiled form", async () => {
  workplace.write("compared/a/comparison.mjs", comparisonOf("a"));
  workplace.write("compared/b/comparison.ts", comparisonOf("b"));
  workplace.write("compared/b/comparison.js", comparisonOf("compiled"));
  workplace.write("compared/helpers/comparison.js", `${IMPORT} export const less = (a, b) => a < b;`);
  workplace.write("compared/tools/comparison.mjs", `throw new Error("a script of the user's");`);
  expect(await findComparisons(at("compared"))).toMatchObject([{ protocol: "a" }, { protocol: "b" }]);
  await expect(findComparisons(at("compared/helpers"))).rejects.toThrow("comparison.js must end in");
});

test("so are the specs for recordings", async () => {
  workplace.write(
    "recorded/a/recording.mjs",
    `${IMPORT} export default { kind: "recording", protocol: { name: "a" } };`,
  );
  workplace.write("recorded/helpers/recording.js", `throw new Error("a script of the user's");`);
  workplace.write("recorded/helpers/trace.js", `throw new Error("a script of the user's");`);
  expect(await findRecordingSpec(at("recorded"), "a")).toMatchObject({ protocol: { name: "a" } });
});

test("a path without its extension gets a hint for each kind of script", () => {
  workplace.write("mine.mjs", "");
  expect(() => select(at("mine"), () => at("specs"))).toThrow(`Did you mean ${at("mine.mjs")}?`);
});
