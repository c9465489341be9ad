/** A thread of the pool. It does the jobs that it receives, one at a time. */

import { setMaxListeners } from "node:events";
import { parentPort } from "node:worker_threads";
import { Linker } from "../mutants/linker.ts";
import type { Progress } from "../run.ts";
import { afterUncaught } from "../uncaught.ts";
import { engineMakerOf, engineSupply } from "../workers/fresh-engine.ts";
import { countsOf, doJob } from "./jobs.ts";
import type { ThreadMessage, ThreadTask } from "./pool.ts";
import { failureOf, forbidExit, sendable } from "../workers/thread.ts";

forbidExit();
// Each mutant evaluates modules again, and these may add listeners each time. Node would take that for a leak.
setMaxListeners(0);

let enginesFor: ReturnType<typeof engineSupply> | null = null;

const post = (message: ThreadMessage): void => parentPort?.postMessage(message);

let linker: Linker | null = null;

parentPort?.on("message", (task: ThreadTask) => {
  switch (task.type) {
    case "engine":
      enginesFor = engineSupply(engineMakerOf(task.source));
      break;
    case "modules":
      linker = task.modules === null ? null : new Linker(task.modules);
      break;
    case "job":
      void handle(task);
  }
});

async function handle({ job, proved, edited }: Extract<ThreadTask, { type: "job" }>): Promise<void> {
  try {
    const onProgress = (progress: Progress): void => post({ type: "progress", progress });
    const done = await afterUncaught(doJob(job, onProgress, enginesFor?.(countsOf(job)), { linker, proved, edited }));
    post({ type: "done", result: { ...done, result: sendable(done.result) } });
  } catch (error) {
    post(failureOf(error));
  }
}
