/**
 * A module's export may get another value later, so esbuild reads each one through two getters. That slows every call from one module to
 * another. Nearly all exports never change, and can be plain fields.
 */

/** The lines in which esbuild names an exported variable of the module itself, such as `  step: () => step,`. */
const EXPORTED = /^ {2}\S.*: \(\) => ([^\s.,()[\]]+),?$/gm;
/** Constants, classes and functions; and the variables that esbuild makes for `export default` and `export * as`. */
const DECLARED = /^(?:const|class|(?:async )?function\*?|var(?= \S+_default = | \S+ = __toESM\())\s([\w$]+)[ (]/gm;
/** Assignments, but no declarations. */
const ASSIGNED = /(?<![\w$.]|\b(?:const|let|var) )([\w$]+) (?:\|\||&&|\?\?)?= /g;

/** Whether a compiled module's own exports keep the values that they have once it has run. If in doubt, they don't. */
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
