/**
 * Makes the wall clocks of members jump. Debian's libfaketime is loaded before the C library and changes the time for the whole
 * process, but not monotonic time (github wolfcw/libfaketime).
 */

import { existsSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "./cluster.ts";
import { eventually } from "./stage.ts";

/** A member's clock may differ from the expected time by this much, since question and answer take time. */
const TOLERANCE_MS = 800;

export class Clocks {
  readonly #directory: string;
  readonly #library: string;
  #lastJump = "";

  /** `directory` gets a file for each member. */
  constructor(directory: string, library: string) {
    this.#directory = directory;
    this.#library = library;
  }

  environmentOf(name: string): Readonly<Record<string, string>> {
    const file = this.#file(name);
    if (!existsSync(file)) writeFileSync(file, "+0");
    return {
      LD_PRELOAD: this.#library,
      FAKETIME_TIMESTAMP_FILE: file,
      // A clock that stands still is set to a time in seconds since 1970.
      FAKETIME_FMT: "%s",
      FAKETIME_DONT_FAKE_MONOTONIC: "1",
      // libfaketime reads the file again after so many seconds.
      FAKETIME_CACHE_DURATION: "1",
      // The times of files stay real.
      NO_FAKE_STAT: "1",
    };
  }

  /**
   * Sets the wall clocks of these members so many seconds ahead, where they run on or stop, and waits until each reports the new
   * time.
   *
   * @throws Error (by rejection) if a member does not notice
   */
  async jump(
    names: readonly string[],
    { seconds, stops }: { readonly seconds: number; readonly stops: boolean },
    cluster: Cluster,
  ): Promise<void> {
    // A script repeats its faults. Clocks that stand still would advance each time, and timers that wrongly use them would fire.
    const jump = JSON.stringify([names, seconds, stops]);
    if (jump === this.#lastJump) return;
    this.#lastJump = jump;
    const stoppedAt = stops ? Math.floor(Date.now() / 1_000) + seconds : null;
    for (const name of names) {
      const file = this.#file(name);
      writeFileSync(`${file}.new`, `${stoppedAt ?? `${seconds < 0 ? "" : "+"}${seconds}`}`);
      renameSync(`${file}.new`, file);
    }
    for (const name of names) {
      await eventually(async () => {
        const told = await cluster.process(name)?.wallMs();
        if (told === undefined) throw new Error(`${name} does not run.`);
        const difference = told - (stoppedAt === null ? Date.now() + seconds * 1_000 : stoppedAt * 1_000);
        if (Math.abs(difference) > TOLERANCE_MS) {
          throw new Error(`${name} should be ${seconds} s ahead, and is off by ${difference} ms.`);
        }
      });
    }
  }

  #file(name: string): string {
    return join(this.#directory, `${name}.clock`);
  }
}

const ROOTS: readonly string[] = ["/usr/lib", "/usr/lib64"];
const LIBRARY = join("faketime", "libfaketimeMT.so.1");

/** The path of libfaketime, or null if it is not installed. On Debian its folder has the name of the architecture. */
export function findLibfaketime(): string | null {
  const folders = ROOTS.filter((root) => existsSync(root)).flatMap((root) => [
    root,
    ...readdirSync(root, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(root, name)),
  ]);
  return folders.map((folder) => join(folder, LIBRARY)).find((file) => existsSync(file)) ?? null;
}
