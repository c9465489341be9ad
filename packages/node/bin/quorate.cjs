#!/usr/bin/env node
// The start files are CommonJS, since Node's loader of modules would slow each start down.
"use strict";

const { closeSync } = require("node:fs");
const { join } = require("node:path");
const { isatty } = require("node:tty");
const { pathToFileURL } = require("node:url");
const { imports } = require("../package.json");
const { runStored } = require("./stored-code.cjs");

/** As in src/exit.ts. */
const SYSTEM_ERROR = 71;
const DISK_ERROR = 74;
/** Node's code for a module that waits for something that never happens. */
const UNFINISHED = 13;

// npm only warns about `engines`, and a member must not find out while it changes its data.
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`quorate: This is Node ${process.versions.node}. Install Node 26 or newer.\n`);
  process.exit(SYSTEM_ERROR);
}

// If the reader closes the pipe, as in `| head`, exit as other commands do: with the code of SIGPIPE.
process.stdout.on("error", (error) => {
  if (error.code === "EPIPE") process.exit(128 + 13);
  process.stderr.write(`quorate: Standard output can't be written (${error.message}). Send it to another place.\n`);
  process.exit(DISK_ERROR);
});
// If standard error has no reader or no room, the exit code still has to tell the reason.
process.stderr.on("error", () => undefined);

// As it exits, Node restores the settings of each terminal, and crashes if that has been closed. It skips closed descriptors.
const terminals = [0, 1, 2].filter(isatty);
process.on("exit", () => {
  for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
});

/** A clone runs its sources, compiled once; an installed package has a compiled script. Its package.json decides. */
async function start() {
  const main = join(__dirname, "..", imports["#main"]);
  if (!main.endsWith(".ts")) return runStored(main);
  const { runSource } = require(join(__dirname, "../../../tools/run-source.cjs"));
  return await runSource(pathToFileURL(main).href, runStored);
}

function onUnfinished() {
  process.exitCode ??= UNFINISHED;
}

process.on("beforeExit", onUnfinished);
exports.ended = start()
  .then(({ ended }) => ended)
  .then(() => process.off("beforeExit", onUnfinished));
