/** `quorate-check replay --emit-test` writes a saved counterexample as a test. */

import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { rejectsTsImports } from "../catalog/tsconfig.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { quoted } from "../report/command-line.ts";
import type { Console } from "../report/console.ts";
import type { TraceOrigin } from "../trace/itf.ts";
import { testText } from "../trace/test-text.ts";
import type { Trace } from "../trace/trace.ts";
import { fileWord } from "./file-word.ts";
import { write } from "./write.ts";

/** @param file the user's file for the test; null for one beside the spec */
export function emitTest(
  console: Console,
  origin: TraceOrigin,
  trace: Trace,
  specFile: string,
  file: string | null,
): ExitCode {
  if (origin.mutant !== undefined) {
    const why = `This counterexample is of the mutant ${origin.mutant}, a bug that the code does not have`;
    throw new UserError(EXIT.usage, `${why}, so there is nothing to test.`);
  }
  const test = file ?? besideSpec(specFile, origin.property);
  if (existsSync(test)) {
    throw new UserError(EXIT.usage, `${test} exists already. Name another file: --emit-test my.test.ts`);
  }
  const path = relative(realPathOf(dirname(resolve(test))), importedAs(realPathOf(specFile), test))
    .split(sep)
    .join("/");
  const fault = write(test, [testText(origin, trace, path.startsWith("../") ? path : `./${path}`)]);
  if (fault !== null) throw new UserError(EXIT.system, `The test can't be written: ${fault}.`);
  const isFound = /\.(test|spec)\.[cm]?[jt]sx?$/.test(test);
  const how = isFound
    ? `Run it with: npx vitest run ${quoted(test)}`
    : "By default, vitest only runs files with names such as my.test.ts.";
  console.report(`Written: ${test}. ${how}`);
  return EXIT.ok;
}

/** Most projects' `tsc` rejects an import that ends in `.ts`. But vitest would take a compiled file if there is one. */
function importedAs(specFile: string, test: string): string {
  const compiled = specFile.replace(/(\.[cm]?)ts$/, "$1js");
  return /\.[cm]?ts$/.test(test) && rejectsTsImports(test) && !existsSync(compiled) ? compiled : specFile;
}

/** Imports begin at a file's real place. The last parts of the path need not exist yet. */
function realPathOf(path: string): string {
  if (existsSync(path)) return realpathSync(path);
  return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
}

/** The spec's folder, or this one if the spec is an installed package. */
function besideSpec(specFile: string, property: string): string {
  const name = `${basename(specFile).replace(/\.[cm]?[jt]s$/, "")}.${fileWord(property)}.test.ts`;
  return specFile.includes(`${sep}node_modules${sep}`) ? name : join(relative(".", dirname(specFile)), name);
}
