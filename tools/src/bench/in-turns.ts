/**
 * Times commands that take short turns: all others are paused while one runs. A virtual machine's speed can halve within seconds, so
 * commands that run one after the other can't be compared.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Check } from "./command.ts";
import type { Timed } from "./command.ts";

export interface Entrant {
  readonly words: readonly string[];
  /** Of its clone. */
  readonly root: string;
  /** About how long it takes. A longer command gets more turns, so that all end at about the same time. */
  readonly seconds: number;
  /** Further variables of its environment. */
  readonly variables?: NodeJS.ProcessEnv;
  /** So many processes run the command at the same time, and the slowest counts. By default one. */
  readonly copies?: number;
}

const TURN_MS = 150;

/** @throws CommandError if one fails. The others are ended then */
export async function timeInTurns(entrants: readonly Entrant[]): Promise<readonly Timed[]> {
  const runs = entrants.map((entrant) => new Run(entrant));
  const all = Promise.all(runs.map((run) => run.ended));
  try {
    for (;;) {
      const [next] = runs.filter((run) => !run.hasEnded).toSorted((a, b) => a.progress - b.progress);
      if (next === undefined) return await all;
      for (const check of next.checks) check.resume();
      await Promise.race([sleep(TURN_MS), next.ended, all]);
      for (const check of next.checks) check.pause();
    }
  } finally {
    for (const check of runs.flatMap((run) => run.checks)) check.kill();
  }
}

/** The commands of one entrant. They begin with a pause. */
class Run {
  readonly checks: readonly Check[];
  /** With the one that took longest. */
  readonly ended: Promise<Timed>;
  readonly #seconds: number;

  constructor({ words, root, seconds, variables, copies = 1 }: Entrant) {
    this.checks = Array.from({ length: copies }, () => new Check(words, root, variables));
    for (const check of this.checks) check.pause();
    this.ended = Promise.all(this.checks.map((check) => check.ended)).then((all) =>
      all.reduce((slowest, timed) => (timed.seconds > slowest.seconds ? timed : slowest)),
    );
    this.#seconds = seconds;
  }

  get hasEnded(): boolean {
    return this.checks.every((check) => check.hasEnded);
  }

  get progress(): number {
    return Math.max(...this.checks.map((check) => check.seconds)) / this.#seconds;
  }
}
