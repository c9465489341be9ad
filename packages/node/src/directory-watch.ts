/**
 * Finds changes of the data directory that a running member does not notice, since its files are open, but that its next start would.
 * Members are often treated alike, so a power cut would then stop all of them. `HeldFiles` notices the loss of data.
 */

import { access, constants } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "@quorate/core/words";
import { writeRecord } from "./admission/record.ts";
import type { AdmissionRecord } from "./admission/record.ts";
import type { PeerLog } from "./peers/index.ts";
import { writeIdentity } from "./server/identity.ts";
import type { Identity } from "./server/identity.ts";
import { DATA_FILE, IDENTITY_FILE, JOURNAL_FILES, READERS_FILE, RECORD_FILE } from "./storage/file-names.ts";

const EVERY_MS = 5_000;

/** The record comes before the identity, which without it would count as that of an earlier version's member. */
const READ: readonly string[] = [RECORD_FILE, IDENTITY_FILE];
const WRITTEN: readonly string[] = [DATA_FILE, ...JOURNAL_FILES, READERS_FILE];

export type DirectoryWatchOptions = {
  readonly directory: string;
  readonly identity: Identity;
  readonly record: () => AdmissionRecord;
  readonly log: Pick<PeerLog, "info" | "warn">;
  /** Where the open files are now. */
  readonly place: () => string;
};

type Fault = { readonly file: string; readonly isMissing: boolean; readonly reason: string };

export class DirectoryWatch {
  readonly #options: DirectoryWatchOptions;
  #timer: NodeJS.Timeout | null = null;
  /** The result of the last look. */
  #fault: Fault | null = null;
  #isAtRisk = false;

  constructor(options: DirectoryWatchOptions) {
    this.#options = options;
    this.#lookLater();
  }

  get isAtRisk(): boolean {
    return this.#isAtRisk;
  }

  /** A fault counts once it is seen twice in a row: someone may be deleting the whole directory, and the member then ends. */
  async #look(): Promise<void> {
    const { directory, log, place } = this.#options;
    const [before, fault] = [this.#fault, await faultIn(directory)];
    if (this.#timer === null) return;
    this.#fault = fault;
    if (fault === null) {
      if (this.#isAtRisk) log.info({ directory }, "the next start can open the data directory again");
      this.#isAtRisk = false;
      return;
    }
    if (fault.file !== before?.file) return;
    if (fault.isMissing && (fault.file === RECORD_FILE || fault.file === IDENTITY_FILE)) this.#writeAgain(fault.file);
    else if (fault.isMissing)
      this.#warn(`${fault.reason}. The data are in ${place()}. Move them back, or change --data-dir.`);
    else this.#warn(`${fault.reason}. Check the disk, and the rights of the member's user.`);
  }

  /** Only the running member still knows what these files had. */
  #writeAgain(file: string): void {
    const { directory, identity, record, log } = this.#options;
    try {
      if (file === RECORD_FILE) writeRecord(directory, record());
      else writeIdentity(directory, identity);
      log.warn({ file: join(directory, file) }, "a file that each start needs was deleted, and is written again");
    } catch (error) {
      this.#warn(errorText(error));
    }
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #warn(reason: string): void {
    if (!this.#isAtRisk) this.#options.log.warn({ reason }, "the next start would fail, or begin without the data");
    this.#isAtRisk = true;
  }

  #lookLater(): void {
    const look = async (): Promise<void> => {
      await this.#look();
      if (this.#timer !== null) this.#lookLater();
    };
    this.#timer = setTimeout(() => void look(), EVERY_MS).unref();
  }
}

/** The first file that a start could not open. The calls run in Node's pool of threads, one at a time, since the disk may hang. */
async function faultIn(directory: string): Promise<Fault | null> {
  for (const file of [...WRITTEN, ...READ]) {
    try {
      await access(join(directory, file), constants.R_OK | (WRITTEN.includes(file) ? constants.W_OK : 0));
    } catch (error) {
      const isMissing =
        error instanceof Error && "code" in error && (error.code === "ENOENT" || error.code === "ENOTDIR");
      // A start creates the table of readers again.
      if (!isMissing || file !== READERS_FILE) return { file, isMissing, reason: errorText(error) };
    }
  }
  return null;
}
