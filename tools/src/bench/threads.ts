/** Measures what a second thread brings, and what it can bring on this machine. */

import { ROOT, warmUp } from "./command.ts";
import { timeInTurns } from "./in-turns.ts";
import type { Entrant } from "./in-turns.ts";
import { median } from "./median.ts";
import { print, row } from "./print.ts";

/** A model of a few seconds and one of half a minute. */
const MODELS = ["raft/replication:two-terms-announced", "raft/replication:three-terms"];
const ROUNDS = 3;

export async function benchThreads(): Promise<void> {
  print(
    "\nSeconds until one thread has explored a model, and two threads; and until two processes have, each for itself",
  );
  print(
    "and at the same time. They share nothing but the machine, so two threads take at least half as long as they do.",
  );
  await warmUp();
  for (const model of MODELS) {
    print(`\n${model}`);
    print(row(["one thread", "two threads", "processes", "times as fast", "at most"]));
    const gains: number[] = [];
    const limits: number[] = [];
    while (gains.length < ROUNDS) {
      const timed = await timeInTurns(entrantsOf(model));
      const [one, two, processes] = timed.map(({ seconds }) => seconds) as [number, number, number];
      const [gain, limit] = [one / two, (2 * one) / processes];
      gains.push(gain);
      limits.push(limit);
      print(row([one, two, processes, gain, limit].map((figure) => figure.toFixed(2))));
    }
    print(row(["", "", "median", median(gains).toFixed(2), median(limits).toFixed(2)]));
  }
}

function entrantsOf(model: string): readonly Entrant[] {
  const one = { words: ["run", model], root: ROOT, seconds: 1 };
  return [one, { ...one, words: [...one.words, "--workers", "2"], seconds: 0.8 }, { ...one, copies: 2, seconds: 1.1 }];
}
