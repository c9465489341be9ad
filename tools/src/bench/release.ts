/** Compares the command with that of the first release: on the models and mutants of that one's gate, and on single models. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jobsIn, selecting, timeCheck, warmUp } from "./command.ts";
import type { Timed } from "./command.ts";
import { installRelease, RELEASE } from "./install-release.ts";
import { count, print, row } from "./print.ts";
import { MODELS } from "./search.ts";

/** Both versions take turns so often. The number is odd, so that one round is the median. */
const ROUNDS = 5;

/** @returns whether the release could be installed, and today's gate has all of its jobs */
export async function benchRelease(): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-release-"));
  try {
    print(`\nInstalling ${RELEASE}, and running its gate once`);
    if (!installRelease(folder)) return false;
    await warmUp();
    const jobs = jobsIn(await timeCheck([], folder));
    print(`\nThe gate, with the ${jobs.length} models and mutants that it had then`);
    const [, gate] = await compare(folder, [], selecting(jobs));
    const missing = jobs.filter((job) => !jobsIn(gate).includes(job));
    if (missing.length > 0) print(`NOT IN TODAY'S GATE: ${missing.join(", ")}`);
    for (const model of MODELS) {
      print(`\n${model}`);
      const runs = await compare(folder, ["run", model, "--json"]);
      const [then, now] = runs.map(({ output }) => count((JSON.parse(output) as { generated: number }).generated));
      print(`${then} transitions then, ${now} now`);
    }
    return missing.length === 0;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Prints a row for each round, and the median ratios. @returns the last round */
async function compare(folder: string, wordsThen: readonly string[], wordsNow = wordsThen): Promise<Round> {
  print(row(["seconds then", "now", "ratio", "proc. s then", "now", "ratio"]));
  const rounds: Round[] = [];
  while (rounds.length < ROUNDS) {
    const [then, now] = [await timeCheck(wordsThen, folder), await timeCheck(wordsNow)];
    rounds.push([then, now]);
    const figures = TIMES.flatMap((time) => [then[time], now[time], now[time] / then[time]]);
    print(row(figures.map((figure) => figure.toFixed(2))));
  }
  const medians = TIMES.map((time) => median(rounds.map(([then, now]) => now[time] / then[time])));
  print(row(medians.flatMap((ratio) => ["", "median", ratio.toFixed(2)])));
  return rounds.at(-1) as Round;
}

type Round = readonly [then: Timed, now: Timed];

const TIMES = ["seconds", "processorSeconds"] as const;

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}
