/** Measures what a second thread brings, and what it can bring on this machine. */

import { timeCheck, warmUp } from "./command.ts";
import { print, row } from "./print.ts";

/** A model of a few seconds and one of half a minute, and how often each is measured: the fastest run counts. */
const MODELS = [
  { model: "raft/replication:two-terms-announced", rounds: 3 },
  { model: "raft/replication:three-terms", rounds: 1 },
];

export async function benchThreads(): Promise<void> {
  print(
    "\nSeconds until one thread has explored a model, and two threads; and until two processes have, each for itself",
  );
  print(
    "and at the same time. They share nothing but the machine, so two threads take at least half as long as they do.\n",
  );
  print(row(["one thread", "two threads", "processes", "times as fast", "at most"]));
  await warmUp();
  for (const { model, rounds } of MODELS) {
    const measured: (readonly number[])[] = [];
    while (measured.length < rounds) {
      const one = await secondsOf(model, 1);
      const two = await secondsOf(model, 2);
      const apart = await Promise.all([secondsOf(model, 1), secondsOf(model, 1)]);
      measured.push([one, two, ...apart]);
    }
    const [one, two, ...apart] = [0, 1, 2, 3].map((at) =>
      Math.min(...measured.map((round) => round[at] ?? Number.NaN)),
    );
    const processes = Math.max(...apart);
    const times = (seconds = Number.NaN): string => ((one ?? Number.NaN) / seconds).toFixed(2);
    const seconds = [one, two, processes].map((figure) => (figure ?? Number.NaN).toFixed(2));
    print(`${row([...seconds, times(two), times(processes / 2)])}  ${model}`);
  }
}

/** The time of the search, as the command reports it. */
async function secondsOf(model: string, workers: number): Promise<number> {
  const { output } = await timeCheck(["run", model, "--workers", String(workers), "--json"]);
  return (JSON.parse(output) as { readonly seconds: number }).seconds;
}
