/** How the command loads modules of users, and its own engine. Its start files set this, since only they know what is compiled. */
export const importing: {
  /** The URL to import in place of a source's. */
  urlOf: (source: string) => Promise<string>;
  /** The file with the engine as one script, see `engineSource`; null if there is none. */
  engine: () => Promise<string | null>;
  /** The files that were imported so far, each with its importer if that is a file. Absent without the command's hooks. */
  imports?: () => readonly (readonly [file: string, importer: string | null])[];
} = { urlOf: (source) => Promise.resolve(source), engine: () => Promise.resolve(null) };
