import { Command } from "commander";
import { expect, test } from "vitest";
import { addServeFlags, serveWords } from "./serve-flags.ts";

function problemsOf(...words: readonly string[]): readonly string[] {
  return serveWords(addServeFlags(new Command()).parse(words, { from: "user" }), 1).problems;
}

test("an unknown flag is named also if it comes before the argument", () => {
  expect(problemsOf("--skip-hash-check", "file")).toEqual(["There is no flag --skip-hash-check."]);
  expect(problemsOf("file", "more")).toEqual(['"more" belongs to no flag.']);
  expect(problemsOf("--", "-file")).toEqual([]);
});
