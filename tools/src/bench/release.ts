/** Compares the command with that of the first release: on the models and mutants of that one's gate, and on single models. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jobsIn, ROOT, selecting, timeCheck, warmUp } from "./command.ts";
import type { Timed } from "./command.ts";
import { timeInTurns } from "./in-turns.ts";
import type { Entrant } from "./in-turns.ts";
import { installRelease, RELEASE } from "./install-release.ts";
import { median } from "./median.ts";
import { count, print, row } from "./print.ts";
import { LARGE_PAGES, MODELS } from "./search.ts";

/** The number is odd, so that one round is the median. */
const ROUNDS = 3;

/** The specs of what must happen in the end: for the protocols that the release had, and for the published counts. */
const LIVENESS = ["paxos/termination", "raft/stable", "reference/dijkstra-mutex", "reference/scheduling-allocator"];

const TIMES = ["seconds", "processorSeconds"] as const;

/** @returns whether the release could be installed, and today's gate has all of its jobs */
export async function benchRelease(): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-release-"));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  process.once("exit", remove);
  try {
    print(`\nInstalling ${RELEASE}, and running its gate once`);
    if (!installRelease(folder)) return false;
    await warmUp();
    const isWhole = await compareGates(folder);
    for (const model of MODELS) await compareRuns(folder, model);
    return isWhole;
  } finally {
    remove();
  }
}

async function compareGates(folder: string): Promise<boolean> {
  const released = await timeCheck([], folder);
  const jobs = jobsIn(released);
  const liveness = jobsIn(await timeCheck(["--grep", LIVENESS.join("|")]));
  const then = { words: [], root: folder, seconds: released.seconds };
  const now = (names: readonly string[]): Entrant => ({
    words: selecting(names),
    root: ROOT,
    seconds: then.seconds / 2,
  });
  print(`\nThe gate, with the ${jobs.length} models and mutants that it had then`);
  const [, gate] = await compare(then, now(jobs));
  const missing = jobs.filter((job) => !jobsIn(gate).includes(job));
  if (missing.length > 0) print(`NOT IN TODAY'S GATE: ${missing.join(", ")}`);
  print(`\nThe same, and now also the ${liveness.length} of ${LIVENESS.join(", ")}`);
  await compare(then, now([...jobs, ...liveness]));
  return missing.length === 0;
}

async function compareRuns(folder: string, model: string): Promise<void> {
  print(`\n${model}`);
  const run = { words: ["run", model, "--json"], seconds: 1 };
  const runs = await compare({ ...run, root: folder }, { ...run, root: ROOT });
  const [then, now] = runs.map(({ output }) => count((JSON.parse(output) as { generated: number }).generated));
  print(`${then} transitions then, ${now} now`);
  print(`\nThe same, and now with large pages`);
  await compare({ ...run, root: folder }, { ...run, root: ROOT, variables: LARGE_PAGES });
}

type Round = readonly [then: Timed, now: Timed];

/** Prints a row for each round, and the median ratios. @returns the last round */
async function compare(...entrants: readonly [then: Entrant, now: Entrant]): Promise<Round> {
  print(row(["seconds then", "now", "ratio", "proc. s then", "now", "ratio"]));
  const rounds: Round[] = [];
  while (rounds.length < ROUNDS) {
    const [then, now] = (await timeInTurns(entrants)) as Round;
    rounds.push([then, now]);
    const figures = TIMES.flatMap((time) => [then[time], now[time], now[time] / then[time]]);
    print(row(figures.map((figure) => figure.toFixed(2))));
  }
  const medians = TIMES.map((time) => median(rounds.map(([then, now]) => now[time] / then[time])));
  print(row(medians.flatMap((ratio) => ["", "median", ratio.toFixed(2)])));
  return rounds.at(-1) as Round;
}
