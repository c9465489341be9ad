// Starts `quorate` in a clone. CommonJS, so that a start with a current build does not need Node's loader of modules.
"use strict";

const { fileURLToPath } = require("node:url");
const { currentModules } = require("./build-record.cjs");

const BUILD = "run";

/**
 * Runs a command's source, with everything that it imports, as one script. Returns its exports. Error stacks show the lines of the
 * script: loading all source maps takes a tenth of a member's start.
 *
 * @param {string} source a URL
 * @param {(file: string) => object} runScript
 */
async function runSource(source, runScript) {
  const current = currentModules(BUILD, [source]);
  if (current !== null) return runScript(fileURLToPath(current[source]));
  const { compiledScript } = await import("./compiled.mjs");
  const script = await compiledScript(BUILD, source);
  if (script !== null) return runScript(script);
  (await import("tsx/esm/api")).register();
  return await import(source);
}

module.exports = { runSource };
