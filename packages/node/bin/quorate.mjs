#!/usr/bin/env node
import { createRequire } from "node:module";
import { runStored } from "./stored-code.mjs";

// `import` would build a second form of each of Node's modules, and load all its optional parts for that.
const require = createRequire(import.meta.url);
const { closeSync, readFileSync } = require("node:fs");
const { isatty } = require("node:tty");
const { fileURLToPath } = require("node:url");

/** As in src/exit.ts. */
const DISK_ERROR = 74;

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

// A clone runs its sources, compiled once; an installed package has a compiled script. Its package.json decides.
// `import.meta.resolve` would take a fiftieth of each start.
const { imports } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const main = new URL(`../${imports["#main"]}`, import.meta.url).href;
const { ended } = main.endsWith(".ts")
  ? await (await import(new URL("../../../tools/compiled.mjs", import.meta.url).href)).runSource(main, runStored)
  : runStored(fileURLToPath(main));
await ended;
