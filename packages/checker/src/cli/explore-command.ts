/** `quorate-check explore` opens the state space of one model in the browser. */

import { once } from "node:events";
import { platform } from "node:os";
import { selectIn } from "../catalog/catalog.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { bundleAssets } from "../explore/assets.ts";
import { serve } from "../explore/server.ts";
import { Session } from "../explore/session.ts";
import { commandLine } from "../report/command-line.ts";
import { openConsole } from "../report/console.ts";
import { interruption } from "./interruption.ts";
import { separateWords } from "./words.ts";

export interface ExploreOptions {
  readonly specs?: string;
  readonly set?: readonly string[];
  readonly maxStates?: number;
  readonly maxDepth?: number;
  readonly timeLimit?: number;
  readonly at?: string;
  readonly port?: number;
  readonly open: boolean;
}

/** The search's limits, unless the user names others: it runs beside the walk, and a state takes some hundred bytes. */
const STATES_MAX = 5_000_000;
const MILLISECONDS_MAX = 300_000;

/** Serves the page until Ctrl-C. */
export async function exploreCommand(words: readonly string[], options: ExploreOptions): Promise<ExitCode> {
  const console = openConsole(false);
  const signal = interruption();
  const { specs: names, assignments } = separateWords(words, options.set ?? [], options.specs);
  const selections = names.flatMap((word) => selectIn(options.specs, word));
  const [selection] = selections;
  if (selection === undefined || selections.length > 1) {
    const all = selections.map(({ files }) => files.name).join(", ");
    const who = names.length === 1 ? `${names[0]} names` : "These are";
    throw new UserError(EXIT.usage, `${who} several specs (${all}); the explorer takes one.`);
  }
  const { maxStates = STATES_MAX, maxDepth, timeLimit = MILLISECONDS_MAX } = options;
  const session = await Session.start(
    {
      ...selection,
      assignments,
      limits: {
        statesMax: maxStates,
        millisecondsMax: timeLimit,
        ...(maxDepth === undefined ? {} : { depthMax: maxDepth }),
      },
      command: commandLine(["explore", ...names, ...assignments.flatMap((word) => ["--set", word])], options.specs),
    },
    signal,
  );
  try {
    const served = await serve(session, await bundleAssets(), options.port ?? 0);
    const address = `http://localhost:${served.port}/${fragmentIn(options.at)}`;
    console.report(`${session.status.title} is at ${address}\nCtrl-C ends this.`);
    if (options.open && hasDesktop()) await openBrowser(address);
    if (!signal.aborted) await once(signal, "abort");
    await served.close();
  } finally {
    await session.close();
  }
  return EXIT.ok;
}

/** The part of a shared address that names the path: another person's server has another port. */
function fragmentIn(address = ""): string {
  const path = address.slice(address.indexOf("#") + 1);
  return path === "" ? "" : `#${path}`;
}

/** Whether a browser can show a window here. */
function hasDesktop(): boolean {
  const { DISPLAY = "", WAYLAND_DISPLAY = "" } = process.env;
  return platform() !== "linux" || `${DISPLAY}${WAYLAND_DISPLAY}` !== "";
}

/** The address is printed in any case. */
async function openBrowser(address: string): Promise<void> {
  // Only needed here, and takes some time to load.
  const { default: open } = await import("open");
  const browser = await open(address).catch(() => null);
  browser?.on("error", () => {});
}
