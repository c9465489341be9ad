/** `npm run faults` runs the harness, and prints the faults and the results. */

import { needsOf, seekBugs } from "./bugs.ts";
import { MACHINE, readWords, USAGE } from "./options.ts";
import type { Words } from "./options.ts";
import { PLANT_NAMES, PLANTS } from "./plants.ts";
import { hasPassed, printReport } from "./report.ts";
import { run } from "./run.ts";

const EXIT = { ok: 0, violated: 1, usage: 64, internal: 70 } as const;

const started = performance.now();
process.exitCode = await perform(readWords(process.argv.slice(2), Date.now() % 1_000_000, MACHINE));

async function perform(words: Words): Promise<number> {
  switch (words.type) {
    case "help":
      print(USAGE);
      return EXIT.ok;
    case "wrong":
      process.stderr.write(`${words.message}\n\nnpm run faults -- --help shows all options.\n`);
      return EXIT.usage;
    case "run":
    case "allBugs":
      try {
        return await (words.type === "run" ? runOnce(words) : runWithEachBug(words));
      } catch (error) {
        process.stderr.write(`The run itself has failed: ${error instanceof Error ? error.stack : String(error)}\n`);
        return EXIT.internal;
      }
  }
}

type Run = Extract<Words, { readonly type: "run" | "allBugs" }>;

async function runOnce({ options, warnings }: Run): Promise<number> {
  note(`seed ${options.seed}`);
  for (const warning of warnings) note(warning);
  const report = await run({ ...options, note });
  printReport(report, print);
  return hasPassed(report) ? EXIT.ok : EXIT.violated;
}

async function runWithEachBug({ options }: Run): Promise<number> {
  const missed: string[] = [];
  for (const name of PLANT_NAMES) {
    const plant = PLANTS[name];
    const reasons = needsOf([plant]).flatMap((fault) => MACHINE[fault]?.() ?? []);
    if (reasons.length > 0) {
      print(`not tried  ${name}: ${reasons.join("; ")}`);
      continue;
    }
    note(`members with the bug ${name}: ${plant.about}`);
    const missing = await seekBugs([plant], { ...options, note });
    if (missing.length > 0) missed.push(name);
    print(`${missing.length === 0 ? "found     " : "NOT FOUND "} ${name}, by ${plant.judge}: ${plant.about}`);
  }
  print(missed.length === 0 ? "Each bug that was tried is found." : `Not found: ${missed.join(", ")}`);
  return missed.length === 0 ? EXIT.ok : EXIT.violated;
}

function note(what: string): void {
  process.stderr.write(`${((performance.now() - started) / 1_000).toFixed(1).padStart(7)} s  ${what}\n`);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
