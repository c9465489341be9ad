import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { EXIT, UserError } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";
import { didYouMean } from "@quorate/core/words";
import { findRoot, listSpecs, readManifest, select, selectIn } from "./catalog.ts";
import type { SpecFiles } from "./catalog.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const root = join(workplace.folder, "specs");
const at = (path: string): string => join(workplace.folder, path);
workplace.write("specs/other/spec.ts", "");
workplace.write("specs/other/node_modules/x/spec.ts", "");

const selected = (word: string): unknown => select(word, () => root).map(({ files, model }) => [files.name, model]);

function faultOf(word: string): readonly [number, string] {
  try {
    select(word, () => root);
  } catch (error) {
    if (error instanceof UserError) return [error.exitCode, error.message];
    throw error;
  }
  return [EXIT.ok, ""];
}

test("a file that is not a spec is refused, and a missing ending is suggested", () => {
  workplace.write("notes.txt", "");
  expect(faultOf(at("notes.txt"))).toEqual([EXIT.load, expect.stringMatching(/notes\.txt is not a spec\./)]);
  expect(() => listSpecs(at("notes.txt"))).toThrow("There is no folder");
  expect(faultOf(at("counter"))[1]).toContain(`Did you mean ${at("counter.ts")}?`);
});

test("a manifest may begin with a byte order mark", () => {
  const files = listSpecs(root)[0] as SpecFiles;
  workplace.write("marked.json", `\uFEFF${readFileSync(files.manifestFile, "utf8")}`);
  expect(readManifest({ ...files, manifestFile: at("marked.json") })).toEqual(readManifest(files));
});

test("the command that lists the specs has the folder that the user named", () => {
  expect(() => selectIn(root, "elsewhere")).toThrow(/quorate-check list --specs .*specs'?` shows the specs/);
});

test("specs are the folders with a spec.ts, sorted by name, without installed packages", () => {
  expect(listSpecs(root).map(({ name }) => name)).toEqual(["locks/mutex", "locks/token", "other"]);
  expect(listSpecs(root)[0]).toEqual({
    name: "locks/mutex",
    specFile: at("specs/locks/mutex/spec.ts"),
    manifestFile: at("specs/locks/mutex/manifest.json"),
    mutantsFile: at("specs/locks/mutex/mutants.ts"),
  });
});

test("the root is the nearest folder named specs, upwards", () => {
  mkdirSync(at("a/b"), { recursive: true });
  expect(findRoot(at("a/b"))).toBe(root);
  expect(findRoot(root)).toBe(root);
});

test("if no folder is named specs, the root is the package of Quorate's own specs", () => {
  const elsewhere = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(elsewhere, { recursive: true }));
  expect(() => findRoot(elsewhere)).toThrow("npx quorate-check init");
  const installed = join(elsewhere, "node_modules/@quorate/specs");
  mkdirSync(installed, { recursive: true });
  expect(findRoot(elsewhere)).toBe(realpathSync(installed));
});

test("a spec in JavaScript is found in a folder, and by its path together with its manifest", () => {
  const elsewhere = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(elsewhere, { recursive: true }));
  const inFolder = (name: string): string => join(elsewhere, "plain", name);
  mkdirSync(inFolder(""));
  for (const name of ["spec.mjs", "mutants.mjs", "manifest.json"]) writeFileSync(inFolder(name), "");
  const files = {
    specFile: inFolder("spec.mjs"),
    mutantsFile: inFolder("mutants.mjs"),
    manifestFile: inFolder("manifest.json"),
  };
  expect(listSpecs(elsewhere)).toEqual([{ name: "plain", ...files }]);
  writeFileSync(inFolder("spec.manifest.json"), "");
  const [file] = select(inFolder("spec.mjs"), () => "nowhere");
  expect(file?.files).toMatchObject({ ...files, manifestFile: inFolder("spec.manifest.json") });
});

test("a word selects a spec, a folder of them, a model, or a file", () => {
  expect(selected("locks/mutex")).toEqual([["locks/mutex", null]]);
  expect(selected("locks/mutex:2-processes")).toEqual([["locks/mutex", "2-processes"]]);
  expect(selected("locks")).toEqual([
    ["locks/mutex", null],
    ["locks/token", null],
  ]);
  const counter = at("counter.ts");
  expect(selected(`${counter}:small`)).toEqual([[counter, "small"]]);
  const [file] = select(counter, () => "nowhere");
  expect(file?.files.manifestFile).toBe(at("counter.manifest.json"));
  const [folder] = select(at("specs/other"), () => "nowhere");
  expect(folder?.files).toMatchObject({
    specFile: at("specs/other/spec.ts"),
    manifestFile: at("specs/other/manifest.json"),
  });
});

test.each<readonly [string, number, string]>([
  ["lock", EXIT.load, "The spec lock was not found. Did you mean locks? `npx quorate-check list` shows them all."],
  [
    "lock/mutex",
    EXIT.load,
    "The spec lock/mutex was not found. Did you mean locks/mutex? `npx quorate-check list` shows them all.",
  ],
  [
    "tokn",
    EXIT.load,
    "The spec tokn was not found. Did you mean locks/token? `npx quorate-check list` shows them all.",
  ],
  ["elsewhere", EXIT.load, "The spec elsewhere was not found. `npx quorate-check list` shows the specs."],
  ["nowhere.ts", EXIT.load, "There is no file nowhere.ts."],
  ["../nowhere", EXIT.load, "There is no folder ../nowhere."],
  [
    at("specs"),
    EXIT.load,
    `The folder ${at("specs")} holds no spec, such as spec.ts. A folder of several specs is named with --specs.`,
  ],
  ["locks:a", EXIT.usage, "locks:a names a model of several specs at once (locks/mutex, locks/token); name one spec."],
])("%s selects nothing", (word, exitCode, message) => {
  expect(faultOf(word)).toEqual([exitCode, message]);
});

test("a missing manifest is null", () => {
  const [mutex, token] = listSpecs(root);
  if (mutex === undefined || token === undefined) throw new Error("The fixtures lack their specs.");
  expect(Object.keys(readManifest(mutex)?.models ?? {})).toEqual(["2-processes", "3-processes"]);
  expect(readManifest(token)).toBeNull();
});

test("a manifest that can't be read is the user's error", () => {
  const files = { name: "other", specFile: "", manifestFile: root, mutantsFile: "" };
  expect(() => readManifest(files)).toThrow(UserError);
});

test("only similar names are suggested", () => {
  expect(didYouMean("clinets", ["servers", "clients"])).toBe(" Did you mean clients?");
  expect(didYouMean("foo", ["run", "list"])).toBe("");
  expect(didYouMean("foo", [])).toBe("");
});
