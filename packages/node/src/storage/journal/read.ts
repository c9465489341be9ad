/** Reads the data in a directory's journals that its database lacks. */

import { corrupt, StorageError, systemError } from "../error.ts";
import type { Operation } from "../database.ts";
import { journalFile, readBlocks, readIfThere } from "./files.ts";
import { LastOperations } from "./last-operations.ts";
import { BEGIN_MARK, END_MARK } from "./operations.ts";
import { holdsJournal, JournalFault, readJournal } from "./sectors.ts";

export type Journals = {
  /** The journal that the database refers to. */
  readonly number: number;
  /** The journal to continue with: it is still empty. */
  readonly next: number;
  /** The last operation on each key since the last transfer to the database, ordered by key. */
  readonly operations: readonly Operation[];
};

/**
 * Reads the journal `number`, which the database refers to, and the next one if the first has ended.
 *
 * @throws StorageError `corrupt`, which names the file and its error
 */
export function readJournals(directory: string, number: number): Journals {
  const latest = new LastOperations();
  const first = readOne(directory, number, latest);
  const second = readOne(directory, number + 1, latest);
  if (!first.isContinued && second.isTouched) {
    const found = `journal ${number} has no end mark, but journal ${number + 1} has data`;
    throw corrupt(directory, `${found}: one of the journals or the database was restored from a copy`);
  }
  const operations = latest.byKey();
  if (first.isContinued) return { number, next: number + 2, operations };
  return { number, next: first.isTouched ? number + 1 : number, operations };
}

/**
 * For a directory whose database does not refer to journals. Either it has none, or a crash interrupted their creation. In both
 * cases they contain no data.
 *
 * @throws StorageError `corrupt` if they do
 */
export function demandNoJournals(directory: string): void {
  for (const number of [0, 1]) {
    const path = journalFile(directory, number);
    let bytes: Buffer | null;
    try {
      bytes = readIfThere(directory, number);
    } catch (error) {
      throw systemError(directory, `reading ${path}`, error);
    }
    if (bytes !== null && holdsJournal(bytes))
      throw corrupt(directory, `${path} contains data, but its database is missing`);
  }
}

/** Adds the journal's entries to `latest`. */
function readOne(
  directory: string,
  number: number,
  latest: LastOperations,
): { readonly isContinued: boolean; readonly isTouched: boolean } {
  try {
    const { entries, isTouched } = readJournal(readBlocks(directory, number), number);
    let isContinued = false;
    for (const [place, entry] of entries.entries()) {
      if (isContinued) throw new JournalFault(`has entry ${place + 1} after the end of journal ${number}`);
      isContinued = entry.equals(END_MARK);
      if (isContinued || entry.equals(BEGIN_MARK)) continue;
      if (!latest.add(entry))
        throw new JournalFault(`has entry ${place + 1} of journal ${number}, which can't be decoded`);
    }
    return { isContinued, isTouched };
  } catch (error) {
    throw faultOf(directory, number, error);
  }
}

function faultOf(directory: string, number: number, error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  const path = journalFile(directory, number);
  if (error instanceof JournalFault) return corrupt(directory, `${path} ${error.message}`, { cause: error });
  return systemError(directory, `reading ${path}`, error);
}
