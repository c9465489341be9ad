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
}

const TURN_MS = 150;

/** @throws CommandError if one fails. The others are ended then */
export async function timeInTurns(entrants: readonly Entrant[]): Promise<readonly Timed[]> {
  const runs = entrants.map(({ words, root, seconds, variables }) => {
    const check = new Check(words, root, variables);
    check.pause();
    return { check, progress: () => check.seconds / seconds };
  });
  const all = Promise.all(runs.map(({ check }) => check.ended));
  try {
    for (;;) {
      const [next] = runs.filter(({ check }) => !check.hasEnded).toSorted((a, b) => a.progress() - b.progress());
      if (next === undefined) return await all;
      next.check.resume();
      await Promise.race([sleep(TURN_MS), next.check.ended, all]);
      next.check.pause();
    }
  } finally {
    for (const { check } of runs) check.kill();
  }
}
