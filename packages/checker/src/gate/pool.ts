/** Runs jobs in parallel, with one thread for each processor. */

import { availableParallelism } from "node:os";
import { setTimeout } from "node:timers/promises";
import type { Worker } from "node:worker_threads";
import { isShipped } from "../catalog/shipped.ts";
import type { Progress } from "../run.ts";
import type { Console } from "../report/console.ts";
import { UserError } from "../exit.ts";
import { JobQueue } from "./job-queue.ts";
import { jobTitle } from "./jobs.ts";
import type { Job, JobResult } from "./jobs.ts";
import { compileModules } from "../mutants/compile.ts";
import type { CompiledModules } from "../mutants/compile.ts";
import { compileEdits } from "../mutants/compile-edits.ts";
import { Edit } from "../mutants/edit.ts";
import { ProvedModels } from "./proved-models.ts";
import type { ProvedModel } from "./proved-models.ts";
import { engineSource } from "../workers/fresh-engine.ts";
import { blameUncaught } from "../uncaught.ts";
import { errorOf, moduleAt, startThread } from "../workers/thread.ts";
import type { Failure } from "../workers/thread.ts";
import { setUpForSearches } from "../workers/v8-settings.ts";

/** A message to a thread. */
export type ThreadTask =
  /** The source of the engine comes first, see `engineSource`. */
  | { readonly type: "engine"; readonly source: string }
  /** The specs of all mutants, as plain data; null if they can't be compiled once for all. */
  | { readonly type: "modules"; readonly modules: CompiledModules | null }
  /** A job. For a mutant, also its edited module, and the models of its spec that are known to hold. */
  | {
      readonly type: "job";
      readonly job: Job;
      readonly proved: readonly ProvedModel[];
      readonly edited: string | null;
    };

/** A thread's message about its job. */
export type ThreadMessage =
  | { readonly type: "progress"; readonly progress: Progress }
  | { readonly type: "done"; readonly result: JobResult }
  | Failure;

/** How one job ended: with a result, or with an error that the user has to fix. */
export type JobEnd = JobResult | UserError;

/**
 * Threads that run jobs. They start at once, before there are jobs for them, since that takes as long as to find the jobs. They
 * don't keep the process alive.
 */
export class Pool {
  readonly #threads: readonly Thread[];
  /** Resolves when all threads have their engine. */
  readonly ready: Promise<void>;

  /** @param threadsMax more are not needed */
  constructor(threadsMax: number = Number.POSITIVE_INFINITY) {
    const length = Math.min(availableParallelism(), threadsMax);
    setUpForSearches();
    this.#threads = Array.from({ length }, () => new Thread());
    this.ready = engineSource().then((source) => {
      for (const thread of this.#threads) thread.useEngine(source);
    });
    // Those who wait for it get the error.
    this.ready.catch(() => {});
  }

  /**
   * Runs all jobs, and ends the threads. Calls `onEnd` for each job in the order of `jobs`, as soon as it and all jobs before it
   * have ended.
   *
   * Returns early when `signal` is aborted.
   *
   * @throws Error if a thread failed, and not by a user's mistake
   */
  async doJobs(
    console: Pick<Console, "progress" | "clearProgress">,
    jobs: readonly Job[],
    signal: AbortSignal,
    onEnd: (job: Job, end: JobEnd) => void,
  ): Promise<void> {
    const ends: JobEnd[] = [];
    let reported = 0;
    signal.addEventListener("abort", () => {
      for (const thread of this.#threads) void thread.end();
    });
    // Models come first in most runs, so this is done by the time that a thread needs it.
    const modules = compileModules(specsOfMutants(jobs));
    const edits = editsOf(jobs, modules, signal);
    const proved = new ProvedModels();
    const usersSpecs = await usersSpecsOf(jobs);
    const queue = new JobQueue(jobs, usersSpecs);
    const work = async (thread: Thread): Promise<void> => {
      try {
        await this.ready;
        while (!signal.aborted) {
          if (queue.wouldRestartToHelp(thread)) {
            thread.leaveSpec();
            await pause(RESTART_MS, AbortSignal.any([queue.emptied, signal]));
          }
          const index = queue.next(thread);
          if (index === null) break;
          const job = jobs[index] as Job;
          const edited = await edits.get(job);
          thread.useFor(usersSpecs.has(job.files.specFile) ? job.files.specFile : SHIPPED);
          if (job.type === "mutant") thread.useModules(await modules);
          // Then the thread has ended, and would never answer.
          if (signal.aborted) break;
          const onProgress = (progress: Progress): void => console.progress(jobTitle(job), progress);
          const end = await thread.do({ type: "job", job, proved: proved.of(job), edited: edited ?? null }, onProgress);
          ends[index] = end;
          if (job.type === "model" && !(end instanceof UserError)) proved.add(job, end);
          for (let next = ends[reported]; next !== undefined; next = ends[reported]) {
            onEnd(jobs[reported++] as Job, next);
          }
        }
      } catch (error) {
        // The other threads finish their current jobs and start no new ones.
        queue.clear();
        if (!signal.aborted) throw error;
      } finally {
        console.clearProgress();
        await thread.end();
      }
    };
    await Promise.all(this.#threads.map(work));
  }
}

/**
 * About the time that a thread needs to start again and load a spec. A thread waits this long before it helps with another thread's
 * spec: if the remaining jobs all begin within that time, a new start would not have paid off.
 */
const RESTART_MS = 1_000;

/** Ends early if `signal` is aborted. */
async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await setTimeout(ms, undefined, { signal }).catch(() => {});
}

/** The files of the specs that are not shipped. */
async function usersSpecsOf(jobs: readonly Job[]): Promise<ReadonlySet<string>> {
  const files = new Set(jobs.map((job) => job.files.specFile));
  for (const file of files) if (await isShipped(file)) files.delete(file);
  return files;
}

function specsOfMutants(jobs: readonly Job[]): readonly string[] {
  return [...new Set(jobs.flatMap((job) => (job.type === "mutant" ? [job.files.specFile] : [])))];
}

/**
 * Compiles the edits of all mutants, by job. A thread that did this itself would wait each time. One that gets no code finds and reports
 * the reason.
 */
function editsOf(
  jobs: readonly Job[],
  modules: Promise<unknown>,
  signal: AbortSignal,
): ReadonlyMap<Job, Promise<string | null> | undefined> {
  const mutants = jobs.filter((job) => job.type === "mutant");
  const edits = mutants.map(({ files, mutant }) => new Edit(files.mutantsFile, mutant));
  const codes = compileEdits(edits, modules, signal);
  return new Map(mutants.map((job, index) => [job, codes[index]]));
}

/** Stands for all specs that are shipped, which change nothing that they share. */
const SHIPPED = "shipped";

/** Differs from every spec, so the thread starts again for its next job. */
const NO_SPEC = "";

/** Before any spec could change it. */
const ENVIRONMENT = { ...process.env };

function startWorker(): Worker {
  const worker = startThread(moduleAt("./job-thread.ts", import.meta.url), {}, ENVIRONMENT);
  worker.unref();
  return worker;
}

class Thread {
  #worker = startWorker();
  #engine = "";
  /** The spec whose code it has loaded. */
  #spec: string | null = null;
  #hasModules = false;
  /** The error that has ended it, which may come between two jobs. */
  #error: Error | null = null;

  /** Has to be called before the first job. */
  useEngine(source: string): void {
    this.#engine = source;
    this.#tell({ type: "engine", source });
  }

  /**
   * Starts again for another spec. The last one may have changed a module or the environment, and verdicts would then depend on the
   * number of processors.
   */
  useFor(spec: string): void {
    const isUsed = this.#spec !== null && this.#spec !== spec;
    this.#spec = spec;
    if (!isUsed) return;
    void this.end();
    this.#worker = startWorker();
    this.#hasModules = false;
    this.useEngine(this.#engine);
  }

  /** Ends the thread until `useFor` starts it again. While it waits, a timer of its last spec could throw and change the verdict. */
  leaveSpec(): void {
    this.#spec = NO_SPEC;
    void this.end();
  }

  /** Has to be called before the first mutant. */
  useModules(modules: CompiledModules | null): void {
    if (this.#hasModules) return;
    this.#hasModules = true;
    this.#tell({ type: "modules", modules });
  }

  do(task: Extract<ThreadTask, { type: "job" }>, onProgress: (progress: Progress) => void): Promise<JobEnd> {
    this.#worker.ref();
    return new Promise<JobEnd>((resolve, reject) => {
      if (this.#error !== null) throw this.#error;
      this.#worker.removeAllListeners();
      this.#worker.on("error", (error) => reject((this.#error = blameUncaught(error))));
      this.#worker.on("exit", () => reject(new Error(`${jobTitle(task.job)} was ended.`)));
      this.#worker.on("message", (message: ThreadMessage) => {
        switch (message.type) {
          case "progress":
            onProgress(message.progress);
            break;
          case "done":
            resolve(message.result);
            break;
          case "user-error":
          case "error": {
            const error = errorOf(message);
            if (error instanceof UserError) resolve(error);
            else reject(error);
          }
        }
      });
      this.#tell(task);
    });
  }

  #tell(task: ThreadTask): void {
    this.#worker.postMessage(task);
  }

  async end(): Promise<void> {
    await this.#worker.terminate();
  }
}
