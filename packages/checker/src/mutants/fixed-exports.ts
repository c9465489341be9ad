/**
 * A module's export may get another value later, so esbuild reads each one through two getters. That slows every call from one module to
 * another. Nearly all exports never change, and can be plain fields. A look at the text can't tell that for every program, so it is only
 * done for a clone's own sources: their type check and lint forbid assignments to functions and classes.
 */

import { fileURLToPath } from "node:url";
import { isInstalled } from "../catalog/shipped.ts";

const OWN_FOLDERS = ["../../../core/", "../../../../specs/"].map((path) =>
  fileURLToPath(new URL(path, import.meta.url)),
);

/** Whether a file belongs to the core or the specs of the clone that is running. */
export function isOwnSource(path: string): boolean {
  // Beside an installed checker, these folders are among the installed packages too.
  return !isInstalled(path) && OWN_FOLDERS.some((folder) => path.startsWith(folder));
}

/** The lines in which esbuild names an exported variable of the module itself, such as `  step: () => step,`. */
const EXPORTED = /^ {2}\S.*: \(\) => ([^\s.,()[\]]+),?$/gm;
/** Constants, classes and functions; and the variables that esbuild makes for `export default` and `export * as`. */
const DECLARED = /^(?:const|class|(?:async )?function\*?|var(?= \S+_default = | \S+ = __toESM\())\s([\w$]+)[ (]/gm;
/** Assignments, but no declarations. */
const ASSIGNED = /(?<![\w$.]|\b(?:const|let|var) )([\w$]+)(?: [-+*/%|&^?]*= |\+\+|--)/g;

/** Whether a compiled module's own exports keep the values that they have once it has run. */
export function hasFixedExports(code: string): boolean {
  // A JSON file, for example, has a value in place of exports.
  if (!code.includes("module.exports = __toCommonJS(")) return false;
  const [declared, assigned] = [namesIn(code, DECLARED), namesIn(code, ASSIGNED)];
  return [...namesIn(code, EXPORTED)].every((name) => declared.has(name) && !assigned.has(name));
}

function namesIn(code: string, pattern: RegExp): ReadonlySet<string> {
  return new Set(Array.from(code.matchAll(pattern), ([, name = ""]) => name));
}

/** A module's exports as they are now, in plain fields. */
export function withoutGetters(exported: unknown): unknown {
  return Object.freeze(Object.defineProperty({ ...(exported as object) }, "__esModule", { value: true }));
}
