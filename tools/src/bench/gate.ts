/** Measures `quorate-check` without a command, the gate: its models alone, and with the mutants. */

import { cpuUsage } from "node:process";
import { fileURLToPath } from "node:url";
import { listSpecs } from "@quorate/checker/src/catalog/catalog.ts";
import { EXIT, UserError } from "@quorate/checker/src/exit.ts";
import { judge } from "@quorate/checker/src/expectation.ts";
import { briefly, catchOf, modelJobs, mutantJobs } from "@quorate/checker/src/gate/jobs.ts";
import type { Job } from "@quorate/checker/src/gate/jobs.ts";
import { Pool } from "@quorate/checker/src/gate/pool.ts";
import type { JobEnd } from "@quorate/checker/src/gate/pool.ts";
import { count, print, row } from "./print.ts";

/** Progress would disturb the table. */
const SILENT = { progress: (): void => {}, clearProgress: (): void => {} };

/** @returns whether all models and mutants come out as expected */
export async function benchGate(): Promise<boolean> {
  print("\nThe gate, with a thread for each processor: its models, and then the same with the mutants\n");
  print(row(["jobs", "seconds", "processor s"]));
  const specs = listSpecs(fileURLToPath(new URL("../../../specs", import.meta.url)));
  const models: Job[] = [];
  const all: Job[] = [];
  for (const files of specs) {
    const own = await modelJobs(files, false);
    models.push(...own);
    all.push(...own, ...(await mutantJobs(files, "zoo")));
  }
  const areModelsRight = await measureJobs("models", models);
  return (await measureJobs("models and mutants", all)) && areModelsRight;
}

async function measureJobs(what: string, jobs: readonly Job[]): Promise<boolean> {
  const [started, before] = [performance.now(), cpuUsage()];
  let isRight = true;
  await new Pool().doJobs(SILENT, jobs.map(briefly), new AbortController().signal, (job, end) => {
    isRight &&= isExpected(job, end);
  });
  const seconds = (performance.now() - started) / 1000;
  const { user, system } = cpuUsage(before);
  print(`${row([count(jobs.length), seconds.toFixed(1), ((user + system) / 1e6).toFixed(1)])}  ${what}`);
  return isRight;
}

function isExpected(job: Job, end: JobEnd): boolean {
  if (end instanceof UserError) return false;
  return job.type === "model"
    ? judge(end.result, job.setting.expect).exitCode === EXIT.ok
    : catchOf(job.mutant, end.result) !== null && !end.breaksUnedited;
}
