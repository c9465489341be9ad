import type { Metafile } from "esbuild";

export type Bundling = {
  /** Absolute paths. */
  readonly sources: readonly string[];
  /** The folder above all sources. */
  readonly base: string;
  /** Is written to. Each source's file has the same place there as the source has in `base`. */
  readonly folder: string;
  /** Names of packages that are not included. */
  readonly external?: readonly string[];
  /** Receives the texts of the sources, since a file may change while others are compiled. */
  readonly texts?: Map<string, string>;
  /** Returns the text to compile in place of a source's own. */
  readonly edit?: (source: string, path: string) => string;
};

/** Writes a module for each source, and others for what they share. The result has paths relative to the clone. */
export function bundleModules(bundling: Bundling): Promise<Metafile>;

/** Writes a single script, which finds its sources if it has the same place beside them. */
export function bundleScript(bundling: Bundling): Promise<Metafile>;

/** The same for the checker's engine, whose classes get another form: see `plain-fields.mjs`. */
export function bundleEngine(bundling: Bundling): Promise<Metafile>;
