/** Explores one spec with several threads. */

import { strayTimeout } from "../cluster/timers.ts";
import type { Progress, RunResult } from "../run.ts";
import { EXIT, UserError } from "../exit.ts";
import { SAMPLE_ADVICE } from "../trace/sample-paths.ts";
import { engineSource } from "./fresh-engine.ts";
import { blameUncaught } from "../uncaught.ts";
import { errorOf, moduleAt, startThread } from "./thread.ts";
import { Coordinator, NOT_CALLED } from "./coordinator.ts";
import { hasSeenAll } from "./merge.ts";
import type { Task, TaskMessage } from "./task.ts";
import { setUpForSearches } from "./v8-settings.ts";

const UNLIKE = `the same steps lead to other states in each of its threads. ${SAMPLE_ADVICE}, or run it without --workers`;

/**
 * Runs a spec as `run` does, with the states divided among `workers` threads.
 *
 * @throws UserError if the spec can't be loaded, built or explored
 */
export async function runTogether(
  work: Pick<Task, "title" | "files" | "parameters" | "limits">,
  workers: number,
  onProgress: (progress: Progress) => void,
  signal: AbortSignal,
): Promise<RunResult> {
  const call = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)).fill(NOT_CALLED);
  const coordinator = new Coordinator(
    workers,
    work.limits,
    (afterRun) => Atomics.store(call, 0, afterRun),
    () => Atomics.store(call, 0, NOT_CALLED),
  );
  const stop = (): void => coordinator.stop("interrupted");
  signal.addEventListener("abort", stop);
  // Ctrl-C may have come before.
  if (signal.aborted) stop();
  const progress: Progress[] = [];
  setUpForSearches();
  const threads = Array.from({ length: workers }, (_, part) =>
    startThread(moduleAt("./explore-thread.ts", import.meta.url), {
      ...work,
      part,
      parts: workers,
      call,
    } satisfies Task),
  );
  try {
    // The threads load the spec while this one puts the engine together.
    const source = engineSource();
    await Promise.all(
      threads.map(
        (thread, part) =>
          new Promise<void>((resolve, reject) => {
            source.then((text) => thread.postMessage(text), reject);
            thread.on("error", (error) => reject(blameUncaught(error)));
            thread.on("exit", () => reject(new Error(`A thread that explores ${work.title} was ended.`)));
            thread.on("message", (message: TaskMessage) => {
              switch (message.type) {
                case "progress":
                  progress[part] = message.progress;
                  onProgress(coordinator.isDivided ? sumOf(progress) : message.progress);
                  break;
                case "report":
                  void coordinator.meet(part, message.report).then((order) => thread.postMessage(order));
                  break;
                case "done":
                  coordinator.end(part, message.result);
                  resolve();
                  break;
                case "user-error":
                case "error":
                  reject(errorOf(message));
              }
            });
          }),
      ),
    );
    const result = coordinator.result();
    if (!coordinator.areAlike) throw new UserError(EXIT.evaluation, `${work.title}: ${UNLIKE}.`);
    const fault = hasSeenAll(result) ? strayTimeout(result.timers) : null;
    if (fault !== null) throw new UserError(EXIT.load, `${work.title}: ${fault}.`);
    return result;
  } finally {
    signal.removeEventListener("abort", stop);
    await Promise.all(threads.map((thread) => thread.terminate()));
  }
}

function sumOf(parts: readonly Progress[]): Progress {
  return parts.reduce((a, b) => ({
    generated: a.generated + b.generated,
    distinct: a.distinct + b.distinct,
    queued: a.queued + b.queued,
    depth: Math.max(a.depth, b.depth),
    seconds: Math.max(a.seconds, b.seconds),
  }));
}
