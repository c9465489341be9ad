/** One explored spec: a thread that computes states, one that searches, and both again when the code changes. */

import { relative } from "node:path";
import type { Worker } from "node:worker_threads";
import { errorText } from "@quorate/core/words";
import { moduleAt, startThread } from "../workers/thread.ts";
import { FileWatcher } from "./file-watcher.ts";
import type { Place, PlaceRequest, SearchView, Status } from "./messages.ts";
import { NOT_SEARCHED } from "./search.ts";
import type { SearchMessage } from "./search-thread.ts";
import { filesForImports, sourcesOf } from "./sources.ts";
import type { Sources } from "./sources.ts";
import { Walker } from "./walker.ts";
import type { Work } from "./work.ts";

/** An editor may write several files at once, or one in several steps. */
const SETTLED_MS = 150;

/** How often a missing import is looked for. It can't be watched: it may appear under several names, or as a package. */
const MISSING_MS = 1_000;

export class Session {
  readonly #work: Work;
  readonly #watcher: FileWatcher;
  readonly #listeners = new Set<(status: Status) => void>();
  #walker: Walker;
  #searcher: Worker | null = null;
  #status: Status;
  #timer: NodeJS.Timeout | undefined;
  #missingTimer: NodeJS.Timeout | undefined;
  #loading: Promise<void> = Promise.resolve();
  /** Stops loading the code when it has changed again, or the session ends. */
  #outdated = new AbortController();
  #isClosed = false;

  private constructor(work: Work, walker: Walker, watcher: FileWatcher) {
    const { title, about } = walker;
    this.#work = work;
    this.#walker = walker;
    this.#watcher = watcher;
    this.#status = { title, about, command: work.command, version: 1, changed: "", fault: "", search: NOT_SEARCHED };
  }

  /** @throws UserError if the spec can't be loaded or built */
  static async start(work: Work, signal?: AbortSignal): Promise<Session> {
    const watcher = new FileWatcher();
    try {
      // First, so that no change during the loading is missed.
      await watchSources(watcher, work);
      const session = new Session(work, await Walker.start(work, signal), watcher);
      await watcher.add(session.#walker.files);
      session.#search();
      watcher.onChange = (file) => session.#noteChange(file);
      if (watcher.changed !== null) session.#noteChange(watcher.changed);
      return session;
    } catch (error) {
      await watcher.close();
      throw error;
    }
  }

  get status(): Status {
    return this.#status;
  }

  /** Calls `listener` after each change of the status. @returns a function that ends this */
  listen(listener: (status: Status) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The state at the end of a path. @throws Error with the reason if it can't be computed */
  async place(request: PlaceRequest): Promise<Place> {
    return await this.#walker.place(request);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#outdated.abort();
    clearTimeout(this.#timer);
    await this.#watcher.close();
    await this.#loading;
    clearTimeout(this.#missingTimer);
    await Promise.all([this.#walker.stop(), this.#searcher?.terminate()]);
  }

  #update(change: Partial<Status>): void {
    this.#status = { ...this.#status, ...change };
    for (const listener of this.#listeners) listener(this.#status);
  }

  #noteChange(file: string): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#outdated.abort();
      this.#outdated = new AbortController();
      const { signal } = this.#outdated;
      this.#loading = this.#loading.then(() => this.#reload(relative(".", file), signal));
    }, SETTLED_MS);
  }

  /** Replaces both threads. If the changed code can't be loaded, the old ones stay. */
  async #reload(changed: string, signal: AbortSignal = this.#outdated.signal): Promise<void> {
    if (this.#isClosed) return;
    clearTimeout(this.#missingTimer);
    // The new code may import other files. They are watched first, so that no change during the loading is missed.
    const sources = await watchSources(this.#watcher, this.#work);
    try {
      const before = this.#walker;
      this.#walker = await Walker.start(this.#work, signal);
      await before.stop();
      await this.#watcher.add(this.#walker.files);
      const { title, about } = this.#walker;
      this.#update({ title, about, changed, fault: "", version: this.#status.version + 1, search: NOT_SEARCHED });
      this.#search();
      if (!sources.isComplete) await watchSources(this.#watcher, this.#work);
    } catch (error) {
      if (signal.aborted) return;
      this.#update({ changed, fault: errorText(error) });
      if (!sources.isComplete) this.#awaitMissing(sources);
    }
  }

  /** Loads the code again as soon as its imports lead to a new file. */
  #awaitMissing(known: Sources): void {
    const look = async (): Promise<void> => {
      if (this.#isClosed || this.#status.fault === "") return;
      const { files } = await sourcesOf(this.#work.files);
      const found = [...files].find((file) => !known.files.has(file));
      if (found === undefined) this.#awaitMissing(known);
      else await this.#reload(relative(".", found));
    };
    clearTimeout(this.#missingTimer);
    this.#missingTimer = setTimeout(() => {
      this.#loading = this.#loading.then(look);
    }, MISSING_MS);
  }

  /** Starts the search, in place of one that still runs. */
  #search(): void {
    void this.#searcher?.terminate();
    const thread = startThread(moduleAt("./search-thread.ts", import.meta.url), this.#work);
    this.#searcher = thread;
    const show = (search: SearchView): void => {
      if (this.#searcher === thread) this.#update({ search });
    };
    const fail = (text: string): void =>
      show({ ...this.#status.search, isRunning: false, failure: { text, steps: [] } });
    thread.on("error", ({ message }) => fail(message));
    thread.on("message", (message: SearchMessage) => {
      switch (message.type) {
        case "view":
          show(message.view);
          break;
        case "user-error":
        case "error":
          fail(message.message);
      }
    });
  }
}

/** Watches the spec's files, without installed packages. */
async function watchSources(watcher: FileWatcher, work: Work): Promise<Sources> {
  const sources = await sourcesOf(work.files);
  const own = [...sources.files].filter((file) => !/node_modules[/\\]/.test(file));
  await watcher.add([...new Set([...own, ...filesForImports(own)])]);
  return sources;
}
