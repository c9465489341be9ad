/**
 * `npm run bench` measures the checker's speed and memory, and the speed of Raft's steps. Machines are noisy: compare the
 * ratios, which come from one run. `npm run bench checker`, `search`, `threads`, `symmetry`, `reductions`, `gate` and
 * `raft` each run one part. Two parts only run if they are named: `largest` may take an hour, and `release` installs the first release
 * to compare with it.
 */

import { argv, stderr } from "node:process";
import { benchChecker } from "./checker.ts";
import { CommandError } from "./command.ts";
import { benchGate } from "./gate.ts";
import { benchRaft } from "./raft.ts";
import { benchLargest, benchReductions } from "./reductions.ts";
import { benchRelease } from "./release.ts";
import { benchSearch } from "./search.ts";
import { benchSymmetry } from "./symmetry.ts";
import { benchThreads } from "./threads.ts";

/** The parts of the benchmark; each returns whether its counts are right. */
const SECTIONS: { readonly [name: string]: () => Promise<boolean> } = {
  checker: benchChecker,
  search: async () => {
    await benchSearch();
    return true;
  },
  threads: async () => {
    await benchThreads();
    return true;
  },
  symmetry: benchSymmetry,
  reductions: benchReductions,
  gate: async () => {
    await benchGate();
    return true;
  },
  raft: async () => {
    await benchRaft();
    return true;
  },
};

/** Those that don't run with the others. */
const ON_REQUEST: typeof SECTIONS = { largest: benchLargest, release: benchRelease };

// Commands run in process groups of their own, which Ctrl-C does not reach. They are ended at the exit.
for (const [signal, code] of [
  ["SIGHUP", 129],
  ["SIGINT", 130],
  ["SIGTERM", 143],
] as const) {
  process.once(signal, () => process.exit(code));
}

const known = [...Object.keys(SECTIONS), ...Object.keys(ON_REQUEST)];
const asked = argv.slice(2);
const unknown = asked.find((name) => !known.includes(name));
if (unknown !== undefined) {
  stderr.write(`bench: there is no part ${unknown}; there are ${known.join(", ")}.\n`);
  process.exitCode = 64;
} else {
  for (const [name, measure] of Object.entries({ ...SECTIONS, ...ON_REQUEST })) {
    if (asked.length > 0 ? !asked.includes(name) : Object.hasOwn(ON_REQUEST, name)) continue;
    try {
      if (!(await measure())) process.exitCode = 1;
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      stderr.write(`bench: the part ${name} has failed: ${error.message}\n`);
      process.exitCode = 1;
    }
  }
}
