import * as gate from "../../gate/jobs.ts";
import type { SpecFiles } from "../../catalog/catalog.ts";
import type { Setting } from "../../catalog/settings.ts";
import type { Progress } from "../../run.ts";
import { isWorthAnEngine } from "../../workers/fresh-engine.ts";
import type { Engine } from "../../workers/fresh-engine.ts";

export { catchOf, mutantJobs } from "../../gate/jobs.ts";
export type { Catch, JobResult, MutantChoice } from "../../gate/jobs.ts";

/** A job whose model is searched in full. */
export type Job =
  | { readonly type: "model"; readonly files: SpecFiles; readonly setting: Setting }
  | Extract<gate.Job, { type: "mutant" }>;

export function gateJobOf(job: Job): gate.Job {
  return job.type === "model" ? { ...job, reduce: false } : job;
}

export function modelJobs(files: SpecFiles): Promise<readonly Job[]> {
  return gate.modelJobs(files, true);
}

export function jobTitle(job: Job): string {
  return gate.jobTitle(gateJobOf(job));
}

export function isLarge(job: Job): boolean {
  return job.type === "model" && isWorthAnEngine(job.setting.expect);
}

export function doJob(job: Job, onProgress: (progress: Progress) => void, engine?: Engine): Promise<gate.JobResult> {
  return gate.doJob(gateJobOf(job), onProgress, engine && { cluster: engine, model: engine });
}
