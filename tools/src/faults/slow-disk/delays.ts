/** The delays of the members' disks. A library in each member's process (slow-disk.c) reads them from a file. */

import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { compileLibrary } from "../c-library.ts";

export class DiskDelays {
  readonly #directory: string;
  readonly #library: string;

  /** Compiles the library. `directory` gets it, and a file for each slow member. */
  constructor(directory: string) {
    this.#directory = directory;
    this.#library = compileLibrary(new URL("slow-disk.c", import.meta.url), directory);
  }

  environmentOf(name: string): Readonly<Record<string, string>> {
    return { LD_PRELOAD: this.#library, QUORATE_DISK_DELAY: this.#file(name) };
  }

  /** From now on, each wait of this member for its disk takes so much longer. */
  set(name: string, ms: number): void {
    const file = this.#file(name);
    writeFileSync(`${file}.new`, `${ms}`);
    renameSync(`${file}.new`, file);
  }

  clear(name: string): void {
    rmSync(this.#file(name), { force: true });
  }

  #file(name: string): string {
    return join(this.#directory, `${name}.delay`);
  }
}
