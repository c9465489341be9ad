/** The names of a member's files in its data directory. An operator may keep others beside them. */

export const IDENTITY_FILE = "member.json";
export const RECORD_FILE = "admission.json";
/** A file of its own, which earlier versions ignore. */
export const HEARD_FILE = "heard.json";

/** LMDB's data, and its table of readers. */
export const DATA_FILE = "data.mdb";
export const READERS_FILE = "lock.mdb";
/** The files that LMDB creates. */
export const DATABASE_FILES: readonly string[] = [DATA_FILE, READERS_FILE];

/** The file for the journal with this number. Two files are used in turn. */
export function journalName(number: number): string {
  return `journal-${number % 2}`;
}

export const JOURNAL_FILES: readonly string[] = [0, 1].map(journalName);

/** All of them, in an order in which they can be removed. The identity comes first: without the record it would count as a member's. */
export const MEMBER_FILES: readonly string[] = [
  IDENTITY_FILE,
  RECORD_FILE,
  HEARD_FILE,
  ...DATABASE_FILES,
  ...JOURNAL_FILES,
];
