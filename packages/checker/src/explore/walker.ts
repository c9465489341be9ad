/** The thread that computes states, as the server uses it. */

import type { Worker } from "node:worker_threads";
import { EXIT, UserError } from "../exit.ts";
import { errorOf, moduleAt, startThread } from "../workers/thread.ts";
import type { Place, PlaceRequest } from "./messages.ts";
import type { WalkMessage, WalkRequest } from "./walk-thread.ts";
import type { Work } from "./work.ts";

interface Waiting {
  readonly resolve: (place: Place) => void;
  readonly reject: (error: Error) => void;
}

export class Walker {
  readonly title: string;
  readonly about: string;
  /** The project's files that it has loaded. Some can't be known before, since their names are computed. */
  readonly files: readonly string[];
  readonly #thread: Worker;
  readonly #waiting: Map<number, Waiting>;
  #last = 0;
  /** Why the thread has ended; null while it runs. */
  #end: Error | null = null;

  private constructor(
    thread: Worker,
    waiting: Map<number, Waiting>,
    { title, about, files = [] }: Extract<WalkMessage, { type: "ready" }>,
  ) {
    this.#thread = thread;
    this.#waiting = waiting;
    this.title = title;
    this.about = about;
    this.files = files;
    thread.on("error", (error: Error) => (this.#end ??= error));
    thread.on("exit", () => (this.#end ??= new Error("The thread that computes states has ended.")));
  }

  /**
   * Starts a thread with the code as it is now.
   *
   * @param signal ends the loading, which may never end by itself
   * @throws UserError if the spec can't be loaded or built, or the loading was ended
   */
  static start(work: Work, signal?: AbortSignal): Promise<Walker> {
    const thread = startThread(moduleAt("./walk-thread.ts", import.meta.url), work);
    const waiting = new Map<number, Waiting>();
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => {
        reject(error);
        for (const { reject: rejectPlace } of waiting.values()) rejectPlace(error);
        waiting.clear();
        void thread.terminate();
      };
      const giveUp = (): void =>
        fail(new UserError(EXIT.incomplete, `${work.files.name} was stopped while it was loaded.`));
      signal?.addEventListener("abort", giveUp);
      if (signal?.aborted === true) giveUp();
      thread.on("error", fail);
      thread.on("exit", () => fail(new Error("The thread that computes states has ended.")));
      thread.on("message", (message: WalkMessage) => {
        switch (message.type) {
          case "ready":
            signal?.removeEventListener("abort", giveUp);
            resolve(new Walker(thread, waiting, message));
            break;
          case "place":
            waiting.get(message.id)?.resolve(message.place);
            waiting.delete(message.id);
            break;
          case "fault":
            waiting.get(message.id)?.reject(new Error(message.text));
            waiting.delete(message.id);
            break;
          case "user-error":
          case "error":
            fail(errorOf(message));
        }
      });
    });
  }

  /** The state at the end of a path. @throws Error with the reason if it can't be computed */
  place(request: PlaceRequest): Promise<Place> {
    if (this.#end !== null) return Promise.reject(this.#end);
    const id = ++this.#last;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      this.#thread.postMessage({ id, steps: request.steps, at: request.at } satisfies WalkRequest);
    });
  }

  async stop(): Promise<void> {
    await this.#thread.terminate();
  }
}
