import { Pool } from "../../gate/pool.ts";
import type { JobEnd } from "../../gate/pool.ts";
import type { Console } from "../../report/console.ts";
import { gateJobOf } from "./jobs.ts";
import type { Job } from "./jobs.ts";

export type { JobEnd, ThreadMessage } from "../../gate/pool.ts";

export function doJobs(
  console: Console,
  jobs: readonly Job[],
  signal: AbortSignal,
  onEnd: (job: Job, end: JobEnd) => void,
): Promise<void> {
  // Jobs end in their order, and the caller gets its own objects back.
  let ended = 0;
  return new Pool(jobs.length).doJobs(console, jobs.map(gateJobOf), signal, (_, end) =>
    onEnd(jobs[ended++] as Job, end),
  );
}
