/** One of several threads that explore a spec together. */

import { once } from "node:events";
import { parentPort, workerData } from "node:worker_threads";
import { loadSpec } from "../catalog/load.ts";
import { engineMakerOf, engineSupply } from "./fresh-engine.ts";
import { runSpec } from "../run-spec.ts";
import { afterUncaught } from "../uncaught.ts";
import { failureOf, forbidExit, sendable } from "./thread.ts";
import type { Progress } from "../run.ts";
import type { Order, Share } from "./share.ts";
import type { Task, TaskMessage } from "./task.ts";

forbidExit();

/** With fewer states for each thread, a thread would often have nothing to do in a level. */
const STATES_A_PART = 1_000;

const port = parentPort;
if (port === null) throw new Error("This module is for a thread.");
const post = (message: TaskMessage): void => port.postMessage(message);

const { title, files, parameters, limits, part, parts, call } = workerData as Task;
const share: Share = {
  part,
  parts,
  divideAt: parts * STATES_A_PART,
  isCalled: (run = 0) => run > Atomics.load(call, 0),
  meet: async (report) => {
    const answer = once(port, "message") as Promise<[Order]>;
    post({ type: "report", report });
    return (await answer)[0];
  },
};

try {
  const [[source], spec] = await Promise.all([once(port, "message") as Promise<[string]>, loadSpec(files)]);
  const engines = engineSupply(engineMakerOf(source))(null);
  const onProgress = (progress: Progress): void => post({ type: "progress", progress });
  const result = await afterUncaught(runSpec(title, spec, parameters, limits, { onProgress, engines, share }));
  post({ type: "done", result: sendable(result) });
} catch (error) {
  post(failureOf(error));
}
