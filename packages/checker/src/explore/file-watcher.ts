/** Watches a set of files that grows. */

import { watch } from "chokidar";
import type { FSWatcher } from "chokidar";

export class FileWatcher {
  /** The file that was changed last; null if none was. */
  changed: string | null = null;
  onChange: (file: string) => void = () => undefined;
  readonly #files = new Set<string>();
  /** One for each call of `add`, since chokidar only tells when its first files are watched. */
  readonly #watchers: Promise<FSWatcher>[] = [];
  #isClosed = false;

  /** Resolves once no change of these files can be missed. They need not exist yet. */
  async add(files: readonly string[]): Promise<void> {
    const added = files.filter((file) => !this.#files.has(file));
    if (this.#isClosed || added.length === 0) return;
    for (const file of added) this.#files.add(file);
    const watcher = watch(added, { ignoreInitial: true }).on("all", (_event, file) => {
      this.changed = file;
      if (!this.#isClosed) this.onChange(file);
    });
    const ready = new Promise<FSWatcher>((resolve) => void watcher.once("ready", () => resolve(watcher)));
    this.#watchers.push(ready);
    await ready;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#watchers.map(async (ready) => await (await ready).close()));
  }
}
