/** `quorate-check init` writes a first spec, with the manifest that makes it a part of the gate, and a mutant. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, relative, resolve } from "node:path";
import { errorText } from "@quorate/core/words";
import { isFolder, scriptsNamed } from "../catalog/files.ts";
import { scriptNames } from "../catalog/misnamed-files.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { commandLine } from "../report/command-line.ts";
import { openConsole } from "../report/console.ts";
import { makeFolder } from "../folders.ts";

/** Sources are part of the installed package, beside the compiled files. */
const TEMPLATE = new URL("../../src/init/", import.meta.url);
const FILES: readonly string[] = ["spec.ts", "manifest.json", "mutants.ts"];
const PROJECT_MARKS: readonly string[] = ["package.json", ".git"];

export function initCommand(name: string, { specs }: { readonly specs?: string }): ExitCode {
  if (!/^[a-z0-9][a-z0-9-]*(\/[a-z0-9-]+)*$/.test(name)) {
    throw new UserError(
      EXIT.usage,
      `"${name}" can't be a spec's name: use small letters, digits and hyphens, as in leader-election.`,
    );
  }
  const folder = join(specs ?? projectSpecs() ?? "specs", name);
  // A new spec.ts would hide a spec.mjs.
  const taken = [...FILES, ...scriptNames("spec"), ...scriptNames("mutants")];
  const existing = taken.map((file) => join(folder, file)).find((file) => existsSync(file));
  if (existing !== undefined) {
    const again = commandLine(["init", "NAME"], specs);
    throw new UserError(EXIT.usage, `${existing} exists already. Name another spec: ${again}`);
  }
  try {
    makeFolder(folder);
    for (const file of FILES) {
      const text = readFileSync(new URL(file, TEMPLATE), "utf8");
      writeFileSync(join(folder, file), text.replaceAll("SPEC", name));
    }
  } catch (error) {
    throw new UserError(EXIT.system, `The spec can't be written: ${errorText(error)}.`);
  }
  const console = openConsole(false);
  const command = (...words: readonly string[]): string => console.colors.bold(commandLine(words, specs));
  console.report(`Written: ${FILES.map((file) => join(folder, file)).join(", ")}.\n`);
  if (!isInstalled()) {
    console.report("It imports @quorate/checker and @quorate/core, which are not installed here yet.\n");
  }
  console.report(`Check it:\n  ${command("run", name)}`);
  console.report(`See its states in the browser, step by step:\n  ${command("explore", name)}`);
  console.report(`All specs with their expected counts, and their mutants, as in CI:\n  ${command()}`);
  return EXIT.ok;
}

/**
 * The folder `specs` that the other commands find from here, if it has specs and belongs to this project; otherwise null. A second one
 * would hide it.
 */
function projectSpecs(): string | null {
  for (let folder = resolve("."); ; folder = dirname(folder)) {
    const specs = join(folder, "specs");
    if (existsSync(specs))
      return isFolder(specs) && scriptsNamed(specs, "spec").length > 0 ? relative(".", specs) : null;
    // The folder of specs may be a package itself.
    const isTop = basename(folder) !== "specs" && PROJECT_MARKS.some((mark) => existsSync(join(folder, mark)));
    if (isTop || dirname(folder) === folder) return null;
  }
}

function isInstalled(): boolean {
  const paths = createRequire(join(resolve("."), "spec.ts")).resolve.paths("@quorate/checker") ?? [];
  return paths.some((path) => existsSync(join(path, "@quorate/checker")));
}
