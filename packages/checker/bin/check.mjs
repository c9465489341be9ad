#!/usr/bin/env node
import { closeSync } from "node:fs";
import { isatty } from "node:tty";
import { start } from "./start.mjs";

/** As in src/exit.ts. */
const SYSTEM_ERROR = 153;

// npm only warns about `engines`.
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`quorate-check: This is Node ${process.versions.node}. Install Node 26 or newer.\n`);
  process.exit(SYSTEM_ERROR);
}

// If the reader closes the pipe, as in `| head`, exit as other commands do: with the code of SIGPIPE.
process.stdout.on("error", (error) => {
  if (error.code === "EPIPE") process.exit(128 + 13);
  process.stderr.write(
    `quorate-check: Standard output can't be written (${error.message}). Send it to another place.\n`,
  );
  process.exit(SYSTEM_ERROR);
});
// Standard error carries no results, so the command continues without a reader or room for it.
process.stderr.on("error", () => undefined);

// As it exits, Node restores the settings of each terminal, and crashes if that has been closed. It skips closed descriptors.
const terminals = [0, 1, 2].filter(isatty);
process.on("exit", () => {
  for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
});

// In a clone this loads the sources, in an installed package the compiled files; package.json decides.
await start(import.meta.resolve("#main"));
