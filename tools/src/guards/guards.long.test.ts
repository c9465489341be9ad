/**
 * Every guard of a protocol has a mutant that a property catches, a type error without it, or a reason in guards.md. This applies to
 * each protocol of core that has such a page.
 */

import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Mutant } from "@quorate/checker";
import { beforeAll, describe, expect, test } from "vitest";
import { guardsOf } from "./inventory.ts";
import type { Guard } from "./inventory.ts";
import { reasonsIn } from "./reasons.ts";
import { uncompiledWithout } from "./uncompiled.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const SOURCES = join(ROOT, "packages/core/src");
const CHECK = join(ROOT, "packages/checker/bin/check.mjs");

const protocols = readdirSync(SOURCES).filter((folder) => existsSync(join(SOURCES, folder, "guards.md")));

test("there are such protocols", () => {
  expect(protocols).toEqual(expect.arrayContaining(["fixed-leader", "multi-paxos", "raft", "viewstamped-replication"]));
});

describe.each(protocols)("each guard of %s", (protocol) => {
  const code = join(SOURCES, protocol);
  const specs = join(ROOT, "specs", protocol);
  const sources: ReadonlyMap<string, string> = new Map(
    readdirSync(code)
      .filter((file) => file.endsWith(".ts") && !file.endsWith(".test.ts"))
      .map((file) => [file, readFileSync(join(code, file), "utf8")]),
  );
  const guards: readonly Guard[] = [...sources].flatMap(([file, source]) => guardsOf(file, source));
  const reasons = reasonsIn(readFileSync(join(code, "guards.md"), "utf8"));

  let mutants: readonly { readonly title: string; readonly mutant: Mutant; readonly removes: readonly string[] }[] = [];
  let uncompiled: ReadonlySet<string> = new Set();

  beforeAll(async () => {
    const files = readdirSync(specs, { recursive: true, encoding: "utf8" }).filter((file) =>
      file.endsWith("mutants.ts"),
    );
    const lists = await Promise.all(
      files.map(async (file) => {
        const loaded = (await import(pathToFileURL(join(specs, file)).href)) as { readonly default: readonly Mutant[] };
        return loaded.default.map((mutant) => ({
          title: `${mutant.id} of ${protocol}/${dirname(file)}`,
          mutant,
          removes: removedBy(mutant, join(specs, dirname(file), mutant.file)),
        }));
      }),
    );
    mutants = lists.flat();
    uncompiled = uncompiledWithout(ROOT, protocol, guards);
  });

  /** The only guard that a mutant removes; empty if the mutant changes anything else. */
  function removedBy({ find, replace }: Mutant, path: string): readonly string[] {
    const file = relative(code, path);
    const source = sources.get(file);
    if (source === undefined) return [];
    const edited = bare(source.replace(find, () => replace));
    return guardsOf(file, source).flatMap(({ name, without }) => (bare(without) === edited ? [name] : []));
  }

  test("is removed by a mutant, or needed by the compiler, or guards.md says why safety does not need it", () => {
    const spokenFor = new Set([...mutants.flatMap(({ removes }) => removes), ...reasons.map(({ guard }) => guard)]);
    expect(guards.map(({ name }) => name).filter((name) => !spokenFor.has(name) && !uncompiled.has(name))).toEqual([]);
  });

  test("that guards.md lists exists, once, with a reason, and has no mutant or type error", () => {
    const names = new Set(guards.map(({ name }) => name));
    const removed = new Set(mutants.flatMap(({ removes }) => removes));
    const listed = reasons.map(({ guard }) => guard);
    expect(listed.filter((guard) => !names.has(guard))).toEqual([]);
    expect(listed.filter((guard, at) => listed.indexOf(guard) !== at)).toEqual([]);
    expect(listed.filter((guard) => removed.has(guard) || uncompiled.has(guard))).toEqual([]);
    expect(reasons.filter(({ reason }) => reason === "")).toEqual([]);
  });

  test("that guards.md names tests for has them", () => {
    const files = [...new Set(reasons.flatMap(({ tests }) => tests))];
    expect(files.filter((file) => !file.endsWith(".test.ts") || !existsSync(join(code, file)))).toEqual([]);
  });

  test("has one mutant at most of those that `quorate-check mutants --guards` runs, which take out nothing else", () => {
    const wrong = mutants.filter(({ mutant, removes }) => mutant.kind === "guard" && removes.length !== 1);
    expect(wrong.map(({ title }) => title)).toEqual([]);
    const removed = mutants.flatMap(({ mutant, removes }) => (mutant.kind === "guard" ? removes : []));
    expect(removed.filter((guard, at) => removed.indexOf(guard) !== at)).toEqual([]);
  });
});

/** A source without comment lines and spaces. */
function bare(source: string): string {
  return source.replaceAll(/^\s*\/\/.*$/gm, "").replaceAll(/\s+/g, "");
}

test("all guard mutants are caught", () => {
  const { stdout, status } = spawnSync(process.execPath, [CHECK, "mutants", "--guards"], {
    cwd: ROOT,
    encoding: "utf8",
  });
  expect(stdout).not.toContain("FAIL");
  expect(stdout).toMatch(/\n(\d+) of \1 mutants caught, each by the property named for it\.\n$/);
  expect(status).toBe(0);
});
