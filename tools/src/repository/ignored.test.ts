/** Files that readers of the documents create in a clone are ignored: git, the linter, oxfmt and knip all use .gitignore. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { plant } from "./fixture.ts";

const read = (file: string): string =>
  readFileSync(fileURLToPath(new URL(`../../../${file}`, import.meta.url)), "utf8");

/** The files that git would ignore in a repository with this project's .gitignore. */
function ignored(files: readonly string[]): readonly string[] {
  const cwd = plant({ ".gitignore": read(".gitignore"), ...Object.fromEntries(files.map((file) => [file, ""])) });
  execFileSync("git", ["init", "--quiet"], { cwd });
  // Leaves out the machine's own ignore rules for all repositories.
  const command = ["-c", "core.excludesFile=", "ls-files", "--others", "--ignored", "--exclude-standard"];
  const output = execFileSync("git", command, { cwd, encoding: "utf8" });
  return files.filter((file) => output.split("\n").includes(file));
}

test("the README's spec, traces, and the data of members are ignored", () => {
  const specs = [...read("README.md").matchAll(/ run \.\/(\S+\.ts)\b/g)].map(([, file = ""]) => file);
  expect(specs).not.toEqual([]);
  const data = ["quorate-cluster/m1/data.mdb", "default.quorate/member.json"];
  const made = [...new Set(specs), "traces/a.json", "my.itf.json", "n1.ndjson", ...data];
  expect(ignored(made)).toEqual(made);
});

test("the repository's own files are not", () => {
  expect(ignored(["vitest.config.ts", "specs/raft/spec.ts", "packages/core/src/index.ts"])).toEqual([]);
});
