/** Measures `quorate-check` without a command, the gate: its models alone, and with the mutants. */

import { jobsIn, timeCheck, warmUp } from "./command.ts";
import { count, print, row } from "./print.ts";

const PARTS = { models: ["--grep", "^(?!mutant )"], "models and mutants": [] };

export async function benchGate(): Promise<void> {
  print("\nThe gate, with a thread for each processor: its models, and then the same with the mutants\n");
  print(row(["jobs", "seconds", "processor s"]));
  await warmUp();
  for (const [what, words] of Object.entries(PARTS)) {
    const gate = await timeCheck(words);
    print(`${row([count(jobsIn(gate).length), gate.seconds.toFixed(1), gate.processorSeconds.toFixed(1)])}  ${what}`);
  }
}
