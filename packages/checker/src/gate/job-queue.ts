import type { Job } from "./jobs.ts";

/**
 * The jobs that have not begun yet. Each thread keeps to one group of specs as long as that has jobs: it loads and compiles only
 * what these use. Most mutants then begin after the models of their spec, which show what holds without the mutant.
 */
export class JobQueue {
  /** By group, the indices of its jobs. */
  readonly #waiting = new Map<string, number[]>();
  /** By thread, its group. */
  readonly #groups = new Map<object, string>();
  readonly #separate: ReadonlySet<string>;
  readonly #emptied = new AbortController();

  /** @param separate the files of the specs for which a thread has to start again. Each is a group of its own */
  constructor(jobs: readonly Job[], separate: ReadonlySet<string> = new Set()) {
    this.#separate = separate;
    for (const [index, job] of jobs.entries()) {
      const group = separate.has(job.files.specFile) ? job.files.specFile : protocolOf(job);
      const own = this.#waiting.get(group);
      if (own === undefined) this.#waiting.set(group, [index]);
      else own.push(index);
    }
  }

  /** Aborted when no job is left. */
  get emptied(): AbortSignal {
    return this.#emptied.signal;
  }

  /** Whether a thread would have to start again for its next job, only to help another one that has the spec already. */
  wouldRestartToHelp(thread: object): boolean {
    const [own, next] = [this.#groups.get(thread), this.#groupFor(thread)];
    if (own === undefined || next === null || next === own) return false;
    return this.#separate.has(next) && [...this.#groups.values()].includes(next);
  }

  /** The index of a thread's next job, or null if all have begun. */
  next(thread: object): number | null {
    const group = this.#groupFor(thread);
    if (group === null) return null;
    this.#groups.set(thread, group);
    const own = this.#waiting.get(group) ?? [];
    const index = own.shift() ?? null;
    if (own.length === 0) this.#waiting.delete(group);
    if (this.#waiting.size === 0) this.#emptied.abort();
    return index;
  }

  /** Leaves out all jobs that have not begun. */
  clear(): void {
    this.#waiting.clear();
    this.#emptied.abort();
  }

  /** The thread's own group, else the first one that no thread has, else the one with the most jobs left. */
  #groupFor(thread: object): string | null {
    const own = this.#groups.get(thread);
    if (own !== undefined && this.#waiting.has(own)) return own;
    const taken = new Set(this.#groups.values());
    const groups = [...this.#waiting];
    const free = groups.find(([group]) => !taken.has(group));
    const [largest] = groups.toSorted(([, one], [, other]) => other.length - one.length);
    return (free ?? largest)?.[0] ?? null;
  }
}

/** The folder of a spec's protocol, such as `raft` for `raft/election`. */
function protocolOf({ files }: Job): string {
  return files.name.split("/")[0] ?? "";
}
